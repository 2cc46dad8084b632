package dev.handover.netty;

import dev.handover.NodeId;
import dev.handover.io.internal.IoErrors;
import dev.handover.logging.internal.Loggers;
import dev.handover.netty.AddressChoice.Routes;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.nio.channels.DatagramChannel;
import java.nio.channels.UnsupportedAddressTypeException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.slf4j.Logger;

/** Reads this host's addresses and routes for {@link AddressChoice}. Its methods block. */
final class HostNetwork {
    private static final Logger LOG = Loggers.of("dev.handover.netty.NettyTransport");
    private static final int SERVERS_SECONDS = 15;
    /** A route is looked up for a host and a port, and nothing is sent there. */
    private static final int DISCARD_PORT = 9;

    private HostNetwork() {}

    /** Returns the address to announce. The servers are needed only if the host has several addresses. */
    static String addressOf(NodeId self, Supplier<CompletableFuture<SortedMap<String, String>>> servers)
            throws IOException {
        List<InetAddress> candidates = AddressChoice.candidates(addresses());
        Routes routes = candidates.size() > 1 ? routes(servers.get()) : new Routes(List.of(), false, "");
        InetAddress chosen = AddressChoice.choose(candidates, routes);
        if (chosen.isLoopbackAddress() && !candidates.isEmpty()) {
            LOG.info(
                    "{}: announces loopback, because the configuration store is on this host, which has the addresses"
                            + " {}. If nodes run on other hosts, set the advertised address",
                    self,
                    candidates.stream().map(AddressChoice::text).toList());
        }
        return AddressChoice.text(chosen);
    }

    private static List<InetAddress> addresses() throws IOException {
        List<InetAddress> all = new ArrayList<>();
        for (NetworkInterface each : Collections.list(NetworkInterface.getNetworkInterfaces())) {
            if (each.isUp() && !each.isLoopback()) { // addresses on loopback are shared with a load balancer
                all.addAll(Collections.list(each.getInetAddresses()));
            }
        }
        return all;
    }

    private static Routes routes(CompletableFuture<SortedMap<String, String>> servers) throws IOException {
        String unknown = "the host of the configuration store is not known";
        try {
            return routes(servers.get(SERVERS_SECONDS, TimeUnit.SECONDS).values());
        } catch (ExecutionException e) {
            return new Routes(
                    List.of(), false, unknown + " (" + IoErrors.reason(e.getCause() == null ? e : e.getCause()) + ")");
        } catch (TimeoutException e) {
            return new Routes(List.of(), false, unknown + " after " + SERVERS_SECONDS + " s");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while asking for the host of the configuration store", e);
        }
    }

    /** Returns the routes to these hosts. Without any, the store is taken to be embedded. */
    static Routes routes(Collection<String> hosts) {
        List<InetAddress> sources = new ArrayList<>();
        String problem = "";
        for (String host : hosts) {
            try (DatagramChannel socket = DatagramChannel.open()) {
                // Connecting a UDP socket only selects its route and local address.
                socket.connect(new InetSocketAddress(InetAddress.getByName(host), DISCARD_PORT));
                sources.add(((InetSocketAddress) socket.getLocalAddress()).getAddress());
            } catch (IOException | UnsupportedAddressTypeException e) {
                problem = "there is no route to the configuration store at " + host + " (" + IoErrors.reason(e) + ")";
            }
        }
        return new Routes(
                sources, problem.isEmpty() && sources.stream().allMatch(InetAddress::isLoopbackAddress), problem);
    }
}
