package dev.handover.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.FreePort;
import dev.handover.ProjectFiles;
import dev.handover.Tier;
import dev.handover.harness.Child;
import dev.handover.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A real API server accepts the manifests of the pages on deployment as they stand. No controller or pod runs. */
@Timeout(300)
@Tag(Tier.EXTENDED)
class KubernetesApiIT {
    private static final Duration START = Duration.ofSeconds(180);
    private static final Path PROGRAMS = Path.of(Objects.requireNonNullElse(
            System.getenv("HANDOVER_KUBERNETES"), System.getProperty("user.home") + "/.cache/handover/kubernetes/bin"));
    private static final String TOKEN = UUID.randomUUID().toString();
    private static final int PORT = FreePort.next();

    @TempDir
    static Path directory;

    private static Child etcd;
    private static Child server;

    @BeforeAll
    static void startApiServer() throws IOException {
        String clients = "http://127.0.0.1:" + FreePort.next();
        etcd = program("etcd")
                .with("--listen-client-urls=" + clients, "--advertise-client-urls=" + clients)
                .with("--listen-peer-urls=http://127.0.0.1:" + FreePort.next())
                .start();
        Program.of("openssl", "genrsa", "-out", "accounts.key", "2048")
                .in(directory)
                .succeed();
        Files.writeString(directory.resolve("tokens.csv"), TOKEN + ",admin,admin,system:masters\n");
        server = program("kube-apiserver")
                .with("--etcd-servers=" + clients, "--cert-dir=.", "--token-auth-file=tokens.csv")
                .with("--bind-address=127.0.0.1", "--advertise-address=127.0.0.1", "--secure-port=" + PORT)
                .with("--endpoint-reconciler-type=none", "--service-cluster-ip-range=10.96.0.0/24")
                .with("--service-account-issuer=test", "--service-account-key-file=accounts.key")
                .with("--service-account-signing-key-file=accounts.key", "--authorization-mode=RBAC")
                .start();
        server.awaitLine("Serving securely");
        Await.until(
                START,
                () -> "the API server is ready: " + server,
                () -> kubectl("get", "--raw", "/readyz").run().exitCode() == 0);
    }

    @AfterAll
    static void stopApiServer() {
        for (Child child : new Child[] {server, etcd}) {
            if (child != null) {
                child.close();
            }
        }
    }

    private static Program program(String name) {
        return Program.of(PROGRAMS.resolve(name).toString()).in(directory).limit(START);
    }

    private static Program kubectl(String... arguments) {
        return program("kubectl")
                .env("KUBECONFIG", directory.resolve("no-config").toString()) // never a cluster of the developer
                .with("--server=https://127.0.0.1:" + PORT, "--certificate-authority=apiserver.crt")
                .with("--token=" + TOKEN, "--cache-dir=cache", "--warnings-as-errors")
                .with(arguments);
    }

    /** Applies a manifest in a new namespace. */
    private static Program.Result apply(String namespace, String manifest) {
        kubectl("create", "namespace", namespace).succeed();
        return kubectl("apply", "--namespace=" + namespace, "--validate=strict", "--output=name", "-f", "-")
                .input(manifest)
                .run();
    }

    private static List<String> manifests() throws IOException {
        return Pattern.compile("```yaml\n(.*?)```", Pattern.DOTALL)
                .matcher(ProjectFiles.page("operations/deploy.md") + ProjectFiles.page("operations/fixed-hosts.md"))
                .results()
                .map(block -> block.group(1))
                .toList();
    }

    @Test
    void shouldAcceptEveryManifest() throws IOException {
        StringBuilder created = new StringBuilder();
        int number = 0;
        for (String manifest : manifests()) {
            Program.Result result = apply("page-" + number++, manifest);
            assertThat(result.exitCode()).as(result.output()).isZero();
            created.append(result.output());
        }
        assertThat(created)
                .contains("deployment.apps/orders", "horizontalpodautoscaler.autoscaling/orders")
                .contains("poddisruptionbudget.policy/orders", "networkpolicy.networking.k8s.io/orders-nodes")
                .contains("statefulset.apps/orders", "service/orders-nodes");
    }

    @Test
    void shouldRefuseAMisspelledField() throws IOException {
        Program.Result result = apply("misspelled", manifests().get(0).replace("readinessProbe", "readynessProbe"));
        assertThat(result.exitCode()).isNotZero();
        assertThat(result.output()).contains("unknown field", "readynessProbe");
    }
}
