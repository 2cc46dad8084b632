package dev.handover.replication.register.internal;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.coordination.CasOutcome;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.VersionedConfiguration;
import dev.handover.replication.register.internal.RegisterChange.Decision;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The register of a group: its configuration with a version of its own, and its boot records. So a start does not
 * disturb a compare-and-set, and all of a group is removed in one change.
 *
 * @param stored null while there is no configuration
 * @param boots the starts of replicas, the newest last
 */
public record GroupRecord(@Nullable VersionedConfiguration stored, Map<ReplicaId, Boot> boots) {
    private static final int FORMAT = 1;
    /** The same, with the number of spare members after the configuration. Written only if that is not 0. */
    private static final int WITH_SPARE = 2;

    private static final String PREFIX = "g/";
    /** Records of replicas that are not in sync; more of them belong to containers without a lasting disk. */
    private static final int MAX_BOOTS = 500;

    /**
     * The last start of a replica.
     *
     * @param counter its boot counter
     * @param previous the counter before
     * @param recorder the process that has recorded it
     */
    public record Boot(long counter, long previous, UUID recorder) {}

    /** Returns the name of a group's register. */
    public static String name(GroupId group) {
        return PREFIX + group;
    }

    /** Returns the beginning of all names of groups' registers. */
    public static String prefix() {
        return PREFIX;
    }

    /** Returns the group of a register. */
    public static GroupId group(String name) {
        return GroupId.of(name.substring(PREFIX.length()));
    }

    private static GroupRecord of(Register register) {
        DisposableGroup disposable = DisposableGroup.of(register);
        byte[] content = disposable == null ? register.content() : disposable.plain();
        return content == null || disposable != null && content.length == 0
                ? new GroupRecord(null, Map.of())
                : of(content);
    }

    // ---- changes

    /** Returns a compare-and-set of the configuration. */
    public static RegisterChange<CasOutcome> compareAndSet(int expectedVersion, Configuration next) {
        return present -> {
            GroupRecord now = of(present);
            int version = now.stored == null ? ConfigurationStore.NOT_EXISTING : now.stored.version();
            if (now.stored != null && now.stored.configuration().nonce().equals(next.nonce())) {
                return Decision.keep(new CasOutcome.Applied(now.stored)); // proposed again after a doubt (R10)
            }
            if (version != expectedVersion) {
                return Decision.keep(new CasOutcome.Conflict(now.stored));
            }
            DisposableGroup disposable = DisposableGroup.of(present);
            if (disposable != null && disposable.isFrozen()) {
                return Decision.keep(new CasOutcome.InDoubt(DisposableGroup.FROZEN));
            }
            VersionedConfiguration changed = new VersionedConfiguration(next, version + 1);
            byte[] plain = new GroupRecord(changed, now.boots).toBytes();
            if (disposable != null) {
                boolean skips = next.reason().startsWith(Configuration.SKIPPED_ENTRY); // keeps the stopped leader
                plain = (skips ? disposable.withAnnouncement(plain) : disposable.withPlain(plain)).toBytes();
            }
            return Decision.store(plain, new CasOutcome.Applied(changed));
        };
    }

    /**
     * Returns a change that records a start, and whose result is the counter before (R12). It throws an {@link
     * IllegalStateException} for a disposable group, whose replicas start only once.
     */
    public static RegisterChange<Long> recordBoot(ReplicaId replica, long bootCounter, UUID recorder) {
        return present -> {
            if (DisposableGroup.of(present) != null) {
                throw OtherKindException.groupIsDisposable();
            }
            GroupRecord now = of(present);
            Boot known = now.boots.get(replica);
            if (known != null && known.recorder.equals(recorder) && known.counter == bootCounter) {
                return Decision.keep(known.previous); // an earlier attempt, whose answer was lost
            }
            if (known != null && known.counter == ConfigurationStore.CONDEMNED) {
                return Decision.keep(ConfigurationStore.CONDEMNED);
            }
            long previous = known == null ? 0 : known.counter;
            long counted = previous < bootCounter ? bootCounter : ConfigurationStore.CONDEMNED; // refused for good
            Map<ReplicaId, Boot> boots = new LinkedHashMap<>(now.boots);
            boots.remove(replica);
            boots.put(replica, new Boot(counted, previous, recorder));
            prune(boots, now.stored);
            return Decision.store(new GroupRecord(now.stored, boots).toBytes(), previous);
        };
    }

    private static void prune(Map<ReplicaId, Boot> boots, @Nullable VersionedConfiguration stored) {
        List<ReplicaId> others = new ArrayList<>(boots.keySet());
        if (stored != null) {
            others.removeAll(stored.configuration().inSync());
        }
        for (int i = 0; i < others.size() - MAX_BOOTS; i++) {
            boots.remove(others.get(i));
        }
    }

    /** What became of an order to remove a group. */
    public enum Removal {
        DONE,
        /** There was nothing. */
        NOTHING,
        /** The configuration has another version. */
        REFUSED
    }

