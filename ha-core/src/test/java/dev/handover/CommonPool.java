package dev.handover;

import com.tngtech.archunit.core.domain.AccessTarget;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds code that runs on the JDK's common pool or waits with its timers. Applications can block these threads, and
 * then such code stands still.
 */
final class CommonPool {
    /** Names that only {@link java.util.concurrent.CompletableFuture} has, so subclasses need not be resolved. */
    private static final Set<String> TIMERS = Set.of("delayedExecutor", "orTimeout", "completeOnTimeout");

    private static final Set<String> OTHERS = Set.of("commonPool", "parallelStream", "defaultExecutor");

    private CommonPool() {}

    /** Returns a description of each place that uses the pool. */
    static List<String> usesIn(JavaClasses classes) {
        return classes.stream()
                .flatMap(CommonPool::usesIn)
                .filter(access -> isForbidden(access.getTarget()))
                .map(JavaAccess::getDescription)
                .sorted()
                .toList();
    }

    private static Stream<JavaAccess<?>> usesIn(JavaClass type) {
        return type.getAccessesFromSelf().stream();
    }

    private static boolean isForbidden(AccessTarget target) {
        String name = target.getName();
        String owner = target.getOwner().getName();
        if (TIMERS.contains(name)) {
            return !owner.startsWith("dev.handover.internal.Timers")
                    && !owner.equals("dev.handover.internal.Scheduler");
        }
        return OTHERS.contains(name)
                || name.equals("parallel") && owner.startsWith("java.util.stream.")
                || name.startsWith("parallel") && owner.equals("java.util.Arrays")
                || name.equals("<init>") && owner.equals("java.util.Timer")
                || isAsyncWithoutExecutor(target);
    }

    /** For example {@code thenApplyAsync(function)} and {@code supplyAsync(supplier)}. */
    private static boolean isAsyncWithoutExecutor(AccessTarget target) {
        return target instanceof AccessTarget.CodeUnitAccessTarget method
                && method.getName()
                        .matches(
                                "(then|when|handle|exceptionally|run|accept|apply|supply|complete)\\w*Async|\\w+(Both|Either)Async")
                && isFuture(method.getOwner())
                && method.getRawParameterTypes().stream()
                        .map(JavaClass::getName)
                        .noneMatch("java.util.concurrent.Executor"::equals);
    }

    private static boolean isFuture(JavaClass owner) {
        return owner.getName().startsWith("java.util.concurrent.")
                || owner.getAllRawSuperclasses().stream()
                        .anyMatch(type -> type.getName().endsWith(".CompletableFuture"));
    }
}
