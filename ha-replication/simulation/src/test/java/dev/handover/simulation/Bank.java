package dev.handover.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.CommandRejectedException;
import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Role;
import dev.handover.archive.internal.database.ArchiveTable;
import dev.handover.event.HaEvent;
import dev.handover.internal.BuildIdentity;
import dev.handover.replication.Command;
import dev.handover.replication.Consistency;
import dev.handover.replication.HaNode;
import dev.handover.replication.Outbox;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.StateMachine;
import dev.handover.replication.StateSnapshot;
import dev.handover.replication.storage.StorageOptions;
import dev.handover.takeover.bluegreen.BlueGreen;
import dev.handover.testkit.internal.SimulatedProcess;
import dev.handover.testkit.internal.Simulator;
import dev.handover.testkit.internal.database.SimulatedDatabase;
import dev.handover.testkit.internal.files.SimulatedDisk;
import dev.handover.testkit.internal.network.SimulatedNetwork;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** Instances with default settings that book amounts, in releases with various mistakes. */
final class Bank implements AutoCloseable {
    static final GroupId GROUP = GroupId.of("bank");
    static final int SMALL = 5;
    static final int MEDIUM = 50;
    static final int LARGE = 90;
    static final int HUGE_BYTES = 4 << 20;
    private static final String VOTERS = "w1=w1:7101,w2=w2:7101,w3=w3:7101";

    enum Trait {
        /** Rejects large amounts. */
        LIMIT,
        /** Also rejects medium ones. */
        LOW_LIMIT,
        /** Rejects large amounts only after the amount 0 was booked, as the guide advises. */
        LIMIT_BY_COMMAND,
        NEW_ANSWER,
        DECLARED,
        NEW_FORMAT,
        LOSSY_RESTORE,
        /** Adds a fee to large amounts. */
        FEE,
        RANDOM,
        /** Encodes equal answers in one of two ways, which each process chooses, as with {@code Set.of}. */
        RANDOM_ORDER,
        NO_DIGEST,
        /** Changes its state before it rejects a command. */
        COUNTS_REJECTIONS,
        /** Has a snapshot that is much larger than its log. */
        BULKY_STATE,
        /** Has a snapshot whose upload takes many statements. */
        HUGE_STATE,
        ACCEPTS,
        NO_RECORDS,
        /** Adds each accepted amount to an outbox. */
        OUTBOX
    }

    /** A command is an amount in one byte, which an id may follow. */
    final class Account implements StateMachine {
        private final Set<Trait> traits;
        private final boolean order = random.nextBoolean();
        private final long noise = random.nextLong();
        final Outbox outbox = new Outbox();
        long blocksNanos;
        int leaderships;
        long total;
        BitSet booked = new BitSet();
        private boolean isLimited;

        Account(Set<Trait> traits) {
            this.traits = traits;
        }

        @Override
        public byte[] apply(Command command) {
            if (blocksNanos > 0) {
                simulator.sleep(Duration.ofNanos(blocksNanos));
            }
            int amount = command.payload()[0];
            int limit = traits.contains(Trait.LOW_LIMIT)
                    ? SMALL
                    : isLimited || traits.contains(Trait.LIMIT) ? MEDIUM : LARGE;
            boolean accepts = amount >= 0 && amount <= limit;
            if (command.payload().length > Integer.BYTES) {
                int id = ByteBuffer.wrap(command.payload()).getInt(1);
                decisions.accept(id, accepts);
                if (accepts) {
                    booked.set(id);
                }
            }
            if (!accepts) {
                total += traits.contains(Trait.COUNTS_REJECTIONS) ? 1 : 0;
                throw new CommandRejectedException("not " + amount);
            }
            if (traits.contains(Trait.OUTBOX)) {
                outbox.add(new byte[] {(byte) amount});
            }
            isLimited |= amount == 0 && traits.contains(Trait.LIMIT_BY_COMMAND);
            total += amount + (amount == LARGE && traits.contains(Trait.FEE) ? 1 : 0);
            byte[] answer = new byte[traits.contains(Trait.NEW_ANSWER) ? 9 : 8];
            if (traits.contains(Trait.RANDOM)) {
                random.nextBytes(answer);
            } else if (traits.contains(Trait.RANDOM_ORDER)) {
                answer[order ? 0 : 1] = 1;
            }
            return answer;
        }

        @Override
        public Outbox outbox() {
            return traits.contains(Trait.OUTBOX) ? outbox : null;
        }

        @Override
        public boolean recordsOutcomes() {
            return !traits.contains(Trait.NO_RECORDS);
        }

        @Override
        public void onLeader(long epoch) {
            leaderships++;
        }

        @Override
        public OptionalLong stateDigest() {
            long digest = traits.contains(Trait.RANDOM) ? total + noise : total;
            return traits.contains(Trait.NO_DIGEST) ? OptionalLong.empty() : OptionalLong.of(digest);
        }

