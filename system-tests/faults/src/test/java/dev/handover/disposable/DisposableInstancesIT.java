package dev.handover.disposable;

import static dev.handover.disposable.Instance.JOB;
import static dev.handover.disposable.Instance.STATE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.Repetitions;
import dev.handover.Role;
import dev.handover.Tier;
import dev.handover.disposable.Ledger.Entry;
import dev.handover.harness.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Disposable instances with PostgreSQL, each a process on a host of its own, under the load of {@link Workload}. With
 * {@code handover.test.long}, the store lease has its default length. Figures are printed in lines that begin
 * with {@code FIGURE}. The logs of the instances are in {@code target/disposable}.
 */
@Tag(Repetitions.TAG)
class DisposableInstancesIT extends Testbed {
    private static final boolean FULL = Boolean.getBoolean("handover.test.long");
    private static final int DEFAULT_LEASE = 0;
    /** The lease, in seconds, of the tests that wait for its end. */
    private static final int AWAITED_LEASE = FULL ? DEFAULT_LEASE : 5;

    private static final List<String> HOSTS =
            IntStream.range(0, FULL ? 13 : 6).mapToObj(i -> "h" + i).toList();
    private static final Pattern RESTORED = Pattern.compile("\\[state .* continues with its state of (\\S+) ");

    private Deployment pods;

    @BeforeAll
    static void startServer() throws IOException {
        startWithHosts(HOSTS);
        // A node on this host must choose the address that routes to the database.
        Program.of("ip", "addr", "add", "198.19.0.1/24", "dev", "eth0")
                .under(network.on(HOSTS.get(1)))
                .succeed();
        try (Deployment first =
                new Deployment(network, HOSTS, serverDirectory, host -> disposable("postgres", 0, serverDirectory))) {
            first.scaleTo(1);
            first.scaleTo(0); // leaves the archive of classes
        }
    }

    private static Program disposable(String database, int leaseSeconds, Path directory) {
        return image.instance().with(postgres.url(database), String.valueOf(leaseSeconds), directory.toString());
    }

    @AfterEach
    void killInstances() {
        if (pods != null) {
            pods.close();
        }
        network.heal();
    }

    private void deploy(int count, int leaseSeconds, String... settings) {
        pods = new Deployment(network, HOSTS, logs, host -> disposable(database, leaseSeconds, directory)
                .with(settings));
        pods.scaleTo(count);
    }

    @Test
    @Tag(Tier.EXTENDED)
    void shouldReplaceInstancesUnnoticed() {
        deploy(3, DEFAULT_LEASE);
        int replacements = Repetitions.of(3, 200);
        for (int i = 0; i < replacements; i++) {
            pods.add(1);
            pods.scaleTo(3);
        }
        checkUnnoticed(replacements + " replacements");
    }

    @Test
    @Tag(Tier.EXTENDED)
    void shouldScaleToZeroAndBackUnnoticed() {
        deploy(1, DEFAULT_LEASE);
        pods.scaleTo(Repetitions.of(4, 8));
        pods.scaleTo(2);
        pods.scaleTo(0);
        long begun = System.nanoTime();
        pods.scaleTo(Repetitions.of(2, 3));
        figure("after scaling to 0, the instances have started and settled in %.1f s", secondsSince(begun));
        checkUnnoticed("scaling");
    }

    private void checkUnnoticed(String what) {
        Ledger ledger = checkNothingFailedOrLost();
        figure(
                "%s: %d writes, the longest %.0f ms; %d starts of the job; %d warnings",
                what,
                ledger.of("put").size(),
                ledger.of("put").stream().mapToDouble(Entry::millis).max().orElseThrow(),
                ledger.of("begin").size(),
                ledger.logged(" WARN ").size());
        ledger.checkJobMovedOnlyWithItsLeader();
        assertThat(ledger.of("alert")).isEmpty();
        assertThat(ledger.logged(" ERROR ")).isEmpty();
        assertThat(pods.running().get(0).ask("incidents")).isEmpty();
    }

    @Test
    void shouldFailNoWriteOfAFollowerWhoseLeaderIsKilled() {
        deploy(3, DEFAULT_LEASE);
        for (int round = 0; round < Repetitions.of(1, 21); round++) {
            pods.scaleTo(3);
            pods.pause(Workload.IDLE);
            Pod leader = pods.leader(STATE);
            Pod client = pods.running().stream()
                    .filter(pod -> pod != leader)
                    .findFirst()
                    .orElseThrow();
            client.ask("pause 1");
            awaitWrites(client, Repetitions.of(50, 1500));
            pods.kill(List.of(leader));
            awaitWrites(client, 50);
            client.ask("pause " + Workload.IDLE);
        }
        checkNothingFailedOrLost();
    }

    @Test
    @Tag(Tier.EXTENDED)
    void shouldContinueWithOneOfThree() {
        deploy(3, DEFAULT_LEASE);
        Pod leader = pods.leader(STATE);
        List<Pod> followers =
                pods.running().stream().filter(pod -> pod != leader).toList();
        pods.kill(List.of(leader, followers.get(0)));
        followers.get(1).awaitWrite();
        figure("two of three killed: the third writes after %.0f ms", secondsSince(leader.leftNanos()) * 1000);
        awaitTokens(leader.leftNanos());
        checkNothingFailedOrLost();
    }

