import static java.util.concurrent.TimeUnit.SECONDS;

import dev.handover.GroupId;
import dev.handover.replication.HaNode;
import dev.handover.replication.typed.TypedLog;

class Shop {
    private final OrderBook book = new OrderBook();
    private final TypedLog<OrderBook.PlaceOrder, Long> log;

    Shop(HaNode node) {
        log = TypedLog.of(node.join(GroupId.of("orders"), book), book);
    }

    long order(String requestId, String article, int count) throws Exception {
        return log.submit(new OrderBook.PlaceOrder(requestId, article, count)).get(5, SECONDS);
    }

    long orders() throws Exception {
        return log.read(book::orders).get(5, SECONDS); // linearizable, on any node
    }
}
