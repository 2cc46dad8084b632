package dev.handover.simulation;

import static dev.handover.simulation.Bank.LARGE;
import static dev.handover.simulation.Bank.SMALL;
import static dev.handover.simulation.Bank.Trait.ACCEPTS;
import static dev.handover.simulation.Bank.Trait.BULKY_STATE;
import static dev.handover.simulation.Bank.Trait.DECLARED;
import static dev.handover.simulation.Bank.Trait.FEE;
import static dev.handover.simulation.Bank.Trait.LIMIT;
import static dev.handover.simulation.Bank.Trait.LIMIT_BY_COMMAND;
import static dev.handover.simulation.Bank.Trait.LOSSY_RESTORE;
import static dev.handover.simulation.Bank.Trait.NEW_ANSWER;
import static dev.handover.simulation.Bank.Trait.NEW_FORMAT;
import static dev.handover.simulation.Bank.Trait.RANDOM;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Role;
import dev.handover.event.HaEvent;
import dev.handover.event.HaEvent.SwitchStep;
import dev.handover.internal.BuildIdentity;
import dev.handover.simulation.Bank.Pod;
import dev.handover.takeover.bluegreen.SwitchPlan;
import dev.handover.takeover.bluegreen.SwitchResult;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Releases of a state machine in which a certain thing must happen, such as a roll-back or a report. A seed chooses the
 * story and the store. {@link ServiceLife} generates the sequences between them.
 */
