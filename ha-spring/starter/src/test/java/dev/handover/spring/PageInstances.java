package dev.handover.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.FreePort;
import dev.handover.harness.Child;
import dev.handover.harness.Program;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.h2.tools.Server;

/** The processes of a guide's web application on one database. Free ports replace the guide's 8081 and 8082. */
final class PageInstances implements AutoCloseable {
    static final String APPLICATION =
            """
            @org.springframework.boot.autoconfigure.SpringBootApplication
            public class Application {
                public static void main(String[] arguments) {
                    org.springframework.boot.SpringApplication.run(Application.class, arguments);
                }
            }
            """;

    private final Map<Integer, Integer> ports = Map.of(8081, FreePort.next(), 8082, FreePort.next());
    private final List<Child> instances = new ArrayList<>();
    private final Path directory;
    private final String group;
    private final Server database;

    PageInstances(Path directory, String group) throws SQLException {
        this.directory = directory;
        this.group = group;
        System.setProperty("h2.bindAddress", "127.0.0.1");
        database = Server.createTcpServer("-tcpPort", "0", "-ifNotExists").start();
    }

    /** Starts an instance, and waits until it is in sync in the group. */
    Child start(Program application, int port) {
        String joined = instances.isEmpty() ? "leads in epoch" : "FOLLOWER";
        Child instance = application
                .with(
                        "--server.address=127.0.0.1",
                        "--server.port=" + ports.get(port),
                        "--handover.transport.host=127.0.0.1")
                .with("--spring.datasource.url=jdbc:h2:tcp://127.0.0.1:" + database.getPort() + "/mem:page-" + group)
                .with("--logging.level.page=INFO")
                .limit(Duration.ofMinutes(2))
                .start();
        instances.add(instance);
        instance.awaitLine("Started Application");
        instance.awaitLine(joined, line -> line.contains("[" + group + " ") && line.contains(joined));
        return instance;
    }

    /** Runs each command of a block, and compares its output with the next line. */
    void type(String console) {
        List<String> lines = console.lines().toList();
        for (int i = 0; i < lines.size(); i += 2) {
            String command = lines.get(i)
                    .replace("$ curl", "curl -s")
                    .replace(":8081", ":" + ports.get(8081))
                    .replace(":8082", ":" + ports.get(8082));
            assertThat(Program.bash(command).in(directory).succeed().strip())
                    .as(command)
                    .isEqualTo(lines.get(i + 1));
        }
    }

    @Override
    public void close() {
        instances.forEach(Child::close);
        database.stop();
    }
}
