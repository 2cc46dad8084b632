package dev.handover.compatibility;

import static dev.handover.compatibility.StoredSites.ALL;
import static dev.handover.compatibility.StoredSites.DELIVERED;
import static dev.handover.compatibility.StoredSites.FIRST;
import static dev.handover.compatibility.StoredSites.SECOND;
import static dev.handover.compatibility.StoredSites.WRITTEN;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.Tier;
import dev.handover.replication.storage.internal.OldPeersFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Voters, shared state, outboxes and second sites of a release: their files open whole, and their nodes can be
 * upgraded.
 */
@Timeout(240)
@Tag(Release.EACH)
class StoredSitesTest {

    @TempDir
    Path directory;

    @ParameterizedTest
    @MethodSource("dev.handover.compatibility.Release#withVoters")
    @Tag(Tier.SYSTEM)
    void shouldOpenWhatTheReleaseHasStored(Release release) throws Exception {
        SparseArchive.unpack(release.file("stored-sites.zip"), directory);
        String[] promised =
                Files.readString(directory.resolve(StoredSites.PROMISED)).split(" ");

        try (StoredSites sites = new StoredSites(directory)) {
            sites.startAll(SiteNode::new);

            sites.awaitState(SECOND, "LEADS");
            sites.awaitState(FIRST, "FOLLOWS");
            sites.write("b1", WRITTEN, WRITTEN + 1);
            assertAllHave(sites, WRITTEN + 1);
            assertThat(sites.node("b1").nextToken()).isGreaterThan(Long.parseLong(promised[0]));
            Await.until("a permit", sites.node("b1")::takePermit);
            SortedMap<Long, Integer> delivered = sites.deliver(SECOND);
            assertThat(delivered.values()).containsExactlyElementsOf(numbers(DELIVERED, WRITTEN + 1));
            assertThat(delivered.firstKey()).isGreaterThan(Long.parseLong(promised[1]));
        }
        try (Stream<Path> files = Files.walk(directory)) {
            assertThat(files.map(file -> file.getFileName().toString()))
                    .as("files that were set aside")
                    .noneMatch(name -> name.contains("damaged") || name.startsWith("left-"));
        }
    }

    @Test
    @Tag(Tier.OLD_RELEASES)
    void shouldLoseNothingInARollingUpgradeOfBothSitesAndOnTheWayBack() throws Exception {
        try (ReleasedLibraries released = new ReleasedLibraries();
                StoredSites sites = new StoredSites(directory)) {
            sites.startAll(released::startOnSite);
            int written = 0;
            long token = 0;

            for (String upgraded : ALL) { // the following site first, as the manual says
                Files.deleteIfExists(OldPeersFile.in(directory.resolve(upgraded))); // as after maxFeatureLevel there
                sites.restart(upgraded, SiteNode::withWayBack);
                assertThat(sites.answersStrangers(upgraded)).as(upgraded).isFalse();
                for (String name : FIRST) {
                    sites.node(name).write(written++);
                    long next = sites.node(name).nextToken();
                    assertThat(next).isGreaterThan(token);
                    token = next;
                }
                assertAllHave(sites, written);
                sites.node(upgraded).snapshot();
                assertThat(sites.status(FIRST)).containsPattern("a3.*(LEADER|FOLLOWER)");
            }
            for (String back : ALL) {
                sites.restart(back, released::startOnSite);
                assertThat(sites.answersStrangers(back)).as(back).isFalse();
                sites.node("a1").write(written++);
            }
            sites.restart("b1", SiteNode::new);
            sites.switchSites(FIRST, SECOND);
            sites.node("b1").write(written++);

            assertAllHave(sites, written);
            assertThat(sites.node("b1").nextToken()).isGreaterThan(token);
            assertThat(sites.deliver(SECOND).values()).containsExactlyElementsOf(numbers(0, written));
        }
    }

    private static void assertAllHave(StoredSites sites, int written) throws Exception {
        Map<String, String> entries = numbers(0, written).stream()
                .collect(Collectors.toMap(number -> "key " + number, number -> "value " + number));
        for (String name : ALL) {
            SiteInstance node = sites.node(name);
            assertThat(node.map("lasting")).as(name).isEqualTo(entries);
            assertThat(node.map("expiring")).as(name).isEqualTo(entries);
            assertThat(node.count()).as(name).isEqualTo(written);
            assertThat(node.applied()).as(name).isEqualTo(numbers(0, written));
        }
    }

    private static List<Integer> numbers(int from, int to) {
        return IntStream.range(from, to).boxed().toList();
    }
}
