package dev.handover.jmh.turns;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Tier;
import dev.handover.examples.harness.Jvm;
import dev.handover.examples.harness.RunningJvm;
import dev.handover.harness.Child;
import dev.handover.harness.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@Tag(Tier.SLOW)
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs SIGTERM")
class StoppedRunTest {
    /** A server that never becomes ready, and does not end with its parent. */
    public static final class NeverReady {
        public static void main(String[] arguments) throws InterruptedException {
            TimeUnit.MINUTES.sleep(10);
        }
    }

    /** Starts that server, and prints its process id. {@link Program} would end the server in a hook of its own. */
    public static final class Benchmark {
        public static void main(String[] arguments) throws InterruptedException {
            try (Turns<String, Entrant<String>> turns = new Turns<>(new Report(""))) {
                turns.enter("slow", () -> {
                    RunningJvm server = new Jvm("server", NeverReady.class.getName())
                            .allOutputTo(Path.of(arguments[0]))
                            .start();
                    System.out.println(server.pid());
                    server.awaitExit();
                    throw new IOException("the server has ended");
                });
            }
        }
    }

    @Test
    void sigtermEndsASystemThatIsStillStarting(@TempDir Path directory) {
        try (Child run = Program.java(Benchmark.class)
                .with(directory.resolve("log").toString())
                .start()) {
            long pid = Long.parseLong(run.awaitLine("the process id", line -> line.matches("\\d+")));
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
