package dev.handover.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.Tier;
import dev.handover.election.zookeeper.ZooKeeperConfigurationStore;
import dev.handover.harness.Child;
import dev.handover.harness.Program;
import dev.handover.harness.ZooKeeperProcess;
import dev.handover.jobs.Jobs;
import dev.handover.netty.NettyTransport;
import dev.handover.replication.HaNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A job of disposable processes, on an ensemble of three servers. */
@Tag(Tier.SYSTEM)
@Tag(Tier.EXTENDED)
@Timeout(300)
class JobOnEnsembleTest {

    /** A run of the job, with the monotonic clock that all processes of a host share. */
    private record Run(Child pod, long nanos, long token) {}

    @TempDir
    Path directory;

    private List<ZooKeeperProcess> members;
    private final Map<Integer, Child> servers = new TreeMap<>();
    private final List<Child> pods = new ArrayList<>();

    /** One pod. Its arguments are the connect string and its temporary directory. */
    public static void main(String[] arguments) throws Exception {
        Child.endWithParent();
        HaNode node = HaNode.builder()
                .configurationStore(ZooKeeperConfigurationStore.builder(arguments[0])
                        .cluster("handover")
                        .sessionTimeout(Duration.ofSeconds(4))
                        .build())
                .transport(NettyTransport.listen("127.0.0.1", 0))
                .temporaryDirectory(Path.of(arguments[1]))
                .closeOnShutdown()
                .start();
        Jobs.recurring(node, "tick").fixedDelay(Duration.ofMillis(100)).execute(run -> {
            long now = System.nanoTime();
            if (run.leading().isValid()) {
                System.out.println("run " + now + " " + run.leading().epoch());
            }
        });
        node.log(GroupId.of("tick"))
                .orElseThrow()
                .awaitInSync(Duration.ofMinutes(2))
                .get();
        System.out.println("ready");
        node.awaitClosed();
    }

    @BeforeEach
    void describeEnsemble() {
        members = ZooKeeperProcess.ensemble(directory, 500, "127.0.0.1", "127.0.0.1", "127.0.0.1");
    }

    @AfterEach
    void close() {
        pods.forEach(Child::close);
        servers.values().forEach(Child::close);
    }

    private void startServer(int id) {
        servers.put(id, members.get(id - 1).program().start());
    }

    private void awaitEnsemble() {
        servers.values().forEach(ZooKeeperProcess::awaitServing);
    }

    private String connectString() {
        return members.stream().map(ZooKeeperProcess::connectString).collect(Collectors.joining(","));
    }

    private Child startPod() {
        Child pod = Program.java(JobOnEnsembleTest.class, "-Xmx128m")
                .with(connectString(), directory.toString())
                .limit(Duration.ofMinutes(2))
                .start();
        pods.add(pod);
        pod.awaitLine("its readiness", "ready"::equals);
        return pod;
    }

    private List<Run> runs() {
        return pods.stream()
                .flatMap(pod -> pod.lines().stream()
                        .filter(line -> line.startsWith("run "))
                        .map(line -> line.split(" ", -1))
                        .map(words -> new Run(pod, Long.parseLong(words[1]), Long.parseLong(words[2]))))
                .sorted(Comparator.comparingLong(Run::nanos))
                .toList();
    }

    private void awaitRun(Child pod) {
        long now = System.nanoTime();
        Await.until("a run", () -> runs().stream().anyMatch(run -> run.pod == pod && run.nanos > now));
    }

    @Test
    void shouldSurviveNewPodsTheLossOfEachServerAndAnExpiredSession() throws Exception {
        for (int id = 1; id <= 3; id++) {
            startServer(id);
        }
        awaitEnsemble();
        List<Child> first = List.of(startPod(), startPod());
        awaitRun(first.get(0));

        first.forEach(Child::terminate);
        first.forEach(Child::awaitExit);
        Child second = startPod();
        awaitRun(second);

        for (int id = 3; id >= 1; id--) { // one of them leads, and then one of those that are left
            servers.remove(id).close();
            awaitEnsemble();
            awaitRun(second);
            startServer(id);
            awaitEnsemble();
        }

        second.pause(); // for longer than its session and its lease
        Child third = startPod();
        awaitRun(third);
        second.resume();
        Await.until("both are in sync", () -> Ran.command(
                        "", "config show --group tick", new String[0], "--zookeeper", connectString())
                .out()
                .contains("redundancy: 2"));
        third.kill();
        awaitRun(second);

        List<Run> runs = runs();
        for (int i = 1; i < runs.size(); i++) {
            Run before = runs.get(i - 1);
            assertThat(runs.get(i).token)
                    .isGreaterThanOrEqualTo(before.token + (runs.get(i).pod == before.pod ? 0 : 1));
        }
    }
}
