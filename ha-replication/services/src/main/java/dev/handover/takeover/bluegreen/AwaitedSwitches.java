package dev.handover.takeover.bluegreen;

import dev.handover.OutcomeUnknownException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/** Completes the futures of callers that wait for the end of a switch. Used on the loop. */
final class AwaitedSwitches {
    private final Instance instance;
    private final List<Waiter> waiters = new ArrayList<>();

    /** @param number a line of the history that belongs to the switch */
    private record Waiter(UUID id, long number, CompletableFuture<SwitchResult> result) {}

    AwaitedSwitches(Instance instance) {
        this.instance = instance;
    }

    /** Waits for the last switch of the record. */
    void add(SwitchRecord record, CompletableFuture<SwitchResult> result) {
        Switching begun = Objects.requireNonNull(record.last(), "switch");
        Duration longest = begun.plan().longest();
        waiters.add(new Waiter(
                begun.id(), record.history().get(record.history().size() - 1).number(), result));
        instance.loop()
                .later(longest, () -> fail(result, "the switch has not ended within " + longest + "; see the status"));
    }

    void tick(SwitchRecord record) {
        Switching last = record.last();
        for (Waiter waiter : List.copyOf(waiters)) {
            if (last == null || !last.id().equals(waiter.id)) {
                completeFromHistory(waiter, record.history());
            } else if (!last.isOpen()) {
                waiter.result.complete(new SwitchResult(
                        last.id(),
                        last.step(),
                        record.live(),
                        record.generation(),
                        last.reason(),
                        HistoryLine.comparison(record.history())));
            }
        }
        waiters.removeIf(waiter -> waiter.result.isDone());
    }

    /** An order can end one switch and begin the next in one change of the record. */
    private void completeFromHistory(Waiter waiter, List<HistoryLine> history) {
        boolean begun = false;
        for (int place = 0; place < history.size(); place++) {
            HistoryLine line = history.get(place);
            begun |= line.number() == waiter.number;
            if (begun && line.step().isLast()) {
                waiter.result.complete(new SwitchResult(
                        waiter.id,
                        line.step(),
                        line.live(),
                        line.generation(),
                        line.reason(),
                        HistoryLine.comparison(history.subList(0, place + 1))));
                return;
            }
        }
        fail(
                waiter.result,
                "this instance did not see the end of the switch, and another switch has begun; see the history");
    }

    private void fail(CompletableFuture<SwitchResult> result, String why) {
        result.completeExceptionally(new OutcomeUnknownException("[" + instance.service() + "] " + why));
    }
}
