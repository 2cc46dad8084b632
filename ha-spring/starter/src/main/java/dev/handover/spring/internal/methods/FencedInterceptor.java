package dev.handover.spring.internal.methods;

import dev.handover.NotLeaderException;
import dev.handover.fencing.FencingGuard;
import dev.handover.fencing.InMemoryFence;
import dev.handover.fencing.JdbcFence;
import dev.handover.leadership.Leadership;
import dev.handover.replication.HaNode;
import dev.handover.spring.Fenced;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.core.annotation.AnnotatedElementUtils;

/** Asks the fencing guard before a {@link Fenced} method runs, inside the transaction if there is one. */
public final class FencedInterceptor implements MethodInterceptor {
    private final ListableBeanFactory beans;
    private final boolean unprotectedAllowed;
    private final Map<Map.Entry<JdbcFence, Integer>, JdbcFence> ofPartitions = new ConcurrentHashMap<>();
    /** Empty without a node. */
    private volatile @Nullable String cluster;

    /** Creates the interceptor with the result of {@link UnprotectedMethods#areAllowed}. */
    public FencedInterceptor(ListableBeanFactory beans, boolean unprotectedAllowed) {
        this.beans = beans;
        this.unprotectedAllowed = unprotectedAllowed;
    }

    /** Carries an exception of the method through a {@link Callable}. */
    private static final class Thrown extends Exception {
        private static final long serialVersionUID = 1L;

        Thrown(Throwable cause) {
            super(cause);
        }
    }

    @Override
    public @Nullable Object invoke(MethodInvocation invocation) throws Throwable {
        Method method = Invocations.method(invocation);
        Fenced rule = AnnotatedElementUtils.findMergedAnnotation(method, Fenced.class);
        if (rule == null) {
            return invocation.proceed();
        }
        if (unprotectedAllowed && beans.getBeanNamesForType(FencingGuard.class, true, false).length == 0) {
            return invocation.proceed();
        }
        long epoch = epoch(method, invocation.getArguments());
        if (unprotectedAllowed && epoch == LeadershipSources.EVERYWHERE.epoch()) {
            return invocation.proceed(); // there is no leadership in this context
        }
        FencingGuard guard = rule.value().isEmpty()
                ? beans.getBean(FencingGuard.class)
                : beans.getBean(rule.value(), FencingGuard.class);
        LeaderCall call = LeaderCall.current();
        Integer partition = call == null ? null : call.partition();
        if ((partition != null || PartitionMethods.isPerPartition(method)) && !(guard instanceof JdbcFence)) {
            throw new IllegalStateException(method + " is @Fenced in a partition, and its fence would compare the"
                    + " epochs of different partitions: use a JdbcFence, or call one fence per partition yourself");
        }
        if (ProtectionTargets.outlives(guard.getClass(), method)) {
            throw new IllegalStateException(
                    method + " is @Fenced, and its work goes on when it has returned, without the"
                            + " fence: return the result itself");
        }
        if (ReturnKind.of(method) == ReturnKind.PUBLISHER) {
            return ReactiveMethods.called(method, () -> {
                guard.admit(epoch);
                return Invocations.copy(invocation).proceed();
            });
        }
        if (guard instanceof InMemoryFence fence) {
            return inMemory(fence, epoch, invocation, method);
        }
        if (guard instanceof JdbcFence fence) {
            JdbcFence own = partition == null ? fence : ofPartition(fence, partition);
            TransactionalFence.check(own, fence.owner() != null ? fence.owner() : cluster(call), epoch, method);
        } else {
            guard.admit(epoch);
        }
        return invocation.proceed();
    }

    /** Returns the name of the cluster from which the epoch comes; null without a node, or for another election. */
    private @Nullable String cluster(@Nullable LeaderCall call) {
        if (call != null && !call.isOfNode()) {
            return null;
        }
        String known = cluster;
        if (known == null) { // kept, because a closing context provides no bean
            HaNode node = beans.getBeanProvider(HaNode.class).getIfUnique();
            known = node == null || node.id() == null // a mock has no id
                    ? ""
                    : node.internals().operations().cluster();
            cluster = known;
        }
        return known.isEmpty() ? null : known;
    }

    private JdbcFence ofPartition(JdbcFence fence, int partition) {
        return ofPartitions.computeIfAbsent(
                Map.entry(fence, partition),
                key -> new JdbcFence(fence.dataSource(), fence.resource() + "-" + partition));
    }

    private static @Nullable Object inMemory(
            InMemoryFence fence, long epoch, MethodInvocation invocation, Method method) throws Throwable {
        try {
            return fence.<@Nullable Object>call(epoch, () -> {
                try {
                    return invocation.proceed();
                } catch (Throwable e) {
                    throw new Thrown(e);
                }
            });
        } catch (Thrown e) {
            throw e.getCause();
        } catch (TimeoutException e) { // from the fence: calls of the previous leader still run
            NotLeaderException refusal = new NotLeaderException(method + " was not called: " + e.getMessage());
            refusal.initCause(e);
            throw refusal;
        }
    }

    private static long epoch(Method method, @Nullable Object[] arguments) {
        Long given = LeadershipArguments.epoch(method, arguments);
        if (given != null) {
            return given;
        }
        Leadership.Leading leading = LeaderCall.scope();
        if (leading == null) {
            throw new IllegalStateException(
                    method + " is @Fenced, and there is no epoch to fence it with: call it from a"
                            + " @LeaderOnly method on the same thread, or give it a parameter Leadership.Leading or @Epoch long");
        }
        return leading.epoch();
    }
}
