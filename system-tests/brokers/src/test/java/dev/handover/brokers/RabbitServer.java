package dev.handover.brokers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.FreePort;
import dev.handover.harness.Child;
import dev.handover.harness.Program;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.springframework.amqp.core.Queue;
import org.springframework.amqp.rabbit.connection.CachingConnectionFactory;
import org.springframework.amqp.rabbit.core.RabbitAdmin;
import org.springframework.amqp.rabbit.core.RabbitTemplate;
import org.springframework.boot.amqp.autoconfigure.RabbitAutoConfiguration;

/** Debian's RabbitMQ, with a port mapper of its own. */
final class RabbitServer implements TestBroker {
    private static final Path PROGRAM = Path.of("/usr/lib/rabbitmq/bin/rabbitmq-server");

    private final int port = FreePort.next();
    private final CachingConnectionFactory connections = new CachingConnectionFactory("127.0.0.1", port);
    final RabbitTemplate template = new RabbitTemplate(connections);
    private final Child mapper;
    private final Child server;

    RabbitServer(Path directory) {
        assertThat(PROGRAM)
                .as("run system-tests/prerequisites --install-brokers")
                .exists();
        String mapperPort = String.valueOf(FreePort.next());
        mapper =
                Program.of("epmd", "-address", "127.0.0.1", "-port", mapperPort).start();
        server = Program.of(PROGRAM.toString())
                .env("HOME", directory.toString())
                .env("ERL_EPMD_ADDRESS", "127.0.0.1")
                .env("ERL_EPMD_PORT", mapperPort)
                .env("RABBITMQ_NODENAME", "test@localhost")
                .env("RABBITMQ_NODE_IP_ADDRESS", "127.0.0.1")
                .env("RABBITMQ_NODE_PORT", String.valueOf(port))
                .env("RABBITMQ_DIST_PORT", String.valueOf(FreePort.next()))
                .env("RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS", "-kernel inet_dist_use_interface {127,0,0,1}")
                .env("RABBITMQ_MNESIA_BASE", directory + "/data")
                .env("RABBITMQ_LOG_BASE", directory + "/log")
                .env("RABBITMQ_ENABLED_PLUGINS_FILE", directory + "/plugins")
                .env("RABBITMQ_LOGS", "-")
                .in(directory)
                .limit(Duration.ofMinutes(3))
                .start();
        server.awaitLine("Server startup complete");
        template.setChannelTransacted(true);
    }

    @Override
    public Class<?> configuration() {
        return RabbitAutoConfiguration.class;
    }

    @Override
    public List<String> properties() {
        return List.of("spring.rabbitmq.host=127.0.0.1", "spring.rabbitmq.port=" + port);
    }

    @Override
    public void create(String queue) {
        new RabbitAdmin(connections).declareQueue(new Queue(queue));
    }

    @Override
    public void send(String queue, String message) {
        template.convertAndSend(queue, message);
    }

    @Override
    public void stop() throws Exception {
        connections.destroy();
        server.close();
        mapper.close();
    }
}
