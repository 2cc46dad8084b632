package dev.handover.spring.internal.lifecycle;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.internal.Timers;
import dev.handover.leadership.Leadership;
import dev.handover.leadership.LeadershipSource;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.GroupStatus;
import dev.handover.spring.internal.properties.HandoverProperties;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.support.AbstractApplicationContext;
import org.springframework.context.support.DefaultLifecycleProcessor;
import org.springframework.core.Ordered;

/**
 * Joins groups and elections after everything else has started, when the application is ready. When the application
 * stops, it transfers the leadership first, while the web server still serves. A job in progress delays only its own
 * election: it finishes while Spring stops the web server and the listeners, and {@link RunningJobs} waits for it in a
 * later phase. The replicas run until their beans are destroyed, so that requests in progress are answered through the
 * new leader. {@code start} may follow {@code stop}, because Spring's tests pause contexts.
 */
public final class HandoverLifecycle implements SmartLifecycle, ApplicationListener<ApplicationReadyEvent>, Ordered {
    private static final Logger LOG = Loggers.of(HandoverLifecycle.class);

    private static final int MAX_EQUAL_LINES = 3;
    private static final Duration MARGIN = Duration.ofSeconds(2);
    /** How long the first phase lasts beside a running job. Idle groups move within this time. */
    private static final long BESIDE_JOB_MILLIS = 250;

    private final ApplicationContext context;
    private final Supplier<List<ManagedLog>> logs;
    private final ObjectProvider<? extends LeadershipSource> elections;
    private final ObjectProvider<ArchiveRehearsal> rehearsal;
    private final boolean rehearses;
    private final Duration handOverTimeout;
    private final RunningJobs jobs;
    /** How long a stop waits for jobs before it interrupts them. */
    private volatile JobGracePeriod grace = JobGracePeriod.DEFAULT;

    private final HandoverProperties properties;
    private final Duration drainTimeout;
    private final Duration stopDelay;
    /** The longest patience of the elections. */
    private volatile Duration patience = Duration.ZERO;

    /** How many elections no other instance has taken in this stop. */
    private final AtomicInteger untaken = new AtomicInteger();

    /** The groups that this instance led when it began to close. Some move before their turn, while a run finishes. */
    private volatile List<ManagedLog> ledAtClose = List.of();

    private volatile boolean ready;
    private volatile boolean running;

    public HandoverLifecycle(
            ApplicationContext context,
            HandoverProperties properties,
            Supplier<List<ManagedLog>> logs,
            ObjectProvider<? extends LeadershipSource> elections,
            RunningJobs jobs,
            ObjectProvider<ArchiveRehearsal> rehearsal) {
        this.context = context;
        this.rehearsal = rehearsal;
        rehearses = properties.archive().rehearse();
        this.logs = logs;
        this.elections = elections;
        handOverTimeout = properties.handOverTimeout();
        this.jobs = jobs;
        drainTimeout = Objects.requireNonNullElse(properties.drainTimeout(), JobGracePeriod.DEFAULT_DRAIN_TIMEOUT);
        this.properties = properties;
        stopDelay = properties.stopDelay();
        boolean readyIsTold =
                context.getBeanProvider(ApplicationArguments.class).getIfAvailable() != null;
        ready = properties.join() == HandoverProperties.Join.START
                || !readyIsTold; // a context without SpringApplication, which publishes no ApplicationReadyEvent
    }

    /** Returns the highest phase, which starts last and stops first. */
    @Override
    public int getPhase() {
        return Integer.MAX_VALUE;
    }

    /** Returns the order among the listeners for {@link ApplicationReadyEvent}. */
    @Override
    public int getOrder() {
        return LOWEST_PRECEDENCE - 100;
    }

    @Override
    public void start() {
        running = true;
        grace = JobGracePeriod.of(context, properties.jobGracePeriod(), properties.drainTimeout());
        allowTimeToStop();
        if (ready) {
            join();
        }
    }

