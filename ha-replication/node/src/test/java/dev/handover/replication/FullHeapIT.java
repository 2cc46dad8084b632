package dev.handover.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.harness.Child;
import dev.handover.harness.Program;
import dev.handover.replication.TestCluster.Running;
import dev.handover.replication.internal.node.NodeRuntime;
import dev.handover.replication.internal.replica.ReplicaShutdown;
import dev.handover.replication.internal.threads.Worker;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node in a real process whose heap is full stops, and reports the cause. */
class FullHeapIT {
    private static final String READY = "the node is ready";
    private static final String REFUSES = "the node refuses requests";
    private static final long PAUSE_NANOS = 5_000_000;

    @Test
    void shouldSayThatTheNodeHasStoppedItself() {
        Program program = Program.of(Program.JAVA, "-XX:TieredStopAtLevel=1", "-Xmx32m")
                .with("-XX:+UseG1GC") // the usual collector of servers
                .with("-cp", System.getProperty("java.class.path"), Leaking.class.getName());
        try (Child child = program.start()) {
            child.awaitLine(READY);
            // Which line comes depends on the thread that fails first, and on the memory that is left.
            child.nextLine("the end of the node", FullHeapIT::reportsTheEnd);
            child.awaitLine("OutOfMemoryError");
        }
    }

    private static boolean reportsTheEnd(String line) {
        return line.contains("has stopped itself")
                || line.contains("all groups of this node stop")
                || line.contains("this replica stops")
                || line.contains("defect in the replica's own code")
                || line.contains("restart the process");
    }

    /** Without a garbage collector and without buffers of threads, every allocation fails after the first that does. */
    @ParameterizedTest
    @ValueSource(strings = {"loop", "apply", "transport"})
    void shouldStopAndReportItWithoutAnyMemory(String lost) {
        Program program = Program.of(Program.JAVA, "-XX:TieredStopAtLevel=1", "-Xmx128m")
                .with("-XX:+UnlockExperimentalVMOptions", "-XX:+UseEpsilonGC", "-XX:-UseTLAB")
                .with("-XX:-ExitOnOutOfMemoryError") // this collector turns it on
                .with("-cp", System.getProperty("java.class.path"), Exhausted.class.getName(), lost);
        try (Child child = program.start()) {
            child.awaitLine(REFUSES);
            assertThat(child.awaitLine("[a] This node has stopped itself"))
                    .contains("OutOfMemoryError", "restart the process");
        }
    }

    /** A process whose application leaks memory and continues after each OutOfMemoryError. */
    static final class Leaking {
        private static final List<byte[]> LEAK = new ArrayList<>(1_000_000);

        private Leaking() {}

        public static void main(String[] arguments) throws Exception {
            Child.endWithParent();
            ReplicatedLog log = new TestCluster().startInSync("a").get(0).log();
            Thread caller = new Thread(() -> submit(log));
            caller.setDaemon(true);
            caller.start();
            System.out.println(READY);
            while (true) {
                try {
                    LEAK.add(new byte[1000]);
                } catch (OutOfMemoryError e) {
                    LockSupport.parkNanos(PAUSE_NANOS);
                }
            }
        }

        private static void submit(ReplicatedLog log) {
            while (true) {
                try {
                    log.submit(new byte[100]);
                } catch (OutOfMemoryError e) {
                    // as an application that carries on
                }
                LockSupport.parkNanos(1_000_000);
            }
        }
    }

    /** A process that uses up its heap, and then lets one thread of the node, or the transport, fail. */
    static final class Exhausted {
        private static final long LIFE_NANOS = 120_000_000_000L;
        private static volatile boolean full;
        private static volatile Object allocated;

        private Exhausted() {}

        public static void main(String[] arguments) throws Exception {
            Running a = new TestCluster().startInSync("a").get(0);
            NodeRuntime node = a.node().internals().runtime();
            String lost = arguments[0];
            boolean transport = lost.equals("transport");
            // The other threads are held, so that their periodic work does not fail first.
            hold(node.applier(), lost.equals("apply"));
            hold(node.disk(), false);
            hold(node.snapshotThread(), false);
            hold(node.transferThread(), false);
            hold(node.loop(), lost.equals("loop")); // last, because the others could run this task in its place
            ReplicaShutdown shutdown = node.replica(TestCluster.GROUP).shutdown();
            FileOutputStream out = new FileOutputStream(FileDescriptor.out);
            byte[] refuses = (REFUSES + "\n").getBytes(StandardCharsets.UTF_8);
            out.write((READY + "\n").getBytes(StandardCharsets.UTF_8));
            long end = System.nanoTime() + LIFE_NANOS; // waiting for the end of the parent would need memory
            Runtime runtime = Runtime.getRuntime();
            Class.forName("java.lang.Shutdown"); // for halt

            fillHeap();
            if (transport) {
                try {
                    node.peers().lost(lost);
                } catch (OutOfMemoryError e) {
                    // Expected: it asks the transport to call again.
                }
            }
            boolean refused = false;
            while (System.nanoTime() - end < 0) {
                if (!refused && shutdown.reason != null) {
                    refused = true;
                    out.write(refuses);
                }
                LockSupport.parkNanos(PAUSE_NANOS);
            }
            runtime.halt(1);
        }

        /** Returns when the worker is held. If it is to fail, it allocates as soon as the heap is full. */
        private static void hold(Worker worker, boolean fails) throws InterruptedException {
            CountDownLatch held = new CountDownLatch(1);
            worker.tryRun(() -> {
                held.countDown();
                while (!(fails && full)) {
                    LockSupport.parkNanos(PAUSE_NANOS);
                }
                allocated = new byte[1];
            });
            held.await();
        }

        private static void fillHeap() {
            int size = 1 << 20;
            while (size >= 0) {
                try {
                    allocated = new byte[size];
                } catch (OutOfMemoryError e) {
                    size = size == 0 ? -1 : size / 2;
                }
            }
            full = true;
        }
    }
}
