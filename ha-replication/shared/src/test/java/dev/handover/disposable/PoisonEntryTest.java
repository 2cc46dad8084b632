package dev.handover.disposable;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.disposable.Pods.Pod;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.database.DatabaseStore;
import dev.handover.replication.recovery.internal.EntrySkip;
import dev.handover.replication.recovery.internal.StoppedEntry;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** An entry on which the state machine of disposable instances throws. */
class PoisonEntryTest {
    private static final GroupId SUM = GroupId.of("sum");
    private static final Duration RESTART = Duration.ofSeconds(60);

    private final Pods pods = new Pods();
    private final DatabaseStore store =
            new DatabaseStore(pods.database.dataSource(pods.simulator.newProcess("tool")), "shop");

    private record Summing(Pod pod, ReplicatedLog log) {
        int add(String number) {
            return pod.call(() -> Integer.parseInt(new String(pod.process.join(log.submit(bytes(number))), US_ASCII)));
        }
    }

    @AfterEach
    void end() {
        pods.close();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(US_ASCII);
    }

    /** Starts an instance whose state machine throws on this number. */
    private Summing begin(int poison) {
        pods.settings = builder -> builder.storeLease(Duration.ofSeconds(10));
        Pod pod = pods.begin();
        AtomicInteger sum = new AtomicInteger();
        return new Summing(
                pod,
                pod.call(() -> pod.node.join(SUM, command -> {
                    int number = Integer.parseInt(new String(command.payload(), US_ASCII));
                    if (number == poison) {
                        throw new IllegalStateException("poison");
                    }
                    return bytes(String.valueOf(sum.addAndGet(number)));
                })));
    }

    private Summing serving(int poison, Duration limit) {
        Summing one = begin(poison);
        pods.await(limit, "it serves", () -> one.pod.serves(SUM));
        return one;
    }

    private String fault(Summing one) {
        pods.await(RESTART, "it stops", () -> one.log.status().fault() != null);
        return one.log.status().fault();
    }

    private Configuration stored() {
        return pods.simulator.world().join(store.read(SUM)).orElseThrow().configuration();
    }

    private void skip(long index, long epoch) throws Exception {
        new EntrySkip(store, SUM, Duration.ofSeconds(10)).carryOut(index, epoch, "sum");
    }

    private void skipWhereANewInstanceStops() throws Exception {
        Summing next = begin(13);
        String fault = fault(next);
        next.pod.process.kill();
        StoppedEntry entry = pods.simulator
                .world()
                .join(StoppedEntry.read(store, SUM, stored()))
                .orElseThrow();
        assertThat(fault).contains("ha-admin log skip --group sum --index " + entry.index() + " --database");
        skip(entry.index(), entry.epoch());
    }

    private Summing addOneThirteenAndTwo() {
        Summing first = serving(0, Duration.ofSeconds(3));
        first.add("1");
        first.add("13");
        first.add("2");
        pods.pass(3);
        return first;
    }

    @Test
    void shouldContinueAtOnceAfterTheSkipIfTheGroupWasClosed() throws Exception {
        addOneThirteenAndTwo().pod.stop();

        skipWhereANewInstanceStops();

        assertThat(serving(13, Duration.ofSeconds(3)).add("0")).isEqualTo(3);
        assertThat(pods.restarts).noneMatch(restart -> restart.group().equals(SUM));
    }

    @Test
    void shouldLoseOnlyTheSkippedEntryIfAllWereKilled() throws Exception {
        addOneThirteenAndTwo().pod.process.kill();

        skipWhereANewInstanceStops();

        Summing next = serving(13, RESTART);
        assertThat(next.add("0")).isEqualTo(3);
        assertThat(serving(13, Duration.ofSeconds(3)).add("0")).isEqualTo(3);
    }

    @Test
    void shouldGiveTheIndexOfASkippedEntryToAnotherIfItWasNotArchived() throws Exception {
        pods.writesThrough = false;
        Summing first = serving(13, Duration.ofSeconds(3));
        serving(13, Duration.ofSeconds(3));
        first.add("1");
        pods.pass(3);
        pods.all.forEach(pod -> pods.database.cut(pod.process));
        first.log.submit(bytes("13"));
        fault(first);
        pods.killAll();

        skip(first.log.status().appliedIndex() + 1, stored().epoch());

        Summing next = serving(13, RESTART);
        assertThat(next.add("2")).isEqualTo(3);
        Summing another = serving(13, Duration.ofSeconds(3));
        pods.pass(3);
        assertThat(next.log.status().fault()).isNull();
        assertThat(another.add("0")).isEqualTo(3);
    }
}
