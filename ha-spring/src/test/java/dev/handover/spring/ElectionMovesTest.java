package dev.handover.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.handover.Await;
import dev.handover.Tier;
import dev.handover.election.LeaderElection;
import dev.handover.election.zookeeper.EmbeddedZooKeeper;
import dev.handover.event.HaEvent.SwitchStep;
import dev.handover.leadership.LeadershipSource;
import dev.handover.replication.HaNode;
import dev.handover.spring.internal.bluegreen.BlueGreenAutoConfiguration;
import dev.handover.spring.internal.methods.LeadershipSources;
import dev.handover.takeover.bluegreen.BlueGreen;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** What the moves of an election do to its runs, on the election of a node and on that of Curator. */
@Timeout(180)
@Tag(Tier.SYSTEM)
class ElectionMovesTest {
    /** What a call of a scheduled method does on this thread. */
    private static final ThreadLocal<Callable<?>> DURING_RUN = new ThreadLocal<>();

    private Memory memory;
    private EmbeddedZooKeeper zooKeeper;
    private String[] settings = {};

    enum Election {
        NODE,
        CURATOR
    }

    @EnableScheduling
    static class Work {
        @LeaderOnly("work")
        @Scheduled(cron = "@yearly")
        public void bill() throws Exception {
            DURING_RUN.get().call();
        }

        @LeaderOnly("work")
        @Scheduled(cron = "@yearly")
        public void mail() throws Exception {
            DURING_RUN.get().call();
        }
    }

    private interface Job {
        void run() throws Exception;
    }

    /** A call of a job on a thread of its own, which lasts until it is told to finish. */
    private static final class Run {
        final CountDownLatch begun = new CountDownLatch(1);
        final CountDownLatch mayFinish = new CountDownLatch(1);
        final CompletableFuture<String> end = new CompletableFuture<>();

        Run(Job job) {
            new Thread(() -> {
                        DURING_RUN.set(() -> {
                            begun.countDown();
                            mayFinish.await();
                            return null;
                        });
                        try {
                            job.run();
                            end.complete(begun.getCount() == 0 ? "finished" : "skipped");
                        } catch (Exception e) {
                            end.complete(e.getClass().getSimpleName());
                        }
                    })
                    .start();
            Await.until("it begins, or is skipped", () -> begun.getCount() == 0 || end.isDone());
        }

        String finish() throws Exception {
            mayFinish.countDown();
            return Await.get(end);
        }
    }

    private interface Story {
        void tell(ConfigurableApplicationContext first, ConfigurableApplicationContext second) throws Exception;
    }

    @BeforeEach
    void begin(@TempDir Path directory) throws Exception {
        memory = new Memory(directory);
        zooKeeper = EmbeddedZooKeeper.builder()
                .dataDirectory(directory.resolve("zookeeper"))
                .start();
    }

    @AfterEach
    void end() {
        memory.close();
        zooKeeper.close();
    }

    @ParameterizedTest
    @EnumSource
    void shouldLeaveTheOldColourAlthoughItsJobsOverlap(Election election) {
        withTwo(election, "green", (blue, green) -> {
            Work work = blue.getBean(Work.class);
            Run found = new Run(work::bill);
            BlueGreen release = green.getBean(BlueGreen.class);
            Await.until("it can switch", () -> Await.get(release.check("green")).isEmpty());
            Await.get(release.switchTo(release.plan("green").withTimeout(SwitchStep.BAKE, Await.LIMIT)));
            Run neighbour = new Run(work::mail);
            Thread.sleep(2200); // longer than other moves wait without asking again

            assertThat(found.finish()).isEqualTo("finished");
            assertThat(new Run(work::bill).finish()).isEqualTo("skipped");
            assertThat(leadership(blue).isLeader()).isTrue();
            assertThat(neighbour.finish()).isEqualTo("finished");
            awaitLead(green);
        });
    }

    @ParameterizedTest
    @EnumSource
    void shouldInterruptARunAtATransferAndLetItFinishAtAStop(Election election) {
        withTwo(election, "blue", (first, second) -> {
            Run cut = new Run(first.getBean(Work.class)::bill);
            Await.get(leadership(first).handOver("it is asked to"));
            assertThat(Await.get(cut.end)).isEqualTo("InterruptedException");
            awaitLead(second);

            LeadershipSource stopping = leadership(second);
            var jobs = second.getBean(LeadershipSources.class).get("work").jobs();
            Work work = second.getBean(Work.class);
            Run found = new Run(work::bill);
            var stopped = CompletableFuture.runAsync(second::close, task -> new Thread(task).start());
            Await.until("the stop begins", jobs::isSuspended);

            assertThat(stopping.isLeader()).isTrue();
            assertThat(found.finish()).isEqualTo("finished");
            Await.get(stopped);
            awaitLead(first);
        });
    }

