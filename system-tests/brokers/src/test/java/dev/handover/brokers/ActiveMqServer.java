package dev.handover.brokers;

import dev.handover.FreePort;
import java.nio.file.Path;
import java.util.List;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.broker.BrokerService;
import org.springframework.boot.jms.autoconfigure.JmsAutoConfiguration;
import org.springframework.jms.connection.CachingConnectionFactory;
import org.springframework.jms.core.JmsTemplate;

/** ActiveMQ in this process, reached over TCP. */
final class ActiveMqServer implements TestBroker {
    private final String url = "tcp://127.0.0.1:" + FreePort.next();
    private final BrokerService server = new BrokerService();
    private final CachingConnectionFactory connections =
            new CachingConnectionFactory(new ActiveMQConnectionFactory(url));

    ActiveMqServer(Path directory) throws Exception {
        server.setDataDirectoryFile(directory.toFile());
        server.setPersistent(false);
        server.setUseJmx(false);
        server.addConnector(url);
        server.start();
    }

    @Override
    public Class<?> configuration() {
        return JmsAutoConfiguration.class;
    }

    @Override
    public List<String> properties() {
        return List.of(
                "spring.activemq.broker-url=" + url + "?jms.redeliveryPolicy.maximumRedeliveries=-1"
                        + "&jms.redeliveryPolicy.initialRedeliveryDelay=20&jms.redeliveryPolicy.redeliveryDelay=20",
                "spring.jms.listener.receive-timeout=50ms");
    }

    @Override
    public void create(String queue) {
        // The first use creates it.
    }

    @Override
    public void send(String queue, String message) {
        new JmsTemplate(connections).convertAndSend(queue, message);
    }

    @Override
    public void stop() throws Exception {
        connections.destroy();
        server.stop();
    }
}
