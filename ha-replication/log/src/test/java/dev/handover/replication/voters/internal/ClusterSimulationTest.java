package dev.handover.replication.voters.internal;

import static dev.handover.replication.voters.internal.ClusterGate.Start.EMPTY;
import static dev.handover.replication.voters.internal.ClusterGate.Start.NEW_STORE;
import static dev.handover.replication.voters.internal.ClusterGate.Start.WITH_DATA;
import static dev.handover.replication.voters.internal.GateWorld.MILLI;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.NodeId;
import dev.handover.Repetitions;
import dev.handover.SeedRange;
import dev.handover.replication.register.internal.RegisterChange.Decision;
import dev.handover.replication.voters.internal.GateWorld.Host;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Which processes form a cluster (V14 to V17), in seeded simulations. */
@Tag(Repetitions.SAMPLED)
class ClusterSimulationTest {
    private static final String VOTERS = "a=h:1,b=h:2,c=h:3";

    private static void forEachSeed(Consumer<GateWorld> history) {
        SeedRange seeds = SeedRange.of("register.seeds", 2, 10, 300);
        for (long seed = seeds.first(); seed < seeds.first() + seeds.count(); seed++) {
            try {
                history.accept(new GateWorld(seed));
            } catch (RuntimeException | AssertionError e) {
                throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
            }
        }
    }

    private static int port(Host host) {
        return host.id.value().charAt(0) - 'a' + 1;
    }

    /** Starts the voters a, b and c and further nodes, which all read this content. */
    private static List<Host> cluster(GateWorld world, String content, String... others) {
        List<Host> all = Stream.concat(Stream.of("a", "b", "c"), Stream.of(others))
                .map(world::host)
                .toList();
        for (Host host : world.shuffled(all)) {
            host.start(port(host), VOTERS, EMPTY);
            world.run(world.below(300));
        }
        offer(world, all, content);
        assertThat(all).allSatisfy(host -> assertThat(host.seen).containsExactly(content));
        return all;
    }

    private static void offer(GateWorld world, List<Host> hosts, String content) {
        world.run(4000);
        hosts.stream().filter(host -> host.registers.isRunning()).forEach(host -> host.offer(content));
        world.run(2500);
    }

    @Test
    void shouldKeepTwoClustersApartThatShareIdsAndAnAddress() {
        forEachSeed(world -> {
            List<Host> production = cluster(world, "production", "d");
            VoterListOf before = new VoterListOf(production);
            int reused = (int) world.below(3);
            production.get(reused).stop();
            int[] ports = {11, 12, 13, 14};
            ports[reused] = reused + 1;
            String voters = "a=h:" + ports[0] + ",b=h:" + ports[1] + ",c=h:" + ports[2];
            List<Host> test = Stream.of("a", "b", "c", "e").map(world::host).toList();
            for (Host host : world.shuffled(test)) {
                host.start(ports[test.indexOf(host)], voters, EMPTY);
                host.offer("test");
                world.run(world.below(3000));
                Host restarted = production.get((int) world.below(4));
                if (restarted.registers.isRunning()) {
                    restarted.stop();
                    restarted.start(port(restarted), VOTERS, WITH_DATA).seen.clear();
                }
            }
            world.run(10_000);
            offer(world, test, "test");
            offer(world, production, "other");

            assertThat(test).allSatisfy(host -> assertThat(host.seen).containsExactly("test"));
            assertThat(production).allSatisfy(host -> assertThat(host.seen).containsExactly("production"));
            assertThat(production).noneMatch(host -> host.replaced);
            assertThat(new VoterListOf(production)).isEqualTo(before);
        });
    }

    /** The lists on the disks of some hosts. */
    private record VoterListOf(String lists) {
        VoterListOf(List<Host> hosts) {
            this(hosts.stream()
                    .map(host -> host.list() == null ? "none" : host.list().seats())
                    .toList()
                    .toString());
        }
    }

