package dev.handover.spring.internal.properties;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/**
 * Explains properties below {@code handover} that do not exist, and finds environment variables with almost the name of
 * a property.
 */
public final class UnknownProperties {
    private static final String ROOT = "handover";
    private static final String GUARDS = "handover.guards.";

    /**
     * Shortest name of a variable, after HANDOVER_, that is checked. Shorter ones, such as HANDOVER_HOME, may belong to
     * another program.
     */
    private static final int SHORTEST_VARIABLE = 8;

    private static final int MAX_SUGGESTIONS = 4;
    private static final Pattern SECRET = Pattern.compile("passw|secret|token|credential|key");

    private final Environment environment;
    private final List<String> names = HandoverProperties.names();

    UnknownProperties(Environment environment) {
        this.environment = environment;
    }

    InvalidPropertyException explain(ConfigurationProperty property) {
        String key = property.getName().toString();
        String value = String.valueOf(property.getValue());
        if (value.isBlank()) {
            boolean isKnown = known(key).stream().anyMatch(name -> uniform(name).equals(uniform(key)));
            return isKnown
                    ? new InvalidPropertyException(key, "is empty", "Give it a value, or leave it out.")
                    : new InvalidPropertyException(
                            key,
                            "there is no such property, and it is empty",
                            "Leave it out, or correct its name. In YAML, a blank must follow the colon of a name.");
        }
        List<String> close = suggestions(key);
        return new InvalidPropertyException(
                key,
                "there is no such property" + shown(key, value),
                close.isEmpty()
                        ? "Leave it out, or correct its name."
                        : "Write " + String.join(" or ", close) + ", or leave it out.");
    }

    /**
     * Returns names that the author may have meant: the same name on another level, or one with a few different
     * letters.
     */
    private List<String> suggestions(String key) {
        List<String> known = known(key);
        String last = last(key);
        List<String> elsewhere =
                known.stream().filter(name -> last(name).equals(last)).sorted().toList();
        if (!elsewhere.isEmpty()) {
            return elsewhere;
        }
        String closest = closest(uniform(key), known, 3);
        if (closest != null) {
            return List.of(closest);
        }
        List<String> longer = known.stream()
                .filter(name -> last.length() > 3 && last(name).contains(last))
                .toList();
        String level = key.substring(0, key.lastIndexOf('.') + 1);
        List<String> beside = longer.stream()
                .filter(name -> name.startsWith(level) && name.indexOf('.', level.length()) < 0)
                .toList();
        return (beside.isEmpty() ? longer : beside)
                .stream().limit(MAX_SUGGESTIONS).toList();
    }

    /** Returns the names of all properties, or those of one guard if the key is below it. */
    private List<String> known(String key) {
        int end = key.startsWith(GUARDS) ? key.indexOf('.', GUARDS.length()) : -1;
        if (end < 0) {
            return names;
        }
        List<String> ofGuard = new ArrayList<>();
        HandoverProperties.names(key.substring(0, end), GuardProperties.class, ofGuard);
        return ofGuard;
    }

    /** Returns the first names below the key, such as {@code handover.transport}. */
    static String examples(String key) {
        List<String> below = new ArrayList<>();
        String guard = key.startsWith(GUARDS) ? key.substring(0, key.lastIndexOf('.')) : "";
        if (guard.isEmpty()) {
            below = HandoverProperties.names();
        } else {
            HandoverProperties.names(guard, GuardProperties.class, below);
        }
        return String.join(
                ", ",
                below.stream()
                        .filter(name -> name.startsWith(key + "."))
                        .limit(3)
                        .toList());
    }

    /**
     * Reports environment variables and system properties with almost the name of a property. Spring ignores unknown
     * ones, because they may belong to other programs.
     */
    List<InvalidPropertyException> variables() {
        List<InvalidPropertyException> found = new ArrayList<>();
        if (environment instanceof ConfigurableEnvironment all) {
            for (PropertySource<?> source : all.getPropertySources()) {
                if (source instanceof SystemEnvironmentPropertySource variables) {
                    check(variables, "HANDOVER_", found);
                } else if (source instanceof MapPropertySource properties
                        && source.getName().equals(StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME)) {
                    check(properties, "handover.", found);
                }
            }
        }
        return found;
    }

