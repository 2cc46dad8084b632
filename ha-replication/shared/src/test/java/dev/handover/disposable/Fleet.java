package dev.handover.disposable;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Registration;
import dev.handover.Role;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.DuplicateCheck;
import dev.handover.coordination.Member;
import dev.handover.coordination.Membership;
import dev.handover.internal.Environment;
import dev.handover.leadership.Leadership;
import dev.handover.replication.GroupStatus;
import dev.handover.replication.HaNode;
import dev.handover.replication.database.DatabaseStore;
import dev.handover.replication.storage.StorageOptions;
import dev.handover.testkit.internal.SimulatedProcess;
import dev.handover.testkit.internal.Simulator;
import dev.handover.testkit.internal.database.SimulatedDatabase;
import dev.handover.testkit.internal.files.SimulatedDisk;
import dev.handover.testkit.internal.network.SimulatedNetwork;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Simulated instances that have only elections. It checks that no two believe to lead, and that tokens grow. */
final class Fleet implements AutoCloseable {

    static final String JOB = "billing";

    /** The store and the instances. A store that is not known to be a database is treated as ZooKeeper is. */
    enum Kind {
        DATABASE(true, true),
        DATABASE_WITH_DISKS(true, false),
        OTHER_STORE(false, true),
        OTHER_STORE_WITH_DISKS(false, false);

        final boolean isDatabase;
        final boolean isDisposable;

        Kind(boolean isDatabase, boolean isDisposable) {
            this.isDatabase = isDatabase;
            this.isDisposable = isDisposable;
        }
    }

    final Simulator simulator;
    final SimulatedDatabase database;
    final SimulatedNetwork network;
    final List<Instance> all = new ArrayList<>();
    Consumer<HaNode.Builder> settings = builder -> {};

    /** The voters of instances with disks, which replace the database and run no job. Null without voters. */
    String voters;

    private final Set<NodeId> unlisted = new HashSet<>();
    private final List<Runnable> listings = new ArrayList<>();
    private final Kind kind;
    private long highestToken;
    private Instance lastLeader;

    Fleet(Kind kind, long seed) {
        this.kind = kind;
        simulator = new Simulator(seed);
        database = new SimulatedDatabase(simulator);
        network = new SimulatedNetwork(simulator, Pods.NETWORK_DELAY);
    }

    final class Instance {
        final String host;
        final SimulatedDisk disk;
        final SimulatedProcess process;
        Path root;
        HaNode node;
        boolean isPaused;

        /** The leadership under which the job is at work. */
        volatile Leadership.Leading working;

        Instance(String host, SimulatedDisk disk) {
            this.host = host;
            this.disk = disk;
            process = simulator.newProcess(host + "-" + all.size());
        }

        private void work(Leadership.Leading leading) throws InterruptedException {
            working = leading;
            try {
                process.sleep(Long.MAX_VALUE / 4);
            } finally {
                working = null;
            }
        }

        GroupStatus status() {
            return node.status(GroupId.of(JOB)).orElseThrow();
        }

        boolean isInSync() {
            return status().role() == Role.FOLLOWER || status().role() == Role.LEADER;
        }

        CompletableFuture<Boolean> begin(Runnable call) {
            CompletableFuture<Boolean> done = new CompletableFuture<>();
            process.newThread("call", () -> {
                        try {
                            call.run();
                            done.complete(true);
                        } catch (RuntimeException e) {
                            done.completeExceptionally(e);
                        }
                    })
                    .start();
            return done;
        }

        void call(Runnable call) {
            CompletableFuture<Boolean> done = begin(call);
            await(Duration.ofMinutes(1), "a call on " + host, done::isDone);
            done.join();
        }

        void stop() {
            call(node::close);
            kill();
        }

        void kill() {
            working = null;
            process.kill();
        }

        void pause() {
            isPaused = true;
            process.pause();
        }

        void resume() {
            process.resume();
            simulator.sleep(Duration.ofMillis(100)); // a run that stood still is interrupted at once
            isPaused = false;
        }
    }

    /** Starts an instance with a new name and an empty disk. */
    Instance start() {
        return start(new Instance("pod-" + all.size(), new SimulatedDisk()), false);
    }

    /** Starts an instance that has no store lease, no patience and its log on disk, like those of earlier releases. */
    Instance startUnleased() {
        return start(new Instance("pod-" + all.size(), new SimulatedDisk()), true);
    }

    /** Starts an instance with the name and the disk of one that has ended. */
    Instance restart(Instance ended, boolean isUnleased) {
        return start(new Instance(ended.host, ended.disk), isUnleased);
    }

