package dev.handover.takeover.bluegreen;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.leadership.Leadership;
import dev.handover.replication.MailMachine;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.Simulated;
import dev.handover.takeover.partition.Partitions;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Each way to get work from a node follows the colour, even in groups that only one version has and so leads. */
@Timeout(120)
@Simulated
class LiveWorkTest {
    private final TestService service = new TestService();
    private final AtomicInteger running = new AtomicInteger();
    private final AtomicInteger begun = new AtomicInteger();

    @AfterEach
    void end() {
        service.close();
    }

    private void work(Leadership.Leading leading) throws InterruptedException {
        begun.incrementAndGet();
        running.incrementAndGet();
        try {
            green().node.internals().environment().sleep(TimeUnit.DAYS.toNanos(1));
        } finally {
            running.decrementAndGet();
        }
    }

    private TestService.One green() {
        return service.instances.get("g1");
    }

    private void switchTo(String colour) throws Exception {
        assertThat(TestService.result(service.switchTo("b1", TestService.plan(colour)))
                        .live())
                .isEqualTo(colour);
        Await.until(
                "green knows", () -> colour.equals(green().blueGreen.status().live()));
    }

    @Test
    void shouldRunTasksAndTheOutboxOnlyWhileLive() throws Exception {
        service.startAll("b1", "g1");
        AtomicInteger delivered = new AtomicInteger();
        MailMachine machine = new MailMachine();
        machine.outbox().deliver(messages -> delivered.addAndGet(messages.size()));
        ReplicatedLog mail = green().node.join(GroupId.of("mail"), machine);
        Await.get(mail.awaitInSync(Await.LIMIT));
        Await.get(mail.submit("hello".getBytes(StandardCharsets.UTF_8)));
        mail.leadership().runWhileLeading(this::work);
        Partitions parts =
                Partitions.builder(green().node, "parts", 1).withoutState().start();
        parts.runWhileLeading(partition -> this::work);
        green().blueGreen.whileLive(this::work);
        green().node.internals().environment().sleep(TimeUnit.SECONDS.toNanos(2));
        assertThat(List.of(begun.get(), delivered.get())).containsOnly(0);

        switchTo("green");
        Await.until("all work runs", () -> running.get() == 3 && delivered.get() == 1);
        switchTo("blue");
        Await.until("the tasks have ended", () -> running.get() == 0);
        parts.close();
    }

    @Test
    void shouldRestartALiveTaskThatThrowsAndEndItAtTheClose() throws Exception {
        service.startAll("b1", "g1");
        BlueGreen blue = service.instances.get("b1").blueGreen;
        blue.whileLive(live -> {
            if (begun.getAndIncrement() == 0) {
                throw new IOException("no mailbox");
            }
            work(live);
        });
        Await.until("it runs again", () -> running.get() == 1);
        blue.close();
        assertThat(running).hasValue(0);
    }
}