enum ReleaseStory {
    /** The new release would also take snapshots of what it replays. */
    ROLLING_RELEASE_REJECTS_OLD_COMMANDS {
        @Override
        void play(Bank bank) {
            List<Pod> pods = three(bank);
            pods.get(0).book(LARGE);
            for (int i = 0; i < 30; i++) {
                pods.get(0).book(SMALL);
            }
            bank.settings = builder -> builder.snapshotBytes(1024);
            Pod bad = pods.get(2).restart("2", LIMIT).neverReady("rejects the command at index");
            pods.get(0).book(LARGE);
            bad.restart("1").ready().hasEverything();
        }
    },
    /** Two of three have the new release, and one of them leads. */
    OLD_RELEASE_FOLLOWS_A_STRICTER_LEADER {
        @Override
        void play(Bank bank) {
            List<Pod> pods = three(bank);
            Pod old = pods.get(0);
            Pod b = pods.get(1).restart("2", LIMIT).ready();
            Pod c = pods.get(2).restart("2", LIMIT).ready();
            c.takeOverFrom(old);
            c.trickle(1);
            assertThat(c.book(LARGE)).isFalse();
            List.of(old, b, c).forEach(Pod::hasEverything);
            assertThat(bank.hasFoundADifference()).isFalse();
            old.takeOverFrom(c);
            assertThat(old.book(LARGE)).isTrue();
            b.stopsItself("take a snapshot on the leader");
            c.stopsItself("take a snapshot on the leader");
            old.hasEverything();
        }
    },
    OLD_RELEASE_RETURNS_AFTER_A_SNAPSHOT {
        @Override
        void play(Bank bank) {
            Pod old = bank.start("a", "1", LIMIT).ready();
            Pod next = bank.start("b", "2").ready();
            next.takeOverFrom(old);
            assertThat(next.book(LARGE)).isTrue();
            old.stopsItself("rejects the command at index");
            old = old.restart("1", LIMIT).neverReady("take a snapshot on the leader");
            next.hasEverything();
            next.snapshot();
            next.trickle(1);
            old.restart("1", LIMIT).ready().hasEverything();
            assertThat(bank.hasFoundADifference())
                    .as("an alarm that would outlast the remedy")
                    .isFalse();
        }
    },
    OPERATOR_ACCEPTS_THE_CORRECTED_RELEASE {
        @Override
        void play(Bank bank) {
            Pod faulty = bank.start("a", "2").ready();
            faulty.book(LARGE);
            Pod corrected = bank.start("b", "3", LIMIT).neverReady("accept-difference-from=" + BuildIdentity.current());
            corrected.stopsItself("acknowledged commands that this replica rejects are lost");
            corrected = corrected.restart("3", LIMIT, ACCEPTS).ready();
            corrected.takeOverFrom(faulty);
            corrected.trickle(2);
            faulty.hasEverything();
            assertThat(corrected.total()).isEqualTo(bank.acknowledged - LARGE);
            assertThat(bank.transcript.lines())
                    .filteredOn(line -> line.contains("Both serve their own states"))
                    .hasSizeBetween(1, 3);
            assertThat(corrected.log.status().snapshots().index()).isZero();
            faulty.stop();
            corrected.trickle(1);
            assertThat(corrected.restart("3", LIMIT).ready().total()).isEqualTo(bank.acknowledged - LARGE);
        }
    },
    ROLLING_RELEASES_BY_THE_GUIDE {
        @Override
        void play(Bank bank) {
            List<Pod> pods = three(bank);
            for (int i = 0; i < pods.size(); i++) {
                pods.get(i).snapshot();
                pods.get(i).book(LARGE);
                pods.set(
                        i,
                        pods.get(i)
                                .restart("2", LIMIT_BY_COMMAND, NEW_ANSWER, DECLARED)
                                .ready());
                pods.get(i).trickle(1);
            }
            pods.get(0).book(0);
            assertThat(pods.get(0).book(LARGE)).isFalse();
            pods.get(0).trickle(1);
            pods.forEach(Pod::hasEverything);
            assertThat(bank.hasFoundADifference()).isFalse();
        }
    },
    IDLE_COLOUR_REJECTS_OLD_COMMANDS {
        @Override
        void play(Bank bank) {
            Pod blue = bank.start("blue", "1").ready();
            blue.book(LARGE);
            bank.start("green", "2", LIMIT)
                    .neverReady("rejects the command at index")
                    .stop();
            blue.restart("1").ready().hasEverything();
        }
    },
    GREEN_ACCEPTS_WHAT_BLUE_CANNOT {
        @Override
        void play(Bank bank) {
            Pod blue = bank.start("blue", "1", LIMIT).ready();
            Pod green = bank.start("green", "2").ready();
            CompletableFuture<SwitchResult> result = bake(bank, green);
            assertThat(green.book(LARGE)).isTrue();
            blue.stopsItself("rejects the command at index");
            green.trickle(6); // longer than the bake time
            blue = blue.restart("1", LIMIT).ready();
            assertThat(bank.ended(result).join().outcome()).isEqualTo(SwitchStep.ROLLED_BACK);
            assertThat(result.join().reason()).contains("cannot apply a command of group bank");
            assertThat(blue.log.status().role()).isEqualTo(Role.LEADER);
            blue.hasEverything();
        }
    },
    WANTED_COLOUR_RETURNS_TO_A_LAXER_STAND_IN {
        @Override
        void play(Bank bank) {
            Pod blue = bank.start("blue", "1", LIMIT).ready();
            Pod green = bank.start("green", "2").ready();
            blue.stop();
            assertThat(green.book(LARGE)).isTrue();
            bank.start("blue", "1", LIMIT).ready().hasEverything();
            green.hasEverything();
        }
    },
    SWITCH_NAMES_A_NEW_ANSWER {
        @Override
        void play(Bank bank) {
            Pod blue = bank.start("blue", "1").ready();
            blue.trickle(1);
            Pod green = bank.start("green", "2", NEW_ANSWER).ready();
            SwitchResult result = bank.ended(bake(bank, blue)).join();
            assertThat(result.outcome()).isEqualTo(SwitchStep.COMMITTED);
            assertThat(result.reason()).contains("the answers of releases", "differ in group bank");
            assertThat(bank.hasFoundADifference()).isTrue();
            blue.hasEverything();
            green.hasEverything();
        }
    },
    /** The table is still compacted, with the snapshot of blue. */
    IDLE_COLOUR_WRITES_UNREADABLE_SNAPSHOTS {
        @Override
        void play(Bank bank) {
            Pod blue = bank.start("blue", "1").ready();
            Pod green = bank.start("green", "2", NEW_FORMAT).ready();
            blue.trickle(1);
            long index = blue.snapshot();
            blue.trickle(1);
            green.snapshot();
            if (blue.node.isDisposable()) {
                trickleUntilCompaction(bank, blue);
                assertThat(archivedSnapshots(bank)).containsExactly(index);
            }
            green.stop();
            blue.restart("1").ready().hasEverything();
        }
    },
    /** A pause takes blue out of the in-sync set, so that green uploads. */
    STAND_IN_ARCHIVES_ONLY_WHEN_IT_IS_ALONE {
        @Override
        void play(Bank bank) {
            Pod blue = bank.start("blue", "1").ready();
            Pod green = bank.start("green", "2").ready();
            green.trickle(1);
            long index = green.snapshot();
            blue.process.pause();
            green.trickle(4);
            blue.process.resume();
            assertThat(archivedSnapshots(bank)).isEmpty();
            green.trickle(2);
            blue.stop();
            if (green.node.isDisposable()) {
                trickleUntilCompaction(bank, green);
                assertThat(archivedSnapshots(bank)).containsExactly(index);
            }
            green.hasEverything();
        }
    },
    /** No command follows the snapshot. A disposable instance gets the log instead. */
    RESTORE_LOSES_STATE {
        @Override
        void play(Bank bank) {
            List<Pod> pods = three(bank, LOSSY_RESTORE);
            pods.forEach(Pod::snapshot);
            Pod again = pods.get(0).restart("1", LOSSY_RESTORE);
            if (!again.node.isDisposable()) {
                again.neverReady("snapshot and restore");
            }
            pods.get(1).trickle(1);
            pods.subList(1, 3).forEach(Pod::hasEverything);
        }
    },
    LEADER_HAS_ANOTHER_SETTING {
        @Override
        void play(Bank bank) {
            Pod odd = bank.start("a", "1", FEE).ready();
            Pod b = bank.start("b", "1").ready();
            bank.start("c", "1").ready();
            b.book(LARGE);
            b.trickle(2);
            odd.stopsItself("which agree and run the same release");
            b.hasEverything();
        }
    },
    TWO_REPLICAS_DIFFER {
        @Override
        void play(Bank bank) {
            Pod a = bank.start("a", "1").ready();
            a.book(LARGE);
            Pod b = bank.start("b", "1", FEE).ready();
            b.trickle(2);
            assertThat(bank.hasFoundADifference()).isTrue();
            assertThat(b.total()).isEqualTo(a.total() + 1);
        }
    },
    ALL_REPLICAS_DIFFER {
        @Override
        void play(Bank bank) {
            List<Pod> pods = three(bank, RANDOM);
            pods.get(2).restart("1", RANDOM).ready().trickle(2);
            assertThat(bank.hasFoundADifference()).isTrue();
            pods.subList(0, 2).forEach(Pod::hasEverything);
        }
    },
    /**
     * The leader is so slow that the follower does not wait for the record, and takes a snapshot of its own outcome.
     */
    FOLLOWER_WITH_A_LAXER_SETTING_IS_HEALED_BY_ITS_RESTART {
        @Override
        void play(Bank bank) {
            Pod leader = bank.start("a", "1", LIMIT).ready();
            Pod lax = bank.start("b", "1").ready();
            assertThat(leader.book(LARGE)).isFalse();
            lax.hasEverything();
            leader.account.blocksNanos = Duration.ofMillis(400).toNanos();
            CompletableFuture<byte[]> answer = leader.log.submit(new byte[] {LARGE});
            bank.await("the follower applies it", () -> lax.account.total == LARGE);
            leader.account.blocksNanos = 0;
            CompletableFuture<Long> read = lax.read();
            assertThat(bank.ended(lax.log.snapshot())).isCompletedExceptionally();
            assertThat(bank.ended(read)).isCompletedExceptionally();
            assertThat(answer).isCompletedExceptionally();
            lax.stopsItself("rejects the command at index").restart("1").ready().hasEverything();
        }
    },
    COPIES_OF_A_FAULTY_SNAPSHOT_DO_NOT_OUTVOTE_THE_ORIGINAL {
        @Override
        void play(Bank bank) {
            List<Pod> pods = three(bank, LOSSY_RESTORE);
            pods.forEach(Pod::snapshot);
            pods.get(2).stop();
            pods.get(1).restart("1", LOSSY_RESTORE).ready();
            bank.start("c", "1", LOSSY_RESTORE).ready().trickle(2);
            pods.get(0).hasEverything();
        }
    },
    FIRST_COLOUR_REJECTS_OLD_COMMANDS {
        @Override
        void play(Bank bank) {
            Pod old = bank.start("a", "1").ready();
            old.book(LARGE);
            bank.start("blue", "2", LIMIT).neverReady("rejects the command at index");
            old.trickle(3);
            old.hasEverything();
        }
    },
    /** The second snapshot follows too little log to be archived for its size. */
    STRICTER_RELEASE_STARTS_ALONE {
        @Override
        void play(Bank bank) {
            Pod pod = bank.start("a", "1", BULKY_STATE).ready();
            pod.trickle(1);
            pod.snapshot();
            pod.trickle(2);
            pod.book(LARGE);
            pod = pod.restart("2", LIMIT).neverReady("first run release 1@");
            pod = pod.restart("1", BULKY_STATE).ready();
            pod.hasEverything();
            pod.snapshot();
            pod.restart("2", LIMIT).ready().hasEverything();
        }
    },
    RELEASE_WITH_OTHER_ANSWERS_STARTS_ALONE {
        @Override
        void play(Bank bank) {
            Pod pod = bank.start("a", "1").ready();
            pod.trickle(1);
            pod = pod.restart("2", NEW_ANSWER, DECLARED).ready();
            assertThat(bank.hasFoundADifference()).isFalse();
            pod.restart("2", NEW_ANSWER).ready().hasEverything();
            assertThat(bank.hasFoundADifference()).isTrue();
        }
    },
    STOPPING_LEADER_PREFERS_ITS_BUILD {
        @Override
        void play(Bank bank) {
            Pod leader = bank.start("a", "1").ready();
            bank.start("b", "2").ready();
            Pod heir = bank.start("c", "1").ready();
            bank.start("d", "2").ready();
            leader.trickle(1);
            leader.stop();
            assertThat(heir.log.status().role()).isEqualTo(Role.LEADER);
        }
    },
    /** The successor would otherwise accept a command that the old leader has rejected, which would stop that one. */
    TRANSFER_RECORDS_THE_LAST_COMMANDS_FIRST {
        @Override
        void play(Bank bank) {
            Pod strict = bank.start("a", "2", LIMIT).ready();
            Pod lax = bank.start("b", "1").ready();
            strict.trickle(1);
            strict.account.blocksNanos = Duration.ofMillis(50).toNanos();
            CompletableFuture<byte[]> answer = strict.log.submit(new byte[] {LARGE});
            bank.simulator.sleep(Duration.ofMillis(30));
            bank.ended(strict.log.transferTo(lax.node.id()));

            assertThat(bank.ended(answer)).isCompletedExceptionally();
            lax.hasEverything();
            strict.hasEverything();
        }
    },
    TRANSFER_SERVES_BESIDE_A_SLOW_STORE {
        @Override
        void play(Bank bank) {
            Pod a = bank.start("a", "1").ready();
            Pod b = bank.start("b", "2").ready();
            a.trickle(1);
            CompletableFuture<?> transfer = transferWithSlowVoters(bank, a, b);
            while (!transfer.isDone()) {
                long begun = bank.simulator.nowNanos();
                a.book(SMALL);
                assertThat(Duration.ofNanos(bank.simulator.nowNanos() - begun)).isLessThan(Duration.ofMillis(600));
            }
            b.hasEverything();
        }
    },
    /** The follower waits for a record that the blocked leader cannot write. */
    OTHER_BUILD_REPLACES_A_BLOCKED_LEADER {
        @Override
        void play(Bank bank) {
            Pod leader = bank.start("a", "1").ready();
            Pod other = bank.start("b", "2").ready();
            other.trickle(1);
            leader.account.blocksNanos = Duration.ofMinutes(1).toNanos();
            long begun = bank.simulator.nowNanos();
            assertThat(other.book(SMALL)).isTrue();
            assertThat(Duration.ofNanos(bank.simulator.nowNanos() - begun)).isLessThan(Duration.ofSeconds(2));
            other.hasEverything();
        }
    },
    IDLE_GROUP_WRITES_NO_RECORDS {
        @Override
        void play(Bank bank) {
            Pod leader = bank.start("a", "1").ready();
            bank.start("b", "2").ready().trickle(1);
            bank.simulator.sleep(Duration.ofMillis(250));
            long index = leader.log.status().lastIndex();
            bank.simulator.sleep(Duration.ofSeconds(10));
            assertThat(leader.log.status().lastIndex()).isEqualTo(index);
        }
    },
    STOPPING_NODES_HAVE_NO_VOTE {
        @Override
        void play(Bank bank) {
            List<Pod> pods = three(bank);
            Pod staying = pods.get(2).restart("1", FEE).ready();
            pods.subList(0, 2).forEach(pod -> pod.beginStop(Duration.ofSeconds(5)));
            staying.trickle(1);
            staying.book(LARGE);
            staying.trickle(6);
            assertThat(staying.total()).isEqualTo(bank.acknowledged + 1);
        }
    },
    /** With disks, the replay of the old release ends at the unreadable snapshot, before the record. */
    OLD_RELEASE_REPLAYS_FROM_AN_EARLIER_SNAPSHOT {
        @Override
        void play(Bank bank) {
            Pod pod = bank.start("a", "1").ready();
            pod.trickle(1);
            pod.snapshot();
            pod = pod.restart("2", LIMIT, NEW_FORMAT).ready();
            pod.account.blocksNanos = Duration.ofMillis(100).toNanos();
            CompletableFuture<byte[]> answer = pod.log.submit(new byte[] {LARGE});
            bank.simulator.sleep(Duration.ofMillis(50));
            if (!pod.node.isDisposable()) {
                pod.snapshot(); // it begins between the command and its record
            }
            assertThat(bank.ended(answer)).isCompletedExceptionally();
            pod.restart("1").ready().hasEverything();
        }
    },
    /** The successor knows only from its snapshot that the leader has recorded outcomes. */
    SUCCESSOR_RECORDS_THE_LAST_COMMANDS {
        @Override
        void play(Bank bank) {
            bank.settings = builder -> builder.snapshotMarginEntries(0);
            Pod leader = bank.start("a", "1").ready();
            for (int left = 2; left > 0; left--) {
                leader.trickle(1);
                bank.simulator.sleep(Duration.ofSeconds(1));
                leader.snapshot();
            }
            Pod successor = bank.start("b", "1").ready();
            leader.account.blocksNanos = Duration.ofSeconds(1).toNanos();
            CompletableFuture<byte[]> unused = leader.log.submit(new byte[] {LARGE});
            bank.simulator.sleep(Duration.ofMillis(100)); // it is committed, and has no record
            leader.process.kill();
            bank.acknowledged += LARGE;
            bank.await("b leads", () -> successor.log.status().role() == Role.LEADER);
            successor.hasEverything();
            successor.restart("2", LIMIT).neverReady("rejects the command at index");
        }
    },
    /** Only the last instance can upload, and it has never seen a snapshot of the old build. */
    SNAPSHOT_OF_ANOTHER_BUILD_IS_PASSED_ON {
        @Override
        void play(Bank bank) {
            Pod old = withALargeAmountAfterTheArchivedSnapshot(bank);
            Pod first = bank.start("b", "2", LIMIT, BULKY_STATE).ready();
            first.takeOverFrom(old);
            first.trickle(5);
            Pod second = bank.start("c", "2", LIMIT, BULKY_STATE).ready();
            first.stop();
            old.stop();
            second.restart("2", LIMIT, BULKY_STATE).ready().hasEverything();
        }
    };

