package dev.handover.spring.internal.consumers;

import dev.handover.ops.OpsItem;
import dev.handover.ops.OpsLevel;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Shows a switch and the operators which listeners should consume and do not. Any thread; never blocks. */
public final class ListenerHealth {
    /** Number of unanswered requests from which an operation prevents a commit. */
    private static final int HANGING = 3;

    private final Collection<ContainerGate> gates;

    ListenerHealth(Collection<ContainerGate> gates) {
        this.gates = gates;
    }

    /** Returns the lasting error of a listener, which ends a switch at once. */
    public Optional<String> error() {
        return outages(true)
                .filter(outage -> outage.fault().isError() && outage.hasLasted())
                .map(Outage::toString)
                .findFirst();
    }

    /** Returns all listeners that do not consume now, as overdue operations. A commit waits for them. */
    public Map<String, Integer> overdue() {
        Map<String, Integer> all = new TreeMap<>();
        outages(true)
                .forEach(outage -> all.put(
                        "listener " + outage.listener() + " " + outage.fault().what(), HANGING));
        return all;
    }

    /** Returns a sentence for a failed readiness; empty unless listeners are held back. */
    public String hint() {
        List<String> held = gates.stream()
                .filter(ContainerGate::isHeld)
                .map(gate -> gate.listener().name())
                .sorted()
                .limit(5)
                .toList();
        return held.isEmpty()
                ? ""
                : ". Handover holds back the listeners " + held + " here, so their containers are stopped. If an"
                        + " indicator checks that they run, take it out of the group readiness";
    }

    List<OpsItem> items() {
        return outages(false)
                .filter(Outage::hasLasted)
                .map(outage -> new OpsItem(
                        "listeners",
                        outage.listener(),
                        OpsLevel.BAD,
                        "not consuming",
                        new TreeMap<>(),
                        "It " + outage.fault() + "."))
                .toList();
    }

    private Stream<Outage> outages(boolean onlyOfColour) {
        return gates.stream()
                .filter(gate -> gate.followsColour() || !onlyOfColour)
                .flatMap(gate -> Stream.ofNullable(gate.outage()))
                .sorted(Comparator.comparing(Outage::listener));
    }
}
