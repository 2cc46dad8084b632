package dev.handover.replication.internal.threads;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.Repetitions;
import dev.handover.internal.Environment;
import dev.handover.internal.ManagedThread;
import dev.handover.replication.internal.calls.Admission;
import dev.handover.replication.internal.calls.Applier;
import dev.handover.replication.internal.requests.LongMap;
import dev.handover.replication.internal.state.BatchAnswers;
import dev.handover.replication.protocol.internal.ProtocolOptions;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The small machines of the shell, each beside a naive twin. */
@Timeout(60)
class QueuesTest {
    private static final class Numbered extends Task {
        private final int producer;
        private final int number;
        private final List<Numbered> opened;

        Numbered(int producer, int number, List<Numbered> opened) {
            this.producer = producer;
            this.number = number;
            this.opened = opened;
        }

        @Override
        public void run() {
            opened.add(this);
        }
    }

    @Test
    void shouldHandOverEverythingInTheOrderOfEachProducer() throws Exception {
        int producers = 4;
        int each = 50_000;
        List<Numbered> opened = new ArrayList<>();
        AtomicReference<Mailbox> consumed = new AtomicReference<>();
        ManagedThread consumer = Environment.SYSTEM.newLoop(
                "test-consumer", () -> opened.size() == producers * each ? ManagedThread.END : turn(consumed.get()));
        Mailbox mailbox = new Mailbox(consumer, true);
        consumed.set(mailbox);
        consumer.start();
        for (int p = 0; p < producers; p++) {
            int producer = p;
            new Thread(() -> {
                        for (int i = 0; i < each; i++) {
                            mailbox.post(new Numbered(producer, i, opened));
                        }
                    })
                    .start();
        }
        consumer.join(Environment.FOREVER); // a lost wake-up would show as the test's time-out
        int[] next = new int[producers];
        for (Numbered mail : opened) {
            assertThat(mail.number).isEqualTo(next[mail.producer]++);
        }
        mailbox.close();
        assertThat(mailbox.post(new Numbered(0, 0, opened))).isFalse();
    }

    private static long turn(Mailbox mailbox) {
        mailbox.woke();
        if (mailbox.runAll()) {
            return 0;
        }
        mailbox.sleeps();
        return mailbox.hasTasks() ? 0 : Environment.FOREVER;
    }

    /** Counts, on whatever thread, what two threads at a time would miscount. */
    private static final class Counter extends Worker {
        private final Set<Thread> threads = new HashSet<>();
        private long opened;
        private long batches;

        Counter() {
            super(Environment.SYSTEM, "test-counter");
        }

        @Override
        public long afterBatch(boolean any) {
            threads.add(Thread.currentThread());
            batches++;
            return Long.MAX_VALUE;
        }
    }

    @Test
    void shouldOpenMailsOneThreadAtATimeWhoeverHelps() throws Exception {
        int producers = 4;
        int each = 50_000;
        Counter counter = new Counter();
        counter.start();
        CountDownLatch opened = new CountDownLatch(producers * each);
        List<Thread> all = new ArrayList<>();
        for (int p = 0; p < producers; p++) {
            boolean helps = p % 2 == 0;
            Thread producer = new Thread(() -> {
                for (int i = 0; i < each; i++) {
                    Worker.RunnableTask mail = new Worker.RunnableTask(() -> {
                        counter.opened++;
                        opened.countDown();
                    });
                    if (helps && i % 3 > 0) {
                        counter.postQuietly(mail);
                        counter.help();
                    } else {
                        counter.tryRun(mail::run); // a lost wake-up would show as the test's time-out
                    }
                }
            });
            all.add(producer);
            producer.start();
        }
        opened.await();
        for (Thread producer : all) {
            producer.join();
        }
        counter.end();
        assertThat(counter.join(10_000)).isTrue();
        assertThat(counter.opened).isEqualTo((long) producers * each);
        assertThat(counter.threads).as("helpers").hasSizeGreaterThan(1);
        assertThat(counter.tryRun(() -> {})).isFalse();
    }

    @Test
    void shouldWakeTheThreadForMailThatAHelperHasNotSeen() throws Exception {
        Counter counter = new Counter();
        counter.start();
        for (int i = 0; i < 2000; i++) {
            CountDownLatch both = new CountDownLatch(2);
            counter.postQuietly(new Worker.RunnableTask(() -> {
                counter.tryRun(both::countDown); // comes while the helper is at work, and nobody helps with it
                both.countDown();
            }));
            counter.help();
            both.await();
        }
        counter.end();
        assertThat(counter.join(10_000)).isTrue();
    }

    @Test
    void shouldWakeTheThreadForOthersThoughAQuietMailWaits() throws Exception {
        Counter counter = new Counter();
        counter.start();
        CountDownLatch both = new CountDownLatch(2);
        counter.postQuietly(new Worker.RunnableTask(both::countDown));
        counter.tryRun(both::countDown);
        both.await();
        counter.end();
        assertThat(counter.join(10_000)).isTrue();
    }

