package dev.handover.netty;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Tier;
import dev.handover.harness.Child;
import dev.handover.harness.Program;
import dev.handover.io.internal.IoErrors;
import dev.handover.io.internal.OpenFiles;
import java.io.FileInputStream;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * A process of a node that has no file descriptor left for a while: ports that are dialled, and peers that it dials.
 */
@Timeout(120)
@Tag(Tier.SYSTEM)
class ScarceDescriptorsTest {
    private static final int DIALS = 20;
    /** Not one of the Java runtime, which begins with WARNING. */
    private static final Pattern LOGGED_WARNING = Pattern.compile("\\bWARN\\b");

    @Test
    void shouldNeitherSpinNorFloodTheLogAndServeAgainAfterwards() throws Exception {
        List<Socket> dialled = new ArrayList<>();
        List<String> said;
        try (Child child = Program.java(Poor.class)
                .under(List.of("sh", "-c", "ulimit -n 200; exec \"$@\"", "sh"))
                .env("LC_ALL", "C")
                .start()) {
            int port = Integer.parseInt(next(child, "port "));
            next(child, "none left");
            for (int i = 0; i < DIALS; i++) { // the kernel accepts them, the process cannot
                dialled.add(new Socket(InetAddress.getLoopbackAddress(), port));
            }
            child.writeLine("");
            long busyMillis = Long.parseLong(next(child, "busy "));
            assertThat(busyMillis).as("processor time in 2000 ms").isLessThan(500);
            next(child, "given back");
            try (Stranger guest = new Stranger(new InetSocketAddress(InetAddress.getLoopbackAddress(), port))) {
                guest.hello("s", "poor");
                assertThat(guest.read().type()).isEqualTo(Wire.HELLO);
            }
            child.writeLine("");
            child.awaitExit();
            said = child.lines().stream()
                    .takeWhile(line -> !line.equals("given back"))
                    .filter(line -> !line.matches(".*the transport of [ab] .*")) // they lack descriptors, too
                    .toList();
        } finally {
            for (Socket socket : dialled) {
                socket.close();
            }
        }
        assertThat(said.stream().filter(line -> LOGGED_WARNING.matcher(line).find() || line.contains("\tat ")))
                .singleElement()
                .asString()
                .contains("the transport of poor cannot accept connections and tries again every 100 ms")
                .contains("this process may have 200 open", "ulimit -n");
        assertThat(said.stream().filter(line -> line.contains("cannot reach b: ")))
                .singleElement()
                .asString()
                .containsIgnoringCase("too many open files");
    }

    /** Returns the rest of the next line with this beginning. */
    private static String next(Child child, String beginning) {
        return child.nextLine("'" + beginning + "'", line -> line.startsWith(beginning))
                .substring(beginning.length());
    }

    /** Has a transport, takes all descriptors, and gives them back when told. */
    static final class Poor {
        private Poor() {}

        public static void main(String[] arguments) throws Exception {
            try (Node node = Node.start("poor", true);
                    Node first = Node.start("a", true);
                    Node unreached = Node.start("b", true)) {
                System.out.println("port " + node.address().getPort());
                busyNanos(); // what is needed below must be loaded before
                // Unlike a jar, a directory of classes needs a descriptor for each class. This initializes nothing.
                assertThat(IoErrors.class.getNestMembers()).isNotEmpty();
                assertThat(OpenFiles.class.getNestMembers()).isNotEmpty();
                node.transport.connectTo(Map.of(first.id, first.address()));
                node.await("connected", first.id);
                Deque<FileInputStream> all = new ArrayDeque<>();
                while (true) {
                    try {
                        all.push(new FileInputStream("/dev/null"));
                    } catch (IOException e) {
                        System.out.println("none left: " + all.size());
                        break;
                    }
                }
                node.transport.connectTo(Map.of(first.id, first.address(), unreached.id, unreached.address()));
                assertThat(System.in.read()).isEqualTo('\n');
                long before = busyNanos();
                Thread.sleep(2000);
                System.out.println("busy " + TimeUnit.NANOSECONDS.toMillis(busyNanos() - before));
                while (!all.isEmpty()) {
                    all.pop().close();
                }
                node.await("connected", unreached.id);
                System.out.println("given back");
                assertThat(System.in.read()).isEqualTo('\n');
            }
        }

        private static long busyNanos() {
            ThreadMXBean threads = ManagementFactory.getThreadMXBean();
            return Arrays.stream(threads.getAllThreadIds())
                    .map(threads::getThreadCpuTime)
                    .sum();
        }
    }
}
