package dev.handover.simulation;

import static dev.handover.simulation.Bank.LARGE;
import static dev.handover.simulation.Bank.Trait.LIMIT;
import static java.time.Duration.ofMillis;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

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
import org.junit.jupiter.params.provider.ValueSource;

/** A transfer or a stop begins while a command or its record waits for the database (O2). */
@Tag(Tier.SLOW)
class TransferWithWriteThroughTest {
    private final Bank bank = new Bank(1, Store.DISPOSABLE);

    @AfterEach
    void end() {
        bank.close();
    }

    /** Either leader may decide the command, but the answer must be that of the log. */
    @ParameterizedTest
    @ValueSource(ints = {100, 700, 1500, 2100, 2500, 2800})
    void shouldKeepTheOutcomeOfThatCommandAfterAStall(int stallMillis) {
        Pod strict = leader();
        Pod lax = bank.start("b", "2").ready();
        strict.trickle(1);

        bank.stallStore(ofMillis(stallMillis));
        CompletableFuture<byte[]> answer = submitLargeAmount(strict);
        CompletableFuture<?> transfer = strict.log.transferTo(lax.node.id());

        Throwable failure = catchThrowable(bank.ended(answer)::join);
        bank.ended(transfer);
        if (failure == null || failure.getCause() instanceof CommandRejectedException) {
            bank.acknowledged += failure == null ? LARGE : 0;
            lax.hasEverything();
        } else {
            strict.stopsItself("rejects the command at index");
        }
        assertThat(lax.log.status().role().leads()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"1", "2"})
    void shouldTransferInTimeIfOnlyTheLeaderCannotWrite(String versionOfHeir) {
        Pod leader = leader();
        Pod heir = bank.start("b", versionOfHeir, LIMIT).ready();
        leader.trickle(1);

        bank.database.lock(ArchiveTable.NAME, leader.process::equals);
        CompletableFuture<byte[]> unused = submitLargeAmount(leader);
        long begun = bank.simulator.nowNanos();
        leader.beginStop(Duration.ZERO);
        bank.await("the heir leads", () -> heir.log.status().role().leads());

        assertThat(Duration.ofNanos(bank.simulator.nowNanos() - begun)).isLessThan(ofMillis(700));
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
