package dev.handover.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.FreePort;
import dev.handover.ProjectFiles;
import dev.handover.Tier;
import dev.handover.harness.Child;
import dev.handover.harness.Program;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The pods of docs/operations/fixed-hosts.md, as processes. Only addresses, ports and directories are replaced. */
@Timeout(300)
@Tag(Tier.EXTENDED)
class KubernetesPageIT {
    private static final Duration START = Duration.ofSeconds(120);
    private static final String PLAIN =
            """
            package page;

            import dev.handover.*;
            import dev.handover.netty.NettyTransport;
            import dev.handover.netty.ops.OpsServer;
            import dev.handover.ops.OpsModel;
            import dev.handover.replication.*;
            import java.nio.file.Path;

            public class Application {
                static class Orders implements StateMachine {
                    public byte[] apply(Command command) {
                        return command.payload();
                    }
                }

                public static void main(String[] arguments) throws Exception {
                    %s
                    Runtime.getRuntime().addShutdownHook(new Thread(() -> {
                        try {
                            node.awaitClosed();
                            System.out.println("the node was closed");
                        } catch (InterruptedException e) {
                            throw new IllegalStateException(e);
                        }
                    }));
                    orders.awaitInSync(java.time.Duration.ofMinutes(1)).get();
                    System.out.println("the pod runs");
                    node.awaitClosed();
                }
            }
            """;
    private static final String SPRING =
            """
            package page;

            import dev.handover.replication.HaNode;
            import org.springframework.boot.SpringApplication;
            import org.springframework.boot.autoconfigure.SpringBootApplication;

            @SpringBootApplication
            public class Application {
                public static void main(String[] arguments) {
                    HaNode node = SpringApplication.run(Application.class, arguments).getBean(HaNode.class);
                    System.out.println("the pod runs: " + node);
                }
            }
            """;

    @TempDir
    Path directory;

    private final int port = FreePort.next();

    @Test
    void shouldCloseTheNodeAtSigterm() throws Exception {
        String program = PageSource.block("operations/fixed-hosts.md", "java", "String pod");
        PageSource.compile(directory, "Application.java", PLAIN.formatted(local(program, 0)));
        try (Child pod = pod(0, voters().split(",", -1)[0]).start()) {
            pod.awaitLine("the pod runs");
            pod.signal("TERM");
            pod.awaitLine("the node was closed");
        }
    }

    @Test
    void shouldStartVotersAndFurtherPodsWithTheSettingsForSpringBoot() throws Exception {
        Path classes = PageSource.compile(directory, "Application.java", SPRING);
        String properties = PageSource.block("operations/fixed-hosts.md", "properties", "handover.node-id");
        for (int number : new int[] {0, 3}) {
            Files.writeString(classes.resolve("application.properties"), local(properties, number));
            try (Child pod = pod(number, voters())
                    .with("--spring.main.web-application-type=none")
                    .start()) {
                assertThat(pod.awaitLine("the pod runs")).contains("orders-" + number + ".orders-nodes", ":" + port);
            }
        }
    }

    private String voters() throws IOException {
        Matcher value = Pattern.compile("name: HANDOVER_VOTERS\\s+value: \"(.*)\"")
                .matcher(ProjectFiles.page("operations/fixed-hosts.md"));
        assertThat(value.find()).isTrue();
        return value.group(1).replace("7101", String.valueOf(port));
    }

    private String local(String text, int pod) {
        return text.replaceAll("7101|9101", "<$0>")
                .replace("<7101>", String.valueOf(port))
                .replace("<9101>", "0")
                .replace("0.0.0.0", address(pod))
                .replace("/var/lib/orders", "data-" + pod);
    }

    private static String address(int pod) {
        return "127.0.0." + (pod + 1);
    }

    private Program pod(int number, String voters) throws IOException {
        StringBuilder hosts = new StringBuilder(
                "127.0.0.1 localhost " + InetAddress.getLocalHost().getHostName());
        for (int pod = 0; pod < 4; pod++) {
            hosts.append("\n" + address(pod) + " orders-" + pod + ".orders-nodes");
        }
        Files.writeString(directory.resolve("hosts"), hosts + "\n");
        return PageSource.application(directory)
                .in(directory)
                .env("JAVA_TOOL_OPTIONS", "-Djdk.net.hosts.file=hosts")
                .env("POD_NAME", "orders-" + number)
                .env("HANDOVER_VOTERS", voters)
                .limit(START);
    }
}
