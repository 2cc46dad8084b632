package dev.handover.examples.archive;

import dev.handover.archive.Restore;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.election.zookeeper.ZooKeeperConfigurationStore;
import dev.handover.harness.Child;
import java.nio.file.Path;
import java.util.List;

/** A process that restores the group: data directory, ZooKeeper, its cluster, port of the {@link StoreProcess}. */
final class RestoringProcess {
    private RestoringProcess() {}

    public static void main(String[] arguments) throws Exception {
        Child.endWithParent();
        System.out.println("ready");
        restore(Path.of(arguments[0]), arguments[1], arguments[2], Integer.parseInt(arguments[3]));
        System.out.println("restored");
    }

    static void restore(Path directory, String zooKeeper, String cluster, int store) throws Exception {
        try (ConfigurationStore configurations = connect(zooKeeper, cluster)) {
            Restore.from(new SocketStore(store), ArchivingProcess.GROUP)
                    .plan(configurations, List.of())
                    .carryOut(directory, progress -> {});
        }
    }

    static ConfigurationStore connect(String zooKeeper, String cluster) {
        return ZooKeeperConfigurationStore.builder(zooKeeper).cluster(cluster).build();
    }
}
