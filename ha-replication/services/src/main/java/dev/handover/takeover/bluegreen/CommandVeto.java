package dev.handover.takeover.bluegreen;

import dev.handover.GroupId;
import dev.handover.replication.internal.releases.Vetoes;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Lets an instance block the commands that it cannot read only while its version serves, or may return. */
final class CommandVeto {
    private CommandVeto() {}

    static void update(Instance instance, @Nullable SwitchRecord record) {
        Vetoes vetoes = instance.node().internals().vetoes();
        if (record == null || isHeld(record, instance.colour(), instance.version())) {
            vetoes.restore(instance.service());
        } else {
            vetoes.waive(instance.service(), instance.claim()::covers);
        }
    }

    /** Keeps a waiver beyond the end of the claim, so that a retired instance blocks nothing while it shuts down. */
    static void freeze(Instance instance) {
        Vetoes vetoes = instance.node().internals().vetoes();
        Set<GroupId> waived = new HashSet<>(instance.node().groups());
        waived.removeIf(group -> !instance.claim().covers(group) || !vetoes.isWaived(group));
        vetoes.waive(instance.service(), waived::contains);
    }

    static boolean isHeld(SwitchRecord record, String colour, String version) {
        if (record.live().equals(colour) || record.versions().wanted().includes(colour, version)) {
            return true;
        }
        Switching open = record.open();
        return open != null
                && open.mayGoBack()
                && open.from().equals(colour)
                && !record.versions().isRejected(colour, version);
    }
}
