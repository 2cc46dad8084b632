package dev.handover.spring.internal.properties;

import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The users who may call the actuator endpoint {@code handover}.
 *
 * @param role Role that the operations page and its actions need, such as 'OPERATOR'. It switches the operators' login
 *     on. Default: none, so that the application's own security decides.
 * @param users Password of the operator with this name, as '{bcrypt}' followed by its hash. These users have the role,
 *     need no database, and cannot log in to the application. Default: the application's users who have the role.
 * @param basicLogin Whether operators log in with HTTP Basic. If false, the application's own login applies, such as a
 *     single sign-on, and Handover only checks the role.
 */
public record OperatorProperties(
        @Nullable String role, @DefaultValue Map<String, String> users, @DefaultValue("true") boolean basicLogin) {
    public static final String ROLE = "handover.operators.role";
    public static final String USERS = "handover.operators.users";
    public static final String BASIC_LOGIN = "handover.operators.basic-login";

    public OperatorProperties {
        if (role != null) {
            String given = role;
            role = given.replaceFirst("^ROLE_", "");
            if (role.isEmpty() || role.contains(",") || Settings.isUnresolved(role) || Settings.isOff(given)) {
                throw new InvalidPropertyException(
                        ROLE, "'" + given + "' is not the name of one role", "Write for example OPERATOR.");
            }
        }
        if (!users.isEmpty() && role == null) {
            throw new InvalidPropertyException(
                    ROLE, "is missing, so " + USERS + " has no effect", "Write for example OPERATOR.");
        }
        if (!users.isEmpty() && !basicLogin) {
            throw new InvalidPropertyException(
                    USERS, "has no effect with " + BASIC_LOGIN + "=false", "Leave one of the two out.");
        }
        users.forEach((name, password) -> {
            if (Settings.isUnresolved(password)) {
                throw new InvalidPropertyException(
                        USERS + "." + name, "has a placeholder without a value", "Set the variable that it names.");
            }
        });
    }

    @Override
    public String toString() {
        return "OperatorProperties[" + role + ", " + users.keySet() + "]"; // no passwords
    }
}
