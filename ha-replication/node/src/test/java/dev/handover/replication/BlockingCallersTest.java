package dev.handover.replication;

import static dev.handover.replication.TestCluster.bytes;
import static dev.handover.replication.TestCluster.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.OverloadedException;
import dev.handover.replication.TestCluster.Running;
import dev.handover.replication.internal.BlockingSession;
import dev.handover.replication.protocol.internal.Message;
import dev.handover.replication.transport.Envelope;
import dev.handover.replication.transport.Transport;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which commands of a session may overtake one that a follower has forwarded in vain. */
@Simulated
class BlockingCallersTest {
    private final TestCluster cluster = new TestCluster();
    private final List<String> forwarded = new CopyOnWriteArrayList<>();
    private Session session;
    private BlockingSession blocking;

    @BeforeEach
    void start() throws Exception {
        cluster.settings = builder -> builder.commandTimeout(Duration.ofSeconds(2));
        cluster.transports = () -> losing(cluster.network.transport());
        Running follower = cluster.startInSync("a", "b").get(1);
        session = follower.log().openSession().get();
        blocking = (BlockingSession) session;
        session.submit(bytes("first")).get();
        forwarded.clear();
    }

    @AfterEach
    void end() {
        cluster.close();
    }

    /** Returns a transport that notes forwarded commands, and loses those whose text begins with "lost". */
    private Transport losing(Transport real) {
        Class<?>[] types = {Transport.class};
        return (Transport) Proxy.newProxyInstance(Transport.class.getClassLoader(), types, (self, method, args) -> {
            if (method.getName().equals("send") && ((Envelope) args[1]).message() instanceof Message.Forward forward) {
                forward.proposals().forEach(proposal -> forwarded.add(text(proposal.payload())));
                if (text(forward.proposals().get(0).payload()).startsWith("lost")) {
                    return true;
                }
            }
            return method.invoke(real, args);
        });
    }

    private CompletableFuture<byte[]> sent(CompletableFuture<byte[]> command, String text) {
        Await.until("forwarded", () -> forwarded.contains(text));
        return command;
    }

    private void pass(long millis) throws InterruptedException {
        cluster.environment.sleep(TimeUnit.MILLISECONDS.toNanos(millis));
    }

    private void assertWaitsFor(CompletableFuture<byte[]> earlier, CompletableFuture<byte[]> later) throws Exception {
        later.get();
        assertThat(earlier).isDone();
    }

    @Test
    void shouldNotLetOneThreadWaitForTheCommandOfAnother() throws Exception {
        CompletableFuture<byte[]> lost = sent(blocking.submitBlocking(bytes("lost")), "lost");
        blocking.submitBlocking(bytes("next")).get();
        assertThat(lost).isNotDone();
    }

    @Test
    void shouldKeepTheOrderAfterACallerHasStoppedWaiting() throws Exception {
        CompletableFuture<byte[]> lost = sent(blocking.submitBlocking(bytes("lost")), "lost");
        pass(500);
        blocking.stopWaiting(lost);
        assertWaitsFor(lost, blocking.submitBlocking(bytes("next")));
    }

    @Test
    void shouldNotOvertakeACommandWhoseCallerDoesNotBlock() throws Exception {
        CompletableFuture<byte[]> lost = sent(session.submit(bytes("lost")), "lost");
        pass(500);
        assertWaitsFor(lost, blocking.submitBlocking(bytes("next")));
    }

    @Test
    void shouldKeepTheOrderForACallerThatDoesNotBlock() throws Exception {
        CompletableFuture<byte[]> lost = sent(blocking.submitBlocking(bytes("lost")), "lost");
        pass(500);
        assertWaitsFor(lost, session.submit(bytes("next")));
    }

    private static byte[] large(String start) {
        return bytes(start + " ".repeat(400_000));
    }

    /** Returns a command that leaves no room for another large one in the next second. */
    private CompletableFuture<byte[]> fillWindow() throws InterruptedException {
        CompletableFuture<byte[]> lost = blocking.submitBlocking(large("lost"));
        pass(1000);
        forwarded.clear();
        return lost;
    }

    private CompletableFuture<byte[]> onOtherThread(Supplier<CompletableFuture<byte[]>> call) {
        CompletableFuture<CompletableFuture<byte[]>> made = cluster.environment.newFuture();
        cluster.environment.newThread("other", () -> made.complete(call.get())).start();
        return made.join();
    }

    @Test
    void shouldLetOnlyCommandsOfOtherThreadsAndKeysOvertakeAQueuedOne() throws Exception {
        CompletableFuture<byte[]> lost = fillWindow();
        blocking.submitInOrderOf("key", large("queued"));
        CompletableFuture<byte[]> ofThread = blocking.submitBlocking(bytes("thread"));
        onOtherThread(() -> blocking.submitBlocking(bytes("other"))).get();
        CompletableFuture<byte[]> ofKey = onOtherThread(() -> blocking.submitInOrderOf("key", bytes("key")));
        assertThat(lost).isNotDone();
        ofThread.get();
        ofKey.get();
        assertThat(forwarded.stream().map(String::strip).toList()).hasSize(4).startsWith("other", "queued");
    }

    @Test
    void shouldLetNothingOvertakeAQueuedCommandOfTheSession() throws Exception {
        fillWindow();
        CompletableFuture<byte[]> queued = session.submit(large("queued"));
        CompletableFuture<byte[]> next = onOtherThread(() -> blocking.submitBlocking(bytes("next")));
        // The answers count the applied commands. The two futures complete on different threads.
        assertThat(List.of(text(queued.get()), text(next.get()))).containsExactly("2", "3");
    }

    @Test
    void shouldWithdrawAQueuedCommandWhoseCallerHasStoppedWaiting() throws Exception {
        fillWindow();
        CompletableFuture<byte[]> queued = blocking.submitBlocking(large("queued"));
        blocking.stopWaiting(queued);
        assertThatThrownBy(queued::get).hasCauseInstanceOf(OverloadedException.class);
        session.submit(bytes("next")).get();
        assertThat(forwarded).containsExactly("next");
    }

    @Test
    void shouldKeepTheOrderAfterAnUnknownOutcome() throws Exception {
        CompletableFuture<byte[]> unknown = sent(blocking.submitBlocking(bytes("lost 1")), "lost 1");
        pass(1000);
        CompletableFuture<byte[]> lost = sent(blocking.submitBlocking(bytes("lost 2")), "lost 2");
        Await.until("the time-out", unknown::isCompletedExceptionally);
        assertWaitsFor(lost, blocking.submitBlocking(bytes("next")));
    }
}
