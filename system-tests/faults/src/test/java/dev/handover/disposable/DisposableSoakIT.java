package dev.handover.disposable;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.Repetitions;
import dev.handover.Tier;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Random faults for {@code handover.soak.seconds} among disposable instances with default settings, on PostgreSQL. The
 * manual promises that none of them loses a write. The summary is the line that begins with {@code FIGURE}.
 */
@Tag(Tier.LONG)
class DisposableSoakIT extends Testbed {
    private static final Duration TIME = Duration.ofSeconds(Long.getLong("handover.soak.seconds", 20));
    private static final List<String> HOSTS =
            IntStream.range(0, 6).mapToObj(i -> "h" + i).toList();

    private enum Fault {
        KILL,
        KILL_TWO,
        KILL_THE_ONLY_ONE,
        STOP,
        PAUSE,
        CUT_FROM_ALL,
        CUT_FROM_PEERS,
        CUT_ONE_WAY,
        CUT_FROM_DATABASE,
        DATABASE_KILLED,
        DATABASE_FROZEN
    }

    private final long seed = Repetitions.seed();
    private final Random random = new Random(seed);
    private Deployment pods;

    @BeforeAll
    static void startServer() throws IOException {
        startWithHosts(HOSTS);
    }

    @Test
    void shouldLoseNothingWhateverHappens() {
        try (Deployment deployment = new Deployment(network, HOSTS, logs, host -> image.of(
                        Instance.class, "-D" + Instance.DEFAULTS + "=true", "-D" + Workload.COUNTS + "=true")
                .with(postgres.url(database), "0", directory.toString()))) {
            pods = deployment;
            check(soak());
        } catch (AssertionError e) {
            throw new AssertionError("-Dseed=" + seed + ", logs in " + logs, e);
        }
    }

    private Map<Fault, Integer> soak() {
        Map<Fault, Integer> done = new EnumMap<>(Fault.class);
        List<Fault> deck = new ArrayList<>();
        pods.scaleTo(1);
        pods.scaleTo(0); // leaves the archive of classes
        pods.scaleTo(3);
        for (long end = System.nanoTime() + TIME.toNanos(); System.nanoTime() < end; ) {
            if (deck.isEmpty()) {
                deck.addAll(List.of(Fault.values()));
                Collections.shuffle(deck, random);
            }
            pods.pause(1);
            last(500, 2000);
            Fault fault = deck.remove(0);
            done.merge(fault, 1, Integer::sum);
            cause(fault);
            network.heal();
            pods.pause(Workload.USUAL_PAUSE_MILLIS); // leaves the processors to instances that start
            pods.replaceDeadUntilAllServe();
            pods.scaleTo(3 + random.nextInt(4) / 3);
        }
        return done;
    }

    private void cause(Fault fault) {
        List<Pod> others = new ArrayList<>(pods.running());
        Collections.shuffle(others, random);
        Pod victim = random.nextBoolean() ? pods.leader(Instance.STATE) : others.get(0);
        others.remove(victim);
        switch (fault) {
            case KILL -> pods.kill(List.of(victim));
            case KILL_TWO -> pods.kill(List.of(victim, others.get(0)));
            case KILL_THE_ONLY_ONE -> {
                pods.stop(others);
                pods.awaitSettled();
                last(2000, 3000);
                pods.kill(List.of(victim));
                pods.add(1);
            }
            case STOP -> pods.stop(List.of(victim));
            case PAUSE -> victim.pauseDuring(() -> last(50, 3000));
            case CUT_FROM_ALL -> network.cut(victim.host());
            case CUT_FROM_PEERS -> others.forEach(other -> network.cut(victim.host(), other.host()));
            case CUT_ONE_WAY -> others.forEach(other -> network.cutOneWay(other.host(), victim.host()));
            case CUT_FROM_DATABASE -> network.block(victim.host(), network.bridgeAddress());
            case DATABASE_KILLED -> {
                postgres.kill();
                last(500, 8000);
                postgres.start();
            }
            case DATABASE_FROZEN -> {
                postgres.freeze();
                last(500, 8000);
                postgres.thaw();
            }
        }
        last(500, 4000);
    }

    /** Lets a state last for a random time. This is no wait for a result. */
    private void last(int leastMillis, int maxMillis) {
        long end = System.nanoTime() + random.nextLong(leastMillis, maxMillis) * 1_000_000;
        Await.until("the end of the period", () -> System.nanoTime() - end >= 0);
    }

    private void check(Map<Fault, Integer> faults) {
        assertThat(pods.lostWrites()).as("lost writes").isEmpty();
        pods.scaleTo(0);
        Ledger ledger = pods.ledger();
        ledger.checkTokens();
        ledger.checkCounter();
        assertThat(ledger.of("failed"))
                .as("writes that were acknowledged, and then not there")
                .noneMatch(failure -> failure.detail().contains("was acknowledged"));
        figure(
                "%d s, %d writes and %d reads checked, %d calls failed; faults: %s",
                TIME.toSeconds(),
                ledger.of("put").size() + ledger.of("add").size(),
                ledger.of("read").size(),
                ledger.of("failed").size(),
                faults);
    }
}
