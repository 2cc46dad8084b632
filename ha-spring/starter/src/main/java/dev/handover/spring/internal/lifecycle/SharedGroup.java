package dev.handover.spring.internal.lifecycle;

import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.StateMachine;
import dev.handover.shared.SharedState;
import dev.handover.spring.internal.observation.LogObservations;
import dev.handover.spring.internal.properties.HandoverProperties;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/**
 * The group of the {@link SharedState} bean. This bean is lazy, so the group exists only in applications that use it.
 *
 * <p>Unlike other groups, it is joined at once: its state machine needs no other bean, and constructors may call it.
 * Neither its log nor its state machine is a bean, because they would make those of the application ambiguous. They are
 * not wrapped for observations either, so the group can have nodes that run without Spring.
 */
public final class SharedGroup implements AutoCloseable {
    public static final String BEAN = "handoverSharedGroup";
    public static final String NAME = "shared";

    private final ManagedLog log;
    private final SharedState state;

    public SharedGroup(HaNode node, HandoverProperties properties, LogObservations observations) {
        log = new ManagedLog(NAME, SharedState.stateMachine(), node, properties, observations);
        if (properties.archive().rehearse()) {
            // A private copy would grant locks and numbers that the live instances grant as well.
            log.refuse("group " + NAME + " is not joined, because this instance only rehearses a restore"
                    + " (handover.archive.rehearse). Move calls that the start makes into a listener of"
                    + " ApplicationReadyEvent");
            state = SharedState.of(log, SharedState.stateMachine()); // its listeners must not see what is restored
        } else {
            state = SharedState.of(log.joinUnobserved(), log.stateMachine());
            log.awaitsRestartWhile(state.internals()::awaitsRestart);
        }
    }

    /** Returns these logs, and then that of the shared state if the application uses it. Creates no bean. */
    public static List<ManagedLog> after(List<ManagedLog> others, ConfigurableListableBeanFactory beans) {
        return beans.containsSingleton(BEAN)
                ? Stream.concat(others.stream(), Stream.of(beans.getBean(BEAN, SharedGroup.class).log))
                        .toList()
                : others;
    }

    /** Joins the group on another node of a test's cluster. */
    public ReplicatedLog joinOn(HaNode peer) {
        StateMachine machine = SharedState.stateMachine();
        ReplicatedLog joined = peer.join(log.group(), machine);
        SharedState.of(joined, machine); // frees locks and removes expired entries when that node leads
        return joined;
    }

    public ManagedLog log() {
        return log;
    }

    public SharedState state() {
        return state;
    }

    @Override
    public void close() {
        log.close();
    }
}
