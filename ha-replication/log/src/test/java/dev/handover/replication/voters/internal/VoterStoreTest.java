package dev.handover.replication.voters.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.NodeId;
import dev.handover.Tier;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.ConfigurationStoreContract;
import dev.handover.coordination.RecordStore;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
@Tag(Tier.SLOW)
class VoterStoreTest extends ConfigurationStoreContract {
    @TempDir
    Path directory;

    private VoterCluster cluster;
    private int connections;

    @BeforeEach
    void start() throws Exception {
        cluster = new VoterCluster(directory, "a=h:1,b=h:2,c=h:3");
        for (String voter : new String[] {"a", "b", "c"}) {
            cluster.start(voter);
        }
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Override
    protected Client connect() throws Exception {
        NodeId node = NodeId.of("node-" + ++connections);
        VoterStore store = cluster.start(node.value());
        return new Client() {
            @Override
            public ConfigurationStore store() {
                return store;
            }

            @Override
            public NodeId node() {
                return node;
            }

            @Override
            public void cut() {
                cluster.cut(node);
            }

            @Override
            public void mend() {
                cluster.mend(node);
            }
        };
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldKeepAReplacedVoterUntilTheNextListIsStored() throws Exception {
        VoterStore client = cluster.start("client");
        byte[] content = {1};
        client.records().compareAndSet("r", RecordStore.NOT_EXISTING, content).get(20, TimeUnit.SECONDS);
        cluster.set("a=h:1,b=h:2,d=h:4");
        for (String voter : new String[] {"c", "a"}) { // d does not run yet
            cluster.stop(voter);
            cluster.start(voter);
        }
        awaitVoters(client, "a", "b", "c");
        cluster.stop("b");
        assertThat(read(client)).as("a and c vote").contains(1);

        cluster.start("b");
        cluster.start("d");
        awaitVoters(client, "a", "b", "d");
        cluster.stop("c");
        cluster.stop("b");
        assertThat(read(client)).as("a and d vote").contains(1);
    }

    private static void awaitVoters(VoterStore client, String... names) throws Exception {
        List<NodeId> voters = Stream.of(names).map(NodeId::of).toList();
        Await.until(() -> voters + " vote, but " + client.voterStatus(), () -> client.voterStatus()
                .filter(status -> status.voters().equals(voters))
                .filter(status -> status.missing().isEmpty())
                .isPresent());
    }

    private static byte[] read(VoterStore client) throws Exception {
        return client.records()
                .read("r")
                .get(20, TimeUnit.SECONDS)
                .orElseThrow()
                .content();
    }
}