    @Test
    void shouldEndWhenAHelperFails() {
        Worker failing = new Worker(Environment.SYSTEM, "test-failing") {
            @Override
            public long afterBatch(boolean any) {
                if (any) {
                    throw new IllegalStateException("as a test");
                }
                return Long.MAX_VALUE;
            }
        };
        failing.start();
        failing.postQuietly(new Worker.RunnableTask(() -> {}));
        failing.help();
        assertThat(failing.join(30_000)).isTrue();
        assertThat(failing.tryRun(() -> {})).isFalse();
    }

    @Test
    void shouldStepOnTheThreadThatSendsAndOnItsOwnIfThatIsNotLent() throws Exception {
        List<Runnable> lent = new ArrayList<>();
        AtomicBoolean lends = new AtomicBoolean(true);
        NodeLoop loop = new NodeLoop(
                Environment.SYSTEM,
                "test-loop",
                ProtocolOptions.defaults(),
                0,
                group -> null,
                task -> lends.get() && lent.add(task));
        List<Thread> steppedBy = new ArrayList<>();
        Runnable step = () -> steppedBy.add(Thread.currentThread());
        loop.start();
        for (int round = 1; round <= 2; round++) {
            Await.until("the loop sleeps", loop::sleeps);
            loop.postQuietly(new Worker.RunnableTask(step));
            loop.stepSoon();
            loop.postQuietly(new Worker.RunnableTask(step));
            loop.stepSoon();
            assertThat(lent).as("asked for once").hasSize(round);
            lent.get(round - 1).run();
            assertThat(steppedBy).hasSize(2 * round).containsOnly(Thread.currentThread());
        }
        lends.set(false);
        for (int round = 1; round <= 2; round++) {
            Await.until("the loop sleeps", loop::sleeps);
            CompletableFuture<Boolean> own = new CompletableFuture<>();
            loop.postQuietly(new Worker.RunnableTask(() -> own.complete(loop.isCurrentThread())));
            loop.stepSoon();
            assertThat(own.get()).isTrue();
        }
        loop.end();
        assertThat(loop.join(10_000)).isTrue();
    }

    @Test
    void shouldNotWakeForTicksWhenItIsSilent() {
        NodeLoop loop = new NodeLoop(
                Environment.SYSTEM, "test-loop", ProtocolOptions.defaults(), 0, group -> null, task -> false);
        loop.touched((NodeLoop.Member) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {NodeLoop.Member.class},
                (active, method, arguments) -> method.getReturnType() == boolean.class ? false : null));
        assertThat(loop.afterBatch(true)).isLessThanOrEqualTo(NodeLoop.TURN_NANOS);

        loop.silence();

        assertThat(loop.afterBatch(false)).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void shouldOpenWhatWaitsBeforeItEnds() throws Exception {
        Applier worker = new Applier(
                "test-worker",
                new NodeLoop(
                        Environment.SYSTEM, "test-loop", ProtocolOptions.defaults(), 0, group -> null, task -> false),
                () -> {});
        CountDownLatch ran = new CountDownLatch(100);
        for (int i = 0; i < 100; i++) {
            worker.run(ran::countDown);
        }
        worker.start();
        worker.end();
        assertThat(worker.join(10_000)).isTrue();
        assertThat(ran.getCount()).isZero();
        CountDownLatch late = new CountDownLatch(1);
        worker.run(late::countDown);
        assertThat(late.getCount()).isZero();
    }

    @Test
    @Tag(Repetitions.TAG)
    void shouldMapLikeAHashMap() {
        long seed = Repetitions.seed();
        Random random = new Random(seed);
        LongMap<String> map = new LongMap<>();
        Map<Long, String> twin = new HashMap<>();
        for (int i = 0; i < 200_000; i++) {
            long key = 1 + random.nextInt(2000);
            switch (random.nextInt(3)) {
                case 0 -> {
                    map.put(key, "v" + i);
                    twin.put(key, "v" + i);
                }
                case 1 -> assertThat(map.remove(key)).as("seed %d", seed).isEqualTo(twin.remove(key));
                default -> assertThat(map.get(key)).as("seed %d", seed).isEqualTo(twin.get(key));
            }
            assertThat(map.size()).isEqualTo(twin.size());
        }
    }

    @Test
    void shouldGiveEverySessionIdBack() {
        for (long id :
                new long[] {1, 86_400_001, Long.MAX_VALUE}) { // found: ids above a day's milliseconds were refused
            assertThat(java.nio.ByteBuffer.wrap(BatchAnswers.resultOfOpening(id))
                            .getLong())
                    .isEqualTo(id);
        }
    }

    @Test
    void shouldAdmitUpToTheBounds() {
        Admission admission = new Admission(3, 100);
        assertThat(admission.enter(200)).isTrue(); // alone, whatever its size
        assertThat(admission.enter(1)).isFalse();
        admission.release(200);
        assertThat(admission.enter(50)).isTrue();
        assertThat(admission.enter(50)).isTrue();
        assertThat(admission.enter(1)).isFalse();
        assertThat(admission.enter(0)).isTrue();
        assertThat(admission.enter(0)).isFalse();
        admission.release(50);
        admission.release(50);
        admission.release(0);
        assertThat(admission.count()).isZero();
    }
}