    @Test
    @Tag(Tier.EXTENDED)
    void shouldReturnAfterAllWereKilled() {
        deploy(Repetitions.of(2, 3), AWAITED_LEASE, Instance.FROM_MEMORY);
        awaitTokens(System.nanoTime());
        keepRunning(Repetitions.of(2, 20));
        long killed = System.nanoTime();
        pods.kill(pods.running());
        pods.add(Repetitions.of(2, 3));
        figure("all killed: all new instances serve after %.1f s", secondsSince(killed));
        awaitTokens(killed);
        checkLossIsAnnounced("all killed");
        for (Pod pod : pods.running()) { // the leader reports an incident 700 ms after the event
            Await.until(
                    () -> "the incident on " + pod, () -> pod.ask("incidents").contains("continues with its state of"));
        }
    }

    @Test
    @Tag(Tier.EXTENDED)
    void shouldServeThroughShortOutagesOfTheDatabase() {
        deploy(3, DEFAULT_LEASE, Instance.FROM_MEMORY);
        int seconds = Repetitions.of(3, 20);
        outage(postgres::freeze, seconds, postgres::thaw);
        outage(postgres::kill, seconds, postgres::start);
        outage(postgres::stop, seconds, postgres::start);
        for (Pod pod : pods.running()) { // attempts that began during an outage get their connections after it
            Await.until("the node keeps only two connections", () -> Integer.parseInt(pod.ask("borrowed")) <= 2);
        }
        pods.running().forEach(pod -> assertThat(pod.ask("exhaust")).isNotEqualTo("0"));
        keepRunning(FULL ? 40 : 0);
        pods.kill(List.of(pods.leader(STATE)));
        pods.running().forEach(Pod::awaitWrite);
        Ledger ledger = checkNothingFailedOrLost();
        ledger.checkJobMovedOnlyWithItsLeader();
        figure(
                "outages of %d s, and a failover with exhausted pools: the longest write %.0f ms",
                seconds,
                ledger.of("put").stream().mapToDouble(Entry::millis).max().orElseThrow());
    }

    private void outage(Runnable begin, int seconds, Runnable end) {
        begin.run();
        try {
            keepRunning(seconds);
        } finally {
            end.run();
        }
        pods.running()
                .forEach(pod -> Await.until(
                        "an answer of the store", () -> pod.ask("store").equals("true")));
        keepRunning(FULL ? 15 : 0); // beyond the lease that was current when the outage began
    }

    @Test
    @Tag(Tier.EXTENDED)
    void shouldContinueAfterALongOutageAndARestoredBackup() {
        deploy(3, AWAITED_LEASE);
        postgres.backUp(database, database + "_backup");
        long stopped = System.nanoTime();
        postgres.stop();
        int leaseSeconds = FULL ? 30 : AWAITED_LEASE;
        keepRunning(leaseSeconds + Repetitions.of(3, 270));
        long lease = Duration.ofSeconds(leaseSeconds).toNanos();
        long leaseEnd = System.nanoTime() - (System.nanoTime() - stopped - lease) / 2;
        assertThat(pods.running()).as("pods that write without a lease").noneMatch(pod -> pod.hasWritten(leaseEnd));
        long started = System.nanoTime();
        postgres.start();
        pods.running().forEach(Pod::awaitWrite);
        figure("long outage: all instances serve %.1f s after the start of the database", secondsSince(started));
        assertThat(pods.ledger().logged("store lease has ended")).isNotEmpty();
        assertThat(pods.lostWrites()).isEmpty();

        pods.stop(List.of(pods.leader(JOB)));
        pods.scaleTo(3);
        awaitTokens(System.nanoTime());
        long restored = System.nanoTime();
        postgres.restore(database, database + "_backup");
        pods.add(1); // it may start before the others have announced their keys again
        Await.until(Pod.TIMEOUT, () -> "a new history", () -> !pods.ledger()
                .logged("the database was restored from an older state")
                .isEmpty());
        pods.replaceDeadUntilAllServe();
        figure("restored backup: all instances serve after %.1f s", secondsSince(restored));
        awaitTokens(System.nanoTime());
        checkLossIsAnnounced("restored backup");
    }

