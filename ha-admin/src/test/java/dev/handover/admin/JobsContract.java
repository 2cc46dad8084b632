package dev.handover.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.Tier;
import dev.handover.guard.Guard;
import dev.handover.jobs.Jobs;
import dev.handover.jobs.internal.JobBoard;
import dev.handover.netty.NettyTransport;
import dev.handover.netty.ops.OpsServer;
import dev.handover.ops.OpsModel;
import dev.handover.replication.HaNode;
import dev.handover.replication.admin.internal.AdminClient;
import dev.handover.replication.protocol.internal.Message.AdminVerb;
import dev.handover.takeover.bluegreen.BlueGreen;
import dev.handover.takeover.bluegreen.SwitchPlan;
import dev.handover.takeover.partition.Partitions;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What disposable instances do with jobs, breakers and blue-green on every store, over real connections. */
@Timeout(180)
abstract class JobsContract {

    @TempDir
    Path directory;

    private final List<HaNode> nodes = new CopyOnWriteArrayList<>();

    /** The node of each run of the job {@code tick}. */
    private final List<HaNode> ticks = new CopyOnWriteArrayList<>();

    private UnaryOperator<HaNode.Builder> settings = UnaryOperator.identity();

    /** Sets the store, in which the cluster is called {@code shop}. */
    abstract HaNode.Builder withStore(HaNode.Builder builder);

    /** Returns the options of {@code ha-admin}, which name no cluster. */
    abstract String[] storeOptions();

    @AfterEach
    void closeNodes() {
        nodes.forEach(HaNode::close);
    }

    HaNode start() {
        HaNode node = withStore(settings.apply(HaNode.builder()))
                .temporaryDirectory(directory)
                .transport(NettyTransport.listen("127.0.0.1", 0))
                .start();
        nodes.add(node);
        return node;
    }

    private HaNode ticking(HaNode node) {
        Jobs.recurring(node, "tick").fixedDelay(Duration.ofMillis(50)).execute(run -> ticks.add(node));
        return node;
    }

    private HaNode awaitTick(Predicate<HaNode> where) {
        int before = ticks.size();
        Await.until("a run", () -> ticks.stream().skip(before).anyMatch(where));
        return ticks.get(ticks.size() - 1);
    }

    private static void awaitInSync(HaNode node) throws Exception {
        for (GroupId group : node.groups()) {
            Await.get(node.log(group).orElseThrow().awaitInSync(Await.LIMIT));
        }
    }

    Ran admin(String command) {
        return Ran.command("", command, storeOptions());
    }

    private Guard guarded(HaNode node) {
        Guard guard = Guard.named("payments").build();
        OpsModel.of(node).guards(guard.registry());
        return guard;
    }

    private static boolean refuses(Guard guard) {
        return guard.stage(() -> CompletableFuture.completedFuture(true)).isCompletedExceptionally();
    }

    @Test
    void shouldKeepABreakerOpenForTheSuccessorsOfAllInstances() {
        HaNode old = start();
        Guard first = guarded(old);
        Await.until("its name", () -> admin("guard list").out().contains("payments"));
        assertThat(admin("guard open payments --for 30m --by ada").code()).isZero();
        Await.until("it obeys", () -> refuses(first));
        old.close();

        Guard next = guarded(start());
        assertThat(refuses(next)).as("the first call").isTrue();
        Await.until("the count", () -> admin("guard list").out().contains("obeying: 1"));
        assertThat(admin("guard resume payments").code()).isZero();
        Await.until("the end", () -> !refuses(next));
    }

    @Test
    void shouldContinueAScheduleOnANewInstanceWithAHigherToken() {
        List<Long> tokens = new CopyOnWriteArrayList<>();
        UnaryOperator<HaNode> daily = node -> {
            Jobs.recurring(node, "billing")
                    .fixedDelay(Duration.ofDays(1))
                    .execute(run -> tokens.add(run.leading().epoch()));
            return node;
        };
        HaNode old = daily.apply(start());
        Await.until("the first run", () -> admin("job list").out().contains("succeeded"));
        old.close();

        HaNode next = ticking(daily.apply(start()));
        awaitTick(next::equals);
        assertThat(tokens).as("the day has not passed").hasSize(1);

        Await.until(
                "the new instance has announced the job",
                () -> admin("job run billing").code() == 0);
        Await.until("the requested run", () -> tokens.size() == 2);
        assertThat(tokens.get(1)).isGreaterThan(tokens.get(0));
    }

    @Test
    void shouldMoveAJobWhenItsInstanceStopsAndForgetThatInstance() throws Exception {
        HaNode first = ticking(start());
        awaitTick(first::equals);
        HaNode second = ticking(start());
        awaitInSync(second);
        assertThat(ticks).containsOnly(first);

        first.close();

        awaitTick(second::equals);
        Await.until("one member", () -> second.members().size() == 1);
        assertThat(Await.get(second.records().names()))
                .noneMatch(name -> name.contains(first.id().value()));
    }