        @Override
        public String implementationVersion() {
            return traits.contains(Trait.DECLARED) ? "new answers" : "";
        }

        @Override
        public StateSnapshot snapshot() {
            long copy = total;
            byte[] ids = booked.toByteArray();
            return (StateSnapshot.Handle) out -> {
                out.write(traits.contains(Trait.NEW_FORMAT) ? 2 : 1);
                DataOutputStream data = new DataOutputStream(out);
                data.writeLong(copy);
                data.writeInt(ids.length);
                data.write(ids);
                int bulk = traits.contains(Trait.BULKY_STATE) ? 200_000 : 0;
                byte[] rest = new byte[traits.contains(Trait.HUGE_STATE) ? HUGE_BYTES : bulk];
                new SplittableRandom(1).nextBytes(rest);
                data.write(rest);
            };
        }

        @Override
        public void restore(InputStream in) throws IOException {
            if (in.read() == 2 && !traits.contains(Trait.NEW_FORMAT)) {
                throw new IOException("unknown format");
            }
            DataInputStream data = new DataInputStream(in);
            total = data.readLong() - (traits.contains(Trait.LOSSY_RESTORE) ? 1 : 0);
            booked = BitSet.valueOf(data.readNBytes(data.readInt()));
            data.readAllBytes();
        }
    }

    final Simulator simulator;
    final Transcript transcript;
    final List<HaEvent> events = new ArrayList<>();
    private final RandomGenerator random;
    private final Store store;
    final SimulatedDatabase database;
    final SimulatedNetwork network;
    private final Map<String, SimulatedDisk> disks = new HashMap<>();
    private final List<SimulatedProcess> voters = new ArrayList<>();
    long acknowledged;

    /** Further settings of the instances that start from now on. */
    Consumer<HaNode.Builder> settings = builder -> {};

    /** Gets the id and the outcome whenever any replica applies a command that has an id. */
    BiConsumer<Integer, Boolean> decisions = (id, isAccepted) -> {};

    Bank(long seed, Store store) {
        this.store = store;
        simulator = new Simulator(seed);
        transcript = new Transcript(simulator);
        random = simulator.newRandom();
        network = new SimulatedNetwork(simulator, Duration.ofMillis(1));
        database = new SimulatedDatabase(simulator);
        for (String witness : store == Store.VOTERS ? List.of("w1", "w2", "w3") : List.<String>of()) {
            SimulatedProcess process = simulator.newProcess(witness);
            voters.add(process);
            process.newThread("main", () -> builder(witness, process).start()).start();
        }
    }

    private HaNode.Builder builder(String name, SimulatedProcess process) {
        Path root = process.mount(disks.computeIfAbsent(name, any -> new SimulatedDisk()));
        HaNode.Builder builder = store == Store.DISPOSABLE
                ? HaNode.builder().temporaryDirectory(root.resolve("/tmp"))
                : HaNode.builder(NodeId.of(name)).dataDirectory(root.resolve(Machine.DATA));
        builder.transport(network.transport(process, name, Machine.PORT)).storage(new StorageOptions(64 << 10, 0));
        return store == Store.VOTERS ? builder.voters(VOTERS) : builder.database(database.dataSource(process), "bank");
    }

    /** One process. It has a colour if its name begins with one. */
    final class Pod {
        final String name;
        final SimulatedProcess process;
        final Account account;
        HaNode node;
        ReplicatedLog log;
        BlueGreen service;
        private CompletableFuture<?> readiness;

        private Pod(String name, String version, Set<Trait> traits) {
            this.name = name;
            account = new Account(traits);
            process = simulator.newProcess(name);
            process.newThread("main", () -> run(version)).start();
        }

        private void run(String version) {
            HaNode.Builder builder = builder(name, process)
                    .attribute("version", version)
                    .acceptDifferenceFrom(account.traits.contains(Trait.ACCEPTS) ? BuildIdentity.current() : "");
            settings.accept(builder);
            node = builder.start();
            node.events().subscribe(events::add);
            log = node.join(GROUP, account);
            CompletableFuture<?> inSync = log.awaitInSync(Duration.ofMinutes(20));
            if (name.matches("(blue|green)\\d*")) {
                process.park(Duration.ofSeconds(3).toNanos()); // the colour is known only after the replay
                service = BlueGreen.builder(node, "bank")
                        .colour(name.replaceAll("\\d", ""))
                        .version(version)
                        .takeOver(true)
                        .tick(Duration.ofMillis(250))
                        .start();
            }
            readiness = inSync;
        }

        boolean isReady() {
            return readiness != null && readiness.isDone() && !readiness.isCompletedExceptionally();
        }

        Pod ready() {
            assertThat(readiness).as(name + " is ready").isCompleted();
            return this;
        }

        Pod neverReady(String reason) {
            assertThat(readiness).as(name + " never becomes ready").isCompletedExceptionally();
            return stopsItself(reason);
        }

