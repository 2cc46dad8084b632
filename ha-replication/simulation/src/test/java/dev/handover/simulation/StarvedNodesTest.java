package dev.handover.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Repetitions;
import dev.handover.Tier;
import dev.handover.replication.Command;
import dev.handover.replication.HaNode;
import dev.handover.replication.StateMachine;
import dev.handover.replication.StateSnapshot;
import dev.handover.replication.storage.StorageOptions;
import dev.handover.takeover.partition.Partitions;
import dev.handover.testkit.internal.SimulatedProcess;
import dev.handover.testkit.internal.Simulator;
import dev.handover.testkit.internal.database.SimulatedDatabase;
import dev.handover.testkit.internal.files.SimulatedDisk;
import dev.handover.testkit.internal.network.SimulatedNetwork;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Instances that run for 25 ms at a time, as under a container's limit, and sometimes stand still for a second. */
@Tag(Tier.SLOW)
@Tag(Repetitions.TAG)
class StarvedNodesTest {
    private static final int PARTITIONS = 8;

    private record Pod(SimulatedProcess process, HaNode node, Partitions partitions) {}

    private final List<Pod> pods = new ArrayList<>();
    private Simulator simulator;
    private Transcript transcript;
    private SimulatedDatabase database;
    private SimulatedNetwork network;
    private UnaryOperator<HaNode.Builder> settings = builder -> builder;
    private boolean starves = true;

    static LongStream seeds() {
        long first = Repetitions.firstSeed();
        return LongStream.range(first, first + Integer.getInteger("starved.seeds", Repetitions.of(1, 100)));
    }

    @AfterEach
    void close() {
        simulator.close();
        transcript.close();
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void shouldChangeFewConfigurationsWhileNothingFails(long seed) {
        begin(seed, 2);
        start();
        start();
        write(40);

        // The first long pause of an instance can come before any shorter one, and is then a false alarm.
        assertThat(failovers()).isLessThanOrEqualTo(PARTITIONS / 2);
        assertThat(configurations()).as("36 are needed").isLessThanOrEqualTo(56);
    }

    @Test
    void shouldNotExtendAFailureTimeoutThatIsSet() {
        settings = builder -> builder.failureTimeout(Duration.ofMillis(500)).commandTimeout(Duration.ofMinutes(1));
        begin(1, 3);
        write(30);

        assertThat(failovers()).isGreaterThan(PARTITIONS / 2);
        assertThat(configurations()).isGreaterThan(56);
    }

    @Test
    void shouldReplaceASilentHostSoonAfterTheCeiling() {
        begin(1, 3);
        write(10);
        starves = false;
        write(2);

        assertThat(gapMillisOfSilentHost()).isBetween(2500L, 4000L);
    }

    @Test
    void shouldBeQuickAgainHalfAMinuteLater() {
        begin(1, 3);
        write(10);
        starves = false;
        write(33);

        assertThat(gapMillisOfSilentHost()).isLessThan(700);
    }

    private void begin(long seed, int instances) {
        simulator = new Simulator(seed);
        transcript = new Transcript(simulator);
        database = new SimulatedDatabase(simulator);
        network = new SimulatedNetwork(simulator, Duration.ofNanos(200_000));
        IntStream.range(0, instances).forEach(number -> start());
        write(5);
    }

    private void start() {
        SimulatedProcess process = simulator.newProcess("n" + pods.size());
        HaNode node = settings.apply(HaNode.builder())
                .database(database.dataSource(process), "shop")
                .transport(network.transport(process, process.toString(), Machine.PORT))
                .temporaryDirectory(process.mount(new SimulatedDisk()))
                .storage(new StorageOptions(64 << 10, 0))
                .start();
        Partitions partitions = Partitions.builder(node, "p", PARTITIONS)
                .stateMachines(number -> new Sum())
                .start();
        pods.add(new Pod(process, node, partitions));
        simulator.world().newThread("limit", () -> starve(process)).start();
        partitions.awaitInSync(Duration.ofMinutes(1)).join();
    }

    private void starve(SimulatedProcess process) {
        RandomGenerator random = simulator.newRandom();
        int collectsEvery = random.nextInt(25, 55);
        for (int turn = 1; starves; turn++) {
            simulator.sleep(Duration.ofMillis(25));
            process.pause();
            // The compiler's threads take whole periods, and a collection takes many.
            int lostPeriods =
                    turn % collectsEvery == 0 ? random.nextInt(7, 10) : turn % 4 == 0 ? random.nextInt(1, 3) : 0;
            simulator.sleep(Duration.ofMillis(random.nextInt(50, 100) + 100 * lostPeriods));
            process.resume();
        }
    }

    /** Writes ten times a second, and fails unless all writes succeed. */
    private void write(int seconds) {
        List<CompletableFuture<?>> writes = new ArrayList<>();
        for (int i = 0; i < 10 * seconds; i++) {
            writes.add(pods.get(i % pods.size()).partitions.submit("key" + i, new byte[1]));
            simulator.sleep(Duration.ofMillis(100));
        }
        writes.forEach(CompletableFuture::join);
    }

    private long gapMillisOfSilentHost() {
        Pod leader = pods.stream()
                .filter(pod -> pod.partitions.balance().led() > 0)
                .findFirst()
                .orElseThrow();
        pods.remove(leader);
        leader.process.pause();
        long begunNanos = simulator.nowNanos();
        IntStream.range(0, PARTITIONS)
                .mapToObj(number -> pods.get(0).partitions.log(number).submit(new byte[1]))
                .toList()
                .forEach(CompletableFuture::join);
        return (simulator.nowNanos() - begunNanos) / 1_000_000;
    }

    private long failovers() {
        return transcript.lines().stream()
                .filter(line -> line.contains("WON") && line.contains("take-over from"))
                .count();
    }

    private long configurations() {
        return IntStream.range(0, PARTITIONS)
                .mapToLong(number -> pods.get(0).partitions.log(number).status().epoch())
                .sum();
    }

    private static final class Sum implements StateMachine {
        private byte sum;

        @Override
        public byte[] apply(Command command) {
            return new byte[] {++sum};
        }

        @Override
        public StateSnapshot snapshot() {
            byte copy = sum;
            return (StateSnapshot.Handle) out -> out.write(copy);
        }

        @Override
        public void restore(InputStream in) throws IOException {
            sum = (byte) in.read();
        }
    }
}