    /** Returns a change that removes everything, if the configuration has this version. */
    public static RegisterChange<Removal> forget(int expectedVersion) {
        return present -> {
            GroupRecord now = of(present);
            int version = now.stored == null ? ConfigurationStore.NOT_EXISTING : now.stored.version();
            if (version != expectedVersion) {
                return Decision.keep(Removal.REFUSED);
            }
            return present.content() == null ? Decision.keep(Removal.NOTHING) : Decision.store(null, Removal.DONE);
        };
    }

    /** Returns the configuration in a register; null if it has none. */
    public static @Nullable VersionedConfiguration configuration(Register register) {
        return of(register).stored;
    }

    /** Returns the nodes of which a replica has started. */
    public static SortedSet<NodeId> startedNodes(Register register) {
        SortedSet<NodeId> nodes = new TreeSet<>();
        of(register).boots.keySet().forEach(replica -> nodes.add(replica.node()));
        return nodes;
    }

    /** Returns the highest boot counter of each replica. */
    public static Map<ReplicaId, Long> bootCounters(Register register) {
        Map<ReplicaId, Long> counters = new LinkedHashMap<>();
        of(register).boots.forEach((replica, boot) -> counters.put(replica, boot.counter));
        return counters;
    }

    // ---- bytes

    /** Returns the content of the register. */
    public byte[] toBytes() {
        int spare = stored == null ? 0 : stored.configuration().spare();
        ByteWriter out = new ByteWriter().u8(spare == 0 ? FORMAT : WITH_SPARE).bool(stored != null);
        if (stored != null) {
            out.i32(stored.version());
            write(stored.configuration(), out);
            if (spare != 0) {
                out.i32(spare);
            }
        }
        out.i32(boots.size());
        boots.forEach((replica, boot) -> {
            write(replica, out);
            out.i64(boot.counter).i64(boot.previous).uuid(boot.recorder);
        });
        return out.toBytes();
    }

    /**
     * Reads a register of a group.
     *
     * @throws IllegalArgumentException if it is none, or of a later release; the message says which
     */
    static GroupRecord of(byte[] bytes) {
        ByteReader in = new ByteReader(bytes);
        int format = in.u8("format");
        if (format != FORMAT && format != WITH_SPARE) {
            throw new IllegalArgumentException("the group's register has format " + format
                    + ", and this release knows formats up to " + WITH_SPARE + "; start a later release");
        }
        VersionedConfiguration stored = null;
        if (in.bool("present")) {
            int version = in.i32("version");
            Configuration configuration = configuration(in);
            stored = new VersionedConfiguration(
                    format == WITH_SPARE ? configuration.withSpare(in.i32("spare")) : configuration, version);
        }
        Map<ReplicaId, Boot> boots = new LinkedHashMap<>();
        int count = in.count("boots", 4 + 16 + 8 + 8 + 16);
        for (int i = 0; i < count; i++) {
            boots.put(replica(in), new Boot(in.i64("counter"), in.i64("previous"), in.uuid("recorder")));
        }
        in.end();
        return new GroupRecord(stored, boots);
    }

    private static void write(Configuration configuration, ByteWriter out) {
        out.uuid(configuration.lineage()).i64(configuration.epoch());
        write(configuration.leader(), out);
        out.i32(configuration.inSync().size());
        for (ReplicaId replica : configuration.inSync()) { // no lambda: the first call is made during a failover
            write(replica, out);
        }
        out.i32(configuration.minInSync())
                .i32(configuration.featureLevel())
                .uuid(configuration.nonce())
                .wide(configuration.reason())
                .i64(configuration.leaseNanos())
                .i32(configuration.removed().size());
        for (NodeId node : configuration.removed()) {
            out.text(node.value());
        }
    }

    private static Configuration configuration(ByteReader in) {
        UUID lineage = in.uuid("lineage");
        long epoch = in.i64("epoch");
        ReplicaId leader = replica(in);
        List<ReplicaId> inSync = new ArrayList<>();
        for (int i = in.count("inSync", 4 + 16); i > 0; i--) {
            inSync.add(replica(in));
        }
        int minInSync = in.i32("minInSync");
        int featureLevel = in.i32("featureLevel");
        UUID nonce = in.uuid("nonce");
        String reason = in.wide("reason");
        long leaseNanos = in.i64("leaseNanos");
        List<NodeId> removed = new ArrayList<>();
        for (int i = in.count("removed", 4); i > 0; i--) {
            removed.add(NodeId.of(in.text("removed")));
        }
        return new Configuration(
                lineage, epoch, leader, inSync, minInSync, featureLevel, nonce, reason, leaseNanos, removed, 0);
    }

    private static void write(ReplicaId replica, ByteWriter out) {
        out.text(replica.node().value()).uuid(replica.logId());
    }

    private static ReplicaId replica(ByteReader in) {
        return new ReplicaId(NodeId.of(in.text("node")), in.uuid("logId"));
    }
}
