package dev.handover.disposable;

import static dev.handover.disposable.Pods.STATE;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Role;
import dev.handover.Tier;
import dev.handover.archive.internal.database.ArchiveTable;
import dev.handover.disposable.Pods.Pod;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A member that can commit to the table replaces a leader that cannot, and no other one does (L7). */
@Tag(Tier.SLOW)
class LeaderWithoutTableTest {
    private final Pods pods = new Pods();

    @AfterEach
    void end() {
        pods.close();
    }

    private void writeFor(List<Pod> all, int seconds) {
        for (int turn = 0; turn < 5 * seconds; turn++) {
            all.get(turn % all.size()).put("k", "at " + turn);
            pods.simulator.sleep(ofMillis(200));
        }
    }

    private static Pod leader(List<Pod> all) {
        return all.stream()
                .filter(pod -> pod.status(STATE).role() == Role.LEADER)
                .findFirst()
                .orElseThrow();
    }

    @ParameterizedTest
    @ValueSource(strings = {"database", "connection", "answers"})
    void shouldFailNoWriteIfOnlyTheLeaderLosesIts(String part) {
        List<Pod> three = pods.start(3);
        for (int round = 0; round < 2; round++) {
            writeFor(three, 2);
            Pod old = leader(three);
            switch (part) {
                case "database" -> pods.database.cut(old.process);
                case "connection" -> pods.database.denyArchiveConnections(old.process::equals);
                default -> pods.database.lock(ArchiveTable.NAME, old.process::equals);
            }

            assertThat(pods.timeOf(() -> old.call(() -> old.shared.counter("c").add(1))))
                    .isLessThan(ofSeconds(3));

            writeFor(three, 10);
            assertThat(old.status(STATE).role()).isEqualTo(Role.FOLLOWER);
            pods.database.heal();
            pods.pass(15);
        }
        assertThat(pods.database.rowNames(ArchiveTable.NAME, "shop")).noneMatch(name -> name.contains(".p."));
        pods.killAll();
        Pod next = pods.awaitServing(pods.begin(), ofSeconds(40));
        assertThat(next.call(() -> next.shared.counter("c").get())).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNotHandBackToAPreferredMemberWithoutTheTable(boolean isIdle) {
        pods.settings = builder -> builder.priority(1);
        Pod preferred = pods.start(1).get(0);
        pods.settings = builder -> {};
        Pod other = pods.start(1).get(0);
        pods.database.denyArchiveConnections(preferred.process::equals);
        other.put("k", "moved");
        long epoch = other.status(STATE).epoch();

        writeFor(pods.all, isIdle ? 0 : 30);
        pods.pass(30);

        assertThat(other.status(STATE).epoch()).isEqualTo(epoch);
        pods.database.heal();
        pods.await(
                ofSeconds(40), "it leads again", () -> preferred.status(STATE).role() == Role.LEADER);
    }

    @Test
    void shouldTakeTheLeadershipBackIfTheNewLeaderCannotStoreItsBarrier() {
        List<Pod> two = pods.start(2);
        Pod healthy = two.get(0);
        healthy.put("k", "before");
        pods.pass(10);
        pods.database.denyArchiveConnections(two.get(1).process::equals);
        healthy.begin(() ->
                healthy.node.log(STATE).orElseThrow().transferTo(two.get(1).node.id()));
        pods.await(ofSeconds(1), "the transfer", () -> two.get(1).status(STATE).role() == Role.RECONCILING);

        assertThat(two.get(1).get("k")).isEqualTo("before");
        assertThat(healthy.status(STATE).role()).isEqualTo(Role.LEADER);
    }

    @ParameterizedTest
    @ValueSource(strings = {"lock", "freeze", "stop"})
    void shouldKeepItsLeaderAndReadsThroughOutagesOfAll(String kind) {
        List<Pod> three = pods.start(3);
        Pod leader = three.get(0);
        leader.put("stored", "v");
        long epoch = leader.status(STATE).epoch();

        for (int millis : List.of(1300, 1500, 1700, 1900, 2100, 2600, 4000, 20_000)) {
            switch (kind) {
                case "lock" -> pods.database.lock(ArchiveTable.NAME, any -> true);
                case "freeze" -> pods.database.freeze();
                default -> pods.database.stop();
            }
            leader.begin(() -> leader.shared.counter("c").add(1));
            pods.simulator.sleep(ofMillis(millis));
            assertThat(three).allMatch(pod -> pod.get("stored").equals("v"));
            pods.database.heal();
            pods.pass(13);

            assertThat(leader.status(STATE).epoch()).as("after %d ms", millis).isEqualTo(epoch);
        }
    }

    @Test
    void shouldNotBeReadyAsANewLeaderThatAnswersNoRead() {
        List<Pod> two = pods.start(2);
        pods.pass(1);
        pods.database.lock(ArchiveTable.NAME, any -> true);
        two.get(0).process.kill();
        pods.pass(5);

        assertThat(two.get(1).status(STATE).stalled()).contains(ArchiveTable.NAME);
        assertThat(two.get(1).node.internals().refusesOnlyCommands(STATE)).isFalse();
    }

    @Test
    void shouldKeepItsLeaderOnADatabaseThatIsSlowForAll() {
        List<Pod> two = pods.start(2);
        two.get(0).put("k", "v");
        long epoch = two.get(0).status(STATE).epoch();
        pods.database.bandwidth(100_000);
        byte[] noise = new byte[150_000];
        new Random(1).nextBytes(noise);

        for (int i = 0; i < 3; i++) {
            two.get(1).put("k", Base64.getEncoder().encodeToString(noise));
            pods.pass(5);
        }

        assertThat(two.get(0).status(STATE).epoch()).isEqualTo(epoch);
    }
}
