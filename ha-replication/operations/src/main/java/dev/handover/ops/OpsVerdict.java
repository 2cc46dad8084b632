package dev.handover.ops;

import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Whether the whole cluster is well, what is wrong, and what to do. The operations page, {@code ha-admin status} and
 * the recovery plan show it. The texts are for people, and may change. Later releases may add components.
 *
 * @param summary how many groups serve and how many nodes are up, in words
 * @param problems each cause once, the worst first
 * @param nodes the nodes that are up or missing, sorted by name
 */
public record OpsVerdict(String summary, List<Problem> problems, List<Node> nodes) {
    /** Copies the lists. */
    public OpsVerdict {
        problems = List.copyOf(problems);
        nodes = List.copyOf(nodes);
    }

    /** Returns the state of the worst problem. Notices leave a cluster {@link State#HEALTHY}. */
    public State state() {
        return problems.stream()
                .map(Problem::state)
                .filter(state -> state != State.NOTICE)
                .sorted()
                .findFirst()
                .orElse(State.HEALTHY);
    }

    /** Returns the verdict in one line, such as {@code Healthy. Group orders serves. All 3 nodes are up.} */
    public String headline() {
        return state().title() + ". " + summary;
    }

    /** The states, the worst first. Later releases may add constants. */
    public enum State {
        /** A group does not serve. */
        DOWN,
        /** A part has failed, or one failure would lose data or stop the service. */
        CRITICAL,
        /** There is less reserve than there should be, or something will fail later. */
        WARNING,
        /** A part of the cluster cannot be seen. */
        UNKNOWN,
        /** Something was never tested, or could be better. */
        NOTICE,
        /** Nothing is wrong. */
        HEALTHY;

        /** Returns the name in lower case, as in JSON. */
        public String id() {
            return name().toLowerCase(Locale.ROOT);
        }

        /** Returns the name for the beginning of a line. */
        public String title() {
            return name().charAt(0) + id().substring(1);
        }
    }

    /**
     * One cause, with its effects and its remedy. All texts but the title may be empty.
     *
     * @param remedy what to do first
     * @param purpose when to run the command, or what it shows
     * @param command a command line of {@code ha-admin}
     */
    public record Problem(State state, String title, String detail, String remedy, String purpose, String command) {}

    /**
     * A node, and what it does for the groups.
     *
     * @param condition {@code up}, {@code draining}, {@code missing}, or {@code no answer}
     * @param place host and zone, as far as they are known
     * @param roles the names of its groups for each of {@code leads}, {@code in sync}, {@code standby}, {@code
     *     learner}, {@code copies} (from the other site), {@code not in sync}, {@code stopped} and {@code missing}
     */
    public record Node(
            String name, String condition, boolean voter, String place, SortedMap<String, List<String>> roles) {
        /** Copies the map. */
        public Node {
            roles = Collections.unmodifiableSortedMap(new TreeMap<>(roles));
        }
    }
}
