package dev.handover.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.ProjectFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The tests of all modules keep the rules of docs/testing.md. */
class TestSourcesTest {

    @Test
    void shouldStartProcessesAndMakeNamespacesOnlyInTheHarness() throws IOException {
        assertThat(filesWith("new ProcessBuilder|getRuntime\\(\\)\\s*\\.exec\\(|\"netns\""))
                .containsExactlyInAnyOrder("Program.java", "Network.java", "NetworkTest.java");
    }

    @Test
    void shouldSkipNoTestExceptOnWindows() throws IOException {
        assertThat(filesWith("api\\.Assumptions|@Enabled(If|On|For|In)|@Disabled(?!OnOs\\(\\s*value = OS.WINDOWS)"))
                .isEmpty();
    }

    private static List<String> filesWith(String regex) throws IOException {
        Pattern pattern = Pattern.compile(regex);
        List<String> found = new ArrayList<>();
        for (Path source : ProjectFiles.testSources()) {
            if (!source.endsWith("TestSourcesTest.java")
                    && pattern.matcher(Files.readString(source)).find()) {
                found.add(source.getFileName().toString());
            }
        }
        return found;
    }
}
