package dev.handover.spring.internal.zookeeper;

import dev.handover.Registration;
import dev.handover.election.LeaderElection;
import dev.handover.internal.Timers;
import dev.handover.spring.internal.lifecycle.InstanceColour;
import dev.handover.spring.internal.lifecycle.RunningJobs;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.DestructionAwareBeanPostProcessor;

/**
 * Lets each {@link LeaderElection} bean lead only on the colour that runs the jobs, and keep its leadership while a
 * {@code @LeaderOnly} call continues. An election waits only for its tasks, so a task stands for the calls.
 */
final class ElectionColours implements DestructionAwareBeanPostProcessor {
    /** Below the election's default time-out for tasks. */
    private static final Duration CALL_WAIT = Duration.ofSeconds(8);

    private final ObjectProvider<InstanceColour> colours;
    private final ObjectProvider<RunningJobs> jobs;
    private final Map<Object, Registration> registrations = new ConcurrentHashMap<>();
    /** Null until there is an election. It cannot be looked up while beans are destroyed. */
    private volatile @Nullable RunningJobs calls;

    ElectionColours(ObjectProvider<InstanceColour> colours, ObjectProvider<RunningJobs> jobs) {
        this.colours = colours;
        this.jobs = jobs;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof LeaderElection election) {
            calls = jobs.getIfAvailable();
            colours.stream().filter(InstanceColour::isUsed).forEach(colour -> {
                election.setEligible(false);
                jobs.ifAvailable(running -> awaitCallsBeforeRelease(election, running));
                registrations.put(election, colour.onJobs(election, election::setEligible));
            });
        }
        return bean;
    }

    private static void awaitCallsBeforeRelease(LeaderElection election, RunningJobs running) {
        election.runWhileLeading(leading -> {
            try {
                new CountDownLatch(1).await(); // until the interrupt
            } finally {
                running.whenIdle(election, CALL_WAIT).join();
            }
        });
    }

    @Override
    public boolean requiresDestruction(Object bean) {
        return bean instanceof LeaderElection;
    }

    @Override
    public void postProcessBeforeDestruction(Object bean, String name) {
        Registration registration = registrations.remove(bean);
        if (registration != null) {
            registration.close();
        }
        RunningJobs running = calls;
        if (running != null && bean instanceof LeaderElection election) {
            holdUntil(running.whenReturned(election), election);
        }
    }

    private static void holdUntil(CompletableFuture<?> returned, LeaderElection election) {
        if (!returned.isDone()) {
            CompletableFuture<Boolean> begun = new CompletableFuture<>();
            election.runWhileLeading(leading -> {
                election.close(); // in the background, because the stop has waited for the call already
                begun.complete(true);
                returned.join(); // ignores the interrupt, as the call does
            });
            // It does not begin on a candidate that has lost the leadership.
            Timers.SHARED.completeOnTimeout(begun, false, 2, TimeUnit.SECONDS).join();
        }
    }
}
