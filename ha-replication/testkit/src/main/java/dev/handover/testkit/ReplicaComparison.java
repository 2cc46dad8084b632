package dev.handover.testkit;

import dev.handover.GroupId;
import dev.handover.replication.StateMachine;
import dev.handover.replication.internal.context.AnswerObserver;
import dev.handover.replication.protocol.internal.LogEntry;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Compares what all state machines of a cluster make of each command, also those of restarted nodes. The nodes' own
 * comparison needs 256 commands without a restart. Any thread.
 */
final class ReplicaComparison {
    private static final int MAX_REMEMBERED = 100_000;
    /** Later states are compared only after some commands, because a digest may take long. */
    private static final int ALL_STATES_UP_TO = 1000;

    private static final int STATES_EVERY = 32;

    private record Place(GroupId group, long index, long epoch, String release) {}

    private record Result(String node, boolean isRejection, int answer, OptionalLong state) {}

    private final Map<Place, Result> firsts = new LinkedHashMap<>();
    private final Consumer<String> differences;
    private boolean hasReported;

    /** @param differences gets the first one */
    ReplicaComparison(Consumer<String> differences) {
        this.differences = differences;
    }

    AnswerObserver of(String node) {
        return (group, command, answer, machine) -> compare(
                new Place(group, command.index(), command.epoch(), machine.implementationVersion()),
                result(node, command, answer, machine));
    }

    private static Result result(String node, LogEntry command, byte @Nullable [] answer, StateMachine machine) {
        boolean withState = command.index() <= ALL_STATES_UP_TO || command.index() % STATES_EVERY == 0;
        return new Result(
                node, answer == null, Arrays.hashCode(answer), withState ? stateOf(machine) : OptionalLong.empty());
    }

    private static OptionalLong stateOf(StateMachine machine) {
        try {
            return machine.stateDigest();
        } catch (RuntimeException loggedByTheNode) {
            return OptionalLong.empty();
        }
    }

    private synchronized void compare(Place place, Result result) {
        Result first = firsts.putIfAbsent(place, result);
        if (firsts.size() > MAX_REMEMBERED) {
            firsts.remove(firsts.keySet().iterator().next());
        }
        if (first == null) {
            return;
        }
        boolean sameAnswer = first.isRejection == result.isRejection && first.answer == result.answer;
        boolean sameState = first.state.isEmpty() || result.state.isEmpty() || first.state.equals(result.state);
        if (!sameAnswer || !sameState) {
            report("the command at index " + place.index + " of group " + place.group + " gives " + result.node
                    + " another " + (sameAnswer ? "state" : "answer") + " than it gave " + first.node);
        }
    }

    synchronized void report(String difference) {
        if (!hasReported) {
            hasReported = true;
            differences.accept("replicas differ: " + difference
                    + ". The state machine is not deterministic, or its snapshot lacks a part of the state."
                    + " StateMachineCheck shows more");
        }
    }
}
