package dev.handover.jmh.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonParser;
import dev.handover.jmh.turns.Results;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ResultFileTest {
    @TempDir
    Path directory;

    private static ResultFile resultFile(Path path) throws IOException {
        List<String> arguments = List.of("--json", path.toString());
        return new ResultFile(Options.parse(arguments), arguments);
    }

    @Test
    void shouldNameASystemWithoutResults() throws IOException {
        Path file = directory.resolve("new/result.json");
        ResultFile resultFile = resultFile(file);

        resultFile.load(new Results(), new Participant(Contenders.named("ratis"), 3), new Work(1, 256, 0));
        resultFile.write();

        assertThat(JsonParser.parseString(Files.readString(file)).toString())
                .contains("\"rows\":[]", "\"misbehaved\":[\"ratis\"]");
    }

    @Test
    void shouldRefuseAWrongPathBeforeTheMeasurement() {
        assertThatThrownBy(() -> resultFile(directory)).hasMessageContainingAll(directory.toString(), "--json");
    }
}