    /**
     * Extends the timeout of this phase if necessary. After the timeout, Spring stops the next phase, which contains
     * the web server.
     */
    private void allowTimeToStop() {
        Duration needed = handOverTimeout.plus(stopDelay).plus(MARGIN);
        Duration usual = Binder.get(context.getEnvironment())
                .bind(JobGracePeriod.PHASE_TIMEOUT, Duration.class)
                .orElse(JobGracePeriod.DEFAULT_PHASE_TIMEOUT);
        if (context.containsBean(AbstractApplicationContext.LIFECYCLE_PROCESSOR_BEAN_NAME)
                && context.getBean(AbstractApplicationContext.LIFECYCLE_PROCESSOR_BEAN_NAME)
                        instanceof DefaultLifecycleProcessor processor) {
            Duration longer = needed.compareTo(usual) > 0 ? needed : usual;
            processor.setTimeoutForShutdownPhase(getPhase(), longer.toMillis());
        }
    }

    /** Returns how long a stop waits for jobs that it has interrupted. */
    private Duration jobTimeout() {
        return patience.compareTo(drainTimeout) > 0 ? patience : drainTimeout;
    }

    @Override
    public void onApplicationEvent(ApplicationReadyEvent event) {
        if (event.getApplicationContext() == context) { // ignores the events of child contexts
            ready = true;
            if (running) {
                join();
            }
        }
    }

    /** Published when groups and elections have been joined. It may be published again after a stop. */
    public static final class Joined extends ApplicationEvent {
        private static final long serialVersionUID = 1L;

        Joined(HandoverLifecycle source) {
            super(source);
        }
    }

    private void join() {
        if (rehearses) {
            rehearsal.getObject().run();
            return;
        }
        logs.get().forEach(ManagedLog::join);
        patience = logs.get().stream()
                .filter(log -> log.joined() != null)
                .map(log -> log.leadership().patience())
                .reduce(patience, BinaryOperator.maxBy(Duration::compareTo));
        elections.stream().forEach(election -> LOG.debug("{}", election)); // creates our lazy election bean
        context.publishEvent(new Joined(this));
        jobs.joined().complete(null);
    }

    @Override
    public void stop(Runnable callback) {
        running = false;
        untaken.set(0);
        // After a mere stop, the context may start again.
        boolean closes = context instanceof ConfigurableApplicationContext closing && closing.isClosed();
        RunningJobs.Ends ends = jobs.suspend(grace, jobTimeout());
        CompletableFuture<?> handedOver = ready
                ? handOverAll(ends, closes)
                : CompletableFuture.allOf( // only announces the stop, because the shared state may be in use already
                        ends.ofAll(), onNode(logs.get(), closes, log -> log.stopJobs(none -> false)));
        boolean hasCalls = ends.hasCalls() || logs.get().stream().anyMatch(ManagedLog::nodeHasCalls);
        CompletableFuture<Boolean> stopped = handedOver.handle((done, failure) -> {
            if (failure != null) {
                LOG.warn(
                        "Not everything was handed over within {} (handover.hand-over-timeout); the stop goes on",
                        handOverTimeout);
            }
            if (!closes) {
                jobs.resume();
            }
            return true;
        });
        jobs.stopsWith(stopped);
        CompletableFuture<Boolean> phase = stopped.copy();
        if (hasCalls) {
            Timers.SHARED.completeOnTimeout(phase, false, BESIDE_JOB_MILLIS, TimeUnit.MILLISECONDS);
        }
        phase.thenRun(() -> afterDelay(callback));
    }

    /** Transfers each election as soon as its jobs have ended. What jobs may still use is given up last. */
    private CompletableFuture<Void> handOverAll(RunningJobs.Ends ends, boolean closes) {
        List<ManagedLog> all = logs.get();
        ledAtClose = all.stream()
                .filter(log -> closes && leads(log) && !log.isSharedState())
                .toList();
        List<CompletableFuture<?>> steps = new ArrayList<>();
        ends.ofElections().forEach((election, end) -> {
            if (election instanceof GroupId group) {
                steps.add(end.thenCompose(idle -> handOver(all, group::equals, List.of(), closes)));
            }
        });
        elections.stream()
                .forEach(bean -> steps.add(ends.ofElections()
                        .getOrDefault(bean, CompletableFuture.completedFuture(null))
                        .thenCompose(idle -> handOver(List.of(), none -> false, List.of(bean), closes))));
        Predicate<GroupId> others = group -> !ends.ofElections().containsKey(group);
        CompletableFuture<?> allJobs =
                CompletableFuture.allOf(ends.ofAll(), onNode(all, closes, log -> log.stopJobs(others)));
        steps.add(allJobs.thenCompose(idle -> handOver(all, others, List.of(), closes)));
        return CompletableFuture.allOf(steps.toArray(CompletableFuture[]::new));
    }

