package dev.handover.takeover.bluegreen;

import dev.handover.Registration;
import dev.handover.internal.Environment;
import dev.handover.leadership.LeaderTask;
import dev.handover.leadership.Leadership;
import dev.handover.leadership.LeadershipSource;
import dev.handover.leadership.internal.LeaderTaskRunner;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** Runs tasks while this instance is live. To them, being live is a leadership whose epoch is the generation. */
final class LiveTasks implements LeadershipSource, Environment.Holder {
    private final Instance instance;
    private final Supplier<SwitchStatus> status;
    private final Function<Consumer<SwitchStatus>, Registration> changes;
    private final List<LeaderTaskRunner> runners = new CopyOnWriteArrayList<>();
    private volatile boolean closed;

    LiveTasks(
            Instance instance, Supplier<SwitchStatus> status, Function<Consumer<SwitchStatus>, Registration> changes) {
        this.instance = instance;
        this.status = status;
        this.changes = changes;
    }

    Registration run(LeaderTask task) {
        Objects.requireNonNull(task, "task");
        LeaderTaskRunner runner = new LeaderTaskRunner("handover-" + instance.service() + "-live-task", this, task, 0);
        runners.add(runner);
        Registration registration = () -> {
            runner.close();
            runners.remove(runner);
        };
        if (closed) {
            registration.close();
        }
        return registration;
    }

    @Override
    public Leadership current() {
        SwitchStatus now = status.get();
        long generation = now.generation();
        return now.isLive() && !closed
                ? new Leadership.Leading(
                        generation, () -> current() instanceof Leadership.Leading live && live.epoch() == generation)
                : new Leadership.Following(now.live(), generation);
    }

    @Override
    public Registration listen(Consumer<? super Leadership> listener) {
        return changes.apply(changed -> listener.accept(current()));
    }

    @Override
    public Environment environment() {
        return instance.environment();
    }

    /** Interrupts all tasks, and waits for them. */
    void close() {
        closed = true;
        runners.forEach(runner -> runner.stopAndAwait(Duration.ZERO));
        runners.forEach(LeaderTaskRunner::close);
        runners.clear();
    }
}
