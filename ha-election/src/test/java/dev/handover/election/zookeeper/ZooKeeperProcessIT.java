package dev.handover.election.zookeeper;

import static dev.handover.coordination.ConfigurationStore.NOT_EXISTING;
import static dev.handover.election.zookeeper.Samples.A;
import static dev.handover.election.zookeeper.Samples.B;
import static dev.handover.election.zookeeper.Samples.GROUP;
import static dev.handover.election.zookeeper.Samples.configuration;
import static dev.handover.election.zookeeper.Samples.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.Tier;
import dev.handover.coordination.CasOutcome;
import dev.handover.coordination.Member;
import dev.handover.coordination.Reachability;
import dev.handover.coordination.VersionedConfiguration;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The store against a server process that is killed, started again and paused. */
class ZooKeeperProcessIT {
    private static final String PATH = "/handover/groups/orders/config";

    @TempDir
    Path directory;

    private final List<ZooKeeperConfigurationStore> stores = new ArrayList<>();
    private ServerProcess server;

    @BeforeEach
    void start() throws Exception {
        server = new ServerProcess(directory);
    }

    @AfterEach
    void stop() throws Exception {
        stores.forEach(ZooKeeperConfigurationStore::close);
        server.kill();
    }

    private ZooKeeperConfigurationStore open(Duration operationTimeout) {
        ZooKeeperConfigurationStore store = ZooKeeperConfigurationStore.builder(server.connectString())
                .sessionTimeout(Duration.ofMillis(1500))
                .operationTimeout(operationTimeout)
                .build();
        stores.add(store);
        return store;
    }

    @Test
    void shouldLoseAndDoubleNothingWhenKilledUnderCompetingWriters() throws Exception {
        // one resolves within the operation time-out, the other has to resolve in-doubt answers by itself
        CompetingWriter patient = new CompetingWriter(open(Duration.ofSeconds(15)), GROUP, A);
        CompetingWriter hasty = new CompetingWriter(open(Duration.ofMillis(150)), GROUP, B);
        List<CompletableFuture<Void>> running = new ArrayList<>();
        List<Long> seen = new CopyOnWriteArrayList<>();
        open(Duration.ofSeconds(5))
                .watch(GROUP, stored -> seen.add(stored.configuration().epoch()));
        for (CompetingWriter writer : List.of(patient, hasty)) {
            running.add(CompletableFuture.runAsync(() -> {
                try {
                    writer.run();
                } catch (Exception e) {
                    throw new IllegalStateException(e);
                }
            }));
        }
        for (int kill = 0; kill < 3; kill++) {
            awaitProgress(patient, hasty);
            server.kill();
            server.start();
        }
        awaitProgress(patient, hasty);
        patient.stop = true;
        hasty.stop = true;
        for (CompletableFuture<Void> writer : running) {
            writer.get(20, TimeUnit.SECONDS);
        }
        VersionedConfiguration last =
                Await.get(open(Duration.ofSeconds(10)).read(GROUP)).orElseThrow();
        Await.until(
                "the watch has seen the last change",
                () -> seen.contains(last.configuration().epoch()));
        assertThat(seen).isSorted().doesNotHaveDuplicates();
        server.kill();

        List<VersionedConfiguration> history = StoredHistory.of(directory, PATH);
        assertThat(history).last().isEqualTo(last);
        for (int i = 0; i < history.size(); i++) {
            assertThat(history.get(i).version()).isEqualTo(i);
            assertThat(history.get(i).configuration().epoch()).isEqualTo(i + 1L);
        }
        assertThat(history)
                .as("every nonce is stored once at most")
                .extracting(stored -> stored.configuration().nonce())
                .doesNotHaveDuplicates()
                .allMatch(nonce -> patient.proposed.contains(nonce) || hasty.proposed.contains(nonce));
        List<VersionedConfiguration> applied =
                Stream.concat(patient.applied.stream(), hasty.applied.stream()).toList();
        Map<Integer, VersionedConfiguration> byVersion =
                applied.stream().collect(Collectors.toMap(VersionedConfiguration::version, Function.identity()));
        assertThat(byVersion).as("no version was reported as applied twice").hasSize(applied.size());
        assertThat(history).as("nothing that was reported as applied is lost").containsAll(applied);
        // applied, its answer lost, and overtaken before it could be resolved: rare, and reported as a conflict
        assertThat(history.size() - applied.size()).isBetween(0, 6);
        System.out.printf(
                "%d changes, %d reported, in doubt beyond the operation time-out %d times%n",
                history.size(), applied.size(), patient.doubts + hasty.doubts);
    }

    private static void awaitProgress(CompetingWriter... writers) throws Exception {
        for (CompetingWriter writer : writers) {
            int before = writer.applied.size();
            Await.until("a writer wins again", () -> writer.applied.size() > before + 20);
        }
    }

