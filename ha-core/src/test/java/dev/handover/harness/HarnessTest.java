package dev.handover.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.FreePort;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@link Program} and {@link Child}. It is in the first tier, because its children are small JVMs. */
class HarnessTest {

    @TempDir
    Path directory;

    private static Program program(String mode) {
        return Program.java(Main.class).with(mode);
    }

    @Test
    void shouldPassInputAndEnvironmentAndSeparateErrors() {
        Path errors = directory.resolve("new/errors");
        Path log = directory.resolve("new/log");

        Program.Result result = program("fail")
                .input("input, ")
                .env("WORD", "environment")
                .errorsTo(errors)
                .logTo(log)
                .run();

        assertThat(result).isEqualTo(new Program.Result(3, "input, environment"));
        assertThat(log).hasContent(result.output());
        assertThat(errors).content().contains("the reason");
    }

    @Test
    void shouldShowTheErrorsOfAProgramThatFails() {
        assertThatThrownBy(program("fail").errorsTo(directory.resolve("errors"))::succeed)
                .hasMessageContainingAll("exit code 3", "the reason");
    }

    @Test
    void shouldFailWithTheOutputWhenAWaitRunsOut() {
        try (Child child = program("stay").limit(Duration.ofMillis(50)).start()) {
            Await.until("the first line", () -> child.lines().contains("ready"));

            assertThatThrownBy(() -> child.awaitLine("absent"))
                    .hasMessageContainingAll("no line with 'absent' within PT0.05S", "ready");
            assertThatThrownBy(child::awaitExit).hasMessageContainingAll("no exit within PT0.05S", "ready");
        }
    }

    @Test
    void shouldCollectTheOutputAfterSigterm() {
        try (Child child = program("stay").start()) {
            child.nextLine("ready", "ready"::equals);
            child.terminate();

            assertThat(child.awaitExit()).isEqualTo(143);
            assertThat(child.nextLine()).isEqualTo("terminated");
            assertThatThrownBy(child::nextLine).hasMessageContainingAll("before the end of", "terminated");
        }
    }

    @Test
    void shouldKillDescendantsOnClose() {
        int port = FreePort.next();
        try (Child child = program("parent").with(String.valueOf(port)).start()) {
            child.awaitLine("listening");
            assertThatThrownBy(() -> Main.listen(port).close()).isInstanceOf(BindException.class);
        }

        // ProcessHandle.isAlive would be true for a zombie, which stays in a container without an init process.
        Await.despiteExceptions("the port of the grandchild is free", () -> {
            Main.listen(port).close();
            return true;
        });
    }

    @Test
    void shouldGiveAnotherJvmOtherPorts() {
        List<String> here = Main.ports();

        List<String> there = program("ports")
                .errorsTo(directory.resolve("errors"))
                .succeed()
                .lines()
                .toList();

        assertThat(there).hasSameSizeAs(here).doesNotHaveDuplicates().doesNotContainAnyElementsOf(here);
    }

    static final class Main {
        public static void main(String[] arguments) throws Exception {
            switch (arguments[0]) {
                case "fail" -> {
                    System.out.print(new String(System.in.readAllBytes(), StandardCharsets.UTF_8));
                    System.out.print(System.getenv("WORD"));
                    System.out.flush();
                    System.err.println("the reason");
                    System.exit(3);
                }
                case "stay" -> {
                    Runtime.getRuntime().addShutdownHook(new Thread(() -> System.out.println("terminated")));
                    stay("ready");
                }
                case "parent" ->
                    stay(program("listen").with(arguments[1]).start().awaitLine("listening"));
                case "listen" -> {
                    try (ServerSocket socket = listen(Integer.parseInt(arguments[1]))) {
                        stay("listening on " + socket.getLocalPort());
                    }
                }
                case "ports" -> ports().forEach(System.out::println);
                default -> throw new IllegalArgumentException(arguments[0]);
            }
        }

        private static void stay(String line) throws InterruptedException {
            System.out.println(line);
            Thread.sleep(Await.LIMIT.multipliedBy(2).toMillis());
        }

        static ServerSocket listen(int port) throws IOException {
            return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
        }

        static List<String> ports() {
            return Stream.generate(FreePort::next)
                    .limit(300)
                    .map(String::valueOf)
                    .toList();
        }
    }
}
