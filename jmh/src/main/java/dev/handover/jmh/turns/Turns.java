package dev.handover.jmh.turns;

import dev.handover.jmh.copies.Copies;
import dev.handover.jmh.process.ProcessStats;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Lets running systems take turns. A system that fails is reported and closed, and the others continue. Each slice is
 * printed to standard error.
 *
 * @param <W> the work of one row
 * @param <E> the systems
 */
public final class Turns<W, E extends Entrant<W>> implements AutoCloseable {
    public static final String FAILOVER = "leader killed";

    /** Load of one system in a round of the warm-up, for all rows together. */
    private static final int WARM_ROUND_MILLIS = 10_000;

    /** These rounds are reported, because every new instance goes through them. */
    private static final int FIRST_ROUNDS = 3;

    private static final long QUIET_MILLIS = 50;
    private static final long QUIET_AFTER_SLICE_MILLIS = 300;
    private static final long QUIET_AFTER_START_MILLIS = 2000;

    /** Starts a system. */
    public interface Start<E> {
        /** Returns the system when it is ready for its first slice. */
        E start() throws IOException, InterruptedException;
    }

    /** Does something with a system. */
    public interface Step<E> {
        /** Performs the step. */
        void take(E entrant) throws IOException, InterruptedException;
    }

    private final List<E> entrants = new CopyOnWriteArrayList<>();
    private final Report report;

    public Turns(Report report) {
        this.report = report;
        Runtime.getRuntime().addShutdownHook(new Thread(this::closeAtExit, "closes the systems"));
    }

    /** Starts a system, which stays up until this is closed. */
    public void enter(String title, Start<E> start) throws InterruptedException {
        System.err.println("starting " + title);
        try {
            E entrant = start.start();
            entrants.add(entrant);
            attempt(entrant, started -> awaitQuiet(started, QUIET_AFTER_START_MILLIS));
        } catch (IOException e) {
            report.fail(title + " did not start: " + e.getMessage());
        }
    }

    /** Takes a step with each system that still runs. */
    public void forEach(Step<E> step) throws InterruptedException {
        for (E entrant : entrants) {
            attempt(entrant, step);
        }
    }

    /** Warms the systems up, and measures all rows. Each round goes through all rows. */
    public Results measure(List<W> rows, Schedule schedule) throws InterruptedException {
        Results results = new Results();
        if (schedule.warmSeconds() > 0) {
            warmUp(rows, schedule.warmSeconds() * 1000, results);
        }
        for (int round = 0; round < schedule.rounds(); round++) {
            for (int row = 0; row < rows.size(); row++) {
                W work = rows.get(row);
                int number = round;
                for (E entrant : order(entrants, round + row)) {
                    if (entrant.supports(work)) {
                        attempt(
                                entrant,
                                own -> add(
                                        results,
                                        work.toString(),
                                        own,
                                        number,
                                        measure(own, work, schedule.sliceMillis())));
                    }
                }
            }
        }
        return results;
    }

    /** Kills the leader of each of the given systems once in each round. */
    public Results failovers(List<String> titles, int rounds) throws InterruptedException {
        Results results = new Results();
        for (int round = 0; round < rounds; round++) {
            int number = round;
            for (E entrant : order(entrants, round)) {
                if (titles.contains(entrant.title())) {
                    attempt(entrant, own -> {
                        add(results, FAILOVER, own, number, own.failover());
                        awaitQuiet(own, QUIET_AFTER_START_MILLIS);
                    });
                }
            }
        }
        return results;
    }

    /**
     * Returns the order of a round: 0, 1, n - 1, 2, n - 2 and so on, shifted by the round. In n rounds, each system has
     * each place once. Unlike in a plain rotation, it does not always follow the same system.
     */
    static <T> List<T> order(List<T> all, int round) {
        List<T> order = new ArrayList<>();
        for (int place = 0; place < all.size(); place++) {
            int first = place % 2 == 1 ? (place + 1) / 2 : all.size() - place / 2;
            order.add(all.get((first + round) % all.size()));
        }
        return order;
    }