    private void check(MapPropertySource source, String prefix, List<InvalidPropertyException> found) {
        for (String variable : source.getPropertyNames()) {
            String close = variable.startsWith(prefix) ? almost(uniform(variable)) : null;
            if (close != null) {
                String name = prefix.equals("HANDOVER_")
                        ? close.replace("-", "").replace('.', '_').toUpperCase(Locale.ROOT)
                        : close;
                found.add(new InvalidPropertyException(
                        variable,
                        "there is no such property" + shown(variable, String.valueOf(source.getProperty(variable))),
                        "Write " + name + ", or rename the variable."));
            }
        }
    }

    /** Returns the property with almost this name; null if the name is that of a property, or not similar to any. */
    private @Nullable String almost(String variable) {
        if (variable.length() < ROOT.length() + SHORTEST_VARIABLE) {
            return null;
        }
        String guards = uniform(GUARDS);
        if (variable.startsWith(guards)) {
            return almostOfGuard(variable.substring(guards.length()));
        }
        return names.stream().anyMatch(name -> variable.startsWith(uniform(name))) // such as a list's index
                ? null
                : closest(variable, names, 2);
    }

    /** Does the same for the setting of a guard, whose name precedes the setting and may have any length. */
    private static @Nullable String almostOfGuard(String rest) {
        List<String> settings = new ArrayList<>();
        HandoverProperties.names("", GuardProperties.class, settings);
        String close = null;
        for (String setting : settings) {
            String name = uniform(setting);
            if (rest.endsWith(name)) {
                return null;
            }
            for (int length = name.length() - 1; length <= name.length() + 1 && name.length() > 4; length++) {
                if (length < rest.length() && distance(rest.substring(rest.length() - length), name) == 1) {
                    close = GUARDS + rest.substring(0, rest.length() - length) + setting;
                }
            }
        }
        return close;
    }

    /** Returns the value for the message; empty if it may be a secret. */
    private static String shown(String name, String value) {
        return SECRET.matcher(uniform(name)).find() ? "" : "; its value is '" + value + "'";
    }

    /** Returns the known name that is probably meant by another one; null if there is none. */
    public static @Nullable String misspelled(String name, Collection<String> known) {
        return known.stream()
                .filter(each -> !each.replaceAll("[0-9]", "").equals(name.replaceAll("[0-9]", "")))
                .filter(each -> uniform(each).length() > 3 && distance(uniform(name), uniform(each)) <= 1)
                .findFirst()
                .orElse(null);
    }

    /**
     * Returns a known name that differs from this one as by a typing error; null if there is none. It finds more than
     * {@link #misspelled}, such as exchanged letters, and is meant for warnings.
     */
    public static @Nullable String similar(String name, Collection<String> known) {
        return known.stream()
                .filter(each -> !each.replaceAll("[0-9]", "").equals(name.replaceAll("[0-9]", "")))
                .filter(each -> uniform(each).length() > 3
                        && distance(uniform(name), uniform(each))
                                <= (uniform(each).length() > 4 ? 2 : 1))
                .findFirst()
                .orElse(null);
    }

    private static String uniform(String name) {
        return name.replaceAll("[^A-Za-z0-9]", "").toLowerCase(Locale.ROOT);
    }

    private static String last(String name) {
        return uniform(name.substring(name.lastIndexOf('.') + 1));
    }

    private static @Nullable String closest(String name, List<String> known, int most) {
        String best = null;
        int least = most + 1;
        for (String each : known) {
            int distance = distance(name, uniform(each));
            if (distance < least) {
                least = distance;
                best = each;
            }
        }
        return best;
    }

    /** Returns the number of letters that have to be inserted, removed or replaced (Levenshtein distance). */
    private static int distance(String one, String other) {
        int[] row = new int[other.length() + 1];
        Arrays.setAll(row, i -> i);
        for (int i = 1; i <= one.length(); i++) {
            int diagonal = row[0];
            row[0] = i;
            for (int j = 1; j <= other.length(); j++) {
                int exchanged = diagonal + (one.charAt(i - 1) == other.charAt(j - 1) ? 0 : 1);
                diagonal = row[j];
                row[j] = Math.min(exchanged, 1 + Math.min(row[j], row[j - 1]));
            }
        }
        return row[other.length()];
    }
}
