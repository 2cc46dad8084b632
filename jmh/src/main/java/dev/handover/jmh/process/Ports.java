package dev.handover.jmh.process;

import java.util.List;

/** Chooses ports on loopback with the harness of the examples. */
public final class Ports {
    public static final String HOST = dev.handover.examples.harness.Ports.HOST;

    private Ports() {}

    /** Returns different ports that are free now. */
    public static List<Integer> choose(int count) {
        return dev.handover.examples.harness.Ports.choose(count);
    }
}
