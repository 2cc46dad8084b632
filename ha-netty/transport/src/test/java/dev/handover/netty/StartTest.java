package dev.handover.netty;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.NodeId;
import dev.handover.replication.protocol.internal.Message.Goodbye;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Calls before and during the start of a transport. */
@Timeout(60)
class StartTest {
    private static final NodeId PEER = NodeId.of("peer");

    private final Node node =
            new Node("starting", NettyTransport.builder("127.0.0.1", 0).build());

    @Test
    void shouldRefuseToSendBeforeTheStart() {
        try (node) {
            assertThatThrownBy(() -> node.send(PEER, new Goodbye(1)))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessage("the transport was not started");
        }
    }

    /** A peer can connect as soon as the port is open, and the listener answers it. */
    @Test
    void shouldLetASendWaitForAStartInProgress() throws Exception {
        FutureTask<Boolean> sent = new FutureTask<>(() -> node.send(PEER, new Goodbye(1)));
        Thread sender = new Thread(sent, "early-sender");
        try (node) {
            synchronized (node.transport) { // start holds this lock
                sender.start();
                Await.until(
                        Duration.ofSeconds(20),
                        () -> "the send waits or ends",
                        () -> sent.isDone() || sender.getState() == Thread.State.BLOCKED);
                node.transport.start(node.id, node);
            }

            assertThat(sent.get(20, TimeUnit.SECONDS))
                    .as("sent without a connection")
                    .isFalse();
        }
    }
}
