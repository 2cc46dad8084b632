package dev.handover.spring.internal.security;

import dev.handover.spring.internal.properties.InvalidPropertyException;
import dev.handover.spring.internal.properties.OperatorProperties;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.springframework.security.core.userdetails.User;
import org.springframework.security.core.userdetails.UserDetails;
import org.springframework.security.crypto.factory.PasswordEncoderFactories;
import org.springframework.security.crypto.password.PasswordEncoder;

/**
 * What the login is on Spring MVC and on WebFlux. It has no session, so it works without the database. It has no CSRF
 * token either, because actions accept only JSON, which another site cannot make a browser send.
 *
 * <p>A user without the role gets the same challenge as a wrong password. The browser then asks again, and the answer
 * does not reveal whether a customer's password was right.
 */
record LoginRules(OperatorProperties properties) {
    static final String CHALLENGE = "Basic realm=\"Handover operators\", charset=\"UTF-8\"";
    static final String REFUSAL_TYPE = "text/plain;charset=UTF-8";

    private static final Set<String> BALANCER_CHECKS = Set.of("liveness", "readiness", "traffic", "leader", "in-sync");

    /** Returns whether a path below {@code health} is one that load balancers ask without a login. */
    static boolean isBalancerCheck(String path) {
        return BALANCER_CHECKS.contains(path.substring(path.lastIndexOf('/') + 1));
    }

    String role() {
        return Objects.requireNonNull(properties.role());
    }

    byte[] refusal() {
        return ("Log in as a user who has the role in " + OperatorProperties.ROLE + ".\n")
                .getBytes(StandardCharsets.UTF_8);
    }

    /** Returns the operators of the properties; none if the application's users log in. */
    List<UserDetails> users(String rolePrefix) {
        PasswordEncoder encoder = PasswordEncoderFactories.createDelegatingPasswordEncoder();
        return properties.users().entrySet().stream()
                .map(user -> User.withUsername(user.getKey())
                        .password(checked(encoder, user.getKey(), user.getValue()))
                        .authorities(rolePrefix + role())
                        .build())
                .toList();
    }

    /** Finds at the start what would otherwise fail each login. */
    private static String checked(PasswordEncoder encoder, String name, String password) {
        String problem = "has an empty password";
        try {
            encoder.upgradeEncoding(password); // checks the form of a bcrypt hash
            encoder.matches(name, password); // checks that the algorithm is known
            if (!password.endsWith("}") || password.indexOf('}') < password.length() - 1) {
                return password;
            }
        } catch (IllegalArgumentException e) { // not the cause, because its message may have the password
            problem = "is no hash with the name of its algorithm";
        }
        throw new InvalidPropertyException(
                OperatorProperties.USERS + "." + name,
                problem,
                "Write {bcrypt} followed by a hash from Spring's BCryptPasswordEncoder.");
    }

    static InvalidPropertyException noUsers() {
        return new InvalidPropertyException(
                OperatorProperties.USERS,
                "is missing, and the application has no users with passwords",
                "Set " + OperatorProperties.USERS + ".NAME. To use the application's own login, set "
                        + OperatorProperties.BASIC_LOGIN + "=false.");
    }
}
