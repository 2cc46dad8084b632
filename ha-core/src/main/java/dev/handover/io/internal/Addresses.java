package dev.handover.io.internal;

import java.net.InetSocketAddress;

/** Prepares addresses for sockets, which do not resolve a name themselves. */
public final class Addresses {
    private Addresses() {}

    /** Resolves the name, which may wait for a name server. The result is unresolved if the name is unknown. */
    public static InetSocketAddress resolved(InetSocketAddress address) {
        return address.isUnresolved() ? new InetSocketAddress(address.getHostString(), address.getPort()) : address;
    }
}
