package dev.handover.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.harness.Program;
import dev.handover.replication.TestCluster.Journal;
import dev.handover.replication.TestCluster.Running;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A real process in which a callback of a node calls System.exit, and a shutdown hook closes that node. */
@Timeout(120)
class SystemExitIT {
    private static final int STATUS = 3;
    /** What is logged of a thread or a task that was waited for until the time was over. */
    private static final Pattern IN_VAIN =
            Pattern.compile("still at work|has not ended within|not return(ed)? within|did not stop in order");

    @ParameterizedTest
    @ValueSource(strings = {"apply", "stage", "listener", "read"})
    void shouldCloseANodeWhoseCallbackHasCalledSystemExit(String callback) throws Exception {
        Program.Result result = Program.java(Exiting.class).with(callback).run();
        assertThat(result.exitCode()).as(result.output()).isEqualTo(STATUS);
        assertThat(result.output().lines()).contains("closed").noneMatch(IN_VAIN.asPredicate());
    }

    /** The process. */
    static final class Exiting {
        private Exiting() {}

        public static void main(String[] arguments) throws Exception {
            String callback = arguments[0];
            TestCluster cluster = new TestCluster();
            AtomicBoolean exited = new AtomicBoolean();
            cluster.machines = () -> new Journal() {
                @Override
                public byte[] apply(Command command) {
                    if (callback.equals("apply") && exited.compareAndSet(false, true)) {
                        System.exit(STATUS);
                    }
                    return super.apply(command);
                }
            };
            List<Running> nodes = cluster.startInSync("a", "b");
            Running a = nodes.get(0);
            Runtime.getRuntime().addShutdownHook(new Thread(() -> {
                a.node().close();
                System.out.println("closed");
            }));
            switch (callback) {
                case "listener" -> a.log().onStatus(status -> System.exit(STATUS));
                case "read" -> a.log().read(Consistency.LOCAL, () -> exit());
                case "stage" -> a.log().submit(new byte[2]).thenRun(Exiting::exit);
                default -> a.log().submit(new byte[1]);
            }
            Thread.currentThread().join();
        }

        private static int exit() {
            System.exit(STATUS);
            return 0;
        }
    }
}
