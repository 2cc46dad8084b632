package dev.handover.simulation;

import static dev.handover.simulation.Bank.LARGE;
import static dev.handover.simulation.Bank.Trait.LIMIT;
import static java.time.Duration.ofMillis;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.CommandRejectedException;
import dev.handover.Tier;
import dev.handover.archive.internal.database.ArchiveTable;
import dev.handover.simulation.Bank.Pod;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A transfer or a stop begins while a command or its record waits for the database (O2). */
@Tag(Tier.SLOW)
class TransferWithWriteThroughTest {
    private final Bank bank = new Bank(1, Store.DISPOSABLE);

    @AfterEach
    void end() {
        bank.close();
    }

    /** After the longest stalls, the leader must also renew its lease within the limit of 3.5 s. */
    @ParameterizedTest
    @ValueSource(ints = {100, 700, 1500, 2100, 2500, 2800})
    void shouldKeepTheOutcomeOfThatCommandAfterAStall(int stallMillis) {
        Pod strict = leader();
        Pod lax = bank.start("b", "2").ready();
        strict.trickle(1);

        bank.stallStore(ofMillis(stallMillis));
        CompletableFuture<byte[]> answer = submitLargeAmount(strict);
        CompletableFuture<?> transfer = strict.log.transferTo(lax.node.id());

        assertThatThrownBy(bank.ended(answer)::join).hasCauseInstanceOf(CommandRejectedException.class);
        assertThat(bank.ended(transfer)).isCompleted();
        assertThat(lax.log.status().role().leads()).isTrue();
        lax.hasEverything();
    }

    @ParameterizedTest
    @CsvSource({"1, 700", "2, 3700"})
    void shouldTransferInTimeIfOnlyTheLeaderCannotWrite(String versionOfHeir, int limitMillis) {
        Pod leader = leader();
        Pod heir = bank.start("b", versionOfHeir, LIMIT).ready();
        leader.trickle(1);

        bank.database.lock(ArchiveTable.NAME, leader.process::equals);
        CompletableFuture<byte[]> unused = submitLargeAmount(leader);
        long begun = bank.simulator.nowNanos();
        leader.beginStop(Duration.ZERO);
        bank.await("the heir leads", () -> heir.log.status().role().leads());

        assertThat(Duration.ofNanos(bank.simulator.nowNanos() - begun)).isLessThan(ofMillis(limitMillis));
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 30})
    void shouldNotDelayTheHandOverOfALeaderWithoutAConnection(int drainSeconds) {
        bank.settings = builder -> builder.drainTimeout(Duration.ofSeconds(drainSeconds));
        Pod leader = leader();
        Pod heir = bank.start("b", "2", LIMIT).ready();
        leader.trickle(1);

        bank.database.denyArchiveConnections(leader.process::equals);
        CompletableFuture<byte[]> unused = submitLargeAmount(leader);
        long begun = bank.simulator.nowNanos();
        bank.await("the heir leads", () -> heir.log.status().role().leads());

        assertThat(Duration.ofNanos(bank.simulator.nowNanos() - begun)).isLessThan(ofMillis(6500));
    }

    @ParameterizedTest
    @CsvSource({"2, 700", "2, 1800", "5, 4500"})
    void shouldRecordTheLastOutcomeOfALoneLeaderWithinItsDrainTimeout(int drainSeconds, int stallMillis) {
        bank.settings = builder -> builder.drainTimeout(Duration.ofSeconds(drainSeconds));
        Pod strict = leader();
        strict.trickle(1);
        assertThatThrownBy(bank.ended(strict.log.submit(new byte[] {LARGE}))::join)
                .hasCauseInstanceOf(CommandRejectedException.class);

        bank.stallStore(ofMillis(stallMillis));
        strict.stop();

        bank.start("b", "2").ready().hasEverything();
    }

    private Pod leader() {
        bank.settings = bank.settings.andThen(builder -> builder.writeThrough(true));
        bank.delayStore(ofMillis(30), List.of());
        return bank.start("a", "1", LIMIT).ready();
    }

    private CompletableFuture<byte[]> submitLargeAmount(Pod leader) {
        CompletableFuture<byte[]> answer = leader.log.submit(new byte[] {LARGE});
        bank.simulator.sleep(ofMillis(20)); // the follower has the command
        return answer;
    }
}
