package dev.handover.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.OverloadedException;
import dev.handover.Role;
import dev.handover.replication.Command;
import dev.handover.replication.Consistency;
import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.Session;
import dev.handover.replication.StateMachine;
import dev.handover.replication.StateSnapshot;
import dev.handover.replication.storage.StorageOptions;
import dev.handover.replication.typed.Codec;
import dev.handover.shared.SharedState;
import dev.handover.testkit.internal.SimulatedProcess;
import dev.handover.testkit.internal.Simulator;
import dev.handover.testkit.internal.database.SimulatedDatabase;
import dev.handover.testkit.internal.files.SimulatedDisk;
import dev.handover.testkit.internal.network.SimulatedNetwork;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/**
 * A life with bursts of writes that exceed what the links or the database carry. The callers of a burst may be slowed
 * or refused, but get a good part of the bandwidth. Small writes and a job go on, and no group changes its
 * configuration. In the last burst, an instance is killed, and commands still apply once and in their order.
 */
final class Bursts implements AutoCloseable {
    private static final String VOTERS = "w1=w1:7101,w2=w2:7101,w3=w3:7101";
    private static final Duration BURST = Duration.ofSeconds(7);
    private static final Duration LONGEST_SMALL_WRITE = Duration.ofMillis(3000);
    private static final int MEGABYTE = 1_000_000;
    private static final Codec<byte[]> BYTES = new Codec<>() {
        @Override
        public byte[] encode(byte[] value) {
            return value;
        }

        @Override
        public byte[] decode(byte[] bytes) {
            return bytes;
        }
    };

    /** The first two have many threads that wait for their calls. The others have one thread that does not wait. */
    private enum Calls {
        PUTS,
        COMMANDS,
        ASYNC_PUTS,
        SESSION
    }

    /** Remembers the number with which each command begins. */
    private static final class Numbers implements StateMachine {
        final List<Long> applied = new ArrayList<>();

        @Override
        public byte[] apply(Command command) {
            long number = ByteBuffer.wrap(command.payload()).getLong();
            if (number > 0) {
                applied.add(number);
            }
            return new byte[0];
        }

        @Override
        public StateSnapshot snapshot() {
            ByteBuffer copy = ByteBuffer.allocate(Long.BYTES * applied.size());
            applied.forEach(copy::putLong);
            return (StateSnapshot.Handle) out -> out.write(copy.array());
        }

        @Override
        public void restore(InputStream in) throws IOException {
            applied.clear();
            for (ByteBuffer all = ByteBuffer.wrap(in.readAllBytes()); all.hasRemaining(); ) {
                applied.add(all.getLong());
            }
        }
    }

    private final long seed;
    private final Store store;
    private final Simulator simulator;
    private final Transcript transcript;
    private final RandomGenerator random;
    private final SimulatedNetwork network;
    private final SimulatedDatabase database;
    private final byte[] noise = new byte[MEGABYTE];
    private final List<Pod> pods = new ArrayList<>();
    private final List<String> violations = new ArrayList<>();
    private final List<Long> acknowledged = new ArrayList<>();
    private final List<Long> refused = new ArrayList<>();
    private final List<List<Long>> sessions = new ArrayList<>();
    private long lastNumber;
    private long writtenBytes;
    private int openCalls;
    private boolean isBursting;
    private boolean hasKilled;

    Bursts(long seed) {
        this.seed = seed;
        store = Store.of(seed);
        simulator = new Simulator(seed);
        transcript = new Transcript(simulator);
        random = simulator.newRandom();
        random.nextBytes(noise);
        network = new SimulatedNetwork(simulator, Duration.ofMillis(1));
        database = new SimulatedDatabase(simulator);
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
                .storage(new StorageOptions(4 << 20, 0))
                .start();
    }

    private final class Pod {
        final String name = "pod" + pods.size();
        final SimulatedProcess process = simulator.newProcess(name);
        final Numbers numbers = new Numbers();
        HaNode node;
        ReplicatedLog ledger;
        ReplicatedLog other;
        SharedState shared;

        void start() {
            node = startNode(name, process);
            ledger = node.join(GroupId.of("ledger"), numbers);
            other = node.join(GroupId.of("other"), new Numbers());
            node.leadership("job").runWhileLeading(leading -> {
                try {
                    while (leading.isValid()) {
                        process.sleep(Duration.ofMillis(100).toNanos());
                    }
                } finally {
                    check(!isBursting, "the job has ended on " + name);
                }
            });
            shared = SharedState.join(node);
        }

