package dev.handover.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.NodeId;
import dev.handover.ProjectFiles;
import dev.handover.Repetitions;
import dev.handover.Tier;
import dev.handover.replication.internal.settings.Guarantees.Writes;
import dev.handover.replication.internal.settings.Topology;
import dev.handover.replication.internal.settings.Topology.Reads;
import dev.handover.replication.protocol.internal.SpareSetting.Wish;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Every combination that {@link Topology} allows is in the manual, and keeps the promises in a simulated world. */
class TopologiesTest {

    private static List<Topology> allowed() {
        List<Topology> all = new ArrayList<>();
        for (Topology.Store store : Topology.Store.values()) {
            for (Reads reads : Reads.values()) {
                for (int flags = 0; flags < 16; flags++) {
                    resolve(store, reads, flags)
                            .filter(one -> !all.contains(one))
                            .ifPresent(all::add);
                }
            }
        }
        return all;
    }

    private static Optional<Topology> resolve(Topology.Store store, Reads reads, int flags) {
        Topology.Settings settings = new Topology.Settings();
        settings.disposable = (flags & 1) != 0;
        settings.spare = (flags & 2) != 0 ? 1 : 0;
        settings.replicas = (flags & 4) != 0 ? 3 : null;
        settings.otherSite = (flags & 8) != 0
                ? new TreeMap<>(Map.of(NodeId.of("x"), InetSocketAddress.createUnresolved("x", 1)))
                : null;
        settings.readLease = reads == Reads.ROUND_TRIP ? Duration.ZERO : Duration.ofMillis(500);
        settings.followerLeases = reads == Reads.FOLLOWER_LEASES;
        try {
            return Optional.of(settings.resolve(store, settings.disposable));
        } catch (IllegalArgumentException refusal) {
            assertThat(refusal).as("names a remedy").hasMessageMatching("(?s).*(remove|call).*");
            return Optional.empty();
        }
    }

    /** ZooKeeper is not simulated, and disposable nodes have a test of their own. */
    static List<Topology> simulated() {
        return allowed().stream()
                .filter(topology -> topology.store() != Topology.Store.EXTERNAL && topology instanceof Topology.Durable)
                .toList();
    }

    @ParameterizedTest
    @MethodSource("simulated")
    @Tag(Tier.SYSTEM)
    @Tag(Tier.EXTENDED)
    void shouldKeepThePromises(Topology topology) {
        long number = simulated().indexOf(topology) + 1;
        Store store = topology.store() == Topology.Store.VOTERS ? Store.VOTERS : Store.DATABASE;
        long seed = store == Store.VOTERS ? number : -4 * number;
        Procedure procedure = topology.otherSite() == null ? new Procedures.NoProcedure() : new SiteSwitch();
        World world = new World(seed, procedure, plan -> plan.with(topology));

        assertThat(world.store).isEqualTo(store);
        Runs.Result result = Runs.run(seed, world);
        assertThat(result.failure())
                .as(() -> topology + ", see " + result.write())
                .isNull();
    }

    static Stream<Arguments> guarantees() {
        return allowed().stream()
                .filter(one -> one instanceof Topology.Disposable && one.keepsState())
                .flatMap(topology -> Stream.of(Writes.values())
                        .filter(writes -> writes == Writes.TWO_PLACES || writes == Writes.DATABASE)
                        // Outside the long tier, each kind of reads has one place.
                        .filter(writes -> Boolean.getBoolean("handover.test.long")
                                || writes.ordinal() % 2 == topology.reads().ordinal() % 2)
                        .map(writes -> Arguments.of(topology, writes)));
    }

    @ParameterizedTest
    @MethodSource("guarantees")
    @Tag(Repetitions.TAG)
    @Tag(Tier.SYSTEM)
    void shouldKeepEachGuaranteeOfDisposableNodes(Topology topology, Writes writes) {
        long seed = -4L * (Writes.values().length * topology.reads().ordinal() + writes.ordinal()) - 1;
        World world = new World(seed, new GivenGuarantees(writes), plan -> plan.with(topology));

        Runs.Result result = Runs.run(seed, world);

        assertThat(result.failure())
                .as(() -> writes + ", " + topology + ", see " + result.write())
                .isNull();
    }

    /** Kills members of a world whose groups keep their writes in this place. */
    private record GivenGuarantees(Writes writes) implements Procedure {
        @Override
        public void prepare(World world) {
            world.platform.writing =
                    writes == Writes.DATABASE ? Platform.Writing.DEFAULT : Platform.Writing.FROM_MEMORY;
        }

        @Override
        public void run(World world) {
            (writes == Writes.DATABASE ? new WrittenThrough() : new KilledMembers()).run(world);
        }
    }

    @Test
    void shouldBeListedInTheManual() throws IOException {
        String table =
                """
                | configuration store | instances | `spare` 1 | standbys | read leases | leases on followers | second site |
                |---|---|---|---|---|---|---|
                """
                        + row("database", Topology.Store.DATABASE, true)
                        + row("database", Topology.Store.DATABASE, false)
                        + row("voters", Topology.Store.VOTERS, true)
                        + row("voters", Topology.Store.VOTERS, false)
                        + row("ZooKeeper", Topology.Store.EXTERNAL, true)
                        + row("ZooKeeper", Topology.Store.EXTERNAL, false);

        assertThat(ProjectFiles.page("operations/fixed-hosts.md")).contains("\n" + table + "\n");
    }

    private static String row(String name, Topology.Store store, boolean disposable) {
        List<Topology> all = allowed().stream()
                .filter(one -> one.store() == store && one instanceof Topology.Disposable == disposable)
                .toList();
        List<Topology> twoSites =
                all.stream().filter(one -> one.otherSite() != null).toList();
        Predicate<Topology> followerLeases = one -> one.reads() == Reads.FOLLOWER_LEASES;
        List<String> cells = List.of(
                name,
                !disposable
                        ? "with disks"
                        : all.stream().allMatch(Topology::keepsState) ? "disposable" : "disposable, without data",
                cell(all, one -> one.copies().spare() == Wish.ALWAYS),
                cell(all, one -> one.copies().hasStandbys()),
                cell(all, one -> one.reads() == Reads.LEADER_LEASE),
                twoSites.isEmpty() || twoSites.stream().anyMatch(followerLeases)
                        ? cell(all, followerLeases)
                        : "with one site",
                cell(all, twoSites::contains));
        return all.isEmpty() ? "" : "| " + String.join(" | ", cells) + " |\n";
    }

    private static String cell(List<Topology> all, Predicate<Topology> feature) {
        return all.stream().allMatch(feature) ? "always" : all.stream().anyMatch(feature) ? "yes" : "no";
    }
}
