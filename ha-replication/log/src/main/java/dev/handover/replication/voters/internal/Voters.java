package dev.handover.replication.voters.internal;

import dev.handover.NodeId;
import java.net.InetSocketAddress;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The nodes that keep the configuration of groups, and where they are. All nodes have the same setting.
 *
 * @param addresses 1, 3 or 5 nodes, each with the address of its transport; empty for {@link #SELF}
 */
public record Voters(SortedMap<NodeId, InetSocketAddress> addresses) {
    /** The setting of a node that is the only voter, for development. */
    public static final String SELF = "self";

    /** Copies the map. */
    public Voters {
        addresses = Collections.unmodifiableSortedMap(new TreeMap<>(addresses));
    }

    /** A name, an IPv4 address, or an IPv6 address with its zone. */
    private static final Pattern HOST =
            Pattern.compile("[\\p{L}\\p{N}._-]+|[\\p{XDigit}.]*:[\\p{XDigit}.]*:[\\p{XDigit}.:]*(%[\\w.-]+)?");

    private static final Pattern LOOPBACK = Pattern.compile("localhost|::1|127(\\.[0-9]+){3}");

    /**
     * Reads a setting such as {@code a=host1:7101,b=host2:7101,c=host3:7101}, or {@link #SELF}.
     *
     * @throws IllegalArgumentException if it is not valid; the message names the part and the remedy
     */
    public static Voters parse(String text) {
        if (text.strip().equals(SELF)) {
            return new Voters(new TreeMap<>());
        }
        SortedMap<NodeId, InetSocketAddress> addresses = addresses("voters", text);
        if (addresses.size() != 1 && addresses.size() != 3 && addresses.size() != 5) {
            throw new IllegalArgumentException("voters '" + text + "' are " + addresses.size()
                    + " nodes; name 1, 3 or 5. "
                    + (addresses.size() == 2
                            ? "The third voter of a pair can be a witness, which holds no data"
                            : "Further nodes need not be voters"));
        }
        return new Voters(addresses);
    }

    /**
     * Reads any number of nodes with their addresses, in the same form.
     *
     * @param setting name of the setting, for messages
     * @throws IllegalArgumentException if the text is not valid; the message names the part and the remedy
     */
    public static SortedMap<NodeId, InetSocketAddress> addresses(String setting, String text) {
        SortedMap<NodeId, InetSocketAddress> addresses = new TreeMap<>();
        for (String part : text.split(",", -1)) {
            String one = part.strip();
            if (one.isEmpty() && part.equals(text.substring(text.lastIndexOf(',') + 1)) && !addresses.isEmpty()) {
                continue; // a comma at the end
            }
            int equals = one.indexOf('=');
            int colon = one.lastIndexOf(':');
            if (equals < 1 || colon < equals + 2) {
                throw new IllegalArgumentException(setting + " '" + text + "': '" + one
                        + "' is not node=host:port; write for example a=host1:7101,b=host2:7101,c=host3:7101");
            }
            NodeId node;
            try {
                node = NodeId.of(one.substring(0, equals).strip());
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(setting + " '" + text + "': " + e.getMessage(), e);
            }
            String host = one.substring(equals + 1, colon).strip();
            String plain = host.startsWith("[") && host.endsWith("]") ? host.substring(1, host.length() - 1) : host;
            if (!HOST.matcher(plain).matches()) { // with another separator, the first node would be the only voter
                throw new IllegalArgumentException(
                        setting + " '" + text + "': '" + host + "' is no host name or address;"
                                + " separate the nodes with commas, as in a=host1:7101,b=host2:7101,c=host3:7101");
            }
            InetSocketAddress address =
                    InetSocketAddress.createUnresolved(plain, port(setting, text, one.substring(colon + 1)));
            if (addresses.put(node, address) != null) {
                throw new IllegalArgumentException(setting + " '" + text + "': node " + node + " is there twice");
            }
        }
        return addresses;
    }

    private static int port(String setting, String text, String value) {
        try {
            int port = Integer.parseInt(value.strip());
            if (port > 0 && port < 65536) {
                return port;
            }
        } catch (NumberFormatException e) {
            // is refused below, as one that is too high
        }
        throw new IllegalArgumentException(setting + " '" + text + "': port '" + value + "' is not in 1..65535");
    }

    /**
     * Returns where a node listens by default: at its address in the list, or at any free port of loopback if all
     * voters are there. Empty for any other node.
     */
    public Optional<InetSocketAddress> defaultAddress(NodeId node) {
        InetSocketAddress listed = addresses.get(node);
        boolean local = addresses.values().stream()
                .allMatch(voter -> LOOPBACK.matcher(voter.getHostString()).matches());
        return Optional.ofNullable(
                listed == null && local ? InetSocketAddress.createUnresolved("127.0.0.1", 0) : listed);
    }

    /** Returns the voters, for the node with this name. */
    List<NodeId> nodes(NodeId self) {
        return addresses.isEmpty() ? List.of(self) : List.copyOf(addresses.keySet());
    }

    /** Returns the address of a voter as the setting has it, for messages. */
    String addressOf(NodeId voter) {
        InetSocketAddress address = addresses.get(voter);
        return address == null ? SELF : text(address);
    }

    /**
     * Returns the option with which {@code ha-admin} finds the voters, for messages of this node.
     *
     * @param address of this node
     */
    String option(NodeId self, String address) {
        return "--voters " + (addresses.isEmpty() ? self + "=" + address : this);
    }

    /** Returns the setting as {@link #parse} reads it. */
    @Override
    public String toString() {
        return addresses.isEmpty()
                ? SELF
                : addresses.entrySet().stream()
                        .map(voter -> voter.getKey() + "=" + text(voter.getValue()))
                        .collect(Collectors.joining(","));
    }

    private static String text(InetSocketAddress address) {
        String host = address.getHostString();
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + address.getPort();
    }
}
