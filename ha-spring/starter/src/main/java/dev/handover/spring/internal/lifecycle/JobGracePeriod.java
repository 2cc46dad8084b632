package dev.handover.spring.internal.lifecycle;

import dev.handover.replication.internal.runs.JobPort;
import dev.handover.spring.internal.fields.SpringField;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationContext;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.concurrent.ExecutorConfigurationSupport;

/**
 * How long the application lets a job go on at a stop, before it is interrupted.
 *
 * @param ofRuns for scheduled methods
 * @param ofOtherCalls for methods without a schedule, which may be endless
 */
record JobGracePeriod(Duration ofRuns, Duration ofOtherCalls) {
    static final String PHASE_TIMEOUT = "spring.lifecycle.timeout-per-shutdown-phase";
    static final Duration DEFAULT_PHASE_TIMEOUT = Duration.ofSeconds(30);
    static final Duration DEFAULT_DRAIN_TIMEOUT = Duration.ofSeconds(2);
    static final JobGracePeriod DEFAULT = new JobGracePeriod(JobPort.DEFAULT_GRACE, DEFAULT_DRAIN_TIMEOUT);

    private static final List<String> AWAITS = List.of(
            "spring.task.scheduling.shutdown.await-termination", "spring.task.execution.shutdown.await-termination");

    /**
     * Returns the period that is set. Otherwise, other calls get the longest time that is set for draining, a scheduler
     * or an executor, or else for a shutdown phase. These times can only lengthen the default of scheduled runs.
     */
    static JobGracePeriod of(ApplicationContext context, @Nullable Duration own, @Nullable Duration drainTimeout) {
        if (own != null) {
            return new JobGracePeriod(own, own);
        }
        Binder settings = Binder.get(context.getEnvironment());
        Duration phase = settings.bind(PHASE_TIMEOUT, Duration.class).orElse(null);
        List<Duration> set = new ArrayList<>();
        if (drainTimeout != null) {
            set.add(drainTimeout);
        }
        for (String await : AWAITS) {
            if (settings.bind(await, Boolean.class).orElse(false)) {
                set.add(settings.bind(await + "-period", Duration.class)
                        .orElse(Objects.requireNonNullElse(phase, DEFAULT_PHASE_TIMEOUT)));
            }
        }
        List<Object> runners = new ArrayList<>(
                context.getBeansOfType(TaskScheduler.class, false, false).values());
        runners.addAll(context.getBeansOfType(Executor.class, false, false).values());
        for (Object runner : runners) {
            terminationMillis(runner)
                    .filter(millis -> millis > 0)
                    .ifPresent(millis -> set.add(Duration.ofMillis(Math.min(millis, Integer.MAX_VALUE))));
        }
        Duration ofPhase = Objects.requireNonNullElse(phase, DEFAULT_DRAIN_TIMEOUT);
        Duration ofCalls = set.isEmpty() ? ofPhase : Collections.max(set);
        return new JobGracePeriod(Collections.max(List.of(JobPort.DEFAULT_GRACE, ofCalls, ofPhase)), ofCalls);
    }

    private static Optional<Long> terminationMillis(Object runner) {
        if (runner instanceof ExecutorConfigurationSupport) {
            return SpringField.POOL_TERMINATION_MILLIS.read(runner);
        }
        return runner instanceof SimpleAsyncTaskExecutor
                ? SpringField.TASK_TERMINATION_MILLIS.read(runner)
                : Optional.empty();
    }
}
