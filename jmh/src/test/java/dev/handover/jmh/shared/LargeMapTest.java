package dev.handover.jmh.shared;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Tier;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
@Tag(Tier.SYSTEM)
@Tag(Tier.LONG)
class LargeMapTest {
    @Test
    void shouldMeasureAndLeaveNoFiles(@TempDir Path directory) throws Exception {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        new LargeMap(new String[] {"2000", "500", "100", "1"}, new PrintStream(output, true, UTF_8)).run(directory);
        assertThat(output.toString(UTF_8))
                .containsPattern("alone +1 +50 .* 1\\.00")
                .containsPattern("snapshots +[1-9][0-9]* +50 ")
                .containsPattern("iteration +[1-9][0-9]* +50 ")
                .contains("memory: ", "snapshot: 62 bytes for each");
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void shouldNameABadArgument() {
        assertThatThrownBy(() -> LargeMap.main(new String[] {"1000", "0"}))
                .hasMessageContaining("writes/s '0' is not a number from 1");
    }
}
