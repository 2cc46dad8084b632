package dev.handover.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.ProjectFiles;
import dev.handover.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The tests of all modules keep the rules of docs/internals/testing.md. */
@Tag(Tier.SLOW)
class TestSourcesTest {

    /** What runs or waits outside of a simulation, by its replacement. */
    private static final Map<String, String> OUTSIDE_OF_SIMULATION = Map.of(
            "the threads of TestEnvironment.current()",
            "new Thread\\(|Executors\\.|getAllStackTraces|currentThread\\(\\)\\s*\\.getName",
            "the clocks of TestEnvironment.current()",
            "System(\\.|::)(nanoTime|currentTimeMillis)|Instant(\\.now\\(|::now)|Clock\\.system",
            "the sleep of TestEnvironment.current()",
            "(Thread|SECONDS)\\.sleep\\(|LockSupport\\.",
            "Await.until",
            "new Semaphore|\\.poll\\([^)]|\\.take\\(\\)|\\.wait\\(",
            "Latch or Await.open",
            "new CountDownLatch\\(\\d+\\)\\.await|\\b(\\w+) = new CountDownLatch(?=(?s:.*?)\\b\\1(\\.|::)await)",
            "Await.get for each future",
            "CompletableFuture\\.(allOf|anyOf)"
                    + "|\\b(\\w+) = new CompletableFuture(?=(?s:.*?)\\b\\2((\\.|::)(get|join)\\b|\\)\\s*\\.\\w+Within))",
            "SimulatedTests.directory()",
            "(?<!static void \\w{1,40}\\()@TempDir",
            "a double that is given the test's environment",
            "new InMemory(Network|ConfigurationStore|LogStores)\\(\\)|InMemoryCluster\\.start\\(");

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

    /** A simulation stands still during such a wait, so the test fails late, or passes without testing anything. */
    @Test
    void shouldUseNoRealThreadsClocksOrWaitsInSimulatedTests() throws IOException {
        List<String> found = new ArrayList<>();
        for (Path source : ProjectFiles.testSources()) {
            String text = Files.readString(source);
            if (text.contains("\n@Simulated")) {
                OUTSIDE_OF_SIMULATION.forEach((remedy, regex) -> Pattern.compile(regex)
                        .matcher(text)
                        .results()
                        .forEach(use -> found.add(source.getFileName() + " has '" + use.group() + "'; use " + remedy)));
            }
        }
        assertThat(found).isEmpty();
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
