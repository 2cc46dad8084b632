package dev.handover.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A real process whose application leaks memory and carries on after each OutOfMemoryError. */
@Timeout(120)
class FullHeapIT {
    private static final String READY = "in sync";

    @Test
    void shouldSayThatTheNodeHasStoppedItself() throws Exception {
        Process full = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx32m",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Leaking.class.getName())
                .redirectErrorStream(true)
                .start();
        try (BufferedReader lines =
                new BufferedReader(new InputStreamReader(full.getInputStream(), StandardCharsets.UTF_8))) {
            List<String> output = new ArrayList<>();
            String line = lines.readLine();
            while (line != null && !line.contains("has stopped itself")) {
                output.add(line);
                line = lines.readLine();
            }
            assertThat(output).contains(READY);
            assertThat(line).contains("OutOfMemoryError", "restart the process");
        } finally {
            full.destroyForcibly();
        }
    }

    /** The process. */
    static final class Leaking {
        private static final List<byte[]> LEAK = new ArrayList<>(1_000_000);

        private Leaking() {}

        public static void main(String[] arguments) throws Exception {
            ReplicatedLog log = new TestCluster().startInSync("a").get(0).log();
            Thread caller = new Thread(() -> submit(log));
            caller.setDaemon(true);
            caller.start();
            System.out.println(READY);
            while (true) {
                try {
                    LEAK.add(new byte[1000]);
                } catch (OutOfMemoryError e) {
                    LockSupport.parkNanos(5_000_000);
                }
            }
        }

        private static void submit(ReplicatedLog log) {
            while (true) {
                try {
                    log.submit(new byte[100]);
                } catch (OutOfMemoryError e) {
                    // as an application that carries on
                }
                LockSupport.parkNanos(1_000_000);
            }
        }
    }
}
