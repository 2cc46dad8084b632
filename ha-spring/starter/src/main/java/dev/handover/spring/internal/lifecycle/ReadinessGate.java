package dev.handover.spring.internal.lifecycle;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.Registration;
import dev.handover.continuity.Dependencies;
import dev.handover.internal.Timers;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.GroupStatus;
import dev.handover.replication.HaNode;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.event.GenericApplicationListener;
import org.springframework.core.ResolvableType;

/**
 * Delays {@link ReadinessState#ACCEPTING_TRAFFIC} until this instance has caught up with its groups for the first time.
 * It revokes that state after a replica has stopped itself because of a fault, and while this instance leads a group
 * but cannot commit anything, and while a critical dependency is down.
 *
 * <p>At first it also waits until this instance could take over its jobs, so that a rolling update does not stop the
 * last instance that can. It does not wait for an election that has no leader, which may need instances that start
 * only after this one is ready.
 *
 * <p>Refusing traffic helps only if another instance can take it. So a disposable instance is ready while its shared
 * state waits for a restart after all instances were lost, and stays ready if it is alone and cannot commit. Pages
 * without shared state then work.
 *
 * <p>The state does not change after a lost election, while the leader is unknown for a moment, or when a replica has
 * left the in-sync set. Such an instance still serves, through the leader.
 */
public final class ReadinessGate implements GenericApplicationListener, DisposableBean {
    private static final Logger LOG = Loggers.of(ReadinessGate.class);
    /** Longest wait for catching up, which in effect is unlimited. */
    private static final Duration FOR_EVER = Duration.ofDays(365);

    /** Longest wait for an election whose leader does not admit this instance. */
    private static final Duration LONGEST_FOR_ELECTION = Duration.ofMinutes(1);

    private final ApplicationContext context;
    private final Supplier<List<ManagedLog>> logs;
    private final Supplier<List<ManagedLog>> elections;
    private final boolean learner;
    private final ReentrantLock lock = new ReentrantLock();
    private volatile @Nullable List<ManagedLog> groups;
    private volatile List<ManagedLog> jobs = List.of();
    private volatile boolean watching;
    private volatile boolean caughtUp;
    private volatile boolean faulted;
    /** Groups that this instance leads without being able to commit. */
    private final Set<GroupId> stalled = ConcurrentHashMap.newKeySet();
    /** Whether a critical dependency is down, or any replica with a state machine has stopped itself. */
    private volatile boolean outage;

    private volatile @Nullable Registration looks;
    private volatile boolean closed;

    /** Whether everything else is ready for traffic. */
    private boolean wanted;
    /** Whether this gate refuses traffic at the moment. */
    private boolean holding;

    /**
     * Creates the gate. {@code availability} is a parameter only so that its bean is created first. It then receives
     * each event before this listener does. This matters because the last event that it receives determines the state.
     */
    public ReadinessGate(
            ApplicationContext context,
            ApplicationAvailability availability,
            Supplier<List<ManagedLog>> logs,
            Supplier<List<ManagedLog>> elections,
            boolean learner) {
        this.context = context;
        this.logs = logs;
        this.elections = elections;
        this.learner = learner;
        LOG.debug("Readiness is held back by groups; it is {} now", availability.getReadinessState());
    }

    @Override
    public boolean supportsEventType(ResolvableType eventType) {
        return AvailabilityChangeEvent.class.isAssignableFrom(eventType.toClass());
    }

    @Override
    public void onApplicationEvent(ApplicationEvent event) {
        if (event instanceof AvailabilityChangeEvent<?> change
                && change.getState() instanceof ReadinessState state
                && change.getSource() != this) {
            // Spring also refuses traffic before it closes a context whose start has failed. Joining a group would fail
            // again then, and an exception from here would leave the web server running.
            boolean accepts = state == ReadinessState.ACCEPTING_TRAFFIC;
            settle(() -> {
                if (accepts) {
                    begin();
                }
                wanted = accepts;
                holding = false; // the last event counts, and it was not from this gate
            });
            if (accepts) {
                watch(); // after the state is published, since probes may be waiting for it
            }
        }
    }

    /** Returns whether the groups of this instance allow it to take traffic. Any thread may call this. */
    boolean isOpen() {
        if (groups == null) {
            lock.lock();
            try {
                begin();
            } finally {
                lock.unlock();
            }
        }
        return caughtUp && !faulted && !outage && stalled.isEmpty();
    }

    /**
     * Applies a change and publishes the resulting state. It holds the lock while publishing, so that the state that is
     * published last is the current one.
     */
    private void settle(Runnable change) {
        lock.lock();
        try {
            change.run();
            boolean hold = wanted && (!caughtUp || faulted || outage || !stalled.isEmpty());
            if (hold != holding) {
                holding = hold;
                context.publishEvent(new AvailabilityChangeEvent<>(
                        this, hold ? ReadinessState.REFUSING_TRAFFIC : ReadinessState.ACCEPTING_TRAFFIC));
            }
        } finally {
            lock.unlock();
        }
    }

