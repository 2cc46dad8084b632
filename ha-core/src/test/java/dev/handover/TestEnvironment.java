package dev.handover;

import dev.handover.internal.Environment;

/** The clocks and threads of the test that runs: those of its simulation if it has one, otherwise the system's. */
public final class TestEnvironment {

    private static volatile Environment current = Environment.SYSTEM;

    private TestEnvironment() {}

    public static Environment current() {
        return current;
    }

    /** Uses this environment until the registration is closed. The tests of one JVM run one after another. */
    public static Registration use(Environment environment) {
        current = environment;
        return () -> current = Environment.SYSTEM;
    }
}
