package dev.handover.netty;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.ResultTooLargeException;
import dev.handover.Tier;
import dev.handover.replication.Command;
import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.Session;
import dev.handover.replication.StateMachine;
import dev.handover.replication.StateSnapshot;
import dev.handover.replication.storage.StorageOptions;
import dev.handover.testkit.internal.memory.InMemoryConfigurationStore;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Results, batches and snapshots that are larger than a frame of the transport. */
@Timeout(180)
@Tag(Tier.SYSTEM)
class FrameLimitTest {
    private static final int FRAME = 16 << 10;
    private static final int LIMIT = FRAME - 4096;

    /** Counts commands, and answers each with as many bytes as it asks for. */
    private static final class Sized implements StateMachine {
        private int applied;

        @Override
        public byte[] apply(Command command) {
            applied++;
            return new byte[ByteBuffer.wrap(command.payload()).getInt()];
        }

        @Override
        public byte[] query(byte[] query) {
            return new byte[applied];
        }

        @Override
        public StateSnapshot snapshot() {
            byte[] state = ByteBuffer.allocate(20 * FRAME).putInt(applied).array();
            return (StateSnapshot.Handle) out -> out.write(state);
        }

        @Override
        public void restore(InputStream in) throws IOException {
            applied = ByteBuffer.wrap(in.readAllBytes()).getInt();
        }
    }

    @TempDir
    private Path directory;

    private final InMemoryConfigurationStore store = new InMemoryConfigurationStore();
    private final List<HaNode> nodes = new ArrayList<>();

    @AfterEach
    void close() {
        nodes.forEach(HaNode::close);
        store.close();
    }

    private ReplicatedLog start(String id) throws Exception {
        HaNode node = HaNode.builder(NodeId.of(id))
                .configurationStore(store.connect())
                .transport(NettyTransport.builder("127.0.0.1", 0)
                        .maxFrameBytes(FRAME)
                        .build())
                .maxCommandBytes(LIMIT)
                .failureTimeout(Duration.ofSeconds(30))
                .commandTimeout(Duration.ofSeconds(30))
                .sessionTimeout(Duration.ofMinutes(5))
                .transferWhenSlow(false)
                .snapshotMarginEntries(0)
                .snapshotMarginBytes(0)
                .dataDirectory(directory.resolve(id))
                .storage(new StorageOptions(64 << 10, 0))
                .start();
        nodes.add(node);
        ReplicatedLog log = node.join(GroupId.of("g"), new Sized());
        Await.get(log.awaitInSync(Await.LIMIT));
        return log;
    }

    private static byte[] command(int bytes, int resultBytes) {
        return ByteBuffer.allocate(bytes).putInt(resultBytes).array();
    }

    private static int applied(ReplicatedLog log) throws Exception {
        return Await.get(log.query(new byte[0])).length;
    }

    private static void submitMany(Function<byte[], CompletableFuture<byte[]>> submit) throws Exception {
        List<CompletableFuture<byte[]>> results = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            results.add(submit.apply(command(i % 10 == 9 ? LIMIT : 1000, LIMIT)));
        }
        for (CompletableFuture<byte[]> result : results) {
            assertThat(Await.get(result)).hasSize(LIMIT);
        }
    }

    @Test
    void shouldSayThatTheCommandWasAppliedWhenItsResultDoesNotFit() throws Exception {
        ReplicatedLog leader = start("a");
        ReplicatedLog follower = start("b");
        Session session = Await.get(follower.openSession());
        byte[] large = command(4, LIMIT + 1);

        List<CompletableFuture<byte[]>> refused = List.of(follower.submit(large), session.submit(large));
        CompletableFuture<byte[]> next = session.submit(command(4, LIMIT));

        for (CompletableFuture<byte[]> result : refused) {
            assertThatThrownBy(() -> Await.get(result))
                    .cause()
                    .isInstanceOf(ResultTooLargeException.class)
                    .hasMessageContainingAll("was applied", LIMIT + 1 + " bytes", "at most " + LIMIT, "maxFrameBytes");
        }
        assertThat(Await.get(next)).hasSize(LIMIT);
        assertThat(Await.get(leader.submit(large))).hasSize(LIMIT + 1);
        assertThat(applied(follower)).isEqualTo(4);
    }

    @Test
    void shouldDivideBatchesAndSnapshots() throws Exception {
        ReplicatedLog leader = start("a");
        submitMany(leader::submit);
        ReplicatedLog follower = start("b"); // is sent the log from the disk
        submitMany(follower::submit);
        submitMany(Await.get(follower.openSession())::submit);
        for (int i = 0; i < 2; i++) {
            Await.get(leader.snapshot());
            submitMany(leader::submit);
        }

        ReplicatedLog late = start("c");

        assertThat(applied(late)).isEqualTo(500);
        assertThat(late.status().snapshots().index()).as("installed").isPositive();
    }
}