    /** Finds the groups. Without any group, this instance counts as caught up. */
    private void begin() {
        if (groups == null) {
            List<ManagedLog> all = logs.get();
            jobs = learner ? List.of() : elections.get();
            caughtUp = all.isEmpty() && jobs.isEmpty();
            groups = all;
        }
    }

    private void watch() {
        Dependencies dependencies =
                watching ? null : context.getBeanProvider(Dependencies.class).getIfUnique();
        HaNode node = watching ? null : context.getBeanProvider(HaNode.class).getIfUnique();
        List<ManagedLog> all;
        List<ManagedLog> elected;
        lock.lock();
        try {
            if (!watching && !closed && dependencies != null) {
                looks = Timers.SHARED.every(1, TimeUnit.SECONDS, () -> updateReadiness(dependencies, node));
            }
            List<ManagedLog> known = groups;
            all = watching || known == null ? List.of() : known;
            elected = watching ? List.of() : jobs;
            watching = true;
        } finally {
            lock.unlock();
        }
        if (!all.isEmpty() || !elected.isEmpty()) {
            CompletableFuture.allOf(Stream.concat(
                                    all.stream().map(this::awaitCatchUp),
                                    elected.stream().map(this::awaitCandidacy))
                            .toArray(CompletableFuture[]::new))
                    .whenCompleteAsync(
                            (done, failure) -> {
                                if (failure == null) {
                                    settle(() -> caughtUp = true);
                                } else {
                                    LOG.debug("Never caught up", failure);
                                }
                            },
                            Timers.SHARED);
            all.forEach(log -> log.onStatus(status -> updateReadiness(log, status)));
        }
    }

    private CompletableFuture<?> awaitCatchUp(ManagedLog log) {
        CompletableFuture<Boolean> isDownEverywhere = new CompletableFuture<>();
        Registration checks = Timers.SHARED.every(250, TimeUnit.MILLISECONDS, () -> {
            if (log.awaitsRestart()) {
                isDownEverywhere.complete(true);
            }
        });
        return CompletableFuture.anyOf(
                        learner ? log.awaitLeader(FOR_EVER) : log.awaitInSync(FOR_EVER), isDownEverywhere)
                .whenCompleteAsync((done, failure) -> checks.close(), Timers.SHARED);
    }

    /** Completes when this instance could take over the job, or waiting longer would not help. Never fails. */
    private CompletableFuture<?> awaitCandidacy(ManagedLog election) {
        CompletableFuture<Boolean> over = new CompletableFuture<>();
        Registration watched = election.onStatus(status -> {
            if (status.leaderless() != null) { // the node logs the reason
                over.complete(true);
            }
        });
        election.awaitInSync(LONGEST_FOR_ELECTION).whenComplete((status, failure) -> {
            if (over.complete(true) && failure != null && !closed) {
                LOG.warn(
                        "{}: readiness no longer waits for this job, although this instance cannot take it over: {}",
                        election.group(),
                        failure.getMessage());
            }
        });
        return over.whenCompleteAsync((done, failure) -> watched.close(), Timers.SHARED);
    }

    private void updateReadiness(Dependencies dependencies, @Nullable HaNode node) {
        boolean now = dependencies.outage().isPresent() || (node != null && hasStoppedReplica(node)); // both are logged
        if (now != outage && !closed) {
            settle(() -> outage = now);
        }
    }

    /** Also finds the groups that the application has joined by itself, or after its start. */
    private boolean hasStoppedReplica(HaNode node) {
        return node.groups().stream()
                .filter(group -> node.status(group).map(GroupStatus::fault).isPresent())
                .anyMatch(group -> jobs.stream().noneMatch(job -> job.group().equals(group)));
    }

    @Override
    public void destroy() {
        closed = true;
        Registration running = looks;
        if (running != null) {
            running.close();
        }
    }

    private void updateReadiness(ManagedLog log, GroupStatus status) {
        Configuration known = status.configuration();
        boolean isAlone = log.isDisposable() && known != null && known.inSync().size() == 1;
        boolean isStalled = status.stalled() != null && !isAlone && !log.refusesOnlyCommands();
        if (isStalled != stalled.contains(log.group())) { // the node logs the reason
            settle(() -> {
                if (!isStalled) {
                    stalled.remove(log.group());
                } else {
                    stalled.add(log.group());
                }
            });
        }
        if (status.fault() != null) {
            settle(() -> {
                if (!faulted) {
                    faulted = true;
                    LOG.warn(
                            "{}: this instance takes no traffic any more, because its replica has stopped itself: {}",
                            log.group(),
                            status.fault());
                }
            });
        }
    }
}
