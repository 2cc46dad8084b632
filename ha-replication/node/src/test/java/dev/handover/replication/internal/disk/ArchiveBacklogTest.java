package dev.handover.replication.internal.disk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.replication.storage.internal.LogStore;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** How much of a log stays for the archive, with entries of one byte. */
class ArchiveBacklogTest {
    private final ArchiveBacklog backlog = new ArchiveBacklog(1_000);
    private final AtomicLong archivedTo = new AtomicLong(100);
    private final LogWrites log = log(archivedTo);

    private static LogWrites log(AtomicLong archivedTo) {
        LogStore store = (LogStore) Proxy.newProxyInstance(
                LogStore.class.getClassLoader(),
                new Class<?>[] {LogStore.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "firstWithin" -> Math.max(1, (long) arguments[0] - (long) arguments[1] + 1);
                    case "firstIndex" -> 1L;
                    case "journalPart" -> null;
                    default -> throw new UnsupportedOperationException(method.getName());
                });
        LogWrites log = new LogWrites(null, store);
        log.keepFrom(() -> archivedTo.get() + 1);
        return log;
    }

    @BeforeEach
    void makeRoom() {
        backlog.findCompactable(true);
    }

    @Test
    void shouldKeepWhatIsNotArchivedUpToTheLimit() {
        assertThat(backlog.shorten(log, 50)).isEqualTo(50);
        assertThat(backlog.shorten(log, 500)).isEqualTo(101);
        assertThat(backlog.shorten(log, 5_000)).isEqualTo(4_000);
        assertThat(backlog.findCompactable(true)).isEmpty();
        archivedTo.set(4_500);
        assertThat(backlog.findCompactable(true)).isEqualTo(Map.of(log, 5_000L));
        assertThat(backlog.shorten(log, 5_000)).isEqualTo(4_501);
        archivedTo.set(9_000);
        assertThat(backlog.findCompactable(true)).isEqualTo(Map.of(log, 5_000L));
        assertThat(backlog.shorten(log, 5_000)).isEqualTo(5_000);
        assertThat(backlog.findCompactable(true)).isEmpty();
    }

    @Test
    void shouldReleaseALargeBacklogStepByStep() {
        long step = ArchiveBacklog.STEP_BYTES;
        long wanted = 101 + 3 * step;
        ArchiveBacklog large = new ArchiveBacklog(100 * step);
        large.findCompactable(true);
        assertThat(large.shorten(log, wanted)).isEqualTo(101);

        archivedTo.set(wanted);

        for (int i = 1; i <= 3; i++) {
            assertThat(large.findCompactable(true)).isEqualTo(Map.of(log, wanted));
            assertThat(large.shorten(log, wanted)).isEqualTo(101 + i * step);
        }
        assertThat(large.findCompactable(true)).isEmpty();
    }

    @Test
    void shouldShareTheLimitAmongLogs() {
        assertThat(backlog.shorten(log, 5_000)).isEqualTo(4_000);
        LogWrites other = log(archivedTo);
        assertThat(backlog.shorten(other, 8_000)).isEqualTo(7_500);
        assertThat(backlog.findCompactable(true)).isEqualTo(Map.of(log, 5_000L));
        assertThat(backlog.shorten(log, 5_000)).isEqualTo(4_500);
        backlog.forget(other);
        assertThat(backlog.findCompactable(true)).isEmpty();
    }

    @Test
    void shouldKeepNothingWhenTheDiskIsShortOfRoom() {
        assertThat(backlog.shorten(log, 500)).isEqualTo(101);
        assertThat(backlog.findCompactable(false)).isEqualTo(Map.of(log, 500L));
        assertThat(backlog.shorten(log, 500)).isEqualTo(500);
        assertThat(backlog.shorten(log, 900)).isEqualTo(900);
        assertThat(backlog.findCompactable(true)).isEmpty();
    }
}
