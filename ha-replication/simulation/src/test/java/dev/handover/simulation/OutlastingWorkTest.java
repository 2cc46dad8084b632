package dev.handover.simulation;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Tier;
import dev.handover.jobs.Jobs;
import dev.handover.replication.GroupLeadership;
import dev.handover.replication.HaNode;
import dev.handover.replication.storage.StorageOptions;
import dev.handover.takeover.partition.Partitions;
import dev.handover.testkit.internal.SimulatedProcess;
import dev.handover.testkit.internal.Simulator;
import dev.handover.testkit.internal.database.SimulatedDatabase;
import dev.handover.testkit.internal.files.SimulatedDisk;
import dev.handover.testkit.internal.network.SimulatedNetwork;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** A run or a task ignores its interrupt, and its process lives on after the node was closed. */
@Tag(Tier.SLOW)
class OutlastingWorkTest {
    private static final String NAME = "billing";

    enum Work {
        JOB,
        TASK,
        TASK_OF_PARTITION,
        JOB_OF_STATE_MACHINE,
        TASK_OF_STATE_MACHINE
    }

    enum Successor {
        RUNS_ALREADY,
        STARTS_AFTER_THE_STOP,
        /** The instance that has taken over is replaced, too, as in a rolling update. */
        IS_THE_SECOND
    }

    private final Simulator simulator = new Simulator(1);
    private final SimulatedNetwork network = new SimulatedNetwork(simulator, Duration.ofMillis(1));
    private final SimulatedDatabase database = new SimulatedDatabase(simulator);
    private final List<String> begun = new ArrayList<>();
    private Store store = Store.DISPOSABLE;
    private Duration patience = ofSeconds(10);
    private boolean mayReturn;
    private boolean closesItsGroupFirst;

    private final class Instance {
        final String name;
        final SimulatedProcess process;
        HaNode node;
        GroupLeadership leadership;
        Partitions partitions;

        Instance(String name) {
            this.name = name;
            process = simulator.newProcess(name);
        }

        void start() {
            Path root = process.mount(new SimulatedDisk());
            HaNode.Builder builder = store == Store.DISPOSABLE
                    ? HaNode.builder().temporaryDirectory(root.resolve("/tmp"))
                    : HaNode.builder(NodeId.of(name)).dataDirectory(root.resolve(Machine.DATA));
            if (store == Store.VOTERS) {
                builder.voters("witness=witness:7101");
            } else {
                builder.database(database.dataSource(process), "shop");
            }
            node = builder.transport(network.transport(process, name, Machine.PORT))
                    .storage(new StorageOptions(64 << 10, 0))
                    .jobPatience(patience)
                    .start();
        }

        void begin(Work work) {
            leadership = switch (work) {
                case JOB, TASK -> node.leadership(NAME);
                case TASK_OF_PARTITION -> {
                    partitions =
                            Partitions.builder(node, NAME, 1).withoutState().start();
                    yield partitions.log(0).leadership();
                }
                case JOB_OF_STATE_MACHINE, TASK_OF_STATE_MACHINE ->
                    node.join(GroupId.of(NAME), command -> new byte[0]).leadership();
            };
            if (work == Work.JOB || work == Work.JOB_OF_STATE_MACHINE) {
                Jobs.recurring(node, NAME).fixedDelay(ofSeconds(1)).execute(run -> work());
            } else {
                leadership.runWhileLeading(leading -> work());
            }
        }

        private void work() {
            begun.add(name);
            while (name.equals("first") && !mayReturn) {
                process.park(Duration.ofMillis(100).toNanos());
                Thread.interrupted();
            }
        }

        void perform(String what, Duration limit, Runnable action) {
            List<String> done = new ArrayList<>();
            process.newThread("main", () -> {
                        action.run();
                        done.add(what);
                    })
                    .start();
            await(name + " " + what, limit, () -> !done.isEmpty());
        }

        void closeGroups() {
            if (partitions != null) {
                partitions.close();
            }
            node.groups().forEach(group -> node.log(group).orElseThrow().close());
        }

        void close() {
            if (closesItsGroupFirst) {
                perform("closes its group", ofSeconds(33), this::closeGroups);
            }
            perform("closes", ofSeconds(33), node::close);
        }
    }

    @AfterEach
    void close() {
        simulator.close();
    }

    private void await(String what, Duration limit, BooleanSupplier condition) {
        long end = simulator.nowNanos() + limit.toNanos();
        while (!condition.getAsBoolean()) {
            assertThat(simulator.nowNanos()).as(what).isLessThan(end);
            simulator.sleep(Duration.ofMillis(50));
        }
    }

    private Instance start(String name, Work work) {
        Instance instance = new Instance(name);
        instance.perform("starts", ofSeconds(30), () -> {
            instance.start();
            instance.begin(work);
        });
        simulator.sleep(ofSeconds(5));
        return instance;
    }