    private CompletableFuture<Void> handOver(
            List<ManagedLog> all,
            Predicate<GroupId> groups,
            List<? extends LeadershipSource> candidacies,
            boolean closes) {
        List<ManagedLog> led = all.stream()
                .filter(log -> groups.test(log.group()) && (leads(log) || ledAtClose.contains(log)))
                .toList();
        CompletableFuture<?> prepared = onNode(all, closes, log -> log.prepareClose(handOverTimeout, groups));
        List<CompletableFuture<?>> handOvers = new ArrayList<>(List.of(prepared));
        for (ManagedLog log : led) {
            if (closes && !log.isSharedState()) { // the node transfers it when its leader tasks have ended
                handOvers.add(prepared.thenRun(() -> logLeader(log)));
            } else if (!isAlone(log)) { // else the transfer would be refused, and logged as a problem
                handOvers.add(handOver(log));
            }
        }
        candidacies.stream() // the next candidate would not wait for a call that has outlasted the stop
                .filter(election ->
                        leads(election) && jobs.whenReturned(election).isDone())
                .forEach(election -> handOvers.add(giveUp(election)));
        return Timers.SHARED.orTimeout(
                CompletableFuture.allOf(handOvers.toArray(CompletableFuture[]::new)),
                handOverTimeout.toNanos(),
                TimeUnit.NANOSECONDS);
    }

    /** Takes a step that cannot be undone, through any log that the node has joined. */
    private static CompletableFuture<?> onNode(
            List<ManagedLog> all, boolean closes, Function<ManagedLog, CompletableFuture<?>> step) {
        var any = all.stream().filter(log -> closes && log.joined() != null).findFirst();
        return any.map(step).orElse(CompletableFuture.completedFuture(null));
    }

    private void afterDelay(Runnable callback) {
        if (stopDelay.isZero() || !ready) {
            callback.run();
        } else {
            Timers.SHARED.after(stopDelay.toNanos(), TimeUnit.NANOSECONDS, callback);
        }
    }

    @Override
    public void stop() {
        CompletableFuture<Void> stopped = new CompletableFuture<>();
        stop(() -> stopped.complete(null));
        stopped.join();
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    private static boolean leads(ManagedLog log) {
        return log.joined() != null && log.status().role().leads();
    }

    private static boolean leads(LeadershipSource election) {
        return election.current() instanceof Leadership.Leading;
    }

    /** Logs at INFO only what has gone wrong. The node logs who leads now, or that no other instance is there. */
    private void logLeader(ManagedLog log) {
        GroupStatus status = log.status();
        if (status.leader() != null && !status.self().node().equals(status.leader())) {
            LOG.debug("{} was handed over before the stop: {} leads", log.group(), status.leader());
        } else if (!isAlone(log) && (!log.isElection() || untaken.incrementAndGet() <= MAX_EQUAL_LINES)) {
            LOG.info("{} is not handed over before the stop: no other instance has taken it", log.group());
        }
    }

    private static boolean isAlone(ManagedLog log) {
        Configuration configuration = log.status().configuration();
        return configuration != null && configuration.inSync().size() == 1;
    }

    private static CompletableFuture<?> handOver(ManagedLog log) {
        return log.handOver().handle((result, failure) -> {
            if (failure != null) {
                LOG.info("{} is not handed over before the stop: {}", log.group(), failure.getMessage());
            } else if (!result.transferred()) {
                LOG.info("{} is not handed over before the stop: {}", log.group(), result.detail());
            }
            return result;
        });
    }

    private static CompletableFuture<?> giveUp(LeadershipSource election) {
        return election.handOver("its application stops").handle((done, failure) -> {
            LOG.info(
                    "{} before the stop: {}",
                    election,
                    failure == null ? "another candidate leads" : failure.getMessage());
            return done;
        });
    }
}
