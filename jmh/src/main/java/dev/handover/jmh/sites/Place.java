package dev.handover.jmh.sites;

import dev.handover.NodeId;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The addresses of a site. They exist only in the namespaces of one run. */
enum Place {
    FIRST("a", 1),
    SECOND("b", 2),
    /** A cluster without a second site, for comparison. */
    ALONE("c", 3);

    private final String letter;
    private final int number;

    Place(String letter, int number) {
        this.letter = letter;
        this.number = number;
    }

    String host() {
        return "10.77.0." + number;
    }

    String hardwareAddress() {
        return "02:00:00:00:00:0" + number;
    }

    /** Returns the number of the first command that is submitted here. */
    long firstNumber() {
        return (long) number << 40;
    }

    Map<NodeId, InetSocketAddress> nodes() {
        Map<NodeId, InetSocketAddress> nodes = new TreeMap<>();
        for (int i = 1; i <= 3; i++) {
            nodes.put(NodeId.of(letter + i), InetSocketAddress.createUnresolved(host(), 7100 + i));
        }
        return nodes;
    }

    /** Returns the nodes as {@code voters} and {@code otherSite} take them. */
    String setting() {
        return nodes().entrySet().stream()
                .map(node ->
                        node.getKey() + "=" + host() + ":" + node.getValue().getPort())
                .collect(Collectors.joining(","));
    }
}
