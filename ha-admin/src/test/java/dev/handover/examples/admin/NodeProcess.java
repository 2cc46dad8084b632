package dev.handover.examples.admin;

import dev.handover.GroupId;
import dev.handover.replication.HaNode;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A node in a process of its own, which can be killed. */
final class NodeProcess implements AutoCloseable {
    private static final String READY = "ready";

    private final Process process;

    private NodeProcess(Process process) {
        this.process = process;
    }

    /** Starts it and waits until it is in sync in all of the groups. */
    static NodeProcess start(String node, Path directory, String zooKeeper, String... groups) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                NodeProcess.class.getName(),
                node,
                directory.toString(),
                zooKeeper));
        command.addAll(List.of(groups));
        Process process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        BufferedReader out =
                new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8));
        StringBuilder said = new StringBuilder();
        for (String line = out.readLine(); line != null; line = out.readLine()) { // with those of the log
            if (line.equals(READY)) {
                return new NodeProcess(process);
            }
            said.append(line).append('\n');
        }
        process.destroyForcibly();
        throw new IOException("node " + node + " has not started: " + said);
    }

    /** As SIGKILL does. */
    void kill() throws InterruptedException {
        process.destroyForcibly().waitFor();
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }

    /** The process: node, directory, ZooKeeper, groups. Ends with its parent's patience. */
    public static void main(String[] arguments) throws Exception {
        HaNode node = TestNodes.node(arguments[0], arguments[2], Path.of(arguments[1]))
                .start();
        for (String group : List.of(arguments).subList(3, arguments.length)) {
            node.join(GroupId.of(group), command -> command.payload())
                    .awaitInSync(Duration.ofSeconds(60))
                    .get(60, TimeUnit.SECONDS);
        }
        System.out.println(READY);
        TimeUnit.MINUTES.sleep(3); // should the test not end it
        node.close();
    }
}