    /** The others do not find it at its old address, and close each connection before it has checked theirs. */
    @Test
    void shouldAdmitAVoterThatHasMovedAndLostItsDisk() {
        forEachSeed(world -> {
            Host c = cluster(world, "one").get(2);
            c.stop();
            c.registers.loseFile();
            c.seen.clear();
            c.checkNanos = 2000 * MILLI;
            c.start(13, "a=h:1,b=h:2,c=h:13", EMPTY);
            offer(world, List.of(c), "other");
            assertThat(c.seen).containsExactly("one");
        });
    }

    @Test
    void shouldNotJoinASingleVoterThatHasTheAddressOfOneOfItsOwn() {
        forEachSeed(world -> {
            List<Host> production = cluster(world, "production");
            production.forEach(Host::stop);
            Host stranger = world.host("c").start(3, "self", EMPTY);
            offer(world, List.of(stranger), "test");
            production.get(1).registers.loseFile();
            List<Host> empty = List.of(production.get(1), world.host("d"));
            empty.forEach(host -> host.start(port(host), VOTERS, EMPTY).seen.clear());
            offer(world, empty, "other");

            assertThat(stranger.seen).containsExactly("test");
            assertThat(empty).allSatisfy(host -> assertThat(host.seen).isEmpty());
        });
    }

    @Test
    void shouldFoundNoVotersWhileANodeHasTheHistoryOfEarlierOnes() {
        forEachSeed(world -> {
            List<Host> all = cluster(world, "old", "d");
            List<Host> voters = loseVoters(all);
            Host d = all.get(3);
            boolean restarted = world.below(2) == 0;
            if (restarted) {
                d.stop();
                d.start(4, VOTERS, WITH_DATA);
            }
            List<Host> order = world.shuffled(voters);
            ClusterGate.Start start = !restarted && world.below(2) == 0 ? NEW_STORE : EMPTY;
            order.get(0).start(port(order.get(0)), VOTERS, start);
            world.run(1000); // d finds only this one before the others run
            order.subList(1, 3).forEach(host -> host.start(port(host), VOTERS, start));
            world.run(4000);
            assertThat(voters).allSatisfy(host -> assertThat(host.list()).isNull());
            assertThat(order.get(0).findings.orphans()).containsExactly(d.id);

            d.stop();
            if (start == EMPTY) {
                world.run(4000);
                assertThat(voters).allSatisfy(host -> assertThat(host.list()).isNull());
                giveUpHistory(world, d, voters);
            }
            offer(world, voters, "new");
            assertThat(voters).allSatisfy(host -> assertThat(host.seen).containsExactly("new"));
        });
    }

    /** The node returns empty, or the voters are restarted without it. */
    private static void giveUpHistory(GateWorld world, Host orphan, List<Host> voters) {
        if (world.below(2) == 0) {
            orphan.start(port(orphan), VOTERS, EMPTY);
        } else {
            voters.forEach(Host::stop);
            voters.forEach(host -> host.start(port(host), VOTERS, EMPTY));
        }
    }

    private static List<Host> loseVoters(List<Host> all) {
        List<Host> voters = all.subList(0, 3);
        for (Host voter : voters) {
            voter.stop();
            voter.registers.loseFile();
            voter.seen.clear();
        }
        return voters;
    }

    @Test
    void shouldStopANodeWhoseVotersWereFoundedAgainWhileItWasCutOff() {
        forEachSeed(world -> {
            List<Host> all = cluster(world, "old", "d");
            Host d = all.get(3);
            d.isolated = true;
            List<Host> voters = loseVoters(all);
            voters.forEach(host -> host.start(port(host), VOTERS, EMPTY));
            offer(world, voters, "new");
            assertThat(d.replaced).isFalse();

            d.isolated = false;
            offer(world, all, "other");
            assertThat(d.replaced).isTrue();
            assertThat(d.seen).containsExactly("old");
        });
    }

