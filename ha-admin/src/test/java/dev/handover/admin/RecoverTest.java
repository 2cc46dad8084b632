package dev.handover.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.TestEnvironment;
import dev.handover.Tier;
import dev.handover.leadership.Leadership;
import dev.handover.replication.HaNode;
import dev.handover.replication.Simulated;
import dev.handover.replication.SimulatedTests;
import dev.handover.replication.storage.internal.StoppedVoter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The recoveries in simulated time. */
@Simulated
@Tag(Tier.SLOW)
class RecoverTest extends RecoveryContract {
    private final Path directory = SimulatedTests.directory();

    @Override
    Path directory() {
        return directory;
    }

    @Test
    void shouldRecoverFromLostVotersAndTakeThemBackWithTheirOldDirectories() throws Exception {
        try (AdminCluster hosts = started(Kind.VOTERS, false)) {
            hosts.stop();
            Path b = hosts.takeDisk("b");
            Path c = hosts.takeDisk("c");
            hosts.start("a", "b", "c");
            List<String> command = advisedCommand("a");
            hosts.stop();

            assertRefused(type("", command, "--wait", "1"), "[b, c] were not shown", "--lost b,c");
            Ran asked = type("no\n", command, "--lost", "b,c");
            assertRefused(asked, "continues from node a", "the only copy", "It cannot be known", "not confirmed");
            assertThat(asked.err()).doesNotContain("other copies");
            assertDone(List.of(type("yes\n", command, "--lost", "b,c")));
            assertThat(type("", command, "--lost", "b,c").out()).contains("done already");
            hosts.start("c", "b", "a");
            hosts.count(2);

            hosts.stop("b", "c");
            hosts.putDisk("b", b);
            hosts.start("c", "b");
            hosts.count(3);
            hosts.awaitAllVoters();
            hosts.stop("c");
            hosts.putDisk("c", c);
            hosts.start("c");
            hosts.count(4);
            hosts.awaitAllVoters();
            assertThat(hosts.data("b").resolve("_voter/replaced-1")).exists();
            assertThat(Ran.command("", "log", "verify", hosts.data("c") + "/g/left-1")
                            .out())
                    .contains("lastIndex");
        }
    }

    @Test
    void shouldAskToRepeatARecoveryThatWasInterrupted() throws Exception {
        try (AdminCluster hosts = started(Kind.VOTERS, false)) {
            hosts.stop();
            for (String node : ALL) { // the second step of the command
                try (StoppedVoter voter = StoppedVoter.tryLock(hosts.data(node), NodeId.of(node))) {
                    voter.retire();
                }
            }
            hosts.start("a", "b", "c");
            assertThat(awaitMessage("a recovery was interrupted; run it again", "a"))
                    .doesNotContain("_voter back");
            List<String> command = advisedCommand("a");
            hosts.stop();

            assertDone(typeOnEach(ALL, command));
            hosts.start("a", "b", "c");
            hosts.count(2);
        }
    }

    @Test
    void shouldTakeBackALostNodeOfADatabaseWithoutARestart() throws Exception {
        try (AdminCluster hosts = started(Kind.DATABASE, false)) {
            hosts.stop("a");
            hosts.count(2);
            hosts.stop();

            Ran ran = type("yes\n", command("recover"), "--lost", "b,c");
            assertDone(List.of(ran));
            assertThat(ran.err())
                    .contains(
                            "continues from node a", "Lost: at least", "counting commands and Handover's own records");
            hosts.start("c", "b", "a");
            hosts.count(2);
            assertThat(hosts.data("c").resolve("g/left-1/why.txt")).content().contains("may exist only here");
        }
    }

    @Test
    void shouldLeaveElectionsAloneBecauseTheyNeedNoCopy() throws Exception {
        try (AdminCluster hosts = started(Kind.DATABASE, false)) {
            long before = awaitToken(hosts.node("b"));
            hosts.stop("a");
            hosts.count(2);
            hosts.stop();

            Ran ran = type("yes\n", command("recover"), "--lost", "b,c");

            assertDone(List.of(ran));
            assertThat(ran.err()).doesNotContain("billing");
            hosts.start("a");
            assertThat(awaitToken(hosts.node("a"))).isGreaterThan(before);
        }
    }

    /** Returns the command for all directories and the archive. */
    private List<String> recoverAll(AdminCluster hosts) throws Exception {
        List<String> command = command("recover");
        command.addAll(List.of("b=" + hosts.data("b"), "c=" + hosts.data("c"), "--nodes", "a,b,c", "--yes"));
        command.addAll(List.of("--archive", "file:" + hosts.archive()));
        return command;
    }

