package dev.handover.replication.recovery.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.coordination.VersionedRecord;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class SkippedEntriesTest {
    private static SkippedEntries decode(int version, String content) throws IOException {
        return SkippedEntries.decode(new VersionedRecord(content.getBytes(StandardCharsets.US_ASCII), version));
    }

    @Test
    void shouldReadWhatItWrites() throws Exception {
        SkippedEntries two = SkippedEntries.NONE.with(42, 5).with(17, 3);
        SkippedEntries read = SkippedEntries.decode(new VersionedRecord(two.encode(), 1));
        assertThat(read.list()).containsExactly("17@3", "42@5");
        assertThat(read.contains(17, 3)).isTrue();
        assertThat(read.contains(17, 4)).isFalse();
        assertThat(read.contains(18, 3)).isFalse();
        assertThat(SkippedEntries.NONE.isOlderThan(read)).isTrue();
        assertThat(read.isOlderThan(read)).isFalse();
    }

    @Test
    void shouldRefuseWhatItDoesNotUnderstand() {
        assertThatThrownBy(() -> decode(0, "format=2\n17@3\n"))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("format=2")
                .hasMessageContaining("later release");
        for (String line : new String[] {"17", "@3", "17@", "x@3"}) {
            assertThatThrownBy(() -> decode(0, "format=1\n" + line + "\n"))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("'" + line + "'");
        }
    }
}
