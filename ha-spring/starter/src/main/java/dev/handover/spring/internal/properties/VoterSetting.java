package dev.handover.spring.internal.properties;

import dev.handover.NodeId;
import dev.handover.replication.voters.internal.Voters;
import java.net.InetSocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.core.env.Environment;

/**
 * The nodes of {@code handover.voters}, which keep the configuration of the groups.
 *
 * @param text the setting as {@code HaNode.Builder.voters} reads it
 */
public record VoterSetting(String text, Voters nodes) {
    public static final String KEY = "handover.voters";

    /** Problem of an application that needs the starter without a place for the configuration of the groups. */
    public static final String NOT_CONFIGURED = "Handover is not configured: neither handover.store, handover.voters"
            + " nor a ZooKeeper (handover.zookeeper.connect-string) is set";

    /** Remedy if there is no place for the configuration of the groups. */
    static final String REMEDY = "Set handover.voters=self for development. In production, name three instances, for"
            + " example handover.voters=orders-1=10.0.0.1:7101,orders-2=10.0.0.2:7101,orders-3=10.0.0.3:7101, and set"
            + " handover.node-id and handover.data-directory on each.";

    /** Remedy that names the properties of all stores. */
    public static final String REMEDY_WITH_ZOOKEEPER =
            "If the application has a database, set handover.store=database. Otherwise: " + REMEDY
                    + " With a ZooKeeper instead: handover.zookeeper.connect-string, or handover.zookeeper.embedded=true for"
                    + " development.";

    /**
     * Reads the property, which is one text or a list.
     *
     * @return null if the property is not set
     * @throws InvalidPropertyException if it is not valid
     */
    static @Nullable VoterSetting of(@Nullable List<String> property) {
        if (property == null) {
            return null;
        }
        String text = String.join(",", property);
        if (text.isBlank()) {
            throw new InvalidPropertyException(KEY, "is empty", REMEDY);
        }
        if (Settings.isUnresolved(text)) {
            throw new InvalidPropertyException(
                    KEY,
                    "the placeholder in '" + text + "' has no value",
                    "Set what it names, or write a default, as in ${VOTERS:self}.");
        }
        try {
            return new VoterSetting(text, Voters.parse(text));
        } catch (IllegalArgumentException e) {
            throw new InvalidPropertyException(KEY, e);
        }
    }

    /** Returns whether the property has a value. A placeholder without a value counts as one. */
    public static boolean isSet(Environment environment) {
        return Settings.hasEntries(environment, KEY);
    }

    /** Returns whether the node that has this setting is the only voter. */
    public boolean isSelf() {
        return nodes.addresses().isEmpty();
    }

    /** Returns whether all voters are on this host, as in development and in tests. */
    boolean isLocal() {
        return nodes.addresses().values().stream()
                .map(InetSocketAddress::getHostString)
                .allMatch(host -> host.equals("localhost") || host.equals("::1") || host.matches("127(\\.[0-9]+){3}"));
    }

    /** Returns the address at which the others dial this node; null if it is no voter, or the only one. */
    @Nullable
    InetSocketAddress addressOf(@Nullable String node) {
        return node == null || node.isEmpty() ? null : nodes.addresses().get(NodeId.of(node));
    }
}
