package dev.handover.disposable;

import static dev.handover.disposable.Pods.JOB;
import static dev.handover.disposable.Pods.STATE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Role;
import dev.handover.Tier;
import dev.handover.archive.internal.database.ArchiveTable;
import dev.handover.disposable.Pods.Pod;
import dev.handover.replication.HaNode;
import dev.handover.replication.database.internal.DatabaseException;
import dev.handover.replication.database.internal.Row;
import dev.handover.shared.SharedState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** All instances stop in order, and the next ones continue at once (D5). */
@Tag(Tier.SLOW)
class OrderlyEndTest {
    private final Pods pods = new Pods();

    @AfterEach
    void end() {
        pods.close();
    }

    @Test
    void shouldContinueTheSameHistoryWithTheLastWrite() throws IOException {
        Pod first = pods.start(1).get(0);
        long token = first.token();
        UUID lineage = first.status(STATE).configuration().lineage();
        first.put("k", "last");
        pods.simulator.world().join(first.beginStop());
        try (Stream<Path> left = Files.list(first.temporary)) {
            assertEquals(List.of(), left.toList());
        }

        Pod next = pods.start(1).get(0);

        assertEquals("last", next.get("k"));
        assertTrue(next.token() > token);
        assertEquals(lineage, next.status(STATE).configuration().lineage());
        assertEquals(List.of(), pods.restarts);
    }

    @Test
    void shouldContinueAfterAllHaveStoppedAtTheSameMoment() {
        for (int round = 0; round < 3; round++) {
            List<Pod> begun = List.of(pods.begin(), pods.begin(), pods.begin(), pods.begin());
            begun.forEach(pod -> pods.awaitServing(pod, Duration.ofSeconds(3)));
            assertEquals(
                    round == 0 ? null : "round " + (round - 1), begun.get(1).get("k"));
            begun.get(3).put("k", "round " + round);

            begun.stream().map(Pod::beginStop).toList().forEach(pods.simulator.world()::join);
            begun.forEach(pod -> pod.process.kill());
        }
        assertEquals(List.of(), pods.restarts);
    }

    /** The leader hands over to the other one, whose barrier needs both. */
    @Test
    void shouldContinueAfterAPairWithMinInSyncTwoHasStoppedAtTheSameMoment() {
        for (long seed = 1; seed <= 15; seed++) {
            try (Pods world = new Pods(seed)) {
                world.settings = builder -> builder.minInSync(2);
                List<Pod> two = List.of(world.begin(), world.begin());
                world.awaitServing(two.get(1), Duration.ofSeconds(3)).put("k", "v");
                two.stream().map(Pod::beginStop).toList().forEach(world.simulator.world()::join);

                world.begin();

                assertEquals(
                        "v",
                        world.awaitServing(world.begin(), Duration.ofSeconds(3)).get("k"),
                        "seed " + seed);
                assertEquals(List.of(), world.restarts, "seed " + seed);
            }
        }
    }

    @Test
    void shouldCloseTheGroupAgainIfItsNextLeaderStopsBeforeItServes() {
        pods.settings = builder -> builder.minInSync(2);
        List<Pod> two = List.of(pods.begin(), pods.begin());
        pods.awaitServing(two.get(1), Duration.ofSeconds(3)).put("k", "v");
        two.stream().map(Pod::beginStop).toList().forEach(pods.simulator.world()::join);
        Pod alone = pods.begin();
        pods.await(Duration.ofSeconds(3), "its lead", () -> alone.status(STATE).role() == Role.RECONCILING);
        alone.stop();

        pods.begin();

        assertEquals("v", pods.start(1).get(0).get("k"));
        assertEquals(List.of(), pods.restarts);
    }

    @Test
    void shouldContinueFromASnapshotAndTheLogBehindIt() {
        pods.settings = builder -> builder.snapshotBytes(4096).snapshotMarginEntries(1);
        Pod first = pods.start(1).get(0);
        for (int i = 0; i < 60; i++) {
            first.put("k" + i, "x".repeat(500));
        }
        Pod second = pods.start(1).get(0); // gets a snapshot, so its archive needs one
        first.stop();
        second.put("last", "one");
        second.stop();

        Pod next = pods.start(1).get(0);

        assertEquals(61, next.call(() -> next.shared.map("m").view().size()));
    }

    @Test
    void shouldRunTheElectionAndRefuseTheStateIfTheTableHasLostIt() throws DatabaseException {
        Pod first = pods.start(1).get(0);
        first.put("k", "v");
        long epoch = first.status(JOB).epoch();
        first.stop();

        Map<String, Row> table = pods.database.table(ArchiveTable.NAME, "shop");
        Map<String, Row> rows = Map.copyOf(table);
        table.clear();
        Pod next = pods.begin();
        pods.await(Duration.ofSeconds(3), "the election", () -> next.serves(JOB));

        assertTrue(next.status(JOB).epoch() > epoch);
        String refusal = assertThrows(CompletionException.class, () -> next.get("k"))
                .getCause()
                .getMessage();
        assertTrue(refusal.contains("is incomplete") && refusal.contains("ha-admin group forget state"), refusal);
        assertFalse(next.serves(STATE));

        next.stop();
        table.putAll(rows);
        assertEquals("v", pods.start(1).get(0).get("k"));
    }

    @Test
    void shouldRefuseANodeOfTheOtherKind() {
        Pod disposable = pods.start(1).get(0);
        HaNode durable = disposable.call(() -> HaNode.builder(NodeId.of("a"))
                .database(pods.database.dataSource(disposable.process), "shop")
                .transport(pods.network.transport(disposable.process, disposable.host, 7102))
                .dataDirectory(disposable.temporary.resolveSibling("data"))
                .start());
        var refused = disposable.call(() -> durable.join(STATE, SharedState.stateMachine()));
        var own = disposable.call(() -> durable.leadership("theirs"));
        pods.pass(1);
        disposable.call(() -> disposable.node.leadership("theirs"));
        pods.pass(1);

        assertTrue(refused.status().fault().contains("created by disposable instances"), refused.status()::toString);
        var other = disposable.status(GroupId.of("theirs"));
        assertTrue(other.fault().contains("created by nodes with data directories"), other::toString);
        assertEquals(Role.LEADER, disposable.status(STATE).role());
        assertTrue(disposable.call(() -> own.confirmed(Duration.ofSeconds(1)) != null));
    }
}
