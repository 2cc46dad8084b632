package dev.handover.jmh.elections;

import dev.handover.event.HaEvent.SwitchStep;
import dev.handover.replication.HaNode;
import dev.handover.shared.SharedState;
import dev.handover.takeover.bluegreen.BlueGreen;
import dev.handover.takeover.bluegreen.SwitchPlan;
import dev.handover.takeover.bluegreen.SwitchResult;
import java.io.BufferedReader;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** The work of a {@link Candidate} that has a colour and shared state. Each colour runs its own version. */
final class Colour {

    static final String BLUE = "blue";
    static final String GREEN = "green";

    private final BlueGreen service;

    /** Returns when this instance could become live. */
    Colour(HaNode node, String colour, Duration timeout) throws Exception {
        SharedState.join(node).map("figures").put("started", "");
        service = BlueGreen.builder(node, "figures")
                .colour(colour)
                .version(colour)
                .start();
        Candidate.awaitInSync(node, timeout);
    }

    /** Answers each command with the time on the monotonic clock, until the input ends. */
    void serve(BufferedReader commands) throws IOException {
        for (String command = commands.readLine(); command != null; command = commands.readLine()) {
            switch (command) {
                case "release" -> release();
                case "back" -> service.beginRollBack().join();
                case "live" -> awaitLive();
                default -> throw new IllegalArgumentException("unknown command '" + command + "'");
            }
            System.out.println("= " + command + " " + System.nanoTime());
        }
    }

    private void release() {
        SwitchResult result = service.switchTo(SwitchPlan.to(GREEN).withBakeTime(Duration.ofSeconds(1)))
                .join();
        if (result.outcome() != SwitchStep.COMMITTED) {
            throw new IllegalStateException("the switch was not committed: " + result);
        }
    }

    private void awaitLive() {
        while (!service.isLive()) {
            LockSupport.parkNanos(1_000_000);
        }
    }
}
