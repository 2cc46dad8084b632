package dev.handover.spring.internal.observation;

import dev.handover.GroupId;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.Session;
import dev.handover.replication.StateMachine;
import dev.handover.replication.internal.threads.Delivery;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.SenderContext;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.support.StaticListableBeanFactory;

/** Observes commands and reads, and adds the trace's context to commands if that is enabled. */
public final class LogObservations {
    static final String SUBMIT = "handover.submit";
    static final String READ = "handover.read";

    /** Leaves commands as they are, for groups whose state machines know no envelopes. */
    public static final LogObservations NONE =
            new LogObservations(new StaticListableBeanFactory().getBeanProvider(ObservationRegistry.class), false);

    private final Supplier<ObservationRegistry> registries;
    private final boolean propagate;

    public LogObservations(ObjectProvider<ObservationRegistry> registry, boolean propagate) {
        registries = () -> registry.getIfUnique(() -> ObservationRegistry.NOOP);
        this.propagate = propagate;
    }

    /** Observes a command. The command is put into an envelope if its trace continues on the replicas that apply it. */
    public CompletableFuture<byte[]> submit(
            ReplicatedLog log, byte[] command, Function<byte[], CompletableFuture<byte[]>> call) {
        ObservationRegistry registry = registries.get();
        if (registry.isNoop()) {
            return call.apply(this == NONE ? command : CommandEnvelope.seal(Map.of(), command));
        }
        SenderContext<Map<String, String>> context = TraceHeaders.sent();
        return observe(
                SUBMIT,
                log,
                context,
                registry,
                () -> call.apply(CommandEnvelope.seal(
                        propagate ? Objects.requireNonNull(context.getCarrier()) : Map.of(), command)));
    }

    /** Observes a query or another read. */
    public <T> CompletableFuture<T> read(ReplicatedLog log, Supplier<CompletableFuture<T>> call) {
        ObservationRegistry registry = registries.get();
        return registry.isNoop() ? call.get() : observe(READ, log, new Observation.Context(), registry, call);
    }

    public Session session(ReplicatedLog log, Session session) {
        return this == NONE ? session : new ObservedSession(log, session, this);
    }

    public StateMachine stateMachine(GroupId group, StateMachine machine) {
        return new ObservedStateMachine(group, machine, registries);
    }

    private static <T> CompletableFuture<T> observe(
            String name,
            ReplicatedLog log,
            Observation.Context context,
            ObservationRegistry registry,
            Supplier<CompletableFuture<T>> call) {
        Observation observation = Observation.createNotStarted(name, () -> context, registry)
                .lowCardinalityKeyValue("group", log.group().value())
                .lowCardinalityKeyValue("path", log.status().role().leads() ? "local" : "forwarded")
                .start();
        CompletableFuture<T> asked;
        Observation.Scope scope = observation.openScope();
        try {
            asked = call.get();
        } catch (RuntimeException e) {
            observation.error(e).stop();
            throw e;
        } finally {
            scope.close();
        }
        Delivery.direct(asked).whenComplete((result, failure) -> {
            if (failure != null) {
                observation.error(failure);
            }
            observation.stop();
        });
        return asked;
    }
}