    private static void awaitBackup() throws InterruptedException {
        TestEnvironment.current().sleep(TimeUnit.SECONDS.toNanos(25));
    }

    private static void decide(HaNode node) throws Exception {
        Await.get(node.records().compareAndSet("decision", -1, new byte[1]));
        awaitBackup();
    }

    @ParameterizedTest
    @EnumSource
    void shouldKeepDecisionsThroughTheLossOfTheStore(Kind store) throws Exception {
        try (AdminCluster hosts = started(store, true)) {
            hosts.failsOnEmpty = true;
            hosts.node("a").log(GroupId.of("g")).orElseThrow().submit(new byte[0]);
            Matcher index = Pattern.compile("--index (\\d+)").matcher(awaitMessage("--index", "a", "b", "c"));
            assertThat(index.find()).isTrue();
            awaitBackup();
            Ran skip = Ran.command(
                    "g\n",
                    "log skip --group g --node-cluster shop --index " + index.group(1),
                    options(store).toArray(String[]::new));
            assertThat(skip.code()).as(skip.err()).isZero();
            hosts.stop();
            hosts.failsOnEmpty = false;
            hosts.start("a", "b", "c");
            hosts.count(2);
            decide(hosts.node("a"));

            for (int count = 3; count <= 4; count++) {
                hosts.stop();
                loseStore();
                if (count == 4) { // the disks are lost, too, and an election begins on the new ones
                    for (String node : ALL) {
                        hosts.takeDisk(node);
                    }
                    hosts.start("a", "b", "c");
                    hosts.running().forEach(node -> node.leadership("billing"));
                    awaitBackup();
                    hosts.stop();
                }
                assertDone(List.of(type("", recoverAll(hosts))));
                assertThat(type("", recoverAll(hosts)).out()).contains("done already");
                hosts.start("a", "b", "c");
                hosts.count(count);
                assertThat(Await.get(hosts.node("a").records().read("decision")))
                        .isPresent();
                awaitBackup();
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldRecoverTheRecordsOfElectionsThatHaveRunOnTheLostStore(Kind store) throws Exception {
        try (AdminCluster hosts = started(store, true, List.of())) {
            awaitToken(hosts.node("a"));
            decide(hosts.node("a"));
            hosts.stop();
            loseStore();
            hosts.start("a", "b", "c");
            hosts.node("a").leadership("billing");
            awaitBackup();
            hosts.stop();

            assertDone(List.of(type("", recoverAll(hosts))));
            hosts.start("a", "b", "c");
            awaitToken(hosts.node("a"));
            assertThat(Await.get(hosts.node("a").records().read("decision"))).isPresent();
        }
    }

    @Test
    void shouldRefuseTheArchiveOfAClusterThatWasRecoveredFromThisOne() throws Exception {
        try (AdminCluster hosts = started(Kind.VOTERS, true)) {
            awaitBackup();
            hosts.stop();
            Map<String, Path> production = new TreeMap<>();
            for (String node : ALL) {
                production.put(node, hosts.takeDisk(node));
            }
            assertDone(List.of(type("", recoverAll(hosts))));
            AdminCluster.delete(hosts.archive());
            hosts.withArchive(true).start("a", "b", "c");
            hosts.count(2);
            awaitBackup();
            hosts.stop();
            for (String node : ALL) {
                hosts.putDisk(node, production.get(node));
            }

            Ran refused = type("", recoverAll(hosts));
            assertRefused(refused, "the archive is not that of this cluster");
            Matcher lineage = Pattern.compile("--lineage ([0-9a-f-]+)").matcher(refused.err());
            assertThat(lineage.find()).isTrue();
            assertDone(List.of(type("", recoverAll(hosts), "--lineage", lineage.group(1))));
        }
    }

    @Test
    void shouldRefuseAMistypedCluster() throws Exception {
        try (AdminCluster hosts = started(Kind.DATABASE, true)) {
            awaitBackup();
            hosts.stop();

            assertRefused(type("", recoverAll(hosts), "--cluster", "shpo"), "cluster 'shop'");
            hosts.start("a", "b", "c");
            hosts.count(2);
        }
    }

    @Test
    void shouldNameTheRecordsThatARolledBackStoreKeeps() throws Exception {
        try (AdminCluster hosts = started(Kind.VOTERS, true)) {
            awaitBackup();
            hosts.stop("a");
            hosts.count(2);
            decide(hosts.node("b"));
            hosts.stop();

            Ran ran = type("yes\n", command("recover"), "--lost", "b,c");
            assertDone(List.of(ran));
            assertThat(ran.err()).contains("the store keeps its records", "decision");
        }
    }

    private static long awaitToken(HaNode node) {
        var billing = node.leadership("billing");
        return ((Leadership.Leading) Await.value("it leads", billing::current, Leadership.Leading.class::isInstance))
                .epoch();
    }

    @Test
    void shouldAskWhichOfTwoUnrelatedHistoriesToUse() throws Exception {
        try (AdminCluster hosts = started(Kind.DATABASE, false)) {
            hosts.count(2);
            hosts.stop();
            loseStore();
            hosts.takeDisk("b");
            hosts.start("b"); // begins the group again, because nothing tells it otherwise
            hosts.count(1);
            hosts.stop();
            List<String> command = command("recover");
            command.addAll(List.of(hosts.data("b").toString(), "--yes"));

            Ran asked = type("", command);
            assertRefused(asked, "belong to different histories", "--lineage");
            String lineage = asked.err().replaceFirst("(?s).* (\\S+) on node a .*", "$1");
            assertDone(List.of(type("", command, "--lineage", lineage)));
            hosts.start("a", "b", "c");
            hosts.count(3);
        }
    }

    @Test
    void shouldBeginEmptyOnlyWhenAsked() throws Exception {
        try (AdminCluster hosts = started(Kind.DATABASE, false)) {
            hosts.stop();
            hosts.takeDisk("a");
            List<String> command = command("recover");
            assertRefused(type("", command, "--lost", "b,c", "--yes"), "no copy of the groups [g]", "--begin-empty");
            assertDone(List.of(type("", command, "--lost", "b,c", "--yes", "--begin-empty")));
            hosts.start("a");
            hosts.count(1);
            assertThat(epoch()).isGreaterThan(1000);
        }
    }

    @Test
    void shouldPreferTheSecondSiteAndThenFollowIt() throws Exception {
        String[] sites = TestNodes.voters("a", "b").split(",", -1);
        try (AdminCluster first = site(sites, 0);
                AdminCluster second = site(sites, 1)) {
            first.start("a");
            second.start("b");
            first.count(1);
            first.stop("a");
            Path snapshot = AdminCluster.copy(first.data("a"), directory.resolve("snapshot"));
            first.start("a");
            first.count(2);
            long last = first.node("a").status(GroupId.of("g")).orElseThrow().lastIndex();
            Await.until(
                    "it is copied",
                    () -> second.node("b").status(GroupId.of("g")).orElseThrow().appliedIndex() >= last);
            first.loseDisk("a");
            Files.move(snapshot, first.data("a"));

            String[] options = {first.data("a").toString(), "--other-site", sites[1], "--rolled-back", "--yes"};
            assertRefused(
                    first.admin("recover", options),
                    "the other site loses least",
                    "site take-over --voters " + sites[1]);
            Await.until(
                    "it has taken over",
                    () -> second.admin("site take-over --confirm take-over").code() == Admin.OK);
            second.count(3);
            Ran follows = first.admin("recover", options);
            assertDone(List.of(follows));
            assertThat(follows.err()).contains("is copied again from the other site");
            first.start("a");
            first.awaitInSync();
            assertThat(first.node("a")
                            .status(GroupId.of("g"))
                            .orElseThrow()
                            .configuration()
                            .followsOtherSite())
                    .isTrue();
        }
    }

    private AdminCluster site(String[] sites, int number) throws Exception {
        return AdminCluster.planned(directory, List.of("--voters", sites[number]), false, "g")
                .withOtherSite(sites[1 - number], number == 1);
    }

    @Test
    void shouldMeetOnlyForTheSameCommand() throws Exception {
        try (AdminCluster hosts = started(Kind.VOTERS, false)) {
            hosts.stop();
            List<String> command = command("recover");
            command.addAll(List.of("--rolled-back", "--lost=c"));
            List<String> dry =
                    Stream.concat(command.stream(), Stream.of("--dry-run")).toList();

            assertThat(typeOnEach(List.of("a", "b"), node -> node.equals("b") ? dry : command))
                    .allSatisfy(ran -> assertThat(ran.err()).contains("Run the same command on all hosts"));
            assertThat(hosts.data("a").resolve("_voter/replaced-1")).doesNotExist();
            assertDone(typeOnEach(List.of("a", "b"), command));
            hosts.start("b", "a");
            hosts.count(2);
        }
    }
}
