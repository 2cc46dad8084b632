package dev.handover.examples.teashop;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.netty.NettyTransport;
import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import dev.handover.shared.SharedLock;
import dev.handover.shared.SharedState;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What the commands of the README do not show. */
@Timeout(120)
class ShopRulesTest {
    private static final Duration LONG = Duration.ofMinutes(1);

    @TempDir
    Path directory;

    private HaNode start() {
        return HaNode.builder(NodeId.of("a"))
                .voters("self")
                .transport(NettyTransport.listen("127.0.0.1", 0))
                .dataDirectory(directory)
                .commandTimeout(LONG)
                .start();
    }

    @Test
    void shouldImportOneValidPriceListAtATime() throws Exception {
        try (HaNode node = start()) {
            SharedState shared = SharedState.join(node);
            PriceList prices = new PriceList(shared);
            prices.replace("assam=3.20 sencha=4.50");
            prices.replace("assam=3.40");

            assertThatThrownBy(() -> prices.replace("assam=1.00 mint")).hasMessageContaining("'mint' is no price");
            try (SharedLock other = shared.tryLock(PriceList.LOCK, LONG)) {
                assertThat(other).isNotNull();
                assertThatThrownBy(() -> prices.replace("mint=2.00")).hasMessageContaining("another price list");
            }
            assertThat(prices.all()).isEqualTo(Map.of("assam", "3.40"));
        }
    }

    @Test
    void shouldKnowAnOrderAndItsMailAfterARestartFromASnapshot() throws Exception {
        for (String confirmation : new String[] {"order 1: assam", "order 2: assam"}) {
            try (HaNode node = start()) {
                OrderBook book = new OrderBook();
                ReplicatedLog log = node.join(GroupId.of("orders"), book);
                Await.get(log.awaitInSync(LONG));

                byte[] answer = Await.get(log.submit(OrderBook.command("anna-1", confirmation)));

                assertThat(new String(answer, UTF_8)).isEqualTo("order 1: assam");
                assertThat(book.outbox().backlog().messages()).isEqualTo(1);
                Await.get(log.snapshot());
            }
        }
    }
}
