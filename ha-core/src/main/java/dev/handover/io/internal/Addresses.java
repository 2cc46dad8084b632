package dev.handover.io.internal;

import java.net.InetSocketAddress;

/** Prepares addresses for sockets, which do not resolve a name themselves. */
public final class Addresses {
    private Addresses() {}

    /** Returns the address with its name resolved; still unresolved if the name is unknown. May wait for a name server. */
    public static InetSocketAddress resolved(InetSocketAddress address) {
        return address.isUnresolved() ? new InetSocketAddress(address.getHostString(), address.getPort()) : address;
    }
}
