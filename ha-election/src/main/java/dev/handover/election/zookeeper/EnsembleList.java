package dev.handover.election.zookeeper;

import dev.handover.election.zookeeper.internal.ConnectStrings;
import dev.handover.logging.internal.Loggers;
import java.nio.charset.StandardCharsets;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.zookeeper.ZooDefs;
import org.slf4j.Logger;

/**
 * Finds the servers of ZooKeeper that vote. The connect string cannot tell, because one name in it may stand for many
 * servers. An ensemble lists them in the znode {@code /zookeeper/config}, which is empty on a standalone server.
 */
final class EnsembleList {
    private static final Logger LOG = Loggers.of(EnsembleList.class);
    private static final Pattern SERVER = Pattern.compile("(?m)^server\\.([0-9]+)=(\\[[^\\]]+\\]|[^:\\n]+):([^;\\n]*)");

    private EnsembleList() {}

    /** Returns the host of each server by its name; none if the list cannot be read. */
    static CompletableFuture<SortedMap<String, String>> read(ZooKeeperSession session, String connectString) {
        Decoder<String> text = (path, data, version) -> data == null ? "" : new String(data, StandardCharsets.UTF_8);
        return session.submit(new ReadContent<>(session, ZooDefs.CONFIG_NODE, text))
                .thenApply(
                        found -> found.map(list -> parse(list, connectString)).orElseGet(TreeMap::new))
                .exceptionally(failure -> {
                    LOG.debug("the servers of ZooKeeper at {} are not known: {}", connectString, failure.toString());
                    return new TreeMap<>();
                });
    }

    static SortedMap<String, String> parse(String list, String connectString) {
        SortedMap<String, String> servers = new TreeMap<>();
        Matcher server = SERVER.matcher(list);
        while (server.find()) {
            if (!server.group(3).endsWith("observer")) {
                String host = withoutBrackets(server.group(2));
                // Some installations let each server name itself by the wildcard address.
                boolean unknown = host.equals("0.0.0.0");
                servers.put(server.group(1), unknown ? "server." + server.group(1) : host);
            }
        }
        if (list.isBlank()) {
            String only = ConnectStrings.servers(connectString).split(",", -1)[0];
            servers.put(only, withoutBrackets(only.substring(0, only.lastIndexOf(':'))));
        }
        return servers;
    }

    private static String withoutBrackets(String host) {
        return host.replaceAll("[\\[\\]]", "");
    }
}
