package dev.handover.election.zookeeper.internal;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.apache.zookeeper.common.PathUtils;

/**
 * Connect strings of ZooKeeper: servers separated by commas and an optional chroot, as in {@code
 * zk1:2181,zk2:2181/shop}.
 *
 * <p>A connect string means here what it means to ZooKeeper's own client: spaces around a server and superfluous commas
 * do not matter, and a server without a port has port 2181. What that client misreads or rejects later is rejected
 * here, with a message that names the part.
 */
public final class ConnectStrings {
    private static final int DEFAULT_PORT = 2181;
    private static final String EXAMPLES =
            "; write host:port, separated by commas, and a chroot once at the end: zk1:2181,zk2:2181 or zk1:2181,zk2:2181/shop";
    private static final Pattern HOST =
            Pattern.compile("[\\p{L}\\p{N}_][\\p{L}\\p{N}_.-]*"); // or the scope of an IPv6 address

    private ConnectStrings() {}

    /**
     * Returns the connect string in its normal form: each server with its port, without spaces, IPv6 addresses in
     * brackets. Neither resolves names nor connects.
     *
     * @throws IllegalArgumentException if it is malformed; the message names the part and shows a valid example
     */
    public static String check(String connectString) {
        String text = connectString.strip();
        int scheme = text.indexOf("://");
        if (scheme >= 0) {
            throw malformed(
                    connectString, "it begins with '" + text.substring(0, scheme + 3) + "', but takes no scheme");
        }
        int slash = text.indexOf('/');
        String chroot = slash < 0 ? "" : chroot(connectString, text.substring(slash));
        List<String> servers = new ArrayList<>();
        for (String part : (slash < 0 ? text : text.substring(0, slash)).split(",")) {
            String server = part.strip();
            if (!server.isEmpty()) {
                servers.add(server(connectString, server));
            }
        }
        if (servers.isEmpty()) {
            throw malformed(connectString, "it names no server");
        }
        return String.join(",", servers) + chroot;
    }

    /**
     * Returns the servers of the connect string in their normal form, without the chroot.
     *
     * @throws IllegalArgumentException as {@link #check} does
     */
    public static String servers(String connectString) {
        String checked = check(connectString);
        int slash = checked.indexOf('/');
        return slash < 0 ? checked : checked.substring(0, slash);
    }

    /**
     * Returns the chroot of the connect string, such as {@code /shop}; empty if it has none.
     *
     * @throws IllegalArgumentException as {@link #check} does
     */
    public static String chroot(String connectString) {
        String checked = check(connectString);
        int slash = checked.indexOf('/');
        return slash < 0 ? "" : checked.substring(slash);
    }

    private static String chroot(String connectString, String path) {
        if (path.equals("/")) {
            return "";
        }
        if (path.indexOf(',') >= 0) {
            throw malformed(connectString, "'" + path + "' follows the first chroot, which must be the end");
        }
        try {
            PathUtils.validatePath(path);
        } catch (IllegalArgumentException e) {
            throw malformed(connectString, "'" + path + "' cannot be a chroot (" + e.getMessage() + ")");
        }
        if (path.equals("/zookeeper") || path.startsWith("/zookeeper/")) {
            throw malformed(connectString, "the chroot '" + path + "' is reserved for ZooKeeper itself");
        }
        return path;
    }

    private static String server(String connectString, String server) {
        int hostEnd = server.startsWith("[") ? server.indexOf(']') + 1 : server.lastIndexOf(':');
        String host = hostEnd > 0 ? server.substring(0, hostEnd) : hostEnd < 0 ? server : "";
        String port = server.substring(host.length());
        if (host.indexOf(':') >= 0) {
            host = bracketed(connectString, server, host);
        } else if (!HOST.matcher(host).matches()) {
            throw malformed(connectString, "'" + server + "' is not host:port");
        }
        return host + ":" + (port.isEmpty() ? DEFAULT_PORT : port(connectString, server, port));
    }

    private static int port(String connectString, String server, String colonAndPort) {
        String digits = colonAndPort.substring(1);
        if (colonAndPort.charAt(0) != ':' || !digits.matches("[0-9]+")) {
            throw malformed(connectString, "'" + server + "' is not host:port");
        }
        int port = digits.length() > 5 ? Integer.MAX_VALUE : Integer.parseInt(digits);
        if (port < 1 || port > 65535) {
            throw malformed(connectString, "the port of '" + server + "' is not in 1 to 65535");
        }
        return port;
    }

    private static String bracketed(String connectString, String server, String host) {
        String address = host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
        int percent = address.indexOf('%');
        String literal = percent < 0 ? address : address.substring(0, percent);
        try {
            if (percent >= 0 && !HOST.matcher(address.substring(percent + 1)).matches()) {
                throw new UnknownHostException("malformed scope");
            }
            InetAddress ignored =
                    InetAddress.getByName("[" + literal + "]"); // an address in brackets is never looked up
        } catch (UnknownHostException e) {
            boolean meantAsAddress = server.matches("\\[.*|[0-9A-Fa-f:%]+");
            throw malformed(
                    connectString,
                    "'" + server + "' is not host:port"
                            + (meantAsAddress ? "; an IPv6 address stands in brackets, as in [::1]:2181" : ""));
        }
        return "[" + address + "]";
    }

    private static IllegalArgumentException malformed(String connectString, String reason) {
        return new IllegalArgumentException(
                "connect string '" + connectString + "' cannot be used: " + reason + EXAMPLES);
    }
}
