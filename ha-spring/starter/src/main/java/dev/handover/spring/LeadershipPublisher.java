package dev.handover.spring;

import dev.handover.Registration;
import dev.handover.Role;
import dev.handover.leadership.Leadership;
import dev.handover.leadership.LeadershipSource;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.GroupStatus;
import dev.handover.replication.HaNode;
import dev.handover.spring.internal.lifecycle.HandoverLifecycle;
import dev.handover.spring.internal.lifecycle.ManagedLog;
import dev.handover.spring.internal.lifecycle.NodeElections;
import dev.handover.spring.internal.properties.ZooKeeperTypes;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;

/** Publishes a {@link LeadershipEvent} at each change, beginning when groups and elections have been joined. */
final class LeadershipPublisher implements ApplicationListener<HandoverLifecycle.Joined>, DisposableBean {
    private static final Logger LOG = Loggers.of(LeadershipPublisher.class);

    private final ApplicationContext context;
    private final Supplier<List<ManagedLog>> logs;
    private final List<Registration> registrations = new ArrayList<>();

    LeadershipPublisher(ApplicationContext context, Supplier<List<ManagedLog>> logs) {
        this.context = context;
        this.logs = logs;
    }

    @Override
    public synchronized void onApplicationEvent(HandoverLifecycle.Joined event) {
        if (registrations.isEmpty()) { // the event is published again after a stop and start
            for (ManagedLog log : logs.get()) {
                watch(log);
            }
            context.getBeansOfType(ZooKeeperTypes.ELECTION).forEach((name, election) -> {
                listen(election, name);
                NodeElections elections = name.equals(NodeElections.IN_ZOOKEEPER) ? NodeElections.in(context) : null;
                if (elections != null) {
                    elections.namesInZooKeeper().forEach(other -> listen(election, other));
                }
            });
        }
    }

    /** A leader whose colour is not live does not lead for the application. */
    private void watch(ManagedLog log) {
        Changes changes = new Changes(log, log.group().value());
        AtomicLong led = new AtomicLong();
        Runnable publish = () -> {
            synchronized (changes) {
                changes.now(led.get() == 0 || log.leadership().internals().isHeldBack() ? 0 : led.get());
            }
        };
        context.getBeanProvider(HaNode.class)
                .ifUnique(node -> registrations.add(
                        node.internals().colours().onChange(() -> node.events().execute(publish))));
        registrations.add(log.onStatus(status -> {
            led.set(epoch(status));
            publish.run();
        }));
    }

    private void listen(LeadershipSource election, String name) {
        Changes changes = new Changes(election, name);
        registrations.add(election.listen(leadership -> changes.now(epoch(leadership))));
    }

    private static long epoch(GroupStatus status) {
        return status.role() == Role.LEADER ? status.termEpoch() : 0;
    }

    private static long epoch(Leadership leadership) {
        return leadership instanceof Leadership.Leading leading ? leading.epoch() : 0;
    }

    @Override
    public synchronized void destroy() {
        registrations.forEach(Registration::close);
    }

    /** The changes of one leadership. They are published one at a time. */
    private final class Changes {
        private final Object source;
        private final String name;
        private long led;

        Changes(Object source, String name) {
            this.source = source;
            this.name = name;
        }

        /** Publishes the change to this epoch; 0 if this instance does not lead. */
        synchronized void now(long epoch) {
            long before = led;
            led = epoch;
            if (before != 0 && before != epoch) {
                publish(new LeadershipEvent.Lost(source, name, before));
            }
            if (epoch != 0 && before != epoch) {
                publish(new LeadershipEvent.Gained(source, name, epoch));
            }
        }

        private void publish(LeadershipEvent event) {
            try {
                context.publishEvent(event);
            } catch (RuntimeException | Error e) { // a failing listener must not prevent the next event
                LOG.error("A listener failed on {}", event, e);
            }
        }
    }
}