    @Test
    @Tag(Tier.EXTENDED)
    void shouldStopOldInstancesThatReturn() {
        deploy(Repetitions.of(2, 3), AWAITED_LEASE, Instance.FROM_MEMORY);
        awaitTokens(System.nanoTime());
        keepRunning(Repetitions.of(2, 20));
        List<Pod> old = pods.running();
        for (Pod pod : old) { // they still reach each other, so only the lease stops them
            network.block(pod.host(), network.bridgeAddress());
            HOSTS.subList(old.size(), 2 * old.size()).forEach(other -> network.cut(pod.host(), other));
        }
        long cut = System.nanoTime();
        List<Pod> newcomers = pods.add(Repetitions.of(1, 3));
        figure("old instances cut off: the new ones serve after %.1f s", secondsSince(cut));
        awaitTokens(System.nanoTime());
        network.heal();
        for (Pod pod : old) {
            Await.until(() -> "a failed liveness check of " + pod, () -> !pod.isLive());
        }
        long newHistory = newcomers.stream()
                .mapToLong(pod -> pod.writes().get(0).ended())
                .min()
                .orElseThrow();
        assertThat(old).as("old pods that wrote beside the new ones").noneMatch(pod -> pod.hasWritten(newHistory));
        for (Pod pod : old) {
            Await.until(() -> "the cause in the log of " + pod, () -> pod.log().stream()
                    .anyMatch(line -> line.contains("The group has continued without this instance")));
        }
        pods.kill(old);
        newcomers.forEach(Pod::awaitWrite);
        checkLossIsAnnounced("old instances cut off");
    }

    @Test
    @Tag(Tier.EXTENDED)
    void shouldWriteOnFollowersAndStandbysOfManyInstances() {
        deploy(3, DEFAULT_LEASE, Instance.FROM_MEMORY);
        int count = Repetitions.of(4, 12);
        List<Pod> added = new ArrayList<>();
        while (pods.running().size() < count) { // JVMs that start together starve the in-sync replicas
            pods.pause(Workload.IDLE);
            added.addAll(pods.add(1));
        }
        writeAlone(Role.FOLLOWER);
        writeAlone(Role.STANDBY);
        pods.pause(Workload.USUAL_PAUSE_MILLIS);
        pods.running().forEach(Pod::awaitWrite);
        if (FULL) { // timers cause these statements, so only a long period gives their rate
            checkStatements(count);
        }
        pods.stop(added);
        writeAlone(Role.FOLLOWER);
        checkNothingFailedOrLost();
    }

    /** The manual names about one a second for each node, one for a busy leader, and four for a group's archive. */
    private void checkStatements(int instances) {
        List<String> all = postgres.statements(() -> keepRunning(60));
        double archive =
                all.stream().filter(line -> line.contains("handover_archive")).count() / 60.0;
        double store = all.size() / 60.0 - archive;
        figure("%d instances send %.2f statements a second, and %.2f for the archive", instances, store, archive);
        assertThat(store).isPositive().isLessThan(1.2 * (instances + 1));
        assertThat(archive).isPositive().isLessThan(1.5 * 4); // half of them come in bursts, when objects are merged
    }

    /** Lets a pod with this role write while the others make no calls. On a busy machine, pods change their roles. */
    private void writeAlone(Role role) {
        pods.pause(Workload.IDLE);
        Pod client = Await.value("a " + role, () -> podsWith(role), found -> !found.isEmpty())
                .get(0);
        client.ask("pause 2");
        awaitWrites(client, Repetitions.of(30, 3000));
    }

    private List<Pod> podsWith(Role role) {
        return pods.running().stream()
                .filter(pod -> pod.ask("role").equals(role.name()))
                .toList();
    }

    // ---- checks

    private Ledger checkNothingFailedOrLost() {
        assertThat(pods.lostWrites()).as("lost writes").isEmpty();
        Ledger ledger = pods.ledger();
        assertThat(ledger.of("failed")).as("failed calls").isEmpty();
        ledger.checkTokens();
        return ledger;
    }

    /** Checks that no write is lost that was acknowledged before the time which the new leader has logged. */
    private void checkLossIsAnnounced(String what) {
        List<Entry> lost = pods.lostWrites();
        Ledger ledger = pods.ledger();
        ledger.checkTokens();
        List<String> announcements = ledger.logged(" ERROR ").stream()
                .filter(line -> RESTORED.matcher(line).find())
                .toList();
        assertThat(announcements).as("announcements of the loss").hasSize(1);
        Matcher time = RESTORED.matcher(announcements.get(0));
        assertThat(time.find()).isTrue();
        long announced = System.nanoTime()
                - Duration.between(Instant.parse(time.group(1)), Instant.now()).toNanos();
        assertThat(lost).as(announcements.get(0)).allMatch(write -> write.ended() >= announced);
        figure(
                "%s: %d writes are lost, up to %.2f s after the announced state",
                what,
                lost.size(),
                lost.stream()
                                .mapToLong(write -> write.ended() - announced)
                                .max()
                                .orElse(0)
                        / 1e9);
    }

    /** Returns when the lock and the job were confirmed after this time. */
    private void awaitTokens(long sinceNanos) {
        for (String kind : List.of("lock", "job")) {
            Await.until("a confirmation of the " + kind, () -> pods.ledger().of(kind).stream()
                    .anyMatch(call -> call.begun() > sinceNanos));
        }
    }

    private static void awaitWrites(Pod pod, int count) {
        pod.awaitWrites(count, System.nanoTime());
    }

    /** Lets the load run. The time is the length of a fault or a measurement, and no wait for a result. */
    private static void keepRunning(int seconds) {
        long begun = System.nanoTime();
        Await.until("the end of the period", Duration.ofSeconds(seconds + 60), () -> secondsSince(begun) >= seconds);
    }

    private static double secondsSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e9;
    }
}
