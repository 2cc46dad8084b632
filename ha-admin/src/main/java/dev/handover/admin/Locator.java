package dev.handover.admin;

import dev.handover.io.internal.IoErrors;
import dev.handover.netty.TlsOptions;
import dev.handover.netty.internal.Inquiry.Kind;
import dev.handover.netty.internal.Inquiry.Reply;
import dev.handover.netty.internal.ProcessKey;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** Finds the cluster's name and its configuration store by asking the node at {@code --address}. */
final class Locator {
    static final String OPTION = "--address";

    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Pattern ADDRESS = Pattern.compile("(?:\\[([^]]+)]|([^\\s:/@=\\[\\]]+)):([0-9]{1,5})");

    /** A node cannot set any other option, such as a driver to load. */
    private static final Pattern STORE = Pattern.compile("(--voters|--zookeeper) (\\S+)(?: --cluster (\\S+))?");

    private static final String PORT =
            "Use the port at which the nodes reach each other. A node logs it at its start," + " after 'reachable at'";
    private static final String NAME_STORE = "Give --voters or --zookeeper, as in the settings of the nodes";

    private final Nodes.Security security;

    private Locator(Nodes.Security security) {
        this.security = security;
    }

    /**
     * Adds the options that the first answering node names. Does nothing without {@code --address}, or if it was done.
     *
     * @throws IOException if no node answers; the message has the reason and the remedy for each address. The cause is
     *     a {@link ConnectException} if no program answers at any of them
     */
    static void locate(Arguments arguments) throws IOException {
        String given = arguments.get(OPTION);
        if (given == null || arguments.isFound("--voters") || arguments.isFound("--zookeeper")) {
            return;
        }
        List<String> addresses = List.of(given.strip().split("\\s*,\\s*", -1));
        addresses.forEach(Locator::parse);
        Locator locator = new Locator(Nodes.Security.of(arguments));
        List<String> problems = new ArrayList<>();
        Throwable refusal = null;
        boolean isAnyThere = false;
        for (String address : addresses) {
            try {
                adopt(locator.directions(address), address, arguments);
                return;
            } catch (IOException e) {
                problems.add(OPTION + " " + address + ": " + e.getMessage());
                if (e.getCause() instanceof ConnectException || e.getCause() instanceof SocketTimeoutException) {
                    refusal = new ConnectException(e.getMessage());
                } else {
                    isAnyThere = true;
                }
            }
        }
        throw new IOException(String.join(". ", problems), isAnyThere ? null : refusal);
    }

    private static InetSocketAddress parse(String address) {
        Matcher parts = ADDRESS.matcher(address);
        int port = parts.matches() ? Integer.parseInt(parts.group(3)) : 0;
        if (port >= 1 && port <= 0xffff) {
            return InetSocketAddress.createUnresolved(parts.group(1) == null ? parts.group(2) : parts.group(1), port);
        } else if (address.startsWith("jdbc:")) { // not shown, because it may have a password
            throw new IllegalArgumentException(OPTION + " is a JDBC URL; give it as " + Database.OPTION);
        }
        throw new IllegalArgumentException(OPTION + " '" + address + "' is not HOST:PORT. "
                + (address.contains("=") ? "Give a list of voters as --voters" : PORT));
    }

    private static void adopt(Map<String, String> directions, String address, Arguments arguments) throws IOException {
        String node = "node " + directions.get("node");
        Matcher store = STORE.matcher(directions.getOrDefault("store", ""));
        if (!store.matches() || store.group(2).equals("HOST:PORT")) {
            throw new IOException(node + " does not know the address of its configuration store. " + NAME_STORE);
        }
        Map<String, String> options = new HashMap<>();
        options.put(store.group(1), store.group(2));
        options.put("--node-cluster", directions.getOrDefault("cluster", "default"));
        if (store.group(1).equals("--zookeeper")) {
            options.put("--cluster", store.group(3) == null ? "handover" : store.group(3));
        }
        options.forEach((option, value) -> {
            if (arguments.has(option) && !value.equals(arguments.get(option))) {
                throw new IllegalArgumentException(node + " at " + address + " has " + option + " " + value + ", not "
                        + arguments.get(option) + ". Correct " + OPTION + ", or leave out " + option);
            }
        });
        options.forEach((option, value) -> arguments.found(option, value, node + " at " + address));
    }

