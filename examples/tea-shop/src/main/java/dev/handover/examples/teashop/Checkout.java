package dev.handover.examples.teashop;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.handover.replication.Consistency;
import dev.handover.replication.ReplicatedLog;
import dev.handover.shared.SharedCounter;
import dev.handover.shared.SharedLimit;
import dev.handover.shared.SharedState;
import java.time.Duration;

/** Takes orders: as many as the warehouse can pack, each with a number of its own. */
final class Checkout {
    private final PriceList prices;
    private final SharedLimit warehouse;
    private final SharedCounter numbers;
    private final ReplicatedLog log;
    private final OrderBook book;

    Checkout(SharedState shared, PriceList prices, ReplicatedLog log, OrderBook book) {
        this.prices = prices;
        this.log = log;
        this.book = book;
        warehouse = shared.limit("warehouse", 2, Duration.ofSeconds(1));
        numbers = shared.counter("order-numbers");
    }

    /** Places an order and returns its confirmation. A client may repeat the call with the same id, at any instance. */
    String order(String id, String tea) throws Refusal {
        if (!id.matches("[a-z0-9-]{1,40}")) {
            throw new Refusal(400, "'" + id + "' is no id of an order; use up to 40 of a-z, 0-9 and -");
        }
        String earlier = log.read(Consistency.LINEARIZABLE, () -> book.confirmationOf(id))
                .join();
        if (earlier != null) {
            return earlier; // costs neither a permit nor a number
        }
        String price = prices.priceOf(tea);
        if (!warehouse.tryAcquire()) {
            throw new Refusal(429, "the warehouse is busy; try again");
        }
        long number = numbers.add(1); // skipped if the next step fails
        byte[] command = OrderBook.command(id, "order " + number + ": " + tea + " for " + price);
        return new String(log.submit(command).join(), UTF_8);
    }
}
