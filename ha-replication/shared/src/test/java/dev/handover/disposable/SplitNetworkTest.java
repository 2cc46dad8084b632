package dev.handover.disposable;

import static dev.handover.disposable.Pods.STATE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Role;
import dev.handover.Tier;
import dev.handover.archive.internal.database.ArchiveTable;
import dev.handover.disposable.Pods.Pod;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** D11: who leads when instances lose each other, and all keep the database. */
@Tag(Tier.SLOW)
class SplitNetworkTest {
    private final List<Runnable> repairs = new ArrayList<>();
    private final Pods pods = new Pods();

    @AfterEach
    void end() {
        pods.close();
    }

    private void cut(Pod one, Pod other) {
        repairs.add(pods.network.cutOneWay(one.host, other.host));
        repairs.add(pods.network.cutOneWay(other.host, one.host));
    }

    /** Cuts the first instances off from the others, so slowly that the leader removes each of those. */
    private List<Pod> split(int first, int others) {
        List<Pod> all = pods.start(first + others);
        for (Pod other : all.subList(first, all.size())) {
            pods.pass(20);
            all.subList(0, first).forEach(one -> cut(one, other));
        }
        pods.pass(2);
        all.get(0).put("key", "during the cut");
        return all;
    }

    private void awaitServing(List<Pod> part) {
        part.forEach(pod -> pods.awaitServing(pod, Duration.ofSeconds(45)));
        part.forEach(pod -> assertThat(pod.get("key")).isEqualTo("during the cut"));
        assertThat(pods.restarts).isEmpty();
    }

    private void assertKeepsServing(Pod leader, int seconds) {
        for (int left = seconds; left > 0; left--) {
            pods.pass(1);
            assertThat(pods.timeOf(() -> leader.get("key"))).isLessThan(Duration.ofSeconds(1));
        }
        assertThat(leader.status(STATE).role()).isEqualTo(Role.LEADER);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void shouldPassStateAndJobToTheLargerPart(int smaller) {
        List<Pod> all = split(smaller, smaller + 1);

        awaitServing(all.subList(smaller, all.size()));

        repairs.forEach(Runnable::run);
        awaitServing(all);
        pods.await(Duration.ofSeconds(10), "the reports end", () -> all.get(0).node.members().stream()
                .noneMatch(member -> member.attributes().containsKey("handover.reaches")));
    }

    @Test
    void shouldStayInATie() {
        assertKeepsServing(split(2, 2).get(0), 40);
    }

    @Test
    void shouldStayIfTheOthersDoNotReachEachOther() {
        List<Pod> all = split(1, 2);
        cut(all.get(1), all.get(2));

        assertKeepsServing(all.get(0), 40);
    }

    @Test
    void shouldStayWithTheLiveColour() {
        Pod leader = split(1, 2).get(0);
        leader.call(() -> {
            leader.node.internals().colours().add("shop", List.of(STATE), false);
            leader.node.favour(STATE, Set.of(leader.node.id()));
            return true;
        });

        assertKeepsServing(leader, 40);
    }

    @Test
    void shouldNotGiveWayToInstancesThatNeverTookPart() {
        Pod leader = pods.start(1).get(0);
        for (String host : List.of("pod-1", "pod-2")) {
            pods.network.cutOneWay(leader.host, host);
            pods.network.cutOneWay(host, leader.host);
            pods.begin();
        }

        assertKeepsServing(leader, 40);
    }

    @Test
    void shouldStayWhileTheTableLacksItsEntries() {
        pods.writesThrough = false;
        List<Pod> all = pods.start(3);
        cut(all.get(0), all.get(1));
        pods.pass(20);
        pods.database.lock(ArchiveTable.NAME, process -> process == all.get(0).process);
        all.get(0).put("key", "only in memory");
        cut(all.get(0), all.get(2));
        pods.pass(2);

        assertKeepsServing(all.get(0), 60);
    }

    @Test
    void shouldServeAgainIfTheOthersCannotReadTheTable() {
        List<Pod> all = split(1, 2);
        pods.database.lock(ArchiveTable.NAME, process -> process != all.get(0).process);
        pods.pass(40);

        assertKeepsServing(all.get(0), 40);

        pods.database.unlock(ArchiveTable.NAME);
        pods.pass(60); // the wait after a failed attempt
        awaitServing(all.subList(1, 3));
    }
}
