package dev.handover.jmh.turns;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.examples.harness.Jvm;
import dev.handover.examples.harness.RunningJvm;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
class StoppedRunTest {
    /** A benchmark whose only system never becomes ready. It prints the process id of that system. */
    public static final class NeverReady {
        public static void main(String[] arguments) throws InterruptedException {
            try (Turns<String, Entrant<String>> turns = new Turns<>(new Report(""))) {
                turns.enter("slow", () -> {
                    Process server = new ProcessBuilder("sleep", "600").start();
                    System.out.println(server.pid());
                    throw new IOException("ended with " + server.waitFor());
                });
            }
        }
    }

    @Test
    void sigtermEndsASystemThatIsStillStarting(@TempDir Path directory) throws Exception {
        try (RunningJvm run = new Jvm("benchmark", NeverReady.class.getName())
                .answers(line -> line.matches("\\d+"))
                .errorsTo(directory.resolve("log"))
                .start()) {
            long pid = Long.parseLong(run.answer(Duration.ofSeconds(60)));
            ProcessHandle server = ProcessHandle.of(pid).orElseThrow();
            try {
                run.terminate();
                run.awaitExit();
                assertThat(server.isAlive()).isFalse();
            } finally {
                server.destroyForcibly();
            }
        }
    }
}
