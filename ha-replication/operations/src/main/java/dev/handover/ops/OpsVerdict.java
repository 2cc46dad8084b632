package dev.handover.ops;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Whether the whole cluster is well, what is wrong, and what to do. The operations page, {@code ha-admin status} and
 * the recovery plan show it. The texts are for people, and may change. Later releases may add components.
 *
 * @param summary what callers can do and how many nodes are up, in words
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

    /**
     * Returns the cause of the state as a sentence, such as {@code Job billing keeps failing (and 1 more problem).}
     * Notices do not count, so it is empty for a healthy cluster.
     */
    public String reason() {
        List<Problem> urgent = problems.stream()
                .filter(problem -> problem.state().compareTo(State.NOTICE) < 0)
                .sorted(Comparator.comparing(Problem::state))
                .toList();
        if (urgent.isEmpty()) {
            return "";
        }
        int more = urgent.size() - 1;
        return urgent.get(0).title()
                + (more == 0 ? "." : " (and " + more + (more == 1 ? " more problem)." : " more problems)."));
    }

    /** Returns the verdict in one line, such as {@code Warning. Node c is missing. Group orders serves. …} */
    public String headline() {
        String reason = reason();
        return state().title() + ". " + (reason.isEmpty() ? "" : reason + " ") + summary;
    }

    /** The states, the worst first. Later releases may add constants. */
    public enum State {
        /** Writes, reads, jobs or traffic fail. */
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
