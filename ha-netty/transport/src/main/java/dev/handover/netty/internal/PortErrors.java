package dev.handover.netty.internal;

import dev.handover.io.internal.IoErrors;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Locale;
import java.util.regex.Pattern;

/** Explains why a port could not be opened, and what to do about it. */
public final class PortErrors {
    /** The beginning of messages of Netty's native transport, with the system call and the error number. */
    private static final Pattern SYSTEM_CALL =
            Pattern.compile("^\\w+\\(\\.\\.\\) failed(?: with error\\(-?\\d+\\))?: ");

    private PortErrors() {}

    /**
     * Returns an exception whose message names the address, the reason and the remedy.
     *
     * @param what the beginning of the message: what was to listen there
     */
    public static IOException cannotListen(String what, InetSocketAddress address, Throwable failure) {
        return new IOException(
                what + " cannot listen on " + address.getHostString() + ":" + address.getPort() + ": "
                        + reason(address, failure),
                failure);
    }

    private static String reason(InetSocketAddress address, Throwable failure) {
        if (address.isUnresolved()) {
            return "host '" + address.getHostString() + "' is not known; correct the name";
        }
        String reason = SYSTEM_CALL.matcher(IoErrors.reason(failure)).replaceFirst("");
        String text = reason.toLowerCase(Locale.ROOT);
        if (text.contains("already in use")) {
            return "the port is in use by another process; stop that one ('ss -ltnp' lists it), or choose another port";
        } else if (text.contains("cannot assign requested address")
                || text.contains("can't assign requested address")) {
            return "no network interface of this host has that address; use one that 'ip address' lists";
        } else if (text.contains("permission denied")) {
            return "this user may not open port " + address.getPort()
                    + "; ports below 1024 need a privilege, choose a higher one";
        }
        return reason + "; is the port in use, or the address none of this host?";
    }
}
