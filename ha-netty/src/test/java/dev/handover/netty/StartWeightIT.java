package dev.handover.netty;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.NodeId;
import dev.handover.harness.Child;
import dev.handover.harness.Program;
import dev.handover.replication.HaNode;
import dev.handover.shared.SharedState;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Counts the classes that a start loads, because they decide its processor time. See
 * {@code docs/internals/design/speed.md} before you raise a limit.
 */
@Timeout(120)
class StartWeightIT {
    private static final String STARTED = "the node has started";
    private static final String STORED = "the value is stored";

    @TempDir
    private Path directory;

    @Test
    void shouldLoadLittleAndPostponeWhatNoCallerWaitsFor() {
        List<String> all = linesOfAStart();
        List<String> untilStarted = all.subList(0, all.indexOf(STARTED));

        assertThat(untilStarted)
                .noneMatch(line -> line.startsWith("java.lang.runtime.ObjectMethods "))
                .noneMatch(line -> line.contains(".Rehearsal "));
        assertThat(count(all, "dev\\.handover\\.[\\w.$]+ .*")).as("classes").isBetween(1L, 1140L);
        assertThat(count(all, "dev\\.handover\\.\\S+\\$\\$Lambda.*"))
                .as("lambdas")
                .isBetween(1L, 650L);
        assertThat(count(all, "java\\.lang\\.invoke\\.LambdaForm\\$\\w+/.*"))
                .as("classes generated for method handles")
                .isBetween(1L, 280L);
    }

    private static long count(List<String> lines, String regex) {
        return lines.stream().filter(line -> line.matches(regex)).count();
    }

    /** Waits for the postponed work too, so that the numbers do not depend on the speed of the machine. */
    private List<String> linesOfAStart() {
        try (Child child = Program.java(Starting.class, "-Xlog:class+load:stdout:none")
                .with(directory.toString())
                .start()) {
            child.awaitLine(STORED);
            child.awaitLine(".Rehearsal ");
            child.awaitLine(".HeapUse ");
            return child.lines();
        }
    }

    /** The process. */
    static final class Starting {
        private Starting() {}

        public static void main(String[] arguments) throws Exception {
            HaNode node = HaNode.builder(NodeId.of("a"))
                    .voters("self")
                    .transport(NettyTransport.listen())
                    .dataDirectory(Path.of(arguments[0]))
                    .start();
            System.out.println(STARTED);
            SharedState.join(node).map("map").put("key", "value");
            System.out.println(STORED);
            Child.endWithParent();
            node.awaitClosed();
        }
    }
}
