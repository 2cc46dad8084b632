package dev.handover.simulation;

import dev.handover.NodeId;
import dev.handover.Role;
import dev.handover.jobs.Jobs;
import dev.handover.jobs.internal.Interval;
import dev.handover.jobs.internal.Job;
import dev.handover.jobs.internal.JobEngine;
import dev.handover.jobs.internal.JobLeadership;
import dev.handover.jobs.internal.JobPlan;
import dev.handover.jobs.internal.JobRunner;
import dev.handover.jobs.internal.NodeJobs;
import dev.handover.jobs.internal.TaskCall;
import dev.handover.leadership.Leadership;
import dev.handover.replication.HaNode;
import dev.handover.replication.storage.StorageOptions;
import dev.handover.takeover.bluegreen.BlueGreen;
import dev.handover.takeover.bluegreen.SwitchPlan;
import dev.handover.takeover.partition.Partitions;
import dev.handover.testkit.internal.SimulatedProcess;
import dev.handover.testkit.internal.Simulator;
import dev.handover.testkit.internal.database.SimulatedDatabase;
import dev.handover.testkit.internal.files.SimulatedDisk;
import dev.handover.testkit.internal.network.SimulatedNetwork;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/**
 * Instances of two colours with default settings, whose jobs run for minutes. It fails the simulation if a run is
 * interrupted, overlaps or is repeated, or if a task is disturbed on the live colour. Only a roll-back of its own
 * version may interrupt a run, or a stop of its own instance after the grace period.
 */
final class WorkingFleet implements AutoCloseable {
    static final int PARTITIONS = 2;
    static final List<String> JOBS =
            List.of("letters", "billing", "poll", "batch", "receipts", "parcels-0", "parcels-1");
    static final String TASK = "feed";
    private static final Duration GRACE = Duration.ofSeconds(20);
    private static final String VOTERS = "w1=w1:7101,w2=w2:7101,w3=w3:7101";

    record Run(String job, Pod pod, Instant due, long begunNanos) {}

    final Simulator simulator;
    final Transcript transcript;
    final RandomGenerator random;
    final SimulatedDatabase database;
    final Store store;
    final List<Pod> pods = new ArrayList<>();
    final List<Run> begun = new ArrayList<>();
    final List<Run> running = new ArrayList<>();
    /** The colour that has the second version; null if none has. */
    String deployed;

    /** The last step of the task. */
    Run lastStep;

    private final SimulatedNetwork network;
    private int started;

    WorkingFleet(long seed) {
        store = Store.of(seed);
        simulator = new Simulator(seed);
        transcript = new Transcript(simulator);
        random = simulator.newRandom();
        network = new SimulatedNetwork(simulator, Duration.ofMillis(1));
        database = new SimulatedDatabase(simulator);
        for (String witness : store == Store.VOTERS ? List.of("w1", "w2", "w3") : List.<String>of()) {
            SimulatedProcess process = simulator.newProcess(witness);
            process.newThread("main", () -> startNode(witness, process)).start();
        }
    }

    private HaNode startNode(String name, SimulatedProcess process) {
        Path root = process.mount(new SimulatedDisk());
        HaNode.Builder builder = store == Store.DISPOSABLE
                ? HaNode.builder().temporaryDirectory(root.resolve("/tmp"))
                : HaNode.builder(NodeId.of(name)).dataDirectory(root.resolve(Machine.DATA));
        if (store == Store.VOTERS) {
            builder.voters(VOTERS);
        } else {
            builder.database(database.dataSource(process), "shop");
        }
        return builder.transport(network.transport(process, name, Machine.PORT))
                .storage(new StorageOptions(64 << 10, 0))
                .start();
    }

    void check(boolean condition, String violation) {
        if (!condition && simulator.currentProcess().isAlive()) {
            transcript.note("VIOLATION " + violation);
            simulator.fail(violation, null);
        }
    }

    final class Pod {
        final String colour;
        final SimulatedProcess process;
        HaNode node;
        BlueGreen service;
        /** Whether its version is being rolled back, which interrupts its runs. */
        boolean isRejected;

        private long stopNanos;
        private JobEngine.Scheduled receipts;

        private Pod(String colour) {
            this.colour = colour;
            String name = colour + ++started;
            process = simulator.newProcess(name);
            process.newThread("main", () -> start(name)).start();
        }

        private void start(String name) {
            node = startNode(name, process);
            BlueGreen release = BlueGreen.builder(node, "shop")
                    .colour(colour)
                    .version(colour.equals(deployed) ? "2.0" : "1.0")
                    .plans(to -> SwitchPlan.to(to).withBakeTime(Duration.ofSeconds(10)))
                    .tick(Duration.ofMillis(250))
                    .start();
            schedule(Jobs.recurring(node, "letters").cron("0 */3 * * * *", ZoneOffset.UTC), "letters", 150, false);
            schedule(
                    Jobs.recurring(node, "billing")
                            .cron("30 */2 * * * *", ZoneOffset.UTC)
                            .catchUp(Duration.ofHours(1)),
                    "billing",
                    100,
                    true);
            schedule(Jobs.recurring(node, "poll").fixedDelay(Duration.ofMillis(100)), "poll", 3, true);
            schedule(Jobs.recurring(node, "batch").fixedDelay(Duration.ofSeconds(1)), "batch", 60, false);
            scheduleReceipts();
            Partitions parcels = Partitions.builder(node, "parcels", PARTITIONS)
                    .withoutState()
                    .start();
            for (int partition = 0; partition < PARTITIONS; partition++) {
                Jobs.Builder job =
                        Jobs.recurring(node, parcels.log(partition).group().value());
                schedule(job.fixedDelay(Duration.ofSeconds(6)), "parcels-" + partition, 70, partition == 0);
            }
            node.leadership(TASK).runWhileLeading(leading -> feed(leading, release));
            service = release;
        }

