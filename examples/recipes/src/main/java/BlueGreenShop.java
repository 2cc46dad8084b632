import com.sun.net.httpserver.HttpServer;
import com.zaxxer.hikari.HikariDataSource;
import dev.handover.netty.NettyTransport;
import dev.handover.netty.ops.OpsServer;
import dev.handover.ops.OpsModel;
import dev.handover.replication.HaNode;
import dev.handover.takeover.bluegreen.BlueGreen;
import dev.handover.takeover.bluegreen.SwitchPlan;
import dev.handover.takeover.bluegreen.TrafficMonitor;
import java.net.InetSocketAddress;
import java.time.Duration;

/** One colour takes the traffic. A version that was live stands in. A POST to /switch makes that instance live. */
public class BlueGreenShop {
    public static void main(String[] args) throws Exception { // JDBC URL, colour, version, HTTP and operations port
        String host = "127.0.0.1"; // in production, the address of this host
        TrafficMonitor traffic = new TrafficMonitor();
        HttpServer http = HttpServer.create(new InetSocketAddress(host, Integer.parseInt(args[3])), 0);
        http.createContext("/orders", exchange -> {
            long began = System.nanoTime();
            int status = args[2].equals("bad") ? 500 : 200; // your work
            traffic.recordResponse("GET /orders", System.nanoTime() - began, status);
            exchange.sendResponseHeaders(status, -1);
            exchange.close();
        });

        HikariDataSource database = new HikariDataSource();
        database.setJdbcUrl(args[0]);
        HaNode node = HaNode.builder()
                .database(database, "orders")
                .transport(NettyTransport.listen(host, 0))
                .closeOnShutdown() // also closes the parts below
                .start();
        http.start();
        BlueGreen orders = BlueGreen.builder(node, "orders")
                .colour(args[1]).version(args[2]).traffic(traffic)
                .balancerDelay(Duration.ofSeconds(1)) // short times, for a trial
                .plans(colour -> SwitchPlan.to(colour).withBakeTime(Duration.ofSeconds(4)))
                .start();
        OpsModel model = OpsModel.of(node);
        model.blueGreen(orders);
        // Unless the host is loopback, the operations page needs .actions(token). /traffic does not.
        OpsServer.builder(model).listen(host, Integer.parseInt(args[4])).start();
        http.createContext("/switch", exchange -> { // in production, use ha-admin or protect this path
            boolean isPost = exchange.getRequestMethod().equals("POST");
            if (isPost) {
                orders.switchTo(orders.plan(args[1]))
                        .whenComplete((result, failure) -> System.out.println(failure == null ? result : failure));
            }
            exchange.sendResponseHeaders(isPost ? 202 : 405, -1);
            exchange.close();
        });
        while (true) {
            System.out.println(orders.takesTraffic() ? "takes traffic" : "waits");
            Thread.sleep(2000);
        }
    }
}