    @Test
    void shouldUseAtMostOneOfSeveralStoresWhoseNodesGetACommonList() {
        forEachSeed(world -> {
            List<Host> all = Stream.of("a", "b", "c").map(world::host).toList();
            for (Host host : all) {
                offer(world, List.of(host.start(port(host), "self", EMPTY)), host.id.value());
                host.seen.clear();
            }
            if (world.below(2) == 0) {
                all.forEach(Host::stop);
            }
            Host emptied = world.below(2) == 0 ? all.get((int) world.below(3)) : null;
            for (Host host : world.shuffled(all)) {
                if (host.registers.isRunning()) {
                    host.stop();
                }
                if (host == emptied) {
                    host.registers.loseFile();
                }
                host.start(port(host), VOTERS, host == emptied ? EMPTY : WITH_DATA);
                world.run(world.below(2) * 1500);
            }
            offer(world, all, "other");
            assertThat(all.stream().flatMap(host -> host.seen.stream()).distinct())
                    .hasSizeLessThan(2);
            assertThat(all).anyMatch(host -> host.findings.objections().containsValue(VoterReasons.OTHER_CLUSTER));

            all.forEach(Host::stop); // the remedy: all but one start with empty directories
            Host kept = all.get(all.get(0) == emptied ? 1 : 0);
            for (Host host : world.shuffled(all)) {
                if (host != kept) {
                    host.registers.loseFile();
                }
                host.start(port(host), VOTERS, host == kept ? WITH_DATA : EMPTY)
                        .seen
                        .clear();
            }
            offer(world, all, "other");
            assertThat(all).allSatisfy(host -> assertThat(host.seen).containsExactly(kept.id.value()));
            assertThat(kept.list().seats()).hasSize(3);
        });
    }

    @Test
    void shouldServeAloneUntilTheNewVotersRun() {
        forEachSeed(world -> {
            Host a = world.host("a").start(1, "self", EMPTY);
            offer(world, List.of(a), "one");
            a.stop();
            String five = VOTERS + ",d=h:4,e=h:5";
            a.start(1, five, WITH_DATA).seen.clear();
            offer(world, List.of(a), "other");
            assertThat(a.seen).containsExactly("one");

            List<Host> added = Stream.of("b", "c", "d", "e").map(world::host).toList();
            world.shuffled(added).forEach(host -> host.start(port(host), five, EMPTY));
            offer(world, added, "other");
            assertThat(added).allSatisfy(host -> assertThat(host.seen).containsExactly("one"));
            assertThat(a.list().seats()).hasSize(5);
        });
    }

    @Test
    void shouldPassTheOnlyVoteToAnotherNode() {
        forEachSeed(world -> {
            Host a = world.host("a").start(1, "a=h:1", EMPTY);
            offer(world, List.of(a), "one");
            a.stop();
            a.start(1, "b=h:2", WITH_DATA);
            Host b = world.host("b").start(2, "b=h:2", WITH_DATA);
            offer(world, List.of(b), "other");
            assertThat(b.seen).containsExactly("one");
            assertThat(b.list().seat(NodeId.of("b"))).isPresent();
        });
    }

    /** A read that finds different ballots confirms the value, which must not make all watchers read again. */
    @Test
    void shouldComeToRestAfterAChangeAlthoughVotersAreSlowAndManyNodesWatch() {
        forEachSeed(world -> {
            List<Host> all = cluster(world, "one", "d", "e", "f", "g", "h");
            all.forEach(host -> host.watches = true);
            world.delayNanos = 100 * MILLI;
            world.syncNanos = 400 * MILLI;
            for (Host host : all.subList(0, 2)) {
                host.registers.change("r/watched", present -> Decision.store(new byte[1], true), end -> {});
            }
            world.run(10_000);
            int accepted = world.accepted;
            world.run(3000);
            assertThat(world.accepted).isEqualTo(accepted);
        });
    }
}
