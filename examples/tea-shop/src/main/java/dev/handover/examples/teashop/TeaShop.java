package dev.handover.examples.teashop;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.handover.GroupId;
import dev.handover.HandoverException;
import dev.handover.NodeId;
import dev.handover.netty.NettyTransport;
import dev.handover.replication.HaNode;
import dev.handover.replication.Outbox;
import dev.handover.replication.ReplicatedLog;
import dev.handover.shared.SharedState;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executors;
import org.h2.jdbcx.JdbcDataSource;

/** One instance of the shop: its node and its HTTP server. */
public final class TeaShop {
    private static final int MAX_BODY_BYTES = 10_000;

    private final PriceList prices;
    private final Checkout checkout;

    private TeaShop(PriceList prices, Checkout checkout) {
        this.prices = prices;
        this.checkout = checkout;
    }

    /** Starts an instance; see the README. */
    public static void main(String[] args) throws Exception {
        if (args.length != 2 && args.length != 3) {
            System.err.println(
                    "usage: java -jar tea-shop.jar JDBC_URL HTTP_PORT\n   or: java -jar tea-shop.jar NAME HTTP_PORT VOTERS");
            System.exit(2);
        }
        HaNode node = args.length == 2 ? onDatabase(args[0]) : withVoters(args[0], args[2]);
        OrderBook book = new OrderBook();
        book.outbox().deliver(TeaShop::mail);
        ReplicatedLog orders = node.join(GroupId.of("orders"), book);
        SharedState shared = SharedState.join(node);
        orders.awaitInSync(Duration.ofMinutes(1)).get();
        PriceList prices = new PriceList(shared);
        TeaShop shop = new TeaShop(prices, new Checkout(shared, prices, orders, book));

        HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", Integer.parseInt(args[1])), 0);
        server.setExecutor(Executors.newFixedThreadPool(20));
        server.createContext("/", shop::serve);
        server.start();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            node.prepareClose(Duration.ofSeconds(5)).join();
            server.stop(1);
            node.close();
        }));
    }

    private static HaNode onDatabase(String url) {
        JdbcDataSource database = new JdbcDataSource(); // or your application's DataSource
        database.setURL(url);
        return HaNode.builder()
                .database(database, "tea-shop")
                .transport(NettyTransport.listen("127.0.0.1", 0)) // on several hosts: listen()
                .start();
    }

    /** Without a database, each instance needs a name and a disk. */
    private static HaNode withVoters(String name, String voters) {
        return HaNode.builder(NodeId.of(name))
                .voters(voters)
                .transport(NettyTransport.listen())
                .dataDirectory(Path.of("data", name))
                .start();
    }

    /** Stands for a mail service. The file is named after the id, so a message that comes again is no second mail. */
    private static void mail(List<Outbox.Message> messages) throws IOException {
        Path mails = Files.createDirectories(Path.of("data", "mails"));
        for (Outbox.Message message : messages) {
            Files.writeString(mails.resolve(message.id() + ".txt"), new String(message.payload(), UTF_8) + "\n");
        }
    }

    private void serve(HttpExchange request) throws IOException {
        try {
            answer(request, 200, carryOut(request));
        } catch (Refusal e) {
            answer(request, e.status, String.valueOf(e.getMessage()));
        } catch (HandoverException | CompletionException e) { // every request of this shop may be repeated
            answer(request, 503, String.valueOf(e.getMessage()));
        }
    }

    private String carryOut(HttpExchange request) throws IOException, Refusal {
        byte[] bytes = request.getRequestBody().readNBytes(MAX_BODY_BYTES + 1);
        if (bytes.length > MAX_BODY_BYTES) {
            throw new Refusal(413, "the request has more than " + MAX_BODY_BYTES + " bytes; send less");
        }
        String body = new String(bytes, UTF_8);
        String route =
                request.getRequestMethod() + " " + request.getRequestURI().getPath();
        if (route.equals("GET /prices")) {
            return prices.all().toString();
        } else if (route.equals("PUT /prices")) {
            prices.replace(body);
            return "imported";
        } else if (route.startsWith("PUT /orders/")) {
            return checkout.order(route.substring("PUT /orders/".length()), body);
        }
        throw new Refusal(404, "'" + route + "' is unknown; use GET /prices, PUT /prices or PUT /orders/ID");
    }

    private static void answer(HttpExchange request, int status, String text) throws IOException {
        try (request) {
            byte[] body = (text + "\n").getBytes(UTF_8);
            request.getResponseHeaders().set("Content-Type", "text/plain; charset=utf-8");
            request.sendResponseHeaders(status, body.length);
            request.getResponseBody().write(body);
        }
    }
}
