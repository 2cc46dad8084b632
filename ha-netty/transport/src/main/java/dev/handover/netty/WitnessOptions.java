package dev.handover.netty;

import dev.handover.NodeId;
import dev.handover.replication.voters.internal.Voters;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The command line of a {@link Witness}.
 *
 * @param host where it listens, also a wildcard address
 * @param directory data directory of the node
 * @param foundsAnyway whether new voters may be founded although the directory has data of groups
 * @param tls null without certificates
 */
record WitnessOptions(
        NodeId node,
        String host,
        int port,
        Voters voters,
        Path directory,
        boolean foundsAnyway,
        String cluster,
        @Nullable TlsOptions tls) {
    static final String USAGE =
            """
            usage: java -cp CLASSPATH dev.handover.netty.Witness NODE HOST:PORT VOTERS DIRECTORY [OPTION]...
            Votes about the configuration of groups until SIGTERM, and joins none of them.
            It needs the secret of the other nodes in the variable HANDOVER_SECRET, or certificates.

              NODE       its id, one of those in VOTERS
              HOST:PORT  where it listens; the others connect to its address in VOTERS
              VOTERS     as in HaNode.Builder.voters: a=HOST:PORT,b=HOST:PORT,w=HOST:PORT
              DIRECTORY  its data. With the id and the directory of a stopped application, it votes in its place

              --cluster NAME          as in HaNode.Builder.cluster; default 'default'
              --tls-certificate FILE  if the nodes have certificates: its certificate, which names NODE, in PEM
              --tls-key FILE          its private key
              --tls-trust FILE        certificates of the authorities
              --new-store             founds new voters although DIRECTORY has data of groups: for 'ha-admin store
                                      copy', and after the loss of most voters. Give it to all of them, and start no
                                      application before the configuration is there again
            """;

    private static final String CERTIFICATE = "--tls-certificate";
    private static final String KEY = "--tls-key";
    private static final String TRUST = "--tls-trust";
    private static final String CLUSTER = "--cluster";
    private static final String NEW_STORE = "--new-store";
    private static final Set<String> VALUED = Set.of(CERTIFICATE, KEY, TRUST, CLUSTER);
    private static final int WORDS = 4;

    /**
     * Parses the command line.
     *
     * @throws IllegalArgumentException if it is wrong; the message names the value and the remedy
     * @throws IOException if a file cannot be read
     */
    static WitnessOptions parse(List<String> arguments) throws IOException {
        List<String> words = new ArrayList<>();
        Map<String, String> options = new HashMap<>();
        for (int i = 0; i < arguments.size(); i++) {
            String argument = arguments.get(i);
            if (VALUED.contains(argument)) {
                if (++i == arguments.size()) {
                    throw new IllegalArgumentException(argument + " has no value");
                }
                options.put(argument, arguments.get(i));
            } else if (argument.equals(NEW_STORE)) {
                options.put(argument, "");
            } else if (argument.startsWith("--")) {
                throw new IllegalArgumentException("unknown option '" + argument + "'");
            } else {
                words.add(argument);
            }
        }
        if (words.size() != WORDS) {
            throw new IllegalArgumentException("expected NODE HOST:PORT VOTERS DIRECTORY, not " + words);
        }
        NodeId node = NodeId.of(words.get(0));
        String listening = words.get(1);
        int colon = listening.lastIndexOf(':');
        if (colon < 1 || !listening.substring(colon + 1).matches("[0-9]{1,5}")) {
            throw new IllegalArgumentException("'" + listening + "' is not HOST:PORT, such as 0.0.0.0:7101");
        }
        Voters voters = Voters.parse(words.get(2));
        if (!voters.addresses().containsKey(node)) {
            throw new IllegalArgumentException("node " + node + " is none of the voters '" + words.get(2)
                    + "'; add it with its address, on all nodes the same");
        }
        return new WitnessOptions(
                node,
                listening.substring(0, colon).replaceAll("^\\[|]$", ""),
                Integer.parseInt(listening.substring(colon + 1)),
                voters,
                Path.of(words.get(WORDS - 1)),
                options.containsKey(NEW_STORE),
                options.getOrDefault(CLUSTER, "default"),
                tls(options));
    }

    private static @Nullable TlsOptions tls(Map<String, String> options) throws IOException {
        List<String> names = List.of(CERTIFICATE, KEY, TRUST);
        if (names.stream().noneMatch(options::containsKey)) {
            return null;
        }
        List<Path> files = new ArrayList<>();
        for (String name : names) {
            String value = options.get(name);
            if (value == null) {
                throw new IllegalArgumentException(name + " is missing; TLS needs " + String.join(", ", names));
            }
            files.add(Path.of(value));
        }
        return TlsOptions.pem(files.get(0), files.get(1), files.get(2));
    }

    /** Returns the address at which the other nodes reach it. */
    InetSocketAddress reachableAt() {
        InetSocketAddress address = voters.addresses().get(node);
        if (address == null) {
            throw new IllegalStateException(node + " has no address");
        }
        return address;
    }
}
