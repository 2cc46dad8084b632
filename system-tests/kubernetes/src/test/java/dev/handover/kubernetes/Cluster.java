package dev.handover.kubernetes;

import dev.handover.Await;
import dev.handover.harness.Child;
import dev.handover.harness.Program;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A real Kubernetes with one node: control plane, kubelet, kube-proxy and containerd. It has namespaces and cgroups of
 * its own, and ends with its first process. There is no DNS and no metrics server. Needs root.
 */
final class Cluster implements AutoCloseable {
    /** The address at which pods reach programs that run {@link #inNetwork}. */
    static final String ADDRESS = "10.244.0.1";

    static final Duration WAIT_LIMIT = Duration.ofMinutes(8);

    private static final Path PROGRAMS = Path.of(Objects.requireNonNullElse(
            System.getenv("HANDOVER_KUBERNETES"), System.getProperty("user.home") + "/.cache/handover/kubernetes/bin"));

    private final Path directory;
    private final Cgroups cgroups;
    private final Child node;

    Cluster(Path directory) throws IOException {
        this.directory = Files.createDirectories(directory);
        try (InputStream script = Cluster.class.getResourceAsStream("/node.sh")) {
            Files.copy(script, directory.resolve("node.sh"));
        }
        cgroups = new Cgroups();
        node = Program.of("unshare", "--net", "--mount", "--uts", "--ipc", "--cgroup", "--pid", "--mount-proc")
                .with("--kill-child", "bash", "node.sh")
                .under(cgroups.enter())
                .firstInPath(PROGRAMS)
                .in(directory)
                .limit(Duration.ofMinutes(2))
                .start();
    }

    /** Loads the images, and returns when pods can be created. */
    void awaitReady(Images images) throws IOException {
        images.add("localhost/sandbox:1", List.of(Images.SLEEP, "infinity"));
        Path archive = images.archive();
        node.awaitLine("started");
        ctr("images", "import", archive.toString());
        Await.until(
                "the node",
                Duration.ofMinutes(2),
                () -> Program.of(PROGRAMS + "/kubectl", "get", "node/node", "serviceaccount/default")
                                .under(asAdministrator())
                                .run()
                                .exitCode()
                        == 0);
        kubectl("wait", "--for=condition=Ready", "--timeout=2m", "node/node");
    }

    /** Returns a command that runs its arguments in the node's network. */
    List<String> inNetwork() {
        return List.of("nsenter", "--net=/proc/" + node.pid() + "/ns/net");
    }

    /** The configuration is always this cluster's, never one of the developer. */
    private List<String> asAdministrator() {
        return List.of(
                "nsenter",
                inNetwork().get(1),
                "env",
                "KUBECONFIG=" + directory.resolve("kubeconfig"),
                "KUBECACHEDIR=" + directory.resolve("cache"));
    }

    private Program kubectlProgram(String... arguments) {
        return Program.of(PROGRAMS + "/kubectl")
                .with(arguments)
                .under(asAdministrator())
                .limit(WAIT_LIMIT);
    }

    String kubectl(String... arguments) {
        return kubectlProgram(arguments).succeed().strip();
    }

    void apply(String manifest) {
        kubectlProgram("apply", "--warnings-as-errors", "-f", "-")
                .input(manifest)
                .succeed();
    }

    /** Returns the pods, the warnings and the end of each log, for the message of a failure. */
    String describePods() {
        return Stream.of(
                        kubectlProgram("get", "pods"),
                        kubectlProgram("get", "events", "--field-selector=type=Warning"),
                        kubectlProgram("logs", "--selector=app", "--prefix", "--tail=30", "--ignore-errors"))
                .map(program -> program.run().output())
                .collect(Collectors.joining("\n"));
    }

    /** Sends SIGKILL to the first process of a container. */
    void kill(String containerId) {
        ctr("tasks", "kill", "--signal", "KILL", containerId.replace("containerd://", ""));
    }

    private void ctr(String... arguments) {
        Program.of("ctr", "--address", directory + "/containerd.sock", "--namespace", "k8s.io")
                .with(arguments)
                .succeed();
    }

    @Override
    public void close() {
        node.close();
        cgroups.close();
    }
}
