package dev.handover.continuity.internal.action;

import dev.handover.NodeId;
import dev.handover.continuity.internal.audit.DrillRecords;
import dev.handover.continuity.internal.audit.EvidenceScope;
import dev.handover.continuity.internal.audit.ScopeFields;
import dev.handover.continuity.internal.drill.DrillStore;
import dev.handover.coordination.RecordStore;
import dev.handover.internal.Environment;
import dev.handover.logging.internal.Loggers;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Changes the {@link ActionLedger}, and adds the runs to the evidence. Blocks, as {@link DrillStore} does. */
public final class ActionStore {
    private static final Logger LOG = Loggers.of(ActionStore.class);

    private final Environment environment;
    private final NodeId self;
    private final EvidenceScope scope;
    private final DrillStore store;

    public ActionStore(Environment environment, NodeId self, RecordStore records, EvidenceScope scope) {
        this.environment = environment;
        this.self = self;
        this.scope = scope;
        store = new DrillStore(environment, records, scope.key());
    }

    /** Returns whether a person has stopped automatic actions. Asks the store. */
    boolean isStopped() throws IOException, InterruptedException {
        return store.state().stop() != null;
    }

    /** Returns the actions that wait for a person. Asks the store. */
    public List<String> blocked() throws IOException, InterruptedException {
        return change(UnaryOperator.identity()).blocked();
    }

    /**
     * Changes the ledger, and returns it.
     *
     * @param change must have no effect when it is applied to its own result
     */
    public ActionLedger change(UnaryOperator<ActionLedger> change) throws IOException, InterruptedException {
        return store.change(ActionLedger.RECORD, ActionLedger.STORED, change);
    }

    /** Records the end of a run, so that the next one may begin. */
    void end(ActionRun ended) throws IOException, InterruptedException {
        Map<String, @Nullable Object> fields =
                DrillRecords.event("action ended", null, self, environment.currentTimeMillis());
        fields.putAll(ended.fields());
        fields.put("kind", "action");
        fields.put(ScopeFields.CLUSTER, scope.cluster());
        fields.remove("counts");
        store.append(ended.id(), fields);
        change(ledger -> ledger.end(ended));
        LOG.info("[{}] recorded the action {}", self, ended.report());
    }
}
