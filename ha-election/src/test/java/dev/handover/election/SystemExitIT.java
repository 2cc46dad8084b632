package dev.handover.election;

import static dev.handover.election.LeaderElectionTest.awaitFollowing;
import static dev.handover.election.LeaderElectionTest.awaitLeading;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A real process whose task calls System.exit, and whose shutdown hook closes the election. */
@Timeout(120)
class SystemExitIT {
    private static final int STATUS = 3;

    @TempDir
    Path directory;

    @Test
    void shouldGiveTheLeadershipAwayWithoutWaitingForATaskThatHasCalledSystemExit() throws Exception {
        Ensemble ensemble = new Ensemble(directory);
        Process exiting = start(ensemble.connectString());
        try (BufferedReader lines =
                        new BufferedReader(new InputStreamReader(exiting.getInputStream(), StandardCharsets.US_ASCII));
                OutputStream in = exiting.getOutputStream()) {
            for (String line = lines.readLine(); !"leads".equals(line); line = lines.readLine()) {
                assertThat(line).as("the process has ended early").isNotNull();
            }
            LeaderElection b = ensemble.candidate(ensemble.client(), "b");
            awaitFollowing(b, "a");
            in.write('\n');
            in.flush();
            assertThat(exiting.waitFor(20, TimeUnit.SECONDS))
                    .as("the process has ended")
                    .isTrue();
            assertThat(exiting.exitValue()).isEqualTo(STATUS);
            awaitLeading(b);
            assertThat(b.lastChange().orElseThrow().reason()).isEqualTo("'a' has left");
        } finally {
            exiting.destroyForcibly();
            ensemble.close();
        }
    }

    private static Process start(String connectString) throws IOException {
        return new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-Dlogback.configurationFile=logback-election.xml",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Exiting.class.getName(),
                        connectString)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    /** The process. */
    static final class Exiting {
        private Exiting() {}

        public static void main(String[] arguments) throws Exception {
            LeaderElection election = LeaderElection.builder(arguments[0], "/jobs/billing")
                    .candidate("a")
                    .taskTimeout(Duration.ofMinutes(1)) // beyond the patience of the test
                    .start();
            Runtime.getRuntime().addShutdownHook(new Thread(election::close));
            election.runWhileLeading(leading -> {
                System.out.println("leads");
                System.exit(System.in.read() == '\n' ? STATUS : 1);
            });
            Thread.currentThread().join();
        }
    }
}