    /** Returns the first instance, whose work has outlasted its node while a successor was ready for 40 s. */
    private Instance stopAtWork(Work work, Successor successor) {
        if (store == Store.VOTERS) {
            Instance witness = new Instance("witness");
            witness.perform("starts", ofSeconds(30), witness::start);
        }
        Instance first = start("first", work);
        await("the work begins", ofSeconds(30), () -> !begun.isEmpty());
        Instance other = successor == Successor.STARTS_AFTER_THE_STOP ? null : start("other", work);
        first.close();
        if (successor != Successor.RUNS_ALREADY) {
            start("late", work);
        }
        if (successor == Successor.IS_THE_SECOND) {
            other.close();
            other.process.kill();
        }
        simulator.sleep(ofSeconds(40));
        assertThat(begun).containsExactly("first");
        first.perform("asks", ofSeconds(2), () -> assertThat(first.leadership.isLeader())
                .isFalse());
        return first;
    }

    private void awaitSuccessor(int seconds) {
        await("the next instance begins", ofSeconds(seconds), () -> begun.size() > 1);
        assertThat(begun).containsOnlyOnce("first");
    }

    /** A state machine on disks does not continue without its last copy. */
    static Stream<Arguments> situations() {
        return Stream.of(Store.values())
                .flatMap(store -> Stream.of(Work.values()).flatMap(work -> Stream.of(Successor.values())
                        .filter(successor -> store == Store.DISPOSABLE || work == Work.JOB || work == Work.TASK)
                        .map(successor -> Arguments.of(store, work, successor))));
    }

    @ParameterizedTest
    @MethodSource("situations")
    void shouldBeginElsewhereWhenTheWorkHasReturned(Store where, Work work, Successor successor) {
        store = where;
        Instance first = stopAtWork(work, successor);

        mayReturn = true;

        awaitSuccessor(4);
        await("no thread remains", ofSeconds(15), () -> first.process.threadNames().stream()
                .noneMatch(thread -> thread.contains(first.node.id().value())));
    }

    /** As try-with-resources does. */
    @ParameterizedTest
    @MethodSource("situations")
    void shouldWaitAlthoughTheGroupWasClosedBeforeItsNode(Store where, Work work, Successor successor) {
        closesItsGroupFirst = true;
        shouldBeginElsewhereWhenTheWorkHasReturned(where, work, successor);
    }

    @Test
    void shouldDelayNoNewInstanceWhenTheWorkOfAClosedGroupHasReturned() {
        Instance first = start("first", Work.TASK);
        first.perform("closes its group", ofSeconds(33), first::closeGroups);
        mayReturn = true;
        simulator.sleep(ofSeconds(2));

        start("late", Work.TASK);
        awaitSuccessor(1);
    }

    /** The main method may then start another node on the same port, or end the process. */
    @Test
    void shouldHaveEndedForMainWhenATaskHasClosedItsOwnNode() {
        Instance first = new Instance("first");
        first.perform("is closed", ofSeconds(40), () -> {
            first.start();
            first.node.leadership(NAME).runWhileLeading(leading -> {
                first.node.close();
                first.process.park(Duration.ofMillis(100).toNanos());
            });
            assertThatCode(first.node::awaitClosed).doesNotThrowAnyException();
            mayReturn = first.node.internals().ended().isDone();
        });

        assertThat(mayReturn).as("it has released its port and its directory").isTrue();
    }

    @ParameterizedTest
    @EnumSource(Work.class)
    void shouldBeginElsewhereWhenTheProcessHasEnded(Work work) {
        stopAtWork(work, Successor.RUNS_ALREADY).process.kill();
        awaitSuccessor(4);
    }

    @ParameterizedTest
    @EnumSource(Work.class)
    void shouldBeginElsewhereWhenTheProcessIsSilent(Work work) {
        stopAtWork(work, Successor.RUNS_ALREADY).process.pause();
        awaitSuccessor(14);
    }

    @ParameterizedTest
    @EnumSource(Work.class)
    void shouldWaitAlthoughTheStoppedInstanceLosesTheDatabase(Work work) {
        database.cut(stopAtWork(work, Successor.RUNS_ALREADY).process);
        simulator.sleep(ofSeconds(70));
        assertThat(begun).containsExactly("first");

        mayReturn = true;
        awaitSuccessor(4);
    }

    @ParameterizedTest
    @EnumSource(Successor.class)
    void shouldWaitWithoutAPatience(Successor successor) {
        patience = Duration.ZERO;
        stopAtWork(Work.JOB, successor);

        mayReturn = true;
        awaitSuccessor(4);
    }

    @Test
    void shouldLetANewInstanceBeginAfterThePatienceIfTheStoppedProcessHasEnded() {
        Instance first = start("first", Work.JOB_OF_STATE_MACHINE);
        await("the work begins", ofSeconds(30), () -> !begun.isEmpty());
        first.close();
        first.process.kill();

        start("late", Work.JOB_OF_STATE_MACHINE);
        awaitSuccessor(7);
    }

    /** A leader of the last release would begin its task. */
    @Test
    void shouldLetNoOtherInstanceLeadBesideATask() {
        Instance first = start("first", Work.TASK);
        Instance other = start("other", Work.TASK);
        first.perform("prepares", ofSeconds(11), () -> first.node
                .prepareClose(ofSeconds(10))
                .join());
        first.close();
        simulator.sleep(ofSeconds(40));

        other.perform("asks", ofSeconds(2), () -> assertThat(other.leadership.isLeader())
                .isFalse());
    }
}