    /** This many consecutive seeds play each story on each store. */
    static final int ROUND = values().length * 3;

    abstract void play(Bank bank);

    static ReleaseStory of(long seed) {
        return values()[Math.floorMod(seed - 1, values().length)];
    }

    /** Returns an empty text if the seed passes. */
    static String failureOf(long seed) {
        Store store = List.of(Store.DISPOSABLE, Store.VOTERS, Store.DATABASE)
                .get(Math.floorMod(seed - 1, ROUND) / values().length);
        Bank bank = new Bank(seed, store);
        try (bank) {
            of(seed).play(bank);
            return "";
        } catch (RuntimeException | AssertionError e) {
            Path log = new Runs.Result(seed, e, 0, 0, 0, null, bank.transcript::lines).write();
            return "seed " + seed + ": " + of(seed) + " on " + store + ", see " + log + ": "
                    + e.toString().replaceAll("\\s+", " ");
        }
    }

    private static List<Pod> three(Bank bank, Bank.Trait... traits) {
        List<Pod> pods = new ArrayList<>();
        List.of("a", "b", "c")
                .forEach(name -> pods.add(bank.start(name, "1", traits).ready()));
        pods.get(0).trickle(1);
        return pods;
    }

    /** Returns a leader whose periodic snapshots follow too little log to be archived. */
    private static Pod withALargeAmountAfterTheArchivedSnapshot(Bank bank) {
        bank.settings =
                builder -> builder.snapshotInterval(Duration.ofSeconds(2)).snapshotMarginEntries(0);
        Pod leader = bank.start("a", "1", BULKY_STATE).ready();
        leader.trickle(1);
        leader.snapshot();
        leader.trickle(1);
        leader.book(LARGE);
        leader.trickle(5);
        return leader;
    }

