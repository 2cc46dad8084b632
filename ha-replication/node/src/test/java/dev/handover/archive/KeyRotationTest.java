package dev.handover.archive;

import static dev.handover.archive.FakeSource.GROUP;
import static dev.handover.archive.FakeSource.LINEAGE;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.handover.archive.internal.format.ArchiveHistory;
import dev.handover.archive.internal.format.ArchiveName;
import dev.handover.archive.internal.format.KeyRing;
import dev.handover.archive.internal.format.ObjectReader;
import dev.handover.archive.internal.maintenance.KeyRotation;
import dev.handover.archive.internal.reader.ArchiveVerification;
import dev.handover.archive.internal.source.ArchiveResources;
import dev.handover.archive.internal.upload.GroupArchiver;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.internal.Environment;
import dev.handover.testkit.internal.memory.InMemoryConfigurationStore;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

/** What becomes of objects that were encrypted with an old key, or with none. */
@Timeout(60)
class KeyRotationTest {
    private static final String OLD = key("old", 1);
    private static final String NEW = key("new", 2);
    private static final String NEWER = key("newer", 3);
    /** The test's log is years old. */
    private static final Duration PASSED = Duration.ofDays(30);

    private static final Duration NOT_PASSED = Duration.ofDays(36_500);

    @TempDir
    Path directory;

    private final MemoryStore store = new MemoryStore();
    private final FakeSource source = new FakeSource("a");
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();
    private final Logger logger = (Logger) LoggerFactory.getLogger(KeyRotation.class);

    private static String key(String name, int first) {
        byte[] bytes = new byte[32];
        bytes[0] = (byte) first;
        return name + ":" + Base64.getEncoder().encodeToString(bytes);
    }

    @BeforeEach
    void listen() {
        lines.start();
        logger.addAppender(lines);
    }

    @AfterEach
    void end() {
        logger.detachAppender(lines);
    }

    /** A node that runs for some time, and uploads. */
    private void run(Duration retention, String... keys) {
        GroupArchiver archiver = new GroupArchiver(
                source,
                ArchiveSettings.of(store).withRetention(retention).withKeys(ArchiveKeys.of(keys)),
                store,
                event -> {},
                new ArchiveResources(Environment.SYSTEM, () -> {}));
        for (int i = 0; i < 4; i++) { // as many as replace all manifests, and one
            source.commit(10);
            archiver.step();
            archiver.hurry();
            archiver.step();
            archiver.maintenance().run();
            assertThat(archiver.status().problem()).isEmpty();
        }
    }

    private List<String> said() {
        return List.copyOf(lines.list).stream()
                .map(ILoggingEvent::getFormattedMessage)
                .toList();
    }

    private void assertRestorable(String... keys) throws Exception {
        assertThat(ArchiveVerification.verify(store, ArchiveKeys.of(keys), GROUP, progress -> {})
                        .problems())
                .isEmpty();
        InMemoryConfigurationStore zooKeeper = new InMemoryConfigurationStore();
        try (ConfigurationStore configurations = zooKeeper.connect()) {
            RestoreResult result = Restore.from(store, GROUP)
                    .keys(ArchiveKeys.of(keys))
                    .plan(configurations, List.of())
                    .carryOut(directory.resolve(String.valueOf(source.commitIndex())), progress -> {});
            assertThat(result.loss().index()).isEqualTo(source.commitIndex());
        } finally {
            zooKeeper.close();
        }
    }

    /** The log from the beginning, or the last snapshot before the retention, is older than any retention. */
    @ParameterizedTest
    @CsvSource({"false, old", "true, old", "false, none", "true, none"})
    void shouldNeedTheNewKeyAloneWhenTheRetentionHasPassed(boolean takesSnapshots, String before) throws Exception {
        boolean encrypted = before.equals("old");
        run(PASSED, encrypted ? new String[] {OLD} : new String[0]);
        if (takesSnapshots) {
            source.snapshot();
            run(PASSED, encrypted ? new String[] {OLD} : new String[0]);
        }
        run(PASSED, encrypted ? new String[] {NEW, OLD} : new String[] {NEW});
        assertThat(store.objects.keySet()).allSatisfy(name -> {
            ArchiveName parsed = ArchiveName.parse(name).orElseThrow();
            try (ObjectReader in = new ObjectReader(parsed, store.get(name), KeyRing.NONE)) {
                assertThat(in.header().keyId()).isEqualTo("new");
            }
        });
        assertRestorable(NEW);
        if (encrypted) {
            assertThat(said())
                    .containsExactly("[a orders] the archive's key 'old' is no longer needed: remove it from the"
                            + " keys of all nodes");
        }
        run(PASSED, NEWER, NEW);
        assertRestorable(NEWER);
    }

    @Test
    void shouldSayUntilWhenTheOldKeyIsNeeded() throws Exception {
        run(NOT_PASSED, OLD);
        int objects = ArchiveHistory.list(store, GROUP, LINEAGE).logs().size();
        run(NOT_PASSED, NEW, OLD);
        assertThat(ArchiveHistory.list(store, GROUP, LINEAGE).logs()).hasSize(objects + 4);
        assertThat(said()).hasSize(1).allMatch(line -> line.contains("key 'old' is needed until about 2123-"));
        assertRestorable(NEW, OLD);
    }

    /** It reports objects that it cannot read elsewhere, and leaves them as they are. */
    @Test
    void shouldLeaveWhatItCannotRead() {
        run(PASSED, OLD);
        store.cold.addAll(store.objects.keySet());
        var cold = List.copyOf(store.objects.keySet());
        run(PASSED, NEW, OLD);
        assertThat(store.objects.keySet().stream().filter(name -> !name.contains("manifest")))
                .containsAll(
                        cold.stream().filter(name -> !name.contains("manifest")).toList());
        assertThat(said()).isEmpty();
    }
}
