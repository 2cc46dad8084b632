package dev.handover.spring.internal.lifecycle;

import dev.handover.GroupId;
import dev.handover.Registration;
import dev.handover.internal.Timers;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.GroupStatus;
import dev.handover.replication.HaNode;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;

/**
 * Asks for a restart when a replica of a disposable instance has stopped itself. Unlike an instance with a disk, it
 * then begins with an empty directory, and needs no operator.
 */
public final class DisposableLiveness implements ApplicationListener<HandoverLifecycle.Joined>, DisposableBean {
    private static final Logger LOG = Loggers.of(DisposableLiveness.class);

    private final ApplicationContext context;
    private final ObjectProvider<HaNode> node;
    private @Nullable Registration checks;

    public DisposableLiveness(ApplicationContext context, ObjectProvider<HaNode> node) {
        this.context = context;
        this.node = node;
    }

    @Override
    public synchronized void onApplicationEvent(HandoverLifecycle.Joined event) {
        HaNode own = node.getIfUnique();
        if (checks == null && own != null && own.isDisposable()) {
            checks = Timers.SHARED.every(1, TimeUnit.SECONDS, () -> check(own));
        }
    }

    private void check(HaNode own) {
        for (GroupId group : own.groups()) {
            String fault = own.status(group).map(GroupStatus::fault).orElse(null);
            if (fault != null) {
                destroy();
                // The fault has the remedy, which is not always a restart.
                LOG.warn("Liveness is BROKEN, because the replica of {} has stopped: {}", group, fault);
                AvailabilityChangeEvent.publish(context, this, LivenessState.BROKEN);
                return;
            }
        }
    }

    @Override
    public synchronized void destroy() {
        if (checks != null) {
            checks.close();
        }
    }
}