    private static CompletableFuture<SwitchResult> bake(Bank bank, Pod pod) {
        bank.await(
                "green can be switched to",
                () -> bank.ended(pod.service.check("green")).join().isEmpty());
        var result = pod.service.switchTo(SwitchPlan.to("green").withBakeTime(Duration.ofSeconds(5)));
        bank.await("green bakes", () -> pod.service.status().step() == SwitchStep.BAKE);
        return result;
    }

    /** The voters answer after about a second. A database stays as quick as before. */
    private static CompletableFuture<?> transferWithSlowVoters(Bank bank, Pod leader, Pod target) {
        List.of("w1", "w2", "w3").forEach(voter -> bank.network.delay(leader.name, voter, Duration.ofMillis(200)));
        return leader.log.transferTo(target.node.id());
    }

    private static void trickleUntilCompaction(Bank bank, Pod pod) {
        for (int left = 10; left > 0 && archivedSnapshots(bank).isEmpty(); left--) {
            pod.trickle(20);
        }
    }

    private static List<Long> archivedSnapshots(Bank bank) {
        List<Long> indexes = new ArrayList<>();
        for (HaEvent event : bank.events) {
            if (event instanceof HaEvent.Archive archive && archive.step() == HaEvent.ArchiveStep.SNAPSHOT) {
                indexes.add(archive.index());
            }
        }
        return indexes;
    }
}
