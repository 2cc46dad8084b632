package dev.handover.evidence.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RecordFileTest {
    @TempDir
    Path directory;

    private RecordFile file() {
        return new RecordFile(directory.resolve("records.jsonl"), null);
    }

    private ChainCheck check() throws IOException {
        return ChainCheck.read(Files.readString(file().path()));
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldKeepTheNewestRecordsInAWholeChain() throws Exception {
        Checkpoint last = null;
        for (int i = 1; i <= 300; i++) {
            last = file().append(Map.of("text", "x".repeat(700) + i)); // as after a restart each time
        }

        ChainCheck check = check();
        assertThat(check.finding()).isNull();
        assertThat(Files.size(file().path())).isBetween(90L << 10, 96L << 10);
        assertThat(new RecordChain(check.records()).checkpoint()).isEqualTo(last);
        assertThat(last.number()).isEqualTo(300);
    }

    @Test
    void shouldTakeRecordsOfSeveralWriters() throws Exception {
        Files.writeString(directory.resolve("records.jsonl.new"), "half a rec"); // of a process that was killed
        ExecutorService threads = Executors.newFixedThreadPool(4);
        try {
            List<CompletableFuture<Void>> writers = new ArrayList<>();
            for (int writer = 0; writer < 4; writer++) {
                String name = "writer " + writer;
                writers.add(CompletableFuture.runAsync(
                        () -> {
                            for (int i = 0; i < 10; i++) {
                                append(name + " " + i);
                            }
                        },
                        threads));
            }
            CompletableFuture.allOf(writers.toArray(CompletableFuture[]::new)).get(60, TimeUnit.SECONDS);
        } finally {
            threads.shutdownNow();
        }

        ChainCheck check = check();
        assertThat(check.finding()).isNull();
        assertThat(check.records())
                .extracting(record -> record.fields().get("text"))
                .hasSize(40)
                .doesNotHaveDuplicates();
    }

    private void append(String text) {
        try {
            file().append(Map.of("text", text));
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void shouldLeaveAFileAloneThatWasChanged() throws Exception {
        file().append(Map.of("text", "first"));
        file().append(Map.of("text", "second"));
        String changed = Files.readString(file().path()).replace("second", "2nd");
        Files.writeString(file().path(), changed);

        assertThatThrownBy(() -> file().append(Map.of("text", "third")))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("record 2 was changed")
                .hasMessageContaining("move the file away");
        assertThat(Files.readString(file().path())).isEqualTo(changed);
    }
}