        /** Adds a second job to the election of the letters, as Spring does for two methods with one name. */
        private void scheduleReceipts() {
            JobLeadership name = JobLeadership.of("letters", node.leadership("letters"), node);
            JobEngine engine = NodeJobs.of(node).engine();
            engine.add(name);
            Job job = new Job("receipts", name, true, null);
            var threads = process.newPool("receipts", 2, Duration.ofSeconds(5));
            JobRunner runner = new JobRunner(
                    tick -> new TaskCall(job, tick, (nanos, failed) -> {})
                            .make((same, leading) -> run("receipts", tick.due(), leading, 2, false), null),
                    (nanos, check) -> {
                        CompletableFuture<Boolean> alarm = new CompletableFuture<>();
                        alarm.thenRunAsync(check, threads);
                        process.timers().completeOnTimeout(alarm, true, nanos, TimeUnit.NANOSECONDS);
                        return () -> alarm.cancel(false);
                    },
                    node.records(),
                    process.nanoTime(),
                    () -> {});
            Interval interval = new Interval(Duration.ofSeconds(1), Duration.ZERO, false);
            receipts = engine.schedule(job, new JobPlan("receipts", "receipts", interval, null), runner);
        }

        private void schedule(Jobs.Builder job, String name, int longestSeconds, boolean ignoresInterrupts) {
            job.execute(tick -> run(name, tick.due().toInstant(), tick.leading(), longestSeconds, ignoresInterrupts));
        }

        private void run(
                String name, Instant due, Leadership.Leading leading, int longestSeconds, boolean ignoresInterrupts) {
            Run run = new Run(name, this, due, simulator.nowNanos());
            transcript.note("begins " + run);
            check(running.stream().noneMatch(other -> other.job.equals(name)), run + " overlaps: " + running);
            check(
                    begun.stream().noneMatch(other -> other.job.equals(name) && other.due.equals(run.due)),
                    run + " is repeated");
            begun.add(run);
            running.add(run);
            long nanos = Duration.ofSeconds(longestSeconds).toNanos();
            // A billing that outlasted a stop and was then repeated would overtake its next tick.
            boolean wasInterrupted = work(
                    random.nextLong(nanos / 2, nanos),
                    () -> ignoresInterrupts && (pods.contains(this) || !name.equals("billing")));
            running.remove(run);
            boolean isStopping = !pods.contains(this);
            boolean mayBeCut = isRejected || (isStopping && simulator.nowNanos() - stopNanos >= GRACE.toNanos());
            check(!wasInterrupted || mayBeCut, run + " was interrupted");
            check(isRejected || isStopping || leading.isValid(), run + " is no longer valid at its end");
            if (wasInterrupted && name.equals("billing")) {
                begun.remove(run); // its catch-up repeats it
            }
        }

        private boolean work(long nanos, BooleanSupplier ignoresInterrupts) {
            long end = process.nanoTime() + nanos;
            boolean wasInterrupted = false;
            while (process.nanoTime() < end && (ignoresInterrupts.getAsBoolean() || !wasInterrupted)) {
                process.park(end - process.nanoTime());
                wasInterrupted |= Thread.interrupted();
            }
            return wasInterrupted;
        }

        private void feed(Leadership.Leading leading, BlueGreen release) throws InterruptedException {
            try {
                while (leading.isValid()) {
                    lastStep = new Run(TASK, this, null, simulator.nowNanos());
                    process.sleep(Duration.ofMillis(500).toNanos());
                }
            } finally {
                check(!release.isLive() || !pods.contains(this), "the task has ended on " + this + ", which is live");
            }
        }

        /** Returns whether it leads no election with work. */
        boolean isBystander() {
            return node.groups().stream()
                    .filter(group -> !group.value().equals("shop"))
                    .noneMatch(group -> node.status(group).orElseThrow().role().leads());
        }

        boolean isInSync() {
            return service != null
                    && node.groups().stream().allMatch(group -> Set.of(Role.LEADER, Role.FOLLOWER, Role.STANDBY)
                            .contains(node.status(group).orElseThrow().role()));
        }

        @Override
        public String toString() {
            return process.toString();
        }
    }

    List<Pod> of(String colour) {
        return pods.stream().filter(pod -> pod.colour.equals(colour)).toList();
    }

    void start(String colour) {
        Pod pod = new Pod(colour);
        pods.add(pod);
        await(Duration.ofMinutes(1), pod + " is in sync", pod::isInSync);
    }

    void stop(Pod pod) {
        pods.remove(pod);
        pod.process
                .newThread("shutdown-hook", () -> {
                    pod.stopNanos = simulator.nowNanos();
                    pod.receipts.end(JobEngine.End.STOPPED);
                    pod.node.close();
                    pod.process.park(Duration.ofSeconds(random.nextInt(3) * 10L).toNanos()); // other hooks
                    running.removeIf(run -> run.pod == pod);
                    pod.process.kill();
                })
                .start();
        await(Duration.ofMinutes(1), pod + " stops", () -> !pod.process.isAlive());
    }

    void kill(Pod pod) {
        pods.remove(pod);
        pod.process.kill();
    }

    void await(Duration limit, String what, BooleanSupplier condition) {
        long end = simulator.nowNanos() + limit.toNanos();
        while (!condition.getAsBoolean()) {
            if (simulator.nowNanos() > end) {
                throw new AssertionError(simulator.describe("not within " + limit + ": " + what));
            }
            simulator.sleep(Duration.ofMillis(250));
        }
    }

    @Override
    public void close() {
        try (transcript) {
            simulator.close();
        }
    }
}
