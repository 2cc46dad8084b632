package dev.handover.examples.orders;

import dev.handover.Await;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Places orders through the load balancer, each for an item of its own, and remembers the answers. */
final class Customers implements AutoCloseable {
    private static final Pattern ID = Pattern.compile("\"id\":([0-9]+)");

    /** The number of each acknowledged order, by its item. */
    final Map<String, Long> acknowledged = new ConcurrentHashMap<>();

    final Queue<String> failures = new ConcurrentLinkedQueue<>();

    private final AtomicLong items = new AtomicLong();
    private final List<Thread> clients = new ArrayList<>();
    private volatile boolean stop;

    Customers(Company company) {
        for (int i = 0; i < 2; i++) {
            clients.add(new Thread(() -> order(company), "client-" + i));
        }
        clients.forEach(Thread::start);
    }

    private void order(Company company) {
        while (!stop) {
            try {
                Thread.sleep(150); // a customer thinks
                String item = "tea-" + items.incrementAndGet();
                HttpResponse<String> answer = company.order(item);
                Matcher id = ID.matcher(answer.body());
                if (answer.statusCode() == 200 && id.find()) {
                    acknowledged.put(item, Long.valueOf(id.group(1)));
                } else {
                    failures.add(answer.statusCode() + " " + answer.body());
                }
            } catch (IOException e) {
                failures.add(e.toString());
            } catch (InterruptedException e) {
                return;
            }
        }
    }

    /** Waits for ten further orders. */
    void awaitOrders() {
        int before = acknowledged.size();
        Await.until(
                Company.LONG, () -> "orders are taken: " + failures.peek(), () -> acknowledged.size() > before + 10);
    }

    void stop() {
        stop = true;
        Await.until("the clients end", Company.LONG, () -> clients.stream().noneMatch(Thread::isAlive));
    }

    @Override
    public void close() {
        stop();
    }
}