    /** Has at least two rounds, because code that was compiled for one row is often compiled again after the others. */
    private void warmUp(List<W> rows, int limitMillis, Results results) throws InterruptedException {
        int roundMillis = Math.min(WARM_ROUND_MILLIS, limitMillis / 2);
        int rounds = limitMillis / roundMillis;
        List<E> cold = new ArrayList<>(entrants);
        for (int round = 0; round < rounds; round++) {
            int number = round;
            for (E entrant : order(cold, round)) {
                List<W> own = rows.stream().filter(entrant::supports).toList();
                List<Slice> slices = new ArrayList<>();
                for (W work : own) {
                    attempt(entrant, same -> {
                        Slice slice = measure(entrant, work, roundMillis / own.size());
                        slices.add(slice);
                        if (number < FIRST_ROUNDS && rounds >= FIRST_ROUNDS) {
                            add(results, work + ", first 30 s", entrant, number, slice);
                        }
                    });
                }
                double compilers = slices.stream()
                        .mapToDouble(slice -> slice.get(Figure.COMPILERS))
                        .average()
                        .orElse(Double.NaN);
                String state = String.format(
                        Locale.ROOT,
                        "%s had %d s of warm-up. At its end, the JIT compilers took %.0f %% of a core.",
                        entrant.title(),
                        (round + 1) * roundMillis / 1000,
                        compilers);
                System.err.println(state);
                if (round + 1 == rounds || (round + 1 >= FIRST_ROUNDS && compilers < Schedule.RESTING_PERCENT)) {
                    cold.remove(entrant);
                    report.note(state);
                }
            }
        }
        forEach(entrant -> awaitQuiet(entrant, QUIET_AFTER_START_MILLIS));
    }

    private Slice measure(E entrant, W work, int millis) throws IOException, InterruptedException {
        Usage before = Usage.of(entrant.processes());
        long othersBefore = processorMillisBeside(entrant);
        Slice slice = entrant.run(work, millis);
        long others = Math.max(0, processorMillisBeside(entrant) - othersBefore);
        Usage used = Usage.of(entrant.processes()).since(before);
        awaitQuiet(entrant, QUIET_AFTER_SLICE_MILLIS);
        return slice.with(Figure.PROCESSOR, used.workMillis() * 1e3 / slice.calls())
                .with(Figure.COMPILERS, used.percentOfACore(used.compilerMillis()))
                .with(Figure.BYSTANDERS, used.percentOfACore(others));
    }

    private long processorMillisBeside(E measured) {
        long sum = 0;
        for (E other : entrants) {
            try {
                sum += other == measured ? 0 : Usage.processorMillis(other.processes());
            } catch (IOException e) {
                drop(other, e);
            }
        }
        return sum;
    }

    /** Waits for a limited time, so that compilations and clean-ups of a system do not fall into the next turn. */
    private void awaitQuiet(E entrant, long maxMillis) throws IOException, InterruptedException {
        long before = Usage.processorMillis(entrant.processes());
        for (long waited = 0; before > 0 && waited < maxMillis; waited += QUIET_MILLIS) {
            Thread.sleep(QUIET_MILLIS);
            long now = Usage.processorMillis(entrant.processes());
            if (now - before <= ProcessStats.TICK_MILLIS) {
                return;
            }
            before = now;
        }
    }

    private void add(Results results, String row, E entrant, int round, Slice slice) {
        results.add(row, entrant.title(), round, slice);
        System.err.println("round " + (round + 1) + " | " + row + " | " + entrant.title() + " | " + slice);
    }

    private void attempt(E entrant, Step<E> step) throws InterruptedException {
        try {
            if (entrants.contains(entrant)) {
                step.take(entrant);
            }
        } catch (Copies.NotAllException e) {
            report.note("A slice of " + entrant.title() + " does not count: " + e.getMessage());
        } catch (IOException e) {
            drop(entrant, e);
        }
    }

    private void drop(E entrant, IOException cause) {
        report.fail(entrant.title() + " could not continue: " + cause);
        entrants.remove(entrant);
        entrant.close();
    }

    /** Also ends the processes of a system that is still starting, which would slow down the next run. */
    private void closeAtExit() {
        try {
            close();
        } finally {
            List<ProcessHandle> children = ProcessHandle.current().children().toList();
            ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
            children.forEach(child -> child.onExit().join());
        }
    }

    /** Ends the processes of all systems. */
    @Override
    public void close() {
        entrants.forEach(Entrant::close);
        entrants.clear();
    }
}