    @Test
    void shouldSpreadTheJobsOfPartitions() {
        Map<Integer, HaNode> owners = new ConcurrentHashMap<>();
        for (HaNode node : List.of(start(), start())) {
            Partitions.builder(node, "mail", 4)
                    .withoutState()
                    .delay(Duration.ZERO)
                    .start()
                    .runWhileLeading(partition -> leading -> {
                        owners.put(partition, node);
                        new CountDownLatch(1).await();
                    });
        }

        Await.until("two on each", () -> nodes.stream()
                .allMatch(node -> Collections.frequency(owners.values(), node) == 2));
    }

    @Test
    void shouldMoveJobsWithTheLiveColour() throws Exception {
        HaNode blue = start();
        BlueGreen release = BlueGreen.builder(blue, "shop")
                .colour("blue")
                .version("1")
                .minRequests(0)
                .start();
        awaitTick(ticking(blue)::equals);
        HaNode green = start();
        BlueGreen next = BlueGreen.builder(green, "shop")
                .colour("green")
                .version("2")
                .minRequests(0)
                .start();
        awaitInSync(ticking(green));
        Await.until("green is ready", () -> Await.get(release.check("green")).isEmpty());
        assertThat(ticks).containsOnly(blue);

        Await.get(release.switchTo(SwitchPlan.to("green").withBakeTime(Duration.ofSeconds(1))));

        Await.until("green is live", next::isLive);
        awaitTick(green::equals);
    }

    @Test
    void shouldAdmitOperatorsWithTheStoreAndNoStranger() throws Exception {
        HaNode node = ticking(start());
        awaitTick(node::equals);
        OpsModel.of(node);

        Await.until(() -> admin("status").toString(), () -> admin("status").code() == 0);
        assertThat(admin("status").out()).contains(node.id().value(), "tick");
        try (AdminClient stranger = new AdminClient(
                NettyTransport.listen("127.0.0.1", 0),
                "shop",
                Map.of(node.id(), node.address()),
                Duration.ofSeconds(10),
                null)) {
            assertThatThrownBy(() -> stranger.ask(node.id(), GroupId.of("tick"), AdminVerb.STATUS, ""))
                    .hasMessageContaining("secret");
        }
    }

    @Test
    void shouldCloseWhatWasBuiltOnTheNode() throws Exception {
        HaNode node = start();
        BlueGreen release = BlueGreen.builder(node, "shop").colour("blue").start();
        Partitions.builder(node, "mail", 2).withoutState().start();
        OpsServer page =
                OpsServer.builder(OpsModel.of(node)).listen("127.0.0.1", 0).start();
        awaitTick(ticking(node)::equals);
        URL status = URI.create("http://127.0.0.1:" + page.address().getPort() + "/status.json")
                .toURL();
        Await.despiteExceptions("the page shows the job", () -> {
            try (InputStream in = status.openStream()) {
                return new String(in.readAllBytes(), StandardCharsets.UTF_8).contains("tick");
            }
        });

        node.close();

        assertThatThrownBy(status::openStream).isInstanceOf(IOException.class);
        assertThatThrownBy(() -> Await.get(release.check("blue"))).hasMessageContaining("closed");
        Await.until("its threads have ended", () -> Thread.getAllStackTraces().keySet().stream()
                .noneMatch(thread -> thread.getName().contains(node.id().value())));
    }

    @Test
    void shouldLetANewInstanceWaitForARunThatOutlastsItsNode() throws Exception {
        CompletableFuture<Void> mayReturn = new CompletableFuture<>();
        settings = builder -> builder.jobGracePeriod(Duration.ofMillis(50))
                .jobPatience(Duration.ofSeconds(1))
                .drainTimeout(Duration.ofSeconds(1));
        HaNode old = start();
        Jobs.recurring(old, "tick").fixedDelay(Duration.ofMillis(50)).execute(run -> {
            ticks.add(old);
            mayReturn.join();
        });
        Await.until("a run", () -> !ticks.isEmpty());
        old.close();

        HaNode next = ticking(start());
        JobBoard board = JobBoard.of(next);
        Await.until("it knows of the run", () -> board.job("tick").hangsOn() != null);
        assertThat(ticks).containsOnly(old);

        mayReturn.complete(null);
        awaitTick(next::equals);
        Await.get(old.internals().ended());
    }

    @Test
    @Tag(Tier.EXTENDED)
    void shouldRunAJobWhileThirtyInstancesStopOneAfterAnother() throws Exception {
        for (int i = 0; i < 30; i++) {
            awaitInSync(ticking(start()));
        }
        Set<HaNode> running = new HashSet<>(nodes);

        while (!running.isEmpty()) {
            HaNode leader = awaitTick(running::contains);
            leader.close();
            running.remove(leader);
        }

        assertThat(Set.copyOf(ticks)).hasSize(30);
    }
}
