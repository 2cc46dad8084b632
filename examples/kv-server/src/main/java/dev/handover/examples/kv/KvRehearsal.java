package dev.handover.examples.kv;

import dev.handover.archive.ArchiveSettings;
import dev.handover.archive.RestoreRefusedException;
import dev.handover.archive.rehearsal.Rehearsal;
import dev.handover.archive.rehearsal.RehearsalReport;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.election.zookeeper.ZooKeeperConfigurationStore;
import dev.handover.examples.kv.store.KvStateMachine;
import dev.handover.netty.NettyTransport;
import dev.handover.replication.admin.VoterClient;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Restores the group from its archive instead of serving it: {@code --rehearse yes}. */
final class KvRehearsal {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private KvRehearsal() {}

    static RehearsalReport run(Options options) throws IOException, RestoreRefusedException {
        ArchiveSettings archive = Objects.requireNonNull(options.archive(), "--archive");
        Rehearsal rehearsal = Rehearsal.of(archive.store(), options.group(), KvStateMachine::new)
                .keys(archive.keys());
        try (ConfigurationStore live = live(options)) {
            return live == null ? rehearsal.run() : rehearsal.live(live).run();
        }
    }

    /** Connects to the store of the running group; null if this process cannot reach it beside a running node. */
    private static @Nullable ConfigurationStore live(Options options) throws IOException {
        String servers = options.zooKeeper();
        if (servers != null) {
            return ZooKeeperConfigurationStore.connect(servers);
        }
        String voters = options.voters();
        if (voters == null || !voters.contains("=") || options.tls() != null) {
            return null;
        }
        return VoterClient.connect(NettyTransport.listen("127.0.0.1", 0), "default", voters, TIMEOUT);
    }
}