    @Test
    @Tag(Tier.EXTENDED)
    void shouldWatchAnnounceAndTellReachabilityAcrossAnOutage() throws Exception {
        ZooKeeperConfigurationStore a = open(Duration.ofSeconds(15));
        ZooKeeperConfigurationStore b = open(Await.LIMIT); // one of its calls waits for the start of a JVM
        List<Long> epochs = new CopyOnWriteArrayList<>();
        List<Reachability> reached = new CopyOnWriteArrayList<>();
        AtomicReference<List<Member>> members = new AtomicReference<>();
        List<Member> both = List.of(member("a", 7101), member("b", 7102));
        a.watch(GROUP, stored -> epochs.add(stored.configuration().epoch()));
        a.watchReachability(reached::add);
        a.membership().watch(members::set);
        Await.get(a.membership().announce(member("a", 7101)));
        Await.get(b.membership().announce(member("b", 7102)));
        Await.get(b.compareAndSet(GROUP, NOT_EXISTING, configuration(1, B)));
        Await.until("all is seen", () -> epochs.contains(1L) && both.equals(members.get()));

        server.kill();
        Await.until("unreachable", () -> !reached.get(reached.size() - 1).reachable());
        CompletableFuture<CasOutcome> meanwhile = b.compareAndSet(GROUP, 0, configuration(2, B));
        server.start();
        assertThat(Await.get(meanwhile)).isInstanceOf(CasOutcome.Applied.class);
        Await.until("the change is seen", () -> epochs.contains(2L));
        Await.until("reachable", () -> reached.get(reached.size() - 1).reachable());

        ZooKeeperConfigurationStore late = open(Duration.ofSeconds(15));
        AtomicReference<List<Member>> seenLate = new AtomicReference<>();
        late.membership().watch(seenLate::set);
        Await.until("both are there for a newcomer", () -> both.equals(seenLate.get()));
        Await.until("both are there", () -> both.equals(members.get()));
    }

    @Test
    void shouldComeBackAfterAPauseLongerThanItsSession() throws Exception {
        ZooKeeperConfigurationStore store = open(Duration.ofMillis(500));
        AtomicReference<List<Member>> members = new AtomicReference<>();
        List<Long> epochs = new CopyOnWriteArrayList<>();
        store.membership().watch(members::set);
        store.watch(GROUP, stored -> epochs.add(stored.configuration().epoch()));
        Await.get(store.membership().announce(member("a", 7101)));
        Await.get(store.compareAndSet(GROUP, NOT_EXISTING, configuration(1, A)));
        List<Reachability> reached = new CopyOnWriteArrayList<>();
        store.watchReachability(reached::add);
        Await.until(
                "reachable",
                () -> !reached.isEmpty() && reached.get(reached.size() - 1).reachable());

        server.pause();
        Configuration next = configuration(2, A);
        long start = System.nanoTime();
        assertThat(Await.get(store.compareAndSet(GROUP, 0, next))).isInstanceOf(CasOutcome.InDoubt.class);
        assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(Duration.ofSeconds(2));
        Await.until(() -> "the session is given up: " + reached, () -> reached.stream()
                .anyMatch(told -> told.detail().contains("expired")));
        server.resume();

        // R10: the paused server may still carry the old request out; reading and proposing the same again settles it
        CasOutcome outcome = new CasOutcome.InDoubt("not yet proposed again");
        for (int attempt = 0; attempt < 40 && outcome instanceof CasOutcome.InDoubt; attempt++) {
            outcome = Await.get(store.compareAndSet(GROUP, 0, next));
        }
        assertThat(outcome).isEqualTo(new CasOutcome.Applied(new VersionedConfiguration(next, 1)));
        Await.until("the change is seen", () -> epochs.contains(2L));
        ZooKeeperConfigurationStore witness = open(Duration.ofSeconds(10));
        AtomicReference<List<Member>> seenByWitness = new AtomicReference<>();
        witness.membership().watch(seenByWitness::set);
        Await.until(
                "the member is there",
                () -> List.of(member("a", 7101)).equals(seenByWitness.get())
                        && List.of(member("a", 7101)).equals(members.get()));
    }

    @Test
    @Tag(Tier.EXTENDED)
    void shouldCountBootsUpwardsThroughKills() throws Exception {
        GroupId group = GroupId.of("boots");
        CompletableFuture<Void> killing = CompletableFuture.completedFuture(null);
        for (long boot = 1; boot <= 60; boot++) {
            if (boot % 30 == 15) {
                killing = CompletableFuture.runAsync(() -> {
                    try {
                        server.kill();
                        server.start();
                    } catch (Exception e) {
                        throw new IllegalStateException(e);
                    }
                });
            }
            try (ZooKeeperConfigurationStore process = ZooKeeperConfigurationStore.builder(server.connectString())
                    .operationTimeout(Duration.ofMillis(300))
                    .build()) {
                long previous = -1;
                for (int attempt = 0; previous < 0; attempt++) {
                    try {
                        previous = Await.get(process.recordBoot(group, A, boot));
                    } catch (ExecutionException e) {
                        assertThat(attempt).as("attempts of boot " + boot).isLessThan(60);
                    }
                }
                assertThat(previous).isEqualTo(boot - 1);
            }
        }
        killing.get(20, TimeUnit.SECONDS);
        assertThat(Await.get(open(Duration.ofSeconds(15)).recordBoot(group, A, 30)))
                .isEqualTo(60);
    }
}
