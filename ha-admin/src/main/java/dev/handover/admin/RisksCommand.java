package dev.handover.admin;

import dev.handover.NodeId;
import dev.handover.continuity.Continuity;
import dev.handover.continuity.Profile;
import dev.handover.continuity.Risk;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.internal.Environment;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Shows what would hurt if something failed now, the worst first. */
final class RisksCommand {
    private static final long VOTERS_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long AGAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private RisksCommand() {}

    /** Reads the records, the profiles and the risks of a cluster. */
    static Continuity read(ConfigurationStore store) throws IOException {
        Store.answer(store.groups(), store); // reports why the store refuses, whereas a watch would only wait
        // Most voters have answered by now. The connections to the others may take a moment longer.
        Environment environment = Environment.ofHolder(store);
        long begun = environment.nanoTime();
        while (store.voterStatus().filter(voters -> !voters.missing().isEmpty()).isPresent()
                && environment.nanoTime() - begun < VOTERS_NANOS) {
            environment.park(AGAIN_NANOS);
        }
        return Store.answer(Continuity.readAll(store), store);
    }

    static ExitCode run(ConfigurationStore store, Output output) throws IOException {
        Continuity continuity = read(store);
        List<Risk> risks = continuity.risks();
        List<NodeId> nodes = continuity.profiles().all().stream()
                .filter(Profile::running)
                .map(Profile::node)
                .toList();
        if (output.isJson()) {
            output.print(new CommandResult()
                    .with("risks", risks.stream().map(RisksCommand::describe).toList())
                    .with("nodes", nodes));
        } else {
            for (Risk risk : risks) {
                output.part(
                        Text.visible(risk.severity().id() + ": " + risk.kind().title() + ", " + risk.subject()));
                output.part("  " + Text.visible(risk.problem()));
                output.part("  remedy: " + Text.visible(risk.remedy()));
            }
            output.part("risks: " + risks.size() + ", from the profiles of the nodes " + nodes);
        }
        if (nodes.isEmpty()) {
            output.complain("no running node has published a profile, so most risks are not known. Start the nodes,"
                    + " or check " + Store.options(store));
        }
        return nodes.isEmpty() || risks.stream().anyMatch(risk -> risk.severity() != Risk.Severity.NOTICE)
                ? ExitCode.PROBLEMS
                : ExitCode.DONE;
    }

    private static CommandResult describe(Risk risk) {
        return new CommandResult()
                .with("kind", risk.kind().id())
                .with("severity", risk.severity().id())
                .with("subject", risk.subject())
                .with("problem", risk.problem())
                .with("remedy", risk.remedy())
                .with("since", risk.since());
    }
}
