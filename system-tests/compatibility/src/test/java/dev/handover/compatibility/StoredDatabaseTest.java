package dev.handover.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.Tier;
import dev.handover.replication.HaNode;
import dev.handover.replication.protocol.internal.FeatureLevels;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The tables, HTTP sessions and caches of a release open whole, and its disposable instances can be upgraded. */
@Timeout(240)
@Tag(Tier.SYSTEM)
@Tag(Release.EACH)
class StoredDatabaseTest {
    @TempDir
    Path directory;

    private final DataSource database = StoredDatabase.newDatabase();
    private final Deque<DatabaseInstance> running = new ArrayDeque<>();
    private final List<String> sessions = new ArrayList<>();
    private long token;
    private long jobEpoch;

    @AfterEach
    void stop() {
        running.forEach(DatabaseInstance::close);
        running.clear();
    }

    private DatabaseInstance today() throws Exception {
        return new DatabaseNode(database, newHost());
    }

    private Path newHost() throws IOException {
        return Files.createTempDirectory(directory, "host");
    }

    static Stream<Arguments> dumps() throws IOException {
        return Release.withDatabase().stream().flatMap(release -> Stream.of(
                        StoredDatabase.CLOSED, StoredDatabase.RUNNING, StoredDatabase.PAIR, StoredDatabase.WAITING)
                .filter(script -> !script.equals(StoredDatabase.PAIR) || (release.hasLongLeases() && Tier.isMatrix()))
                .filter(script ->
                        !script.equals(StoredDatabase.WAITING) || (release.hasRestartWaits() && Tier.isMatrix()))
                .map(script -> Arguments.of(release, script)));
    }

    @ParameterizedTest
    @MethodSource("dumps")
    void shouldOpenWhatTheReleaseHasStored(Release release, String script) throws Exception {
        SparseArchive.unpack(release.file("stored-database.zip"), directory);
        StoredDatabase.execute(database, "RUNSCRIPT FROM", directory.resolve(script));
        List<String> promised = Files.readAllLines(directory.resolve(StoredDatabase.PROMISED));
        token = Long.parseLong(promised.get(0));
        jobEpoch = Long.parseLong(promised.get(1)) + 1;
        sessions.addAll(promised.subList(2, promised.size()));

        running.add(today());

        writeAndCheckAll();
    }

    @Test
    @Tag(Tier.BUILT_RELEASE)
    void shouldLoseNothingInARollingUpgradeAndOnTheWayBack() throws Exception {
        try (ReleasedLibraries released = new ReleasedLibraries()) {
            Callable<DatabaseInstance> earlier = () -> released.startDisposable(database, newHost());
            for (int i = 0; i < 3; i++) {
                running.add(earlier.call());
            }
            writeAndCheckAll();
            replaceAll(() ->
                    new DatabaseNode(HaNode.builder().maxFeatureLevel(FeatureLevels.LONG_LEASE), database, newHost()));
            replaceAll(earlier);

            stop();
            running.add(
                    new DatabaseNode(HaNode.builder().maxFeatureLevel(FeatureLevels.LONG_LEASE), database, newHost()));
            writeAndCheckAll();
            stop();
            running.add(earlier.call());
            writeAndCheckAll();
            stop();
        }
    }

    @Test
    @Tag(Tier.OLD_RELEASES)
    void shouldLeadInTurnWithANodeOfTheLastRelease() throws Exception {
        try (ReleasedLibraries released = new ReleasedLibraries()) {
            running.add(released.startDisposable(database, newHost()));
            writeAndCheckAll();
            running.add(today());
            for (int turn = 0; turn < 3; turn++) {
                Await.until("two in sync", () -> running.stream().allMatch(one -> one.inSync() == 2));
                running.getFirst().handOver();
                running.add(running.removeFirst());
                Await.until("the other one leads", running.getFirst()::leads);
                writeAndCheckAll();
            }
            running.removeFirst().close();
            writeAndCheckAll();
            stop();
        }
    }

    /** Replaces one instance after the other, as a Deployment does. */
    private void replaceAll(Callable<DatabaseInstance> start) throws Exception {
        for (int i = 0; i < 3; i++) {
            running.add(start.call());
            running.removeFirst().close();
            Await.until("three in sync", () -> running.stream().allMatch(one -> one.inSync() == 3));
            writeAndCheckAll();
            checkRemovals(running.getFirst(), running.getLast());
            checkRemovals(running.getLast(), running.getFirst());
        }
    }

    private void writeAndCheckAll() {
        for (DatabaseInstance writer : running) {
            sessions.add(writer.write());
            long next = writer.nextToken();
            assertThat(next).isGreaterThan(token);
            token = next;
        }
        for (DatabaseInstance reader : running) {
            assertThat(reader.count()).isEqualTo(sessions.size());
            for (int number = 1; number <= sessions.size(); number++) {
                String id = sessions.get(number - 1);
                String kept = id == null ? null : "value " + number;
                assertThat(reader.entry(number)).isEqualTo("value " + number);
                assertThat(reader.cached(number)).isEqualTo(kept);
                assertThat(id == null ? null : reader.session(id)).isEqualTo(kept);
                assertThat(reader.sessionsOfUser(number)).isEqualTo(id == null ? 0 : 1);
            }
        }
        long epoch = Await.value(
                "a leader of the job",
                () -> running.stream()
                        .mapToLong(DatabaseInstance::jobEpoch)
                        .max()
                        .orElseThrow(),
                found -> found > 0);
        assertThat(epoch).isGreaterThanOrEqualTo(jobEpoch);
        jobEpoch = epoch;
    }

    /** Checks that a logout and an eviction on one release reach the other. */
    private void checkRemovals(DatabaseInstance writer, DatabaseInstance remover) {
        String id = writer.write();
        sessions.add(null);
        remover.logOut(id);
        remover.evict(sessions.size());

        assertThat(writer.session(id)).isNull();
        assertThat(writer.cached(sessions.size())).isNull();

        writer.cache(-1, "older");
        assertThat(writer.cached(-1)).isEqualTo("older");
        remover.evict(-1);
        assertThat(writer.cached(-1)).isNull();
    }
}