    private Instance start(Instance instance, boolean isUnleased) {
        all.add(instance);
        instance.root = instance.process.mount(instance.disk).resolve("data");
        instance.call(() -> {
            HaNode.Builder builder = kind.isDisposable
                    ? HaNode.builder().temporaryDirectory(instance.root)
                    : HaNode.builder(NodeId.of(instance.host)).dataDirectory(instance.root);
            DatabaseStore store = new DatabaseStore(database.dataSource(instance.process), "shop");
            if (voters == null) {
                builder.configurationStore(kind.isDatabase ? store : disguised(store, isUnleased));
            } else {
                builder.voters(voters);
            }
            builder.cluster("shop")
                    .storage(new StorageOptions(64 << 10, 0))
                    .transport(network.transport(instance.process, instance.host, 7101));
            if (isUnleased) {
                builder.jobPatience(Duration.ZERO);
            }
            settings.accept(builder);
            instance.node = builder.start();
            if (voters == null || !voters.contains(instance.host + "=")) {
                instance.node.leadership(JOB).runWhileLeading(instance::work);
            }
        });
        return instance;
    }

    private ConfigurationStore disguised(DatabaseStore store, boolean lacksRecords) {
        return (ConfigurationStore) Proxy.newProxyInstance(
                Fleet.class.getClassLoader(),
                new Class<?>[] {ConfigurationStore.class, Environment.Holder.class},
                (proxy, method, arguments) -> {
                    if (method.getName().equals("forNode")) {
                        return proxy;
                    } else if (method.getName().equals("membership")) {
                        return withoutUnlisted(store.membership());
                    } else if (method.getName().equals("records") && lacksRecords) {
                        throw new UnsupportedOperationException("no records");
                    }
                    return method.invoke(store, arguments);
                });
    }

    private Membership withoutUnlisted(Membership real) {
        return new Membership() {
            @Override
            public CompletableFuture<Void> announce(Member self) {
                return real.announce(self);
            }

            @Override
            public CompletableFuture<Void> announce(Member self, DuplicateCheck check) {
                return real.announce(self, check);
            }

            @Override
            public Registration watch(Consumer<List<Member>> listener) {
                SimulatedProcess process = simulator.currentProcess();
                List<Member> last = new ArrayList<>();
                Runnable listing = () -> listener.accept(last.stream()
                        .filter(one -> !unlisted.contains(one.node()))
                        .toList());
                listings.add(() -> process.timers().execute(listing));
                return real.watch(members -> {
                    last.clear();
                    last.addAll(members);
                    listing.run();
                });
            }
        };
    }

    /** Removes an instance from the members of another store than the database, as the end of a session does. */
    Runnable unlist(Instance instance) {
        unlisted.add(instance.node.id());
        listings.forEach(Runnable::run);
        return () -> {
            unlisted.remove(instance.node.id());
            listings.forEach(Runnable::run);
        };
    }

    /** Starts instances one after another, each until it is in sync. */
    List<Instance> start(int count) {
        List<Instance> started = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            started.add(awaitInSync(start()));
        }
        leaderWithin(1);
        return started;
    }

    Instance awaitInSync(Instance instance) {
        await(
                Duration.ofSeconds(15),
                instance.host + " is in sync",
                () -> instance.isInSync() || instance.status().role() == Role.STANDBY);
        return instance;
    }

    List<Instance> running() {
        return all.stream()
                .filter(one -> one.process.isAlive() && one.node != null)
                .toList();
    }

    List<Instance> working() {
        return running().stream()
                .filter(one -> !one.isPaused && one.working != null)
                .toList();
    }

    Instance leaderWithin(int seconds) {
        await(Duration.ofSeconds(seconds), "the job runs", () -> !working().isEmpty());
        return working().get(0);
    }

    /** Cuts an instance off from the store and from all others, also from later ones. */
    void cutOff(Instance instance) {
        database.cut(instance.process);
        for (int other = 0; other < all.size() + 5; other++) {
            network.cutOneWay(instance.host, "pod-" + other);
            network.cutOneWay("pod-" + other, instance.host);
        }
    }

    void await(Duration limit, String what, BooleanSupplier condition) {
        long end = simulator.nowNanos() + limit.toNanos();
        while (!condition.getAsBoolean()) {
            assertTrue(simulator.nowNanos() < end, () -> "not within " + limit + ": " + what + "; " + this);
            step();
        }
    }

    void pass(Duration time) {
        for (long end = simulator.nowNanos() + time.toNanos(); simulator.nowNanos() < end; ) {
            step();
        }
    }

    void pass(int seconds) {
        pass(Duration.ofSeconds(seconds));
    }

    private void step() {
        simulator.sleep(Duration.ofMillis(20));
        List<Instance> working = working();
        assertTrue(working.size() <= 1, () -> "two leaders: " + this);
        for (Instance leader : working) {
            long token = leader.working.epoch();
            assertTrue(
                    token > highestToken || token == highestToken && leader == lastLeader,
                    () -> "token " + token + " after " + highestToken + ": " + this);
            highestToken = token;
            lastLeader = leader;
        }
    }

    @Override
    public String toString() {
        return running().stream()
                .map(one -> one.host + " "
                        + one.node
                                .status(GroupId.of(JOB))
                                .map(GroupStatus::toString)
                                .orElse("has left"))
                .collect(Collectors.joining("\n"));
    }

    @Override
    public void close() {
        simulator.close();
    }
}
