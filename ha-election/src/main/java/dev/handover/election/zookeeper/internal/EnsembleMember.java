package dev.handover.election.zookeeper.internal;

import java.net.InetSocketAddress;

/**
 * The addresses of one member of an embedded ensemble. All members need the same list.
 *
 * @param id 1 to 255, permanent, because it is written into the data directory
 * @param clientAddress address for clients, in all applications
 * @param quorumAddress address for the other members while this one leads
 * @param electionAddress address for the other members' votes
 */
public record EnsembleMember(
        int id, InetSocketAddress clientAddress, InetSocketAddress quorumAddress, InetSocketAddress electionAddress) {
    /**
     * Checks the id and the ports.
     *
     * @throws IllegalArgumentException if the id is out of range, or a port is 0, because the other members could not
     *     find a random port
     */
    public EnsembleMember {
        if (id < 1 || id > 255) {
            throw new IllegalArgumentException("ensemble member id " + id + " is not in 1..255");
        }
        if (clientAddress.getPort() == 0 || quorumAddress.getPort() == 0 || electionAddress.getPort() == 0) {
            throw new IllegalArgumentException("ensemble member " + id + " has a port 0 (client " + clientAddress
                    + ", quorum " + quorumAddress + ", election " + electionAddress + "); give it fixed ports");
        }
    }

    /** Returns a member with its three ports on one host. */
    public static EnsembleMember of(int id, String host, int clientPort, int quorumPort, int electionPort) {
        return new EnsembleMember(
                id,
                new InetSocketAddress(host, clientPort),
                new InetSocketAddress(host, quorumPort),
                new InetSocketAddress(host, electionPort));
    }

    /** Returns {@code host:port} for connect strings. A wildcard address becomes {@code localhost}. */
    static String hostPort(InetSocketAddress address, int port) {
        boolean wildcard = address.getAddress() != null && address.getAddress().isAnyLocalAddress();
        String host = wildcard ? "localhost" : address.getHostString();
        return (host.indexOf(':') >= 0 && !host.startsWith("[") ? "[" + host + "]" : host) + ":" + port;
    }
}