        Pod stopsItself(String reason) {
            await(name + " stops itself", () -> log.status().fault() != null);
            assertThat(log.status().fault()).contains(reason);
            assertThat(log.status().role()).isEqualTo(Role.FAULTED);
            assertThat(ended(log.read(Consistency.LOCAL, () -> 1))).isCompletedExceptionally();
            return this;
        }

        /** Returns whether the amount was accepted. */
        boolean book(int amount) {
            return count(amount, ended(log.submit(new byte[] {(byte) amount})));
        }

        private boolean count(int amount, CompletableFuture<byte[]> answer) {
            if (answer.isCompletedExceptionally()) {
                assertThatThrownBy(answer::join).hasCauseInstanceOf(CommandRejectedException.class);
                return false;
            }
            acknowledged += amount;
            return true;
        }

        /** Books small amounts for this time, with some that every release rejects. */
        void trickle(int seconds) {
            long end = simulator.nowNanos() + Duration.ofSeconds(seconds).toNanos();
            while (simulator.nowNanos() < end) {
                book(random.nextInt(5) == 0 ? -1 : SMALL);
                simulator.sleep(Duration.ofMillis(random.nextInt(seconds > 10 ? 1000 : 200)));
            }
        }

        long snapshot() {
            return ended(log.snapshot()).join();
        }

        void takeOverFrom(Pod leader) {
            await(name + " leads", () -> {
                ended(leader.log.transferTo(node.id()));
                return log.status().role() == Role.LEADER;
            });
        }

        CompletableFuture<Long> read() {
            return log.read(Consistency.LINEARIZABLE, () -> account.total);
        }

        long total() {
            return ended(read()).join();
        }

        void hasEverything() {
            assertThat(total()).as("the total on " + name).isEqualTo(acknowledged);
        }

        /** Hands over at once, and ends after the delay. */
        void beginStop(Duration delay) {
            transcript.note("stop " + name + " in " + delay);
            process.newThread("shutdown-hook", () -> {
                        while (readiness == null) {
                            process.park(Duration.ofMillis(10).toNanos());
                        }
                        if (!delay.isZero()) {
                            CompletableFuture<Void> unused = node.prepareClose(delay);
                            process.park(delay.toNanos());
                        }
                        node.close();
                        process.kill();
                    })
                    .start();
        }

        void stop() {
            beginStop(Duration.ZERO);
            await(name + " ends", () -> !process.isAlive());
        }

        Pod restart(String version, Trait... traits) {
            stop();
            return start(name, version, traits);
        }
    }

    /** Returns when the instance is ready, or never will be. */
    Pod start(String name, String version, Trait... traits) {
        Pod pod = launch(name, version, Set.of(traits));
        await(name + " starts", () -> pod.readiness != null && pod.readiness.isDone());
        return pod;
    }

    Pod launch(String name, String version, Set<Trait> traits) {
        transcript.note("start " + name + " " + version + " " + new TreeSet<>(traits));
        return new Pod(name, version, traits);
    }

    /** L4: returns whether the stored leader is alone, without the mark that shortens its successor's wait. */
    boolean isAloneWithoutMark() {
        Configuration stored = Histories.stored(database, "bank", GROUP);
        String mark = "~w/" + GROUP + "/" + HexFormat.of().toHexDigits(stored.epoch()) + ".m.";
        return stored.inSync().size() == 1
                && database.rowNames(ArchiveTable.NAME, "bank").stream().noneMatch(name -> name.startsWith(mark));
    }

    /** Lets the database or the voters answer these instances after about this time. */
    void delayStore(Duration time, List<String> names) {
        database.latency(time, time);
        for (String voter : List.of("w1", "w2", "w3")) { // a change takes up to two round trips
            names.forEach(name -> network.delay(name, voter, time.dividedBy(4)));
        }
    }

    /** Lets the database or the voters answer nothing for this time. Returns at once. */
    void stallStore(Duration time) {
        database.freeze();
        voters.forEach(SimulatedProcess::pause);
        simulator.world().timers().after(time.toNanos(), TimeUnit.NANOSECONDS, () -> {
            database.thaw();
            voters.forEach(SimulatedProcess::resume);
        });
    }

    boolean hasFoundADifference() {
        return events.stream().anyMatch(HaEvent.ReplicasDiffer.class::isInstance);
    }

    <T> CompletableFuture<T> ended(CompletableFuture<T> future) {
        await("an answer", future::isDone);
        return future;
    }

    void await(String what, BooleanSupplier condition) {
        long end = simulator.nowNanos() + Duration.ofSeconds(90).toNanos();
        while (!condition.getAsBoolean()) {
            assertThat(simulator.nowNanos()).as("the time until " + what).isLessThan(end);
            simulator.sleep(Duration.ofMillis(10));
        }
    }

    @Override
    public void close() {
        try (transcript) {
            simulator.close();
        }
    }
}
