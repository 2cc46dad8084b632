package dev.handover.disposable;

import static dev.handover.disposable.Pods.JOB;
import static dev.handover.disposable.Pods.STATE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.handover.OverloadedException;
import dev.handover.Role;
import dev.handover.Tier;
import dev.handover.archive.internal.database.ArchiveTable;
import dev.handover.disposable.Pods.Pod;
import dev.handover.replication.database.internal.DatabaseException;
import dev.handover.replication.database.internal.Row;
import java.time.Duration;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.SortedMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/**
 * Without write-through, the archive fails while the database answers. What can be lost is bounded (D6), and no loss is
 * silent.
 */
@Tag(Tier.SLOW)
class LossBoundTest {
    private final Pods pods = new Pods();
    private final Logger logger = (Logger) LoggerFactory.getLogger("dev.handover.replication");
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();

    @BeforeEach
    void listen() {
        pods.writesThrough = false;
        log.start();
        logger.addAppender(log);
    }

    @AfterEach
    void end() {
        logger.detachAppender(log);
        pods.close();
    }

    private List<String> errors() {
        return log.list.stream()
                .filter(line -> line.getLevel() == Level.ERROR)
                .map(ILoggingEvent::getFormattedMessage)
                .toList();
    }

    /** Returns what health checks, the status and the alerts show. */
    private static List<String> stalls(List<Pod> all) {
        return all.stream()
                .map(pod -> pod.status(STATE).stalled())
                .filter(Objects::nonNull)
                .toList();
    }

    private void writeFor(Pod pod, int seconds) {
        for (int second = 0; second < seconds; second++) {
            pod.put("k", "at " + second);
            pods.pass(1);
        }
    }

    @Test
    void shouldRefuseOnlyWritesAfterALeaseAndAcceptThemWhenTheArchiveHasCaughtUp() {
        List<Pod> two = pods.start(2);
        pods.pass(5);
        long epoch = two.get(0).status(STATE).epoch();
        pods.database.lock(ArchiveTable.NAME, any -> true);
        writeFor(two.get(0), 29);
        pods.pass(1);

        for (Pod pod : two) {
            assertThatThrownBy(() -> pod.put("k", "refused"))
                    .cause()
                    .isInstanceOf(OverloadedException.class)
                    .hasMessageContainingAll("not applied", "handover_archive", "older than 30 s", "Cause:");
            assertThat(pod.get("k")).isEqualTo("at 28");
        }
        pods.pass(1);
        assertThat(stalls(two)).singleElement().asString().contains("refuses commands", "handover_archive");
        assertThat(two.get(0).status(STATE).epoch())
                .as("no member could do better")
                .isEqualTo(epoch);
        assertThat(two.get(0).call(() -> two.get(0).node.leadership(JOB.value()).confirmed(Duration.ofSeconds(1))))
                .isNotNull();

        pods.pass(10); // an instance that is not ready gets no calls
        pods.database.unlock(ArchiveTable.NAME);
        pods.pass(4);
        assertThat(stalls(two)).isEmpty();
        two.forEach(pod -> pod.put("k", "accepted"));
    }

    @Test
    void shouldGiveANewInstanceNoFurtherTime() {
        List<Pod> old = pods.start(2);
        pods.pass(5);
        pods.database.lock(ArchiveTable.NAME, any -> true);
        writeFor(old.get(0), 28);

        Pod next = pods.start(2).get(0);
        old.forEach(Pod::stop);
        pods.pass(3);

        assertThatThrownBy(() -> next.put("k", "refused")).hasCauseInstanceOf(OverloadedException.class);
        assertArchivesWhatItHasTakenOver(next, "at 27");
    }

    /** A busy instance handles several messages in one turn, and so becomes a standby with its first batch. */
    @ParameterizedTest
    @ValueSource(ints = {20, 50, 100, 200, 400})
    void shouldGiveANewStandbyNoFurtherTime(int microsPerTurn) {
        List<Pod> old = pods.start(3);
        pods.pass(5);
        pods.database.lock(ArchiveTable.NAME, any -> true);
        writeFor(old.get(0), 26);
        Pod next = pods.begin();
        pods.await(Duration.ofSeconds(2), "a standby", () -> {
            next.process.resume();
            pods.simulator.sleep(Duration.ofNanos(1000L * microsPerTurn));
            next.process.pause();
            return next.status(STATE).role() == Role.STANDBY;
        });
        next.process.resume();
        pods.begin(); // so that it is never alone
        old.forEach(Pod::stop);
        pods.pass(5);

        assertThatThrownBy(() -> next.put("k", "refused")).hasCauseInstanceOf(OverloadedException.class);
        assertArchivesWhatItHasTakenOver(next, "at 25");
    }

    private void assertArchivesWhatItHasTakenOver(Pod next, String lastValue) {
        pods.database.unlock(ArchiveTable.NAME);
        pods.pass(4);
        next.put("later", "accepted");
        pods.killAll();

        assertThat(pods.awaitServing(pods.begin(), Duration.ofSeconds(50)).get("k"))
                .isEqualTo(lastValue);
    }

    @Test
    void shouldGiveWayIfOnlyTheLeaderCannotUseTheArchive() {
        List<Pod> two = pods.start(2);
        pods.pass(5);
        pods.database.lock(ArchiveTable.NAME, process -> process == two.get(0).process);

        writeFor(two.get(0), 70);

        assertThat(stalls(two)).isEmpty();
    }

    /** An asynchronous standby is promoted. The configuration store shows no rollback, because it has lost nothing. */
    @Test
    void shouldFillTheGapThatAFailoverOfTheDatabaseLeavesInTheArchive() throws DatabaseException {
        Pod only = pods.start(1).get(0);
        writeFor(only, 5);
        pods.pass(2);
        pods.database.stop();
        SortedMap<String, Row> archive = pods.database.table(ArchiveTable.NAME, "shop");
        archive.remove(archive.subMap("state/", "state0").values().stream()
                .max(Comparator.comparingLong(Row::writtenMillis))
                .orElseThrow()
                .name());
        pods.database.start();
        writeFor(only, 15);
        pods.pass(2);

        only.process.kill();

        assertThat(pods.awaitServing(pods.begin(), Duration.ofSeconds(50)).get("k"))
                .isEqualTo("at 14");
    }

    @Test
    void shouldNameWhatIsLostAndWhyWhenTheLastInstanceStops() {
        List<Pod> two = pods.start(2);
        pods.pass(2);
        pods.database.refuseLargeObjects("error 1093");
        byte[] noise = new byte[500_000];
        new Random(1).nextBytes(noise);
        two.get(0).put("k", Base64.getEncoder().encodeToString(noise));

        two.get(1).stop();
        two.get(0).stop();

        assertThat(errors())
                .anySatisfy(line -> assertThat(line).contains("stops with acknowledged changes", "lost", "error 1093"));
    }

    @Test
    void shouldNameWhatIsLostWhenAFollowerStopsWithoutLeaderAndDatabase() {
        List<Pod> two = pods.start(2);
        pods.pass(2);
        pods.database.stop();
        writeFor(two.get(1), 8);
        two.get(0).process.kill();
        pods.pass(1);

        two.get(1).stop();

        assertThat(errors()).anyMatch(line -> line.contains("stops with acknowledged changes"));
    }
}
