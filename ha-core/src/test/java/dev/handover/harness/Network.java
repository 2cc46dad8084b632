package dev.handover.harness;

import java.io.IOException;
import java.net.NetworkInterface;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Hosts on a bridge, each in a network namespace. A cut drops packets without an error on either side. Needs root and
 * {@code ip}. Addresses are in the range for benchmarks (RFC 2544).
 */
public final class Network implements AutoCloseable {

    private static final String UNUSED_HARDWARE_ADDRESS = "02:00:00:00:00:fe";

    /** Ways to slow a link, of which the first is used that the kernel has. */
    private static final List<String> SLOW =
            List.of("netem delay 20ms 15ms loss 3%", "tbf rate 1mbit burst 3kb latency 60ms");

    // The name of an interface has at most 15 characters.
    private final String name = "hv" + Long.toString(ProcessHandle.current().pid(), 36)
            + Integer.toString(ThreadLocalRandom.current().nextInt(36 * 36), 36);
    private final String subnet;
    private final List<String> hosts;
    private final List<String> atBridge;
    private final Deque<Program> removals = new ArrayDeque<>();
    private final List<Program> repairs = new ArrayList<>();
    private final List<Program> speedUps = new ArrayList<>();
    private final Set<List<String>> blocked = new HashSet<>();
    private final Thread onExit = new Thread(this::remove, "remove-network");

    private Network(String subnet, List<String> hosts, boolean isolated) {
        this.subnet = subnet;
        this.hosts = List.copyOf(hosts);
        atBridge = isolated ? List.of("ip", "netns", "exec", name) : List.of();
        Runtime.getRuntime().addShutdownHook(onExit);
        try {
            build(isolated);
        } catch (AssertionError e) {
            close();
            throw e;
        }
    }

    /** Builds a network whose hosts the JVM of the test can reach. */
    public static Network reachable(List<String> hosts) throws IOException {
        for (int attempt = 0; attempt < 100; attempt++) {
            String subnet = "198.18." + ThreadLocalRandom.current().nextInt(256) + ".";
            if (NetworkInterface.networkInterfaces()
                    .flatMap(NetworkInterface::inetAddresses)
                    .noneMatch(address -> address.getHostAddress().startsWith(subnet))) {
                return new Network(subnet, hosts, false);
            }
        }
        throw new IOException("no free network in 198.18.0.0/16");
    }

    /** Builds a network that nothing outside can reach. All such networks have the same addresses. */
    public static Network isolated(List<String> hosts) {
        return new Network("198.18.0.", hosts, true);
    }

    private void build(boolean isolated) {
        if (isolated) {
            addNamespace(name);
        }
        // Without an address of its own, the bridge takes that of a port, and still receives from it after a cut.
        command(atBridge, "ip link add %s address 02:48:41:00:00:01 type bridge", name)
                .succeed();
        removals.push(command(atBridge, "ip link del %s", name));
        command(atBridge, "ip addr add %s/24 dev %s", bridgeAddress(), name).succeed();
        command(atBridge, "ip addr add %s/24 dev %s", serviceAddress(), name).succeed();
        command(atBridge, "ip link set %s up", name).succeed();
        for (String host : hosts) {
            String space = space(host);
            addNamespace(space);
            command(atBridge, "ip link add %s type veth peer name eth0 netns %s", space, space)
                    .succeed();
            removals.push(command(atBridge, "ip link del %s", space)); // would stay while a process is in the namespace
            command(atBridge, "ip link set %s master %s up", space, name).succeed();
            command(on(host), "ip addr add %s/24 dev eth0", address(host)).succeed();
            command(on(host), "ip link set eth0 up").succeed();
        }
    }

    private void addNamespace(String space) {
        Program.of("ip", "netns", "add", space).succeed();
        removals.push(Program.of("ip", "netns", "del", space));
        Program.of("ip", "-n", space, "link", "set", "lo", "up").succeed();
    }

    public String address(String host) {
        return subnet + (10 + index(host));
    }

    /** Returns the address from which clients at the bridge connect. */
    public String bridgeAddress() {
        return subnet + "1";
    }

    /** Returns a second address of the bridge, for a service from which a host can be cut off separately. */
    public String serviceAddress() {
        return subnet + "2";
    }

    /** Returns the prefix for {@link Program#under} that runs a process on a host. */
    public List<String> on(String host) {
        return List.of("ip", "netns", "exec", space(host));
    }

    /** Returns the prefix for {@link Program#under} that runs a process at the bridge. */
    public List<String> atBridge() {
        return atBridge;
    }

    /** Drops all packets from and to the host. */
    public void cut(String host) {
        command(atBridge, "ip link set %s nomaster", space(host)).succeed();
        repairs.add(command(atBridge, "ip link set %s master %s", space(host), name));
    }

    /** Drops all packets between two hosts. */
    public void cut(String one, String other) {
        cutOneWay(one, other);
        cutOneWay(other, one);
    }

    /** Drops the packets of one direction. */
    public void cutOneWay(String from, String to) {
        block(from, address(to));
    }

    /** Drops the packets from a host to an address. */
    public void block(String host, String address) {
        if (blocked.add(List.of(host, address))) {
            command(on(host), "ip neigh replace %s lladdr %s dev eth0 nud permanent", address, UNUSED_HARDWARE_ADDRESS)
                    .succeed();
            repairs.add(command(on(host), "ip neigh del %s dev eth0", address));
        }
    }

    /** Ends all cuts. */
    public void heal() {
        repairs.forEach(Program::succeed);
        repairs.clear();
        blocked.clear();
    }

    /** Delays and drops packets from and to the host. Returns how, or null if the kernel cannot do it. */
    public String slowDown(String host) {
        for (String how : SLOW) {
            if (command(atBridge, "tc qdisc add dev %s root %s", space(host), how)
                            .run()
                            .exitCode()
                    == 0) {
                speedUps.add(command(atBridge, "tc qdisc del dev %s root", space(host)));
                command(on(host), "tc qdisc add dev eth0 root %s", how).succeed();
                speedUps.add(command(on(host), "tc qdisc del dev eth0 root"));
                return how;
            }
        }
        return null;
    }

    /** Ends every {@link #slowDown}. */
    public void speedUp() {
        speedUps.forEach(Program::succeed);
        speedUps.clear();
    }

    /** Removes the namespaces and the bridge. */
    @Override
    public void close() {
        Runtime.getRuntime().removeShutdownHook(onExit);
        remove();
    }

    private synchronized void remove() {
        while (!removals.isEmpty()) {
            Program removal = removals.pop();
            Program.Result result = removal.run();
            if (result.exitCode() != 0) {
                System.err.println(removal + " failed: " + result.output());
            }
        }
    }

    private int index(String host) {
        if (!hosts.contains(host)) {
            throw new IllegalArgumentException(host + " is none of " + hosts);
        }
        return hosts.indexOf(host);
    }

    private String space(String host) {
        return name + "-" + index(host);
    }

    private static Program command(List<String> prefix, String format, Object... values) {
        return Program.of(format.formatted(values).split(" ")).under(prefix);
    }
}
