package dev.handover.netty;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.handover.NodeId;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** A connection that ends during its handshake admits no process, and raises no alarm. */
class AbandonedHandshakeTest implements Authentication.Outcome {
    private final Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
    private final ListAppender<ILoggingEvent> logged = new ListAppender<>();
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final List<Object> outcomes = new ArrayList<>();
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private Credentials own;
    private Authentication authentication;

    @BeforeEach
    void accept() throws IOException {
        NodeId self = NodeId.of("a");
        own = Credentials.of(self, null, Trust.ofVoter(), Trust.SECRET, new InetSocketAddress("127.0.0.1", 0));
        authentication = new Authentication(
                new Authentication.Shared(self, own, tasks::add, 1000),
                channel,
                new FrameDecoder((type, body) -> outcomes.add(type), 1000),
                this);
        authentication.accept();
        logged.start();
        root.addAppender(logged);
    }

    @AfterEach
    void close() {
        root.detachAppender(logged);
        channel.pipeline().close();
        channel.releaseOutbound();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8})
    void shouldLogNothingIfTheDiallerTimesOutAfterAnyStep(int steps) {
        EmbeddedChannel dialler = new EmbeddedChannel(new SslHandler(own.keys().engine(true), tasks::add));

        for (int step = 0; step < 20; step++) {
            if (step == steps) {
                dialler.pipeline().close();
            }
            switch (step % 4) {
                case 0 -> deliver(dialler, channel);
                case 2 -> deliver(channel, dialler);
                default -> compute();
            }
        }

        assertThat(logged.list).isEmpty();
        assertThat(outcomes).isEmpty();
    }

    private static void deliver(EmbeddedChannel from, EmbeddedChannel to) {
        from.runPendingTasks();
        for (Object bytes; to.isOpen() && (bytes = from.readOutbound()) != null; ) {
            to.pipeline().fireChannelRead(bytes).fireChannelReadComplete();
        }
    }

    private void compute() {
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
    }

    @Test
    void shouldNotBlameTheSecretForAGreetingThatIsDecryptedAtTheEnd() {
        authentication.admit(NodeId.of("b"), outcomes::add);

        assertThat(outcomes).isEmpty();
        assertThat(channel.isOpen()).isFalse();
    }

    @Override
    public void proven() {
        outcomes.add("proven");
    }

    @Override
    public void unproven(String reason) {
        outcomes.add(reason);
    }
}
