package dev.handover.replication.storage.internal;

import static dev.handover.replication.storage.internal.LogFixture.entries;
import static dev.handover.replication.storage.internal.LogFixture.open;
import static dev.handover.replication.storage.internal.LogFixture.same;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Repetitions;
import dev.handover.Tier;
import dev.handover.harness.Child;
import dev.handover.harness.Program;
import dev.handover.replication.protocol.internal.LogEntry;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A real process, killed with SIGKILL while it appends. */
@Timeout(120)
@Tag(Tier.SYSTEM)
class KilledProcessTest {
    private static final int ROUNDS = 4;

    @TempDir
    Path directory;

    @TempDir
    Path logs;

    @Test
    @Tag(Repetitions.TAG)
    void shouldHoldEverythingForcedAfterTheProcessWasKilled() throws Exception {
        Random random = new Random(Repetitions.seed());
        long forced = 0;
        for (int round = 0; round < ROUNDS; round++) {
            try (Child child = Program.java(Appender.class)
                    .with(directory.toString())
                    .errorsTo(logs.resolve("errors"))
                    .start()) {
                long enough = forced + 300 + random.nextInt(700);
                child.awaitLine("an index from " + enough, line -> Long.parseLong(line) >= enough);
                if (round == 0) {
                    assertThatThrownBy(() -> open(directory))
                            .isInstanceOf(IOException.class)
                            .hasMessageContaining(directory.toRealPath() + " is in use by process " + child.pid());
                }
                child.kill();
                List<String> lines = child.lines();
                forced = Long.parseLong(lines.get(lines.size() - 1));
            }
            try (SegmentedLog log = open(directory)) {
                assertThat(log.damage()).isEmpty();
                long last = log.recovered().lastIndex();
                assertThat(last).isGreaterThanOrEqualTo(forced);
                List<LogEntry> all = LogFixture.readAll(log, last);
                for (LogEntry entry : all) {
                    assertThat(same(
                                    entry,
                                    entries(entry.index(), entry.index(), 1, 200)
                                            .get(0)))
                            .isTrue();
                }
                forced = last;
            }
        }
    }

    /** Appends and syncs until it is killed, for a minute at most. Prints each durable index. */
    static final class Appender {
        private Appender() {}

        public static void main(String[] arguments) throws IOException {
            try (SegmentedLog log = open(Path.of(arguments[0]))) {
                long last = log.recovered().lastIndex();
                Random random = new Random(last);
                long end = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
                while (System.nanoTime() < end) {
                    int count = 1 + random.nextInt(10);
                    log.append(entries(last + 1, last + count, 1, 200));
                    last += count;
                    log.force();
                    System.out.println(last);
                }
            }
        }
    }
}
