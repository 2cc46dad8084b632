package dev.handover.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.GroupId;
import dev.handover.Role;
import dev.handover.archive.ArchiveStore;
import dev.handover.internal.Environment;
import dev.handover.replication.Command;
import dev.handover.replication.Consistency;
import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.StateMachine;
import dev.handover.replication.StateSnapshot;
import dev.handover.replication.storage.StorageOptions;
import dev.handover.shared.internal.inspection.Item;
import dev.handover.shared.internal.inspection.Page;
import dev.handover.testkit.internal.SimulatedProcess;
import dev.handover.testkit.internal.Simulator;
import dev.handover.testkit.internal.database.SimulatedDatabase;
import dev.handover.testkit.internal.files.SimulatedDisk;
import dev.handover.testkit.internal.network.SimulatedNetwork;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * A cluster of one disposable instance at a time, with its database and its archive. Each group is a list of numbers.
 */
final class RestoredShop {
    static final long POISON = -1;

    final SimulatedDatabase database;
    final List<String> groups = new ArrayList<>(List.of("orders", "stock"));
    final SortedMap<String, byte[]> archived = new TreeMap<>();
    boolean isMounted = true;
    /** The index and epoch at which a state machine has last failed. */
    long[] failedAt = {};

    boolean failsOnPoison;
    HaNode node;

    private final Simulator simulator;
    private final SimulatedNetwork network;
    private final Map<String, Numbers> machines = new TreeMap<>();
    private SimulatedProcess process;
    private int started;

    RestoredShop(Simulator simulator) {
        this.simulator = simulator;
        network = new SimulatedNetwork(simulator, Duration.ofMillis(1));
        database = new SimulatedDatabase(simulator);
    }

    boolean runs() {
        return node != null;
    }

    /** Starts an instance, and returns the state that it serves. */
    Map<String, List<Long>> start() {
        String name = "pod" + ++started;
        process = simulator.newProcess(name);
        network.switchOn(name);
        machines.clear();
        run(process, () -> {
            node = HaNode.builder()
                    .temporaryDirectory(process.mount(new SimulatedDisk()).resolve("/tmp"))
                    .database(database.dataSource(process), "shop")
                    .storeLease(Duration.ofSeconds(5))
                    .archive(archive(process))
                    .transport(network.transport(process, name, Machine.PORT))
                    .storage(new StorageOptions(64 << 10, 0))
                    .start();
            for (String group : groups) {
                machines.put(group, new Numbers());
                node.join(GroupId.of(group), machines.get(group));
            }
            return true;
        });
        await("all groups serve", () -> groups.stream()
                .allMatch(group -> node.status(GroupId.of(group)).orElseThrow().role() == Role.LEADER));
        Map<String, List<Long>> state = new TreeMap<>();
        for (String group : groups) {
            state.put(
                    group,
                    answer(log(group).read(Consistency.LINEARIZABLE, () -> List.copyOf(machines.get(group).all))));
        }
        return state;
    }

    ReplicatedLog log(String group) {
        return node.log(GroupId.of(group)).orElseThrow();
    }

    CompletableFuture<byte[]> add(String group, long number) {
        return log(group).submit(ByteBuffer.allocate(Long.BYTES).putLong(number).array());
    }

    void stop(boolean kills) {
        if (!kills) {
            run(process, () -> {
                node.close();
                return true;
            });
        }
        process.kill();
        node = null;
        simulator.sleep(Duration.ofSeconds(kills ? 25 : 1));
    }

    <T> T answer(CompletableFuture<T> future) {
        await("an answer", future::isDone);
        return future.join();
    }

    void await(String what, BooleanSupplier condition) {
        for (int round = 0; round < 1200 && !condition.getAsBoolean(); round++) {
            simulator.sleep(Duration.ofMillis(100));
        }
        assertThat(condition.getAsBoolean()).as(what).isTrue();
    }

    /** Runs a task in a process. Returns null if the process is killed meanwhile. */
    <T> T run(SimulatedProcess in, Callable<T> task) {
        CompletableFuture<T> result = new CompletableFuture<>();
        in.newThread("main", () -> {
                    try {
                        result.complete(task.call());
                    } catch (Exception e) {
                        result.completeExceptionally(e);
                    }
                })
                .start();
        await("the end of a task", () -> result.isDone() || !in.isAlive());
        return in.isAlive() ? result.join() : null;
    }

    ArchiveStore archive(SimulatedProcess user) {
        return new Volume(user);
    }

    private final class Volume implements ArchiveStore, Environment.Holder {
        private final SimulatedProcess user;

        Volume(SimulatedProcess user) {
            this.user = user;
        }

        private SortedMap<String, byte[]> objects() throws IOException {
            if (!isMounted) {
                throw new IOException("the volume is not mounted");
            }
            return archived;
        }

        @Override
        public Environment environment() {
            return user;
        }

        @Override
        public boolean putIfAbsent(String name, InputStream content) throws IOException {
            byte[] bytes = content.readAllBytes();
            return objects().putIfAbsent(name, bytes) == null;
        }

        @Override
        public InputStream get(String name) throws IOException {
            byte[] bytes = objects().get(name);
            if (bytes == null) {
                throw new NoSuchFileException(name);
            }
            return new ByteArrayInputStream(bytes);
        }

        @Override
        public Page list(String prefix, String after) throws IOException {
            return new Page(
                    objects().entrySet().stream()
                            .filter(one -> one.getKey().startsWith(prefix)
                                    && one.getKey().compareTo(after) > 0)
                            .map(one -> new Item(one.getKey(), one.getValue().length))
                            .toList(),
                    false);
        }

        @Override
        public void delete(String name) throws IOException {
            objects().remove(name);
        }
    }

    private final class Numbers implements StateMachine {
        private final List<Long> all = new ArrayList<>();

        @Override
        public byte[] apply(Command command) {
            long number = ByteBuffer.wrap(command.payload()).getLong();
            if (number == POISON && failsOnPoison) {
                failedAt = new long[] {command.index(), command.epoch()};
                throw new IllegalStateException("poison");
            }
            all.add(number);
            return new byte[0];
        }

        @Override
        public StateSnapshot snapshot() {
            ByteBuffer frozen = ByteBuffer.allocate(all.size() * Long.BYTES);
            all.forEach(frozen::putLong);
            return (StateSnapshot.Handle) out -> out.write(frozen.array());
        }

        @Override
        public void restore(InputStream in) throws IOException {
            all.clear();
            for (ByteBuffer bytes = ByteBuffer.wrap(in.readAllBytes()); bytes.hasRemaining(); ) {
                all.add(bytes.getLong());
            }
        }
    }
}
