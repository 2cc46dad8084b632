package dev.handover.examples.archive;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.Tier;
import dev.handover.harness.Child;
import dev.handover.harness.Program;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two data centres that have nothing in common but the archive. The first one is lost with all its machines, and
 * the second one serves after the documented commands. Then the way back.
 */
@Timeout(600)
@Tag(Tier.EXTENDED)
class SecondPlaceIT {
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private String archive(String name) throws Exception {
        return "file:" + Files.createDirectories(directory.resolve("archive-" + name));
    }

    private static void awaitArchived(Child client) {
        long before = Reported.by(client, "acknowledged");
        Await.until("what was acknowledged is archived", Site.SOON, () -> Reported.by(client, "archived") > before);
    }

    @Test
    void shouldServeInASecondPlaceAndGoBack() throws Exception {
        try (Site first = new Site(directory.resolve("first"));
                Site second = new Site(directory.resolve("second"))) {
            first.startZooKeeper();
            second.startZooKeeper();
            first.start(archive("first"), Site.NODES);
            Child client = first.startClient();
            Await.until("the client writes", Site.SOON, () -> Reported.by(client, "acknowledged") > 0);
            awaitArchived(client);

            first.lose();
            long lostNanos = System.nanoTime();
            Child other = second.startClient();
            restore(second, archive("first"), "");
            second.start(archive("second"), List.of("a"));
            Await.until("the second place serves", Site.SOON, () -> Reported.by(other, "acknowledged") > 0);
            report("served in the second place after", System.nanoTime() - lostNanos);
            assertFound(client, other);
            second.start(archive("second"), List.of("b")); // with an empty directory
            awaitArchived(other);

            other.kill();
            long last = Reported.by(other, "acknowledged");
            Child reader = second.startClient(SiteClient.READ_ONLY);
            Await.until("the last write is archived", Site.SOON, () -> Reported.by(reader, "archived") >= last);
            second.stopServers();
            first.startZooKeeper(); // which knows the lost nodes
            String listed = first.admin("", "archive", "list", "--store", archive("second"))
                    .output();
            String lineage = listed.replaceAll("(?s).*lineage: (\\S+).*", "$1");
            restore(first, archive("second"), "kv\n", "--lineage", lineage);
            first.start(archive("first"), List.of("a"));
            Child again = first.startClient();
            Await.until("the first place serves", Site.SOON, () -> Reported.by(again, "acknowledged") > 0);
            assertThat(Reported.by(again, "found")).isGreaterThanOrEqualTo(last);
        }
    }

    private static void assertFound(Child before, Child after) {
        report("lost are the last", 1_000_000 * (Reported.by(before, "acknowledged") - Reported.by(after, "found")));
        assertThat(Reported.by(after, "found"))
                .as("what was restored")
                .isGreaterThanOrEqualTo(Reported.by(before, "archived"))
                .isLessThan(Reported.by(after, "acknowledged"));
    }

    /** A lost node stays announced until its session has expired, and until then the restore is refused. */
    private static void restore(Site site, String archive, String typed, String... more) throws Exception {
        List<String> command = new ArrayList<>(List.of("archive", "restore", "--store", archive, "--group", "kv"));
        command.addAll(List.of("--node", "a", "--to", site.data("a").toString(), "--zookeeper", site.zooKeeper()));
        command.addAll(List.of(more));
        Await.until("the group is restored", Site.SOON, () -> {
            Program.Result answer = site.admin(typed, command.toArray(String[]::new));
            if (!answer.output().contains("stays announced")) {
                assertThat(answer.exitCode()).as(answer.output()).isZero();
            }
            return answer.exitCode() == 0;
        });
    }

    private static void report(String what, long nanos) {
        System.out.println("SecondPlaceIT: " + what + " " + nanos / 1_000_000 + " ms");
    }
}
