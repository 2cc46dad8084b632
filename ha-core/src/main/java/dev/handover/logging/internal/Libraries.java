package dev.handover.logging.internal;

import java.util.function.Supplier;

/**
 * Words the error for a library that is too old. It tries what Handover needs instead of reading a version, so it also
 * works in a shaded jar, and refuses no version that would work.
 */
public final class Libraries {
    private Libraries() {}

    /**
     * Returns the result of a use of the library, or throws an {@link IllegalStateException} if that does not link.
     *
     * @param oldest such as {@code "cron-utils 9.2"}
     * @param group the library's group in Maven
     * @param use a lambda, because a method reference would be linked before this call
     */
    public static <T> T require(String oldest, String group, Supplier<T> use) {
        try {
            return use.get();
        } catch (NoClassDefFoundError | IncompatibleClassChangeError e) {
            String remedy = ". 'mvn dependency:tree -Dincludes=" + group + "' shows what has chosen the version. Set a"
                    + " newer one in dependencyManagement, before other BOMs, or as a constraint in Gradle";
            throw new IllegalStateException("Handover needs " + oldest + " or later, and found " + e + remedy, e);
        }
    }
}
