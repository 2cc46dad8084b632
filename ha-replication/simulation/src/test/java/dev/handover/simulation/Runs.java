package dev.handover.simulation;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;

/** Runs worlds, and describes their failures. */
public final class Runs {

    /** How one world has ended. {@code failure} is null if it has kept all promises. */
    record Result(
            long seed,
            Throwable failure,
            long digest,
            long steps,
            long nanos,
            Counts counts,
            Supplier<List<String>> lines) {

        /** Writes the transcript, and returns its file. */
        Path write() {
            try {
                Path file = Files.createDirectories(Path.of("target", "nodes")).resolve(seed + ".log");
                return Files.write(file, lines.get());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        String headline() {
            String line = String.valueOf(failure).lines().findFirst().orElse("");
            return "seed " + seed + ": " + line.substring(0, Math.min(line.length(), 300));
        }
    }

    private Runs() {}

    static Result run(long seed) {
        return run(seed, new World(seed));
    }

    /** @param procedure null for the one that the seed chooses */
    static Result run(long seed, Procedure procedure) {
        return run(seed, new World(seed, procedure));
    }

    static Result run(long seed, World world) {
        Throwable failure = null;
        try (world) {
            world.run();
        } catch (RuntimeException | AssertionError e) {
            failure = e;
            world.note("FAILED " + e);
        }
        return new Result(
                seed,
                failure,
                world.simulator.digest(),
                world.simulator.steps(),
                world.now(),
                world.counts,
                world.transcript::lines);
    }

    /** Returns the failure of a seed; empty if it passes, or lacks this workload or procedure. */
    public static String failureOf(long seed, String className) {
        if (className.equals(JobCalendar.class.getName())) {
            return JobCalendar.failureOf(seed);
        } else if (className.equals(ReleaseStory.class.getName())) {
            return ReleaseStory.failureOf(seed);
        } else if (className.equals(ServiceLife.class.getName())) {
            return ServiceLife.failureOf(seed);
        }
        boolean isHarmless = className.equals(HarmlessEvents.class.getName());
        try (World world = new World(seed)) {
            if (!isHarmless && !world.has(className)) {
                return "";
            }
        }
        Result result = isHarmless ? HarmlessEvents.run(seed) : run(seed);
        return result.failure == null ? "" : result.headline();
    }

    /** Prints one line for each seed, from the first argument to the second one. */
    public static void main(String[] args) {
        for (long seed = Long.parseLong(args[0]); seed <= Long.parseLong(args[1]); seed++) {
            Result result = run(seed);
            System.out.println(seed + " " + result.steps + " " + result.digest);
        }
    }
}