    private Map<String, String> directions(String address) throws IOException {
        InetSocketAddress named = parse(address);
        InetSocketAddress at = new InetSocketAddress(named.getHostString(), named.getPort());
        if (at.isUnresolved()) {
            throw new IOException("this machine does not know the host. Correct its name, or use the IP address");
        }
        Reply reply = ask(at);
        Map<String, String> fields = new HashMap<>();
        reply.text()
                .lines()
                .map(line -> line.split("=", 2))
                .filter(field -> field.length == 2)
                .forEach(field -> fields.put(field[0], field[1]));
        return fields;
    }

    /** Returns directions that came through TLS. A question without it only finds out what this tool lacks. */
    private Reply ask(InetSocketAddress at) throws IOException {
        SSLContext context = context();
        Reply reply;
        try {
            reply = security.host().inquire(at, context, security.checksHost(), TIMEOUT);
        } catch (ConnectException e) {
            throw new IOException(
                    "no connection (" + e.getMessage() + "). Check the port, or name a node that runs. If none does,"
                            + " start them, or give --voters, --zookeeper or --database",
                    e);
        } catch (SocketTimeoutException e) {
            throw new IOException(
                    "no answer within " + TIMEOUT.toSeconds()
                            + " s. Check the host, the port and firewalls, or name another node",
                    e);
        } catch (IOException e) {
            if (context == null || security.tls() != null) {
                throw new IOException(context == null ? noNode(e) : explainTls(at, e), e);
            }
            throw new IOException(explain(askWithoutTls(at)), e);
        }
        if (context == null || reply.kind() != Kind.DIRECTIONS) {
            throw new IOException(explain(reply));
        }
        return reply;
    }

    private @Nullable SSLContext context() throws IOException {
        TlsOptions tls = security.tls();
        if (tls == null) {
            return security.secret() == null ? null : new ProcessKey(security.secret()).context(false);
        }
        try {
            return tls.context();
        } catch (GeneralSecurityException e) {
            throw new IOException("the JDK cannot use the certificates: " + e.getMessage(), e);
        }
    }

    private Reply askWithoutTls(InetSocketAddress at) throws IOException {
        try {
            return security.host().inquire(at, null, false, TIMEOUT);
        } catch (IOException e) {
            throw new IOException(noNode(e), e);
        }
    }

    private static String noNode(IOException failure) {
        return "no node answers there (" + IoErrors.reason(failure) + "). " + PORT;
    }

    private String explain(Reply reply) {
        String text = reply.text();
        if (reply.kind() == Kind.DIRECTIONS) {
            return ProcessKey.NO_TLS;
        } else if (reply.kind() == Kind.HTTP) {
            return "this is a web server, such as the operations port. " + PORT;
        } else if (reply.kind() == Kind.OTHER) {
            return "the program there is no node. " + PORT;
        } else if (text.contains("database or ZooKeeper")) {
            return "this node answers only a tool that uses its database or ZooKeeper. Give " + Database.OPTION
                    + " with the application's JDBC URL instead, or --zookeeper";
        }
        return "refused: " + text + security.hint(text);
    }

    /** Finds out which side has ended a TLS handshake, and why. */
    private String explainTls(InetSocketAddress at, IOException failure) {
        Reply plain;
        try {
            plain = askWithoutTls(at); // only to explain; its directions are not trusted
        } catch (IOException e) {
            return noNode(failure);
        }
        if (plain.kind() == Kind.HTTP || plain.kind() == Kind.OTHER) {
            return explain(plain);
        } else if (!plain.text().contains("speaks TLS")) {
            return "this node has no certificate; leave out --tls-certificate, --tls-key and --tls-trust";
        }
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof CertificateException) {
                return "its certificate is not accepted (" + cause.getMessage() + "). Check that it is valid"
                        + (security.checksHost() ? ", that it names this host," : "")
                        + " and that --tls-trust has the authority that has signed it";
            }
        }
        return "the node does not accept --tls-certificate"
                + (failure instanceof SSLException ? " (" + failure.getMessage() + ")" : "")
                + ". Use a valid certificate for the name ha-admin, signed by an authority that the nodes trust";
    }
}
