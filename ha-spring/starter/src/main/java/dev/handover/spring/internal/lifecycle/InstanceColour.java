package dev.handover.spring.internal.lifecycle;

import dev.handover.Registration;
import dev.handover.replication.HaNode;
import dev.handover.takeover.bluegreen.BlueGreen;
import dev.handover.takeover.bluegreen.TrafficMonitor;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;

/** Decides whether blue-green lets this instance work, and reports the work to the switch. Any thread. */
public final class InstanceColour implements SmartInitializingSingleton {
    private final ListableBeanFactory beans;
    private final CompletableFuture<Void> known = new CompletableFuture<>();
    private volatile List<BlueGreen> services = List.of();
    private volatile @Nullable TrafficMonitor monitor;

    public InstanceColour(ListableBeanFactory beans) {
        this.beans = beans;
    }

    /** Finds the beans late, because they may depend on the application's. */
    @Override
    public void afterSingletonsInstantiated() {
        services =
                List.copyOf(beans.getBeansOfType(BlueGreen.class, false, false).values());
        monitor = services.isEmpty()
                ? null
                : beans.getBeanProvider(TrafficMonitor.class).getIfUnique();
        known.complete(null);
    }

    /** Returns whether the instance has a colour. A rehearsal of a restore has no service, and is never live. */
    public boolean isUsed() {
        return beans.getBeanNamesForType(BlueGreen.class, false, false).length > 0
                || beans.containsBeanDefinition("handoverTraffic");
    }

    /** Returns whether the instance has a colour that is known to be live. */
    public boolean isLive() {
        return !services.isEmpty() && services.stream().allMatch(BlueGreen::isLive);
    }

    /** Reports whether this instance may lead the election, as soon as that is known and after each change. */
    public Registration onJobs(Object election, Consumer<Boolean> listener) {
        CompletableFuture<Registration> registered = known.thenApply(nothing -> {
            HaNode node = beans.getBeanProvider(HaNode.class).getIfUnique();
            Runnable report = () -> {
                synchronized (this) { // keeps the reports in order
                    listener.accept(
                            node == null ? isLive() : node.internals().colours().whyJobWaits(election) == null);
                }
            };
            List<Registration> parts = node == null
                    ? services.stream()
                            .map(service -> service.onStatus(status -> report.run()))
                            .toList()
                    : List.of(node.internals().colours().onChange(report));
            report.run();
            return () -> parts.forEach(Registration::close);
        });
        return () -> registered.thenAccept(Registration::close);
    }

    /** Lets the result of a switch name a job that has not run. */
    public void declareJob(String job) {
        known.thenRun(() -> Optional.ofNullable(monitor).ifPresent(present -> present.declareJob(job)));
    }

    public void recordRun(String job, long nanos, boolean failed) {
        TrafficMonitor present = monitor;
        if (present != null) {
            present.recordRun(job, nanos, failed);
        }
    }

    /** Lets a switch notice that a listener no longer gets its messages. */
    public void declareListener(String listener) {
        known.thenRun(() -> Optional.ofNullable(monitor).ifPresent(present -> present.declareListener(listener)));
    }

    /** Lets the result of a switch say that a listener was not judged. */
    public void declareUnjudgedListener(String listener) {
        known.thenRun(() -> Optional.ofNullable(monitor).ifPresent(one -> one.declareUnjudgedListener(listener)));
    }

    public void recordMessage(String listener, long nanos, boolean failed) {
        TrafficMonitor present = monitor;
        if (present != null) {
            present.record("listener " + listener, nanos, failed);
        }
    }
}
