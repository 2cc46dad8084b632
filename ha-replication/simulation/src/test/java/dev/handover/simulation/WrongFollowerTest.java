package dev.handover.simulation;

import static dev.handover.simulation.Bank.LARGE;
import static dev.handover.simulation.Bank.SMALL;
import static dev.handover.simulation.Bank.Trait.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Role;
import dev.handover.Tier;
import dev.handover.simulation.Bank.Pod;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A replica that cannot replay a command is the only member besides a leader that fails or stops (O4, O5). */
@Tag(Tier.SLOW)
class WrongFollowerTest {
    @ParameterizedTest
    @EnumSource
    void shouldServeAgainAfterAPauseOfTheLeader(Store store) {
        try (Bank bank = new Bank(1, store)) {
            Pod leader = bank.start("a", "1").ready();
            Pod wrong = joinWithAWrongState(bank, leader);

            leader.process.pause();
            bank.simulator.sleep(Duration.ofMillis(1200));
            leader.process.resume();

            long resumed = bank.simulator.nowNanos();
            assertThat(leader.book(SMALL)).isTrue();
            assertThat(Duration.ofNanos(bank.simulator.nowNanos() - resumed)).isLessThan(Duration.ofSeconds(3));
            wrong.stopsItself("rejects the command at index");
            leader.hasEverything();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"VOTERS", "DATABASE"})
    void shouldLetAKilledLeaderReturnWithItsDisk(Store store) {
        try (Bank bank = new Bank(1, store)) {
            Pod leader = bank.start("a", "1").ready();
            Pod wrong = joinWithAWrongState(bank, leader);

            leader.process.kill();
            wrong.stopsItself("rejects the command at index");

            bank.start("a", "1").ready().hasEverything();
        }
    }

    /** The follower reaches the command only after its proposal. If the store stalls, it is then still a candidate. */
    @ParameterizedTest
    @CsvSource({"VOTERS, 0, LEADER", "DATABASE, 0, LEADER", "VOTERS, 2400, CANDIDATE", "DATABASE, 2400, CANDIDATE"})
    void shouldGiveTheLeadershipBackAfterASlowReplay(Store store, int stallMillis, Role role) {
        try (Bank bank = new Bank(1, store)) {
            Pod leader = bank.start("a", "1").ready();
            for (int left = 20; left > 0; left--) {
                leader.book(SMALL);
            }
            Pod wrong = joinWithAWrongState(bank, leader, Duration.ofMillis(100));

            leader.process.pause();
            bank.stallStore(Duration.ofMillis(stallMillis));
            bank.await("b reaches the command", () -> wrong.account.total == 20 * SMALL);
            assertThat(wrong.log.status().role()).isEqualTo(role);
            bank.simulator.sleep(Duration.ofSeconds(1));
            leader.process.resume();

            wrong.stopsItself("rejects the command at index");
            leader.hasEverything();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"VOTERS", "DATABASE"})
    void shouldPassTheLastCopyOnWhenItIsRestarted(Store store) {
        try (Bank bank = new Bank(1, store)) {
            Pod leader = bank.start("a", "1").ready();
            Pod follower = bank.start("b", "1").ready();
            leader.book(LARGE);
            leader.trickle(1);
            leader.stop();
            follower.trickle(1);
            follower.stop();
            long begun = bank.simulator.nowNanos();
            Pod wrong = bank.start("b", "2", LIMIT).neverReady("rejects the command at index");
            assertThat(Duration.ofNanos(bank.simulator.nowNanos() - begun))
                    .as("the wait for a successor that does not come")
                    .isLessThan(Duration.ofSeconds(3));
            Pod good = bank.launch("a", "1", Set.of());
            bank.simulator.sleep(Duration.ofSeconds(5));

            wrong.restart("2", LIMIT).neverReady("rejects the command at index");

            bank.await("a is ready", good::isReady);
            good.hasEverything();
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldTakeOverAfterASnapshotHasReplacedTheWrongState(Store store) {
        try (Bank bank = new Bank(1, store)) {
            Pod leader = bank.start("a", "1").ready();
            Pod follower = joinWithAWrongState(bank, leader);
            leader.snapshot();
            bank.await("b is ready", follower::isReady);

            leader.process.kill();

            follower.hasEverything();
            assertThat(follower.log.status().role()).isEqualTo(Role.LEADER);
        }
    }

    private static Pod joinWithAWrongState(Bank bank, Pod leader) {
        return joinWithAWrongState(bank, leader, Duration.ZERO);
    }

    private static Pod joinWithAWrongState(Bank bank, Pod leader, Duration timePerCommand) {
        leader.book(LARGE);
        leader.trickle(1);
        Pod pod = bank.launch("b", "2", Set.of(LIMIT));
        pod.account.blocksNanos = timePerCommand.toNanos();
        bank.await("b is in sync", () -> pod.log != null && pod.log.status().role() == Role.FOLLOWER);
        assertThat(pod.isReady()).isFalse();
        return pod;
    }
}
