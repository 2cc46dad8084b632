package dev.handover.election.zookeeper;

import static dev.handover.coordination.RecordStore.NOT_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.Tier;
import dev.handover.coordination.Member;
import dev.handover.coordination.RecordOutcome;
import dev.handover.coordination.RecordStore;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Applications whose callbacks behave badly, and callers that are interrupted. */
@Tag(Tier.SYSTEM)
class CallbacksTest {
    private static final Duration FOR_EVER = ChronoUnit.FOREVER.getDuration();

    @TempDir
    Path directory;

    private EmbeddedZooKeeper server;

    @BeforeEach
    void start() throws Exception {
        server = EmbeddedZooKeeper.builder().dataDirectory(directory).start();
        server.awaitServing(FOR_EVER);
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void shouldServeTheOthersWhenCallbacksBlockThrowOrLeaveTheirThreadInterrupted() throws Exception {
        CountDownLatch released = new CountDownLatch(1);
        List<Integer> seen = new CopyOnWriteArrayList<>();
        try (ZooKeeperConfigurationStore store = ZooKeeperConfigurationStore.connect(server.connectString())) {
            RecordStore records = store.records();
            records.watch("r", stored -> await(released));
            records.watch("r", stored -> Thread.currentThread().interrupt());
            records.watch("r", stored -> {
                throw new AssertionError("thrown by the test");
            });
            CompletableFuture.runAsync(
                    () -> { // a stage runs where it is attached if the answer is already there
                        records.read("r")
                                .thenAccept(stored -> Thread.currentThread().interrupt());
                        records.read("r").thenAccept(stored -> await(released));
                    });
            records.watch(
                    "r", stored -> seen.add(stored.map(one -> one.version()).orElse(NOT_EXISTING)));
            for (int version = NOT_EXISTING; version < 20; version++) {
                assertThat(Await.get(records.compareAndSet("r", version, new byte[] {(byte) version})))
                        .isInstanceOf(RecordOutcome.Applied.class);
            }
            Await.until("the last version is seen", () -> seen.contains(20));
            CompletableFuture<Boolean> nested = records.read("r")
                    .thenApply(stored -> records.read("r").join().isPresent()); // waits within a callback
            assertThat(Await.get(nested)).isTrue();
        } finally {
            released.countDown();
        }
    }

    @Test
    void shouldLeaveAtOnceWhenItIsClosedOnAnInterruptedThread() throws Exception {
        try (ZooKeeperConfigurationStore stays = ZooKeeperConfigurationStore.connect(server.connectString())) {
            AtomicReference<List<Member>> members = new AtomicReference<>(List.of());
            stays.membership().watch(members::set);
            ZooKeeperConfigurationStore leaves = ZooKeeperConfigurationStore.builder(server.connectString())
                    .sessionTimeout(Duration.ofSeconds(60))
                    .build();
            Await.get(leaves.membership().announce(Samples.member("a", 7101)));
            Await.until("it is there", () -> members.get().size() == 1);
            Thread.currentThread().interrupt();
            leaves.close();
            assertThat(Thread.interrupted()).as("the flag is kept").isTrue();
            Await.until("it has left long before its session time-out", () -> members.get()
                    .isEmpty());
        }
        Thread.currentThread().interrupt();
        server.close();
        assertThat(Thread.interrupted()).as("the flag is kept").isTrue();
        assertThat(server.termination()).isCompleted();
        try (Socket socket = new Socket()) {
            assertThatThrownBy(() -> socket.connect(new InetSocketAddress("127.0.0.1", server.clientPort()), 1000))
                    .isInstanceOf(IOException.class);
        }
    }

    @Test
    void shouldCloseAServerAlthoughACallbackOfItsEndBlocks() throws Exception {
        CountDownLatch released = new CountDownLatch(1);
        CompletableFuture<Void> called = new CompletableFuture<>();
        server.termination().thenRun(() -> {
            called.complete(null);
            await(released);
        });
        server.close();
        assertThat(server.threadGroup().activeCount()).isZero();
        Await.get(called);
        released.countDown();
    }

    @Test
    void shouldNameDurationsThatAreTooLong() {
        for (Duration ever : List.of(FOR_EVER, Duration.ofSeconds(Long.MAX_VALUE))) {
            assertThatThrownBy(() -> EmbeddedZooKeeper.builder()
                            .dataDirectory(directory.resolve("other"))
                            .tickTime(ever)
                            .start())
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("tick time " + ever);
            assertThatThrownBy(() -> EmbeddedZooKeeper.builder()
                            .dataDirectory(directory.resolve("other"))
                            .maxSessionTimeout(ever)
                            .start())
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("max session time-out " + ever);
            assertThatThrownBy(() -> ZooKeeperConfigurationStore.builder(server.connectString())
                            .operationTimeout(ever)
                            .build())
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("operation time-out " + ever);
        }
    }

    private static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
