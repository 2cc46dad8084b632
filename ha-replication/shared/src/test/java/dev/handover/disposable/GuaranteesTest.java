package dev.handover.disposable;

import static dev.handover.disposable.Pods.STATE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.handover.NodeId;
import dev.handover.archive.ArchiveSettings;
import dev.handover.archive.ArchiveStore;
import dev.handover.archive.internal.database.ArchiveTable;
import dev.handover.archive.internal.reader.ArchivedState;
import dev.handover.archive.internal.store.FileArchiveStore;
import dev.handover.disposable.Pods.Pod;
import dev.handover.replication.GroupStatus;
import dev.handover.replication.HaNode;
import dev.handover.replication.database.internal.DatabaseException;
import dev.handover.testkit.internal.database.SimulatedDatabase;
import dev.handover.testkit.internal.files.SimulatedDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

/** A node says what its settings guarantee, and an outside archive need not weaken that. */
class GuaranteesTest {
    private final Pods pods = new Pods();
    private final SimulatedDisk volume = new SimulatedDisk();
    private final Logger logger = (Logger) LoggerFactory.getLogger("dev.handover.replication");
    private final Level level = logger.getLevel();
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();

    @BeforeEach
    void listen() {
        log.start();
        logger.addAppender(log);
        logger.setLevel(Level.INFO);
    }

    @AfterEach
    void end() {
        logger.setLevel(level);
        logger.detachAppender(log);
        pods.close();
    }

    private List<String> logged(String text) {
        return log.list.stream()
                .map(ILoggingEvent::getFormattedMessage)
                .filter(line -> line.contains(text))
                .toList();
    }

    /** Opens the volume for the newest instance. */
    private ArchiveStore outside() {
        try {
            return FileArchiveStore.open(Files.createDirectories(
                    pods.all.get(pods.all.size() - 1).process.mount(volume).resolve("backup")));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "false, in the database if there is only one, otherwise waits 43 s and can lack the last writes",
        "true, in the database and on all, waits 34 s and has every write"
    })
    void shouldLogTheGuaranteesAtTheStart(boolean writesThrough, String place, String successor) {
        pods.settings = builder -> builder.writeThrough(writesThrough);

        pods.start(1);

        assertThat(logged("an acknowledged write is"))
                .singleElement()
                .asString()
                .contains(place, "lease of 200 ms", successor);
    }

    @Test
    void shouldKeepWritingThroughAndFillAnArchiveBesideTheTable() {
        pods.settings = builder -> builder.archive(outside());
        Pod first = pods.start(1).get(0);
        first.put("k", "last");
        first.process.kill();

        Pod next = pods.begin();
        pods.await(Duration.ofSeconds(5), "the next one serves", () -> next.serves(STATE));
        pods.pass(3);

        assertThat(next.get("k")).isEqualTo("last");
        GroupStatus status = next.status(STATE);
        ArchivedState copy = next.call(() -> ArchivedState.newest(
                ArchiveSettings.of(outside()), STATE, status.configuration().lineage(), Long.MAX_VALUE));
        assertThat(copy.index()).isEqualTo(status.commitIndex());
    }

    @Test
    void shouldMoveTheStateOfAnArchiveThatHasReplacedTheTable() throws DatabaseException {
        pods.settings = builder -> builder.archive(outside());
        Pod first = pods.start(1).get(0);
        first.put("k", "outside");
        first.stop();
        pods.emptyTable();

        pods.start(1).get(0).stop();

        pods.settings = builder -> {};
        assertThat(pods.start(1).get(0).get("k")).isEqualTo("outside");
    }

    @Test
    void shouldNotContinueFromATableThatAnArchiveHasReplacedMeanwhile() throws DatabaseException {
        pods.writesThrough = false;
        pods.settings = builder -> builder.archive(outside());
        Pod first = pods.start(1).get(0);
        first.put("k", "in the table");
        first.stop();
        var outdated = Map.copyOf(pods.database.table(ArchiveTable.NAME, "shop"));
        pods.start(2).get(0).put("k", "only outside");
        pods.pass(3);
        pods.killAll();
        pods.emptyTable();
        pods.database.table(ArchiveTable.NAME, "shop").putAll(outdated);

        pods.writesThrough = true;
        assertThat(pods.awaitServing(pods.begin(), Duration.ofSeconds(50)).get("k"))
                .isEqualTo("only outside");
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false"})
    void shouldContinueFromAnArchiveThatIsAheadOfARestoredDatabase(boolean wasClosed, boolean hasSnapshot)
            throws DatabaseException {
        pods.settings = builder -> builder.archive(outside());
        Pod first = pods.start(1).get(0);
        first.put("k", "before the backup");
        if (wasClosed) {
            first.stop();
        }
        SimulatedDatabase.Backup backup = pods.database.backup();
        Pod later = pods.start(1).get(0);
        later.put("k", "in a later epoch");
        long token = later.token();
        if (hasSnapshot) {
            pods.all.forEach(pod ->
                    pod.call(() -> pod.node.log(STATE).orElseThrow().snapshot().join()));
        }
        pods.pass(5);
        pods.all.forEach(pod -> pod.process.kill());
        pods.database.restore(backup);
        pods.emptyTable();

        for (Pod next : List.of(pods.begin(), pods.begin())) {
            assertThat(pods.awaitServing(next, Duration.ofSeconds(55)).get("k")).isEqualTo("in a later epoch");
            assertThat(next.token()).isGreaterThan(token);
        }
        assertThat(pods.restarts).singleElement().asString().contains("the database was restored");
    }

    @Test
    void shouldRefuseSettingsThatCannotHold() {
        assertThatThrownBy(() -> HaNode.builder().archiveBesideTable(false))
                .hasMessageContainingAll("no archive can replace", "remove the setting");
        pods.settings = builder -> builder.writeThrough(false).quickRestart(true);
        assertThatThrownBy(pods::begin).hasMessageContainingAll("quickRestart", "no group writes through");
        assertThatThrownBy(HaNode.builder(NodeId.of("a")).writeThrough(true)::validate)
                .hasMessageContainingAll("writeThrough", "remove the setting");
        assertThatThrownBy(HaNode.builder(NodeId.of("a")).quickRestart(true)::validate)
                .hasMessageContainingAll("quickRestart", "remove the setting");
    }
}
