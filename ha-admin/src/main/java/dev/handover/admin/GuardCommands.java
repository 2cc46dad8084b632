package dev.handover.admin;

import dev.handover.breakers.internal.BreakerSwitches;
import dev.handover.breakers.internal.SwitchStore;
import dev.handover.continuity.Continuity;
import dev.handover.continuity.Profile;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.guard.internal.BreakerSwitch;
import dev.handover.internal.Environment;
import java.io.IOException;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Lists, opens, disables and resumes circuit breakers. It uses only the configuration store. */
record GuardCommands(String verb, Arguments arguments) {
    GuardCommands {
        if (!verb.equals("list") && arguments.words().size() != 1) {
            throw new IllegalArgumentException("expected one NAME after 'guard " + verb + "'; 'guard list' shows them");
        }
    }

    static SwitchStore switches(ConfigurationStore store) {
        return new SwitchStore(store.records(), Environment.ofHolder(store), List::of);
    }

    ExitCode run(ConfigurationStore store, Output output) throws IOException, RefusedException {
        List<Profile> all =
                Store.answer(Continuity.readAll(store), store).profiles().all();
        // While no instance runs, a breaker can be opened for those that start next.
        boolean noneRuns = all.stream().noneMatch(Profile::running);
        Set<String> names = new TreeSet<>();
        all.stream()
                .filter(profile -> noneRuns || profile.running())
                .forEach(profile ->
                        names.addAll(BreakerSwitches.published(profile).keySet()));
        if (verb.equals("list")) {
            long instances = Nodes.announced(store).stream()
                    .filter(one -> !one.node().isTool())
                    .count();
            Map<String, CommandResult> rows = new TreeMap<>();
            names.forEach(name -> rows.put(name, row(name, "not switched")));
            for (BreakerSwitch one : Store.answer(switches(store).read(), store)) {
                CommandResult row = row(one.name(), one.state()).with("by", one.user());
                row = row.with("since", one.since()).withFields("until", one.until());
                row = row.with("until", Objects.requireNonNullElse(one.until(), "it is resumed"));
                rows.put(
                        one.name(),
                        row.with("obeying", obeying(one, all).count()).with("instances", instances));
            }
            output.print("guards", List.copyOf(rows.values()));
            if (rows.isEmpty()) {
                output.say("no instance has reported a breaker" + Store.clusters(store));
            }
            return ExitCode.DONE;
        }
        String name = arguments.words().get(0);
        String user = new Operator(arguments).name();
        Instant now = Environment.ofHolder(store).now();
        BreakerSwitch next = verb.equals("resume")
                ? null
                : SwitchStore.begin(name, verb.equals("open"), arguments.get("--for"), user, now);
        String done = next == null ? "resumed" : next.describe();
        output.print(row(name, JobCommands.await(switches(store).change(name, next, names), store, done)));
        return ExitCode.DONE;
    }

    private static CommandResult row(String name, String state) {
        return new CommandResult().with("guard", name).with("state", state);
    }

    /** Returns the profiles of the running nodes that have reported this switch. */
    static Stream<Profile> obeying(BreakerSwitch one, Collection<Profile> all) {
        Long since = one.since().toEpochMilli();
        return all.stream()
                .filter(node -> node.running()
                        && since.equals(BreakerSwitches.published(node).get(one.name())));
    }
}
