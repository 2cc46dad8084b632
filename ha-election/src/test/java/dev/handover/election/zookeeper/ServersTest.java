package dev.handover.election.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Tier;
import dev.handover.election.zookeeper.internal.Servers;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag(Tier.SYSTEM)
class ServersTest {

    @Test
    void shouldAlwaysHaveAQuestionWaitingAtAPausedServer() throws Exception {
        try (ServerSocket paused = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
            paused.setSoTimeout(30_000);
            Servers servers = new Servers("127.0.0.1:" + paused.getLocalPort(), false, 10_000, 1, text -> {}, () -> {});
            new Thread(new FutureTask<>(() -> servers.next(1000))).start();
            long gapMillis = Long.MAX_VALUE;
            Socket question = paused.accept();
            try {
                for (int i = 0; i < 10 && gapMillis >= 500; i++) { // a busy machine delays some
                    assertThat(question.getInputStream().readAllBytes())
                            .asString()
                            .isEqualTo("srvr");
                    question.close();
                    long givenUpNanos = System.nanoTime();
                    question = paused.accept();
                    gapMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - givenUpNanos);
                }
            } finally {
                servers.close();
                question.close();
            }

            assertThat(gapMillis).isLessThan(500);
        }
    }
}