    @ParameterizedTest
    @EnumSource
    void shouldBeginNoCallBesideOneThatOutlastsItsContext(Election election) {
        settings = new String[] {
            "handover.job-grace-period=100ms", "handover.job-patience=2s", "handover.drain-timeout=500ms"
        };
        withTwo(election, "blue", (first, second) -> {
            HaNode node = first.getBean(HaNode.class);
            Work work = first.getBean(Work.class);
            CompletableFuture<Void> mayReturn = new CompletableFuture<>();
            Run outlasting = new Run(() -> {
                Callable<?> interruptible = DURING_RUN.get();
                DURING_RUN.set(() -> {
                    try {
                        return interruptible.call();
                    } finally {
                        mayReturn.join();
                    }
                });
                work.bill();
            });
            long stopNanos = System.nanoTime();
            first.close();
            assertThat(Duration.ofNanos(System.nanoTime() - stopNanos))
                    .as("the election's time-out for tasks does not add to the wait for the call")
                    .isLessThan(Duration.ofSeconds(10));
            assertThat(election == Election.CURATOR && leadership(second).isLeader())
                    .as("without a node, only the election would keep the next call away")
                    .isFalse();

            Work next = second.getBean(Work.class);
            List<Boolean> overlaps = new CopyOnWriteArrayList<>();
            DURING_RUN.set(() -> overlaps.add(!mayReturn.isDone()));
            mayReturn.completeOnTimeout(null, 4, TimeUnit.SECONDS); // twice the silence for which others wait
            Await.until("the other instance has the job", () -> {
                next.bill();
                return !overlaps.isEmpty();
            });
            DURING_RUN.remove();

            assertThat(overlaps).containsExactly(false);
            assertThat(outlasting.finish()).isEqualTo("InterruptedException");
            Await.get(node.internals().ended());
        });
    }

    private void withTwo(Election election, String secondColour, Story story) {
        run(election, "a", "blue", first -> {
            awaitLead(first);
            run(election, "b", secondColour, second -> assertThatCode(() -> {
                        for (var group : second.getBean(HaNode.class).groups()) {
                            Memory.inSync(
                                    second.getBean(HaNode.class).log(group).orElseThrow());
                        }
                        if (election == Election.CURATOR && secondColour.equals("blue")) {
                            LeaderElection ofFirst = first.getBean(LeaderElection.class);
                            Await.until(
                                    "both are candidates",
                                    () -> ofFirst.candidates().size() == 2);
                        }
                        story.tell(first, second);
                    })
                    .doesNotThrowAnyException());
        });
    }

    private void run(Election election, String node, String colour, Consumer<ConfigurableApplicationContext> test) {
        memory.runner(node)
                .withConfiguration(
                        AutoConfigurations.of(HandoverMethodsAutoConfiguration.class, BlueGreenAutoConfiguration.class))
                .withUserConfiguration(Work.class)
                .withPropertyValues(
                        election == Election.CURATOR
                                ? new String[] {
                                    "handover.zookeeper.connect-string=" + zooKeeper.connectString(),
                                    "handover.election.path=/jobs"
                                }
                                : new String[0])
                .withPropertyValues(
                        "spring.application.name=orders",
                        "handover.failure-timeout=10s",
                        "handover.blue-green.colour=" + colour,
                        "handover.blue-green.version=" + colour,
                        "handover.blue-green.take-over=false",
                        "handover.blue-green.bake-time=200ms",
                        "handover.blue-green.min-requests=0",
                        "handover.blue-green.balancer-delay=0s")
                .withPropertyValues(settings)
                .run(context -> {
                    AvailabilityChangeEvent.publish(context, ReadinessState.ACCEPTING_TRAFFIC);
                    test.accept(context.getSourceApplicationContext());
                });
    }

    private static LeadershipSource leadership(ApplicationContext context) {
        return context.getBean(LeadershipSources.class).get("work").jobs().source();
    }

    private static void awaitLead(ApplicationContext context) {
        Await.until("it leads", leadership(context)::isLeader);
    }
}