        boolean isInSync() {
            return shared != null
                    && node.groups().stream().allMatch(group -> Set.of(Role.LEADER, Role.FOLLOWER, Role.STANDBY)
                            .contains(node.status(group).orElseThrow().role()));
        }

        /** Makes the call on a new thread again and again, until the burst ends. */
        void repeat(Duration pause, Runnable call) {
            process.newThread("caller", () -> {
                        while (isBursting) {
                            call.run();
                            process.park(pause.toNanos());
                        }
                    })
                    .start();
        }

        void writeSmall(String what, Runnable write) {
            repeat(Duration.ofMillis(200), () -> {
                long begunNanos = simulator.nowNanos();
                openCalls++;
                try {
                    write.run();
                } catch (RuntimeException e) {
                    check(false, what + " on " + name + " fails: " + e);
                }
                openCalls--;
                Duration taken = Duration.ofNanos(simulator.nowNanos() - begunNanos);
                check(taken.compareTo(LONGEST_SMALL_WRITE) < 0, what + " on " + name + " takes " + taken);
            });
        }

        void writeBeside() {
            writeSmall("a put", () -> shared.map("small").put(name, "x"));
            writeSmall(
                    "an asynchronous put",
                    () -> shared.map("small").async().put(name, "y").join());
            writeSmall("a command", () -> ledger.submit(new byte[Long.BYTES]).join());
            writeSmall("another group", () -> other.submit(new byte[Long.BYTES]).join());
        }

        void burst(Calls calls, int bytes, long bytesPerSecond) {
            Duration pause = Duration.ofSeconds(bytes).dividedBy(3 * bytesPerSecond);
            if (calls == Calls.SESSION) {
                Session session = ledger.openSession().join();
                List<Long> submitted = new ArrayList<>();
                sessions.add(submitted);
                repeat(pause, () -> {
                    byte[] command = value(random.nextInt(4) == 0 ? Long.BYTES : bytes);
                    submitted.add(lastNumber);
                    follow(lastNumber, command.length, session.submit(command));
                });
            } else if (calls == Calls.ASYNC_PUTS) {
                repeat(
                        pause,
                        () -> follow(
                                0, bytes, shared.map("large", BYTES).async().put("k" + lastNumber % 3, value(bytes))));
            } else {
                for (int i = bytes < MEGABYTE ? 150 : 32; i > 0; i--) {
                    repeat(Duration.ofMillis(100), () -> writeAndWait(calls, value(bytes)));
                }
            }
        }

        private void writeAndWait(Calls calls, byte[] value) {
            CompletableFuture<Object> ended = new CompletableFuture<>();
            follow(calls == Calls.PUTS ? 0 : lastNumber, value.length, ended);
            try {
                if (calls == Calls.PUTS) {
                    shared.map("large", BYTES).put("k" + lastNumber % 3, value);
                } else {
                    ledger.submit(value).join();
                }
                ended.complete(true);
            } catch (RuntimeException e) {
                ended.completeExceptionally(e);
            }
        }
    }

    private byte[] value(int bytes) {
        return ByteBuffer.wrap(Arrays.copyOf(noise, bytes))
                .putLong(++lastNumber)
                .array();
    }

    /** @param number 0 unless the call is a command of the ledger */
    private void follow(long number, int bytes, CompletableFuture<?> call) {
        openCalls++;
        call.whenComplete((result, thrown) -> {
            openCalls--;
            Throwable failure = thrown instanceof CompletionException ? thrown.getCause() : thrown;
            writtenBytes += failure == null && isBursting ? bytes : 0;
            if (failure != null && !(failure instanceof OverloadedException)) {
                check(false, "a call of the burst fails: " + failure);
            } else if (number > 0) {
                (failure == null ? acknowledged : refused).add(number);
            }
        });
    }

    private void check(boolean condition, String violation) {
        if (!condition && !hasKilled) {
            transcript.note("VIOLATION " + violation);
            violations.add(violation);
        }
    }

