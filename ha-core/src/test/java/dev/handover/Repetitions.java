package dev.handover;

/**
 * How much a test does of the same kind: little in the ordinary build, everything with {@code mvn verify -Plong}. A test
 * that asks has the tag {@value #TAG}, so that the profile runs it, too. What only the profile runs has the tag {@value
 * #LONG}.
 *
 * <p>A test with the tag {@value #EXTENDED} runs with {@code mvn verify -Pextended}, and not in the ordinary build.
 */
public final class Repetitions {
    public static final String TAG = "repeated";
    public static final String LONG = "long";
    public static final String EXTENDED = "extended";

    private Repetitions() {}

    public static int of(int ordinary, int all) {
        return Boolean.getBoolean("handover.test.long") ? all : ordinary;
    }
}
