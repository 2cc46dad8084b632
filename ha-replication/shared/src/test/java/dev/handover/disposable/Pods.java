package dev.handover.disposable;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.Role;
import dev.handover.archive.internal.database.ArchiveTable;
import dev.handover.event.HaEvent;
import dev.handover.replication.GroupStatus;
import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.StateMachine;
import dev.handover.replication.database.internal.DatabaseException;
import dev.handover.replication.database.internal.Row;
import dev.handover.replication.database.internal.StoreTable;
import dev.handover.replication.register.internal.Ballot;
import dev.handover.replication.register.internal.GroupRecord;
import dev.handover.replication.register.internal.Register;
import dev.handover.shared.SharedState;
import dev.handover.testkit.internal.SimulatedProcess;
import dev.handover.testkit.internal.Simulator;
import dev.handover.testkit.internal.database.SimulatedDatabase;
import dev.handover.testkit.internal.files.SimulatedDisk;
import dev.handover.testkit.internal.network.SimulatedNetwork;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Disposable instances with shared state and an election, each in a simulated process on a host of its own. */
final class Pods implements AutoCloseable {
    static final GroupId STATE = GroupId.of("state");
    static final GroupId JOB = GroupId.of("job");
    static final Duration NETWORK_DELAY = Duration.ofNanos(200_000);

    final Simulator simulator;
    final SimulatedDatabase database;
    final SimulatedNetwork network;
    final List<HaEvent.HistoryRestarted> restarts = new ArrayList<>();
    final List<Pod> all = new ArrayList<>();
    /** Whether an instance waits for its shared state before it joins the election. */
    boolean joinsInTurn;

    /** False for the setting with which a kill of all instances loses writes. */
    boolean writesThrough = true;

    Consumer<HaNode.Builder> settings = builder -> {};

    Pods() {
        this(Long.getLong("seed", 1));
    }

    Pods(long seed) {
        simulator = new Simulator(seed);
        database = new SimulatedDatabase(simulator);
        network = new SimulatedNetwork(simulator, NETWORK_DELAY);
    }

    final class Pod {
        final String host = "pod-" + all.size();
        final SimulatedProcess process = simulator.newProcess(host);
        final SimulatedDisk disk = new SimulatedDisk();
        final Path temporary = process.mount(disk).resolve("tmp");
        HaNode node;
        SharedState shared;

        /** Runs the call on a thread of this process, and waits for it. */
        <T> T call(Callable<T> call) {
            return simulator.world().join(begin(call));
        }

        <T> CompletableFuture<T> begin(Callable<T> call) {
            CompletableFuture<T> result = new CompletableFuture<>();
            process.newThread("call", () -> {
                        try {
                            result.complete(call.call());
                        } catch (Exception e) {
                            result.completeExceptionally(e);
                        }
                    })
                    .start();
            return result;
        }

        void put(String key, String value) {
            call(() -> {
                shared.map("m").put(key, value);
                return null;
            });
        }

        String get(String key) {
            return call(() -> shared.map("m").get(key));
        }

        /** Returns the token of a lock that no call has taken before. */
        long token() {
            return call(() -> {
                try (var lock = shared.tryLock("lock of " + host, Duration.ofSeconds(1))) {
                    return lock.token();
                }
            });
        }

        GroupStatus status(GroupId group) {
            return node.status(group).orElseThrow();
        }

        boolean serves(GroupId group) {
            Role role = status(group).role();
            return role == Role.LEADER || role == Role.FOLLOWER || role == Role.STANDBY;
        }

        /** Ends the process as SIGTERM does. */
        CompletableFuture<Boolean> beginStop() {
            return begin(() -> {
                node.close();
                return true;
            });
        }

        void stop() {
            simulator.world().join(beginStop());
            process.kill();
        }

        /** Cuts this instance off from the database and from the others. */
        void cutOff(List<Pod> others) {
            database.cut(process);
            for (Pod other : others) {
                network.cutOneWay(host, other.host);
                network.cutOneWay(other.host, host);
            }
        }
    }

    /** Starts an instance, which need not serve yet. */
    Pod begin() {
        Pod pod = new Pod();
        all.add(pod);
        pod.call(() -> {
            HaNode.Builder builder = HaNode.builder()
                    .database(database.dataSource(pod.process), "shop")
                    .transport(network.transport(pod.process, pod.host, 7101))
                    .temporaryDirectory(pod.temporary);
            if (!writesThrough) {
                builder.writeThrough(false);
            }
            settings.accept(builder);
            pod.node = builder.start();
            pod.node.events().subscribe(event -> {
                if (event instanceof HaEvent.HistoryRestarted restart) {
                    restarts.add(restart);
                }
            });
            StateMachine machine = SharedState.stateMachine();
            ReplicatedLog log = pod.node.join(STATE, machine);
            pod.shared = SharedState.of(log, machine);
            if (joinsInTurn) {
                log.awaitReady(Duration.ofMinutes(1)).join();
            }
            return pod.node.leadership(JOB.value());
        });
        return pod;
    }

    /** Starts instances one after another, each until it serves. */
    List<Pod> start(int count) {
        List<Pod> started = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            started.add(awaitServing(begin(), Duration.ofSeconds(3)));
        }
        return started;
    }

    Configuration stored(GroupId group) {
        try {
            Row row = database.table(StoreTable.NAME, "shop").get(GroupRecord.name(group));
            return GroupRecord.configuration(
                            new Register(Ballot.NONE, Ballot.NONE.process(), row.stamp(), row.version(), row.content()))
                    .configuration();
        } catch (DatabaseException e) {
            throw new AssertionError(e);
        }
    }

    /** Kills all instances at once. */
    void killAll() {
        all.stream().filter(pod -> pod.process.isAlive()).forEach(pod -> pod.process.kill());
    }

    /** Deletes the archive's rows, as if the instances so far had had another archive in place of the table. */
    void emptyTable() throws DatabaseException {
        database.table(ArchiveTable.NAME, "shop").clear();
    }

    Pod awaitServing(Pod pod, Duration limit) {
        await(limit, pod.host + " serves", () -> pod.serves(STATE) && pod.serves(JOB));
        return pod;
    }

    void await(Duration limit, String what, BooleanSupplier condition) {
        long end = simulator.nowNanos() + limit.toNanos();
        while (!condition.getAsBoolean()) {
            assertTrue(simulator.nowNanos() < end, () -> "not within " + limit + ": " + what + "; " + this);
            simulator.sleep(Duration.ofMillis(20));
        }
    }

    Duration timeOf(Runnable call) {
        long before = simulator.nowNanos();
        call.run();
        return Duration.ofNanos(simulator.nowNanos() - before);
    }

    void pass(long seconds) {
        simulator.sleep(Duration.ofSeconds(seconds));
    }

    @Override
    public String toString() {
        return all.stream()
                .filter(pod -> pod.process.isAlive() && !pod.node.groups().isEmpty())
                .map(pod -> pod.host + " " + pod.status(STATE) + " "
                        + pod.status(JOB).role())
                .toList()
                .toString();
    }

    @Override
    public void close() {
        simulator.close();
    }
}