    void run() {
        for (String witness : store == Store.VOTERS ? List.of("w1", "w2", "w3") : List.<String>of()) {
            SimulatedProcess process = simulator.newProcess(witness);
            process.newThread("main", () -> startNode(witness, process)).start();
        }
        for (int i = random.nextInt(2, 5); i > 0; i--) {
            Pod pod = new Pod();
            pods.add(pod);
            pod.process.newThread("main", pod::start).start();
            await(pod.name + " is in sync", pod::isInSync);
        }
        simulator.sleep(Duration.ofSeconds(6));
        try {
            burst(Plan.pick(random, List.of(Calls.values())), false);
            burst(random.nextBoolean() ? Calls.SESSION : Calls.COMMANDS, true);
            checkLedger();
        } catch (AssertionError e) {
            Runs.Result result = new Runs.Result(seed, e, 0, 0, 0, new Counts(), transcript::lines);
            throw new AssertionError(result.headline() + ", see " + result.write(), e);
        }
    }

    private void burst(Calls calls, boolean kills) {
        int megabytes = Plan.pick(random, List.of(2, 4, 8));
        boolean isDatabaseNarrow = store == Store.DISPOSABLE && random.nextInt(3) == 0;
        int bytes = Plan.pick(random, List.of(30_000, 200_000, MEGABYTE, MEGABYTE));
        List<Pod> callers = random.nextInt(3) == 0 ? pods : List.of(Plan.pick(random, pods));
        long bytesPerSecond = Math.max(megabytes, 2L * callers.size()) * MEGABYTE; // the least that the manual names
        String burst = "%s of %d bytes on %d of %d instances, %d bytes a second to %s"
                .formatted(
                        calls, bytes, callers.size(), pods.size(), bytesPerSecond, isDatabaseNarrow ? "SQL" : "peers");
        transcript.note("---- " + burst);
        network.bandwidth(isDatabaseNarrow ? Long.MAX_VALUE : bytesPerSecond);
        database.bandwidth(isDatabaseNarrow ? bytesPerSecond : Long.MAX_VALUE);
        List<Long> epochs = epochs();
        writtenBytes = 0;
        isBursting = true;
        pods.forEach(Pod::writeBeside);
        for (Pod pod : callers) {
            pod.process
                    .newThread("burst", () -> pod.burst(calls, bytes, bytesPerSecond))
                    .start();
        }
        simulator.sleep(kills ? Duration.ofMillis(random.nextInt(500, 2000)) : BURST);
        if (kills) {
            hasKilled = true;
            pods.remove(random.nextInt(pods.size())).process.kill();
            simulator.sleep(Duration.ofSeconds(1));
            isBursting = false;
            simulator.sleep(Duration.ofSeconds(6));
            return;
        }
        isBursting = false;
        await("all calls have ended", () -> openCalls == 0);
        long possibleBytes = bytesPerSecond * BURST.toSeconds();
        transcript.note("---- %d %% of the bandwidth".formatted(100 * writtenBytes / possibleBytes));
        check(writtenBytes > possibleBytes / 3, "only " + writtenBytes + " bytes were written");
        check(epochs().equals(epochs), "the epochs have changed from " + epochs + " to " + epochs());
        if (!violations.isEmpty()) {
            throw new AssertionError(burst + ": " + violations.size() + " violations, " + violations.get(0));
        }
    }

    private List<Long> epochs() {
        HaNode node = pods.get(0).node;
        return node.groups().stream()
                .map(group -> node.status(group).orElseThrow().epoch())
                .toList();
    }

    private void checkLedger() {
        Pod pod = pods.get(0);
        await("the ledger serves", pod::isInSync);
        List<Long> applied = simulator
                .world()
                .join(pod.ledger.read(Consistency.LINEARIZABLE, () -> List.copyOf(pod.numbers.applied)));
        Set<Long> distinct = Set.copyOf(applied);
        assertThat(applied).hasSameSizeAs(distinct);
        assertThat(acknowledged).allMatch(distinct::contains);
        assertThat(refused).noneMatch(distinct::contains);
        for (List<Long> submitted : sessions) {
            assertThat(applied.stream().filter(Set.copyOf(submitted)::contains).toList())
                    .isSorted();
        }
    }

    private void await(String what, BooleanSupplier condition) {
        long end = simulator.nowNanos() + Duration.ofMinutes(1).toNanos();
        while (!condition.getAsBoolean()) {
            assertThat(simulator.nowNanos()).as(what).isLessThan(end);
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
