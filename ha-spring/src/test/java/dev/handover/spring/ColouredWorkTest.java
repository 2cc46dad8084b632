package dev.handover.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.Tier;
import dev.handover.election.LeaderElection;
import dev.handover.election.zookeeper.EmbeddedZooKeeper;
import dev.handover.event.HaEvent.SwitchStep;
import dev.handover.replication.HaNode;
import dev.handover.shared.SharedState;
import dev.handover.spring.internal.bluegreen.BlueGreenAutoConfiguration;
import dev.handover.spring.shedlock.SharedLockProvider;
import dev.handover.takeover.bluegreen.BlueGreen;
import dev.handover.takeover.bluegreen.SwitchResult;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** The work that Handover hands to a Spring application moves with the live colour. */
@Timeout(180)
@Tag(Tier.SYSTEM)
@ExtendWith(OutputCaptureExtension.class)
class ColouredWorkTest {
    /** What a call of the scheduled method does on this thread. */
    private static final ThreadLocal<Callable<?>> DURING_BILL = ThreadLocal.withInitial(() -> () -> null);

    @TempDir
    Path directory;

    @EnableScheduling
    static class Work {
        private final Set<String> led = ConcurrentHashMap.newKeySet();

        @Scheduled(fixedDelay = 60_000)
        public void refresh() {}

        @LeaderOnly("billing")
        @Scheduled(fixedDelay = 60_000)
        public void bill() throws Exception {
            DURING_BILL.get().call();
        }

        @LeaderOnly("billing")
        public void call(Runnable work) {
            work.run();
        }

        @EventListener
        public void on(LeadershipEvent event) {
            if (event instanceof LeadershipEvent.Gained) {
                led.add(event.name());
            } else {
                led.remove(event.name());
            }
        }

        public Set<String> led() {
            return led;
        }
    }

    /** Only green has these, so it leads their groups whatever its colour. */
    static class Added {
        @Bean
        @HandoverGroup("words")
        Words words() {
            return new Words();
        }

        @Bean
        SharedLockProvider locks(SharedState shared) {
            return new SharedLockProvider(shared);
        }
    }

    @Test
    void shouldMoveElectionsEventsLocksAndPollers(CapturedOutput output) throws Exception {
        Path classes = PageSource.compile(
                directory,
                "Polling.java",
                "package page;" + PageSource.block("guides/consumers.md", "java", "import dev.handover.Registration")
                        + "class Mailbox { void fetch() { System.out.println(\"fetching mail\"); } }");
        try (Memory memory = new Memory(directory);
                URLClassLoader page = new URLClassLoader(
                        new URL[] {classes.toUri().toURL()}, getClass().getClassLoader());
                EmbeddedZooKeeper zooKeeper = EmbeddedZooKeeper.builder()
                        .dataDirectory(directory.resolve("zookeeper"))
                        .start()) {
            ApplicationContextRunner next = instance(memory, zooKeeper.connectString(), "green")
                    .withClassLoader(page)
                    .withUserConfiguration(Added.class, page.loadClass("page.Polling"), page.loadClass("page.Mailbox"));
            instance(memory, zooKeeper.connectString(), "blue").run(blue -> {
                AvailabilityChangeEvent.publish(blue, ReadinessState.ACCEPTING_TRAFFIC);
                assertThat(output).containsOnlyOnce("untried or rejected: [Work.refresh]");
                awaitLed(blue, "billing", true);
                next.run(green -> {
                    AvailabilityChangeEvent.publish(green, ReadinessState.ACCEPTING_TRAFFIC);
                    Memory.inSync(
                            green.getBean(HaNode.class).log(GroupId.of("words")).orElseThrow());
                    assertThat(locks(green)).isFalse();
                    assertThat(green.getBean(Work.class).led()).isEmpty();
                    assertThat(output).doesNotContain("fetching mail");

                    blue.getBean(Work.class).call(() -> switchDuringCall(green));
                    awaitLed(green, "billing", true);
                    awaitLed(green, "words", true);
                    assertThat(blue.getBean(LeaderElection.class).isLeader()).isFalse();
                    assertThat(locks(green)).isTrue();
                    Await.until("green polls", () -> output.getOut().contains("fetching mail"));

                    switchTo(blue);
                    awaitLed(blue, "billing", true);
                    awaitLed(green, "words", false);
                    assertThat(locks(green)).isFalse();

                    DURING_BILL.set(() -> switchDuringRun(green, blue));
                    blue.getBean(Work.class).bill();
                    awaitLed(green, "billing", true);
                });
            });
        }
    }

    private static ApplicationContextRunner instance(Memory memory, String zooKeeper, String colour) {
        return memory.runner(colour)
                .withConfiguration(AutoConfigurations.of(
                        HandoverMethodsAutoConfiguration.class,
                        HandoverSharedStateAutoConfiguration.class,
                        BlueGreenAutoConfiguration.class))
                .withUserConfiguration(Work.class)
                .withPropertyValues(
                        "spring.application.name=orders",
                        "handover.zookeeper.connect-string=" + zooKeeper,
                        "handover.election.path=/jobs",
                        "handover.failure-timeout=10s",
                        "handover.blue-green.colour=" + colour,
                        "handover.blue-green.version=" + colour,
                        "handover.blue-green.take-over=false",
                        "handover.blue-green.bake-time=200ms",
                        "handover.blue-green.min-requests=0",
                        "handover.blue-green.balancer-delay=0s");
    }

    private static void switchTo(ApplicationContext context) throws Exception {
        BlueGreen service = context.getBean(BlueGreen.class);
        String colour = service.status().colour();
        Await.until("it can switch", () -> Await.get(service.check(colour)).isEmpty());
        SwitchResult result =
                Await.get(service.switchTo(service.plan(colour).withTimeout(SwitchStep.BAKE, Await.LIMIT)));
        assertThat(result.live()).as(result.reason()).isEqualTo(colour);
    }

    /** The election interrupts a call of its former leader, and waits for it for up to 8 s. */
    private static void switchDuringCall(ApplicationContext green) {
        long beganNanos = System.nanoTime();
        CompletableFuture<Void> switched = CompletableFuture.runAsync(
                () -> assertThatCode(() -> switchTo(green)).doesNotThrowAnyException(),
                task -> new Thread(task).start());
        assertThatCode(() -> Await.get(switched.thenCompose(done -> new CompletableFuture<>())))
                .isInstanceOf(InterruptedException.class);
        switched.join();
        if (green.getBean(LeaderElection.class).isLeader()) {
            assertThat(Duration.ofNanos(System.nanoTime() - beganNanos)).isGreaterThan(Duration.ofSeconds(8));
        }
    }

    /** A run of a scheduled method keeps the election on the old colour, and is not interrupted. */
    private static Object switchDuringRun(ApplicationContext next, ApplicationContext old) throws Exception {
        DURING_BILL.remove();
        switchTo(next);
        assertThat(next.getBean(BlueGreen.class).status().reason()).contains("a run of billing/Work.bill");
        assertThat(old.getBean(LeaderElection.class).isLeader()).isTrue();
        return null;
    }

    private static void awaitLed(ApplicationContext context, String name, boolean leads) {
        Await.until(
                name + " is led: " + leads,
                () -> context.getBean(Work.class).led().contains(name) == leads);
    }

    private static boolean locks(ApplicationContext context) {
        Optional<SimpleLock> lock = context.getBean(SharedLockProvider.class)
                .lock(new LockConfiguration(Instant.now(), "report", Duration.ofMinutes(1), Duration.ZERO));
        lock.ifPresent(SimpleLock::unlock);
        return lock.isPresent();
    }
}
