package dev.handover.ops;

import dev.handover.breakers.internal.BreakerSwitches;
import dev.handover.breakers.internal.SwitchStore;
import dev.handover.guard.internal.BreakerSwitch;
import dev.handover.replication.HaNode;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** The actions {@code open-guard}, {@code disable-guard} and {@code resume-guard}. */
final class OpsBreakers {
    private static final String OPEN = "open-guard";
    private static final String DISABLE = "disable-guard";
    private static final String RESUME = "resume-guard";
    private static final List<String> DURATIONS = List.of("1m", "10m", "30m", "1h", "8h", SwitchStore.NO_END);

    private OpsBreakers() {}

    /** Returns whether this is one of these actions. They only change a record, so they are never forwarded. */
    static boolean isOwn(String action) {
        return List.of(OPEN, DISABLE, RESUME).contains(action);
    }

    static IllegalArgumentException refusal(ActionRequest request, List<OpsAction> offered) {
        List<String> names = offered.stream()
                .filter(action -> action.name().equals(RESUME))
                .map(OpsAction::subject)
                .toList();
        return names.contains(request.subject())
                ? new IllegalArgumentException(RESUME + " takes no duration; leave out the target")
                : SwitchStore.unknown(request.subject(), names);
    }

    /** The targets of these actions are only suggestions for the page. */
    static boolean takesAnyTarget(OpsAction action) {
        return action.name().equals(OPEN) || action.name().equals(DISABLE);
    }

    /** Returns the actions for the names of all instances. */
    static List<OpsHandler> handlers(HaNode node, Set<String> names) {
        SwitchStore store = BreakerSwitches.of(node).store();
        return store == null
                ? List.of()
                : names.stream()
                        .flatMap(name -> Stream.of(
                                begin(store, name, true, "all instances refuse its calls, and fallbacks answer"),
                                begin(store, name, false, "its breaker refuses no call, on any instance"),
                                new OpsHandler(
                                        new OpsAction(RESUME, name, List.of(), "each breaker judges its calls again"),
                                        target -> OpsJobs.whenStored(
                                                store.change(name, null, names), "the breaker is resumed"))))
                        .toList();
    }

    private static OpsHandler begin(SwitchStore store, String name, boolean open, String help) {
        String action = open ? OPEN : DISABLE;
        return new OpsHandler(new OpsAction(action, name, DURATIONS, help), (duration, user) -> {
            if (duration == null) { // otherwise a misspelled field would begin a switch without an end
                throw new IllegalArgumentException(action + " needs the field 'target': a duration of 1 to 9999 with"
                        + " the unit s, m, h or d, such as 30m, or " + SwitchStore.NO_END);
            }
            BreakerSwitch next = SwitchStore.begin(
                    name, open, duration, user, store.environment().now());
            CompletableFuture<Void> change = store.change(name, next, Set.of(name));
            return OpsJobs.whenStored(change, "the breaker is " + next.describe());
        });
    }
}
