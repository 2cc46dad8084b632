package dev.handover.replication.internal.disposable;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.ReplicaId;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.internal.node.NodeRuntime;
import dev.handover.replication.register.internal.GroupRecord;
import dev.handover.replication.register.internal.PolledRegisters;
import dev.handover.replication.register.internal.Register;
import dev.handover.replication.register.internal.RestartRules;
import dev.handover.replication.register.internal.RestartRules.State;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;

/**
 * Lets the waits of all groups run at the same time after all instances were killed. A group can restart only a lease
 * after a notice has announced that (D2). An application that waits for one group before it joins the next would thus
 * wait a lease for each. So when one group has lost all members, this class stores notices for the groups that the node
 * has not joined yet. Any thread.
 */
final class EarlyNotices {
    private static final Logger LOG = Loggers.of(EarlyNotices.class);

    private final NodeRuntime node;
    private final PolledRegisters registers;
    private final AtomicBoolean begun = new AtomicBoolean();
    private final NoticeWaits waits;

    EarlyNotices(NodeRuntime node, PolledRegisters registers, NoticeWaits waits) {
        this.waits = waits;
        this.node = node;
        this.registers = registers;
    }

    /** Stores the notices. Only the first call has an effect. */
    void store() {
        if (begun.compareAndSet(false, true)) {
            node.configurationStore().groups().whenComplete((groups, failure) -> {
                if (groups == null) {
                    LOG.debug(
                            "[{}] cannot list the groups; each gets its notice when it is joined",
                            node.self(),
                            failure);
                } else {
                    groups.stream().filter(group -> node.replica(group) == null).forEach(this::store);
                }
            });
        }
    }

    private void store(GroupId group) {
        String name = GroupRecord.name(group);
        registers
                .read(name)
                .thenCompose(found -> withNotice(name, found))
                .thenAccept(found -> {
                    State now = State.of(found);
                    if (now != null && now.group().notice() != null && node.replica(group) == null) {
                        waits.read(group, now);
                    }
                })
                .whenComplete((done, failure) -> {
                    if (failure != null) {
                        LOG.debug("[{}] group {} gets its notice when it is joined", node.self(), group, failure);
                    }
                });
    }

    private CompletableFuture<Register> withNotice(String name, Register found) {
        State now = State.of(found);
        Configuration stored = now == null ? null : now.configuration();
        return now == null
                        || stored == null
                        || stored.inSync().stream().map(ReplicaId::node).anyMatch(node.connected()::contains)
                ? CompletableFuture.completedFuture(found)
                : registers
                        .change(
                                name,
                                RestartRules.notice(
                                        now, node.environment().random().nextLong()))
                        .thenCompose(changed -> registers.read(name));
    }
}
