package dev.handover.spring.internal.consumers;

import dev.handover.Registration;
import dev.handover.leadership.Leadership;
import dev.handover.logging.internal.Loggers;
import dev.handover.spring.internal.lifecycle.InstanceColour;
import dev.handover.spring.internal.methods.JobMethods;
import dev.handover.spring.internal.methods.LeadershipSources;
import dev.handover.spring.internal.methods.ListenerTerm;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/**
 * Holds one container unless this instance is live and, for a {@code @LeaderOnly} listener, leads. It has a thread of
 * its own, because starting and stopping a container wait for the broker and the application.
 */
final class ContainerGate {
    private static final Logger LOG = Loggers.of(ContainerGate.class);
    private static final Duration LOOK = Duration.ofMillis(100);
    private static final Duration RETRY = Duration.ofSeconds(1);
    private static final Duration STOP_WAIT = Duration.ofSeconds(2);
    private static final Duration KEEP_RETRY = Duration.ofSeconds(5);
    private static final Fault STARTING = Fault.waiting("is still starting");
    private static final Fault BLOCKED = Fault.waiting("only retries messages that fail");

    private final Listener listener;
    private final Container container;
    private final Deliveries deliveries;
    private final InstanceColour colour;
    private final boolean followsColour;
    private final JobMethods methods;
    private volatile @Nullable Thread thread;
    private volatile boolean stops;
    private volatile boolean isHeld = true;
    private volatile @Nullable Outage outage;

    // These belong to the thread.
    private LeadershipSources.@Nullable Named leadership;
    private final List<Registration> term = new ArrayList<>();
    private boolean hasWarned;
    private boolean isOutageLogged;
    private boolean keepsMessages;
    private @Nullable Long keepFailedNanos;

    ContainerGate(
            Listener listener,
            Container container,
            Deliveries deliveries,
            InstanceColour colour,
            boolean followsColour,
            JobMethods methods) {
        this.listener = listener;
        this.container = container;
        this.deliveries = deliveries;
        this.colour = colour;
        this.followsColour = followsColour;
        this.methods = methods;
        container.hold();
    }

    Listener listener() {
        return listener;
    }

    Container container() {
        return container;
    }

    boolean followsColour() {
        return followsColour;
    }

    boolean isHeld() {
        return isHeld;
    }

    /** Returns null unless the listener should consume and does not. */
    @Nullable
    Outage outage() {
        return outage;
    }

    /** @param leader null unless the listener is {@code @LeaderOnly} */
    synchronized void start(LeadershipSources.@Nullable Named leader) {
        stops = false;
        if (thread == null) {
            leadership = leader;
            if (leader != null) {
                leader.jobs().addListener(listener.name());
            }
            container.keepHeld();
            Thread own = new Thread(this::run, "handover-listener-" + listener.name());
            own.setDaemon(false); // like the container's threads, it keeps a worker without a web server alive
            thread = own;
            own.start();
        }
    }

    /** Holds the container and ends the thread, without waiting. */
    void stop() {
        stops = true;
        wake();
    }

    boolean hasEnded() {
        return thread == null;
    }

    /** Ends a wait for a broker that does not answer. */
    void interrupt() {
        Thread own = thread;
        if (own != null) {
            own.interrupt();
        }
    }

    private void wake() {
        LockSupport.unpark(thread);
    }

    private void run() {
        while (true) {
            boolean isLast = stops;
            Duration pause = LOOK;
            try {
                deliveries.settle();
                look(isLast);
                hasWarned = false;
            } catch (RuntimeException | LinkageError e) {
                Loggers.log(
                        LOG,
                        hasWarned ? Level.DEBUG : Level.WARN,
                        "The listener {} could not be started or stopped. This is repeated; check its broker",
                        listener.name(),
                        e);
                hasWarned = true;
                pause = RETRY;
            }
            if (isLast && end()) {
                return;
            } else if (!stops && !Thread.interrupted()) {
                LockSupport.parkNanos(pause.toNanos());
            }
        }
    }

    /** Returns false if the gate was started again meanwhile. */
    private synchronized boolean end() {
        if (stops) {
            endTerm();
            container.end();
            thread = null;
        }
        return stops;
    }

    private void look(boolean isLast) {
        String obstacle = isLast ? "the application stops" : obstacle();
        if (obstacle == null) {
            if (isHeld || hasWarned) {
                release();
            }
            Fault fault = container.fault();
            note(fault == null && deliveries.isBlocked() ? BLOCKED : fault);
            return;
        }
        note(deliveries.isBlocked() ? BLOCKED : null); // a switch must know that the old version was blocked, too
        if (isHeld) {
            container.keepHeld();
            if (!isLast && !keepsMessages && (container.isWanted() || container.isRunning())) {
                keepMessages();
            }
        } else {
            container.hold();
            isHeld = true;
            endTerm();
            deliveries.held();
            LOG.info("The listener {} takes no messages, because {}", listener.name(), obstacle);
        }
    }

    private void note(@Nullable Fault fault) {
        Outage before = outage;
        if (fault == null) {
            outage = null;
            isOutageLogged = false;
            return;
        }
        boolean continues = before != null && before.fault().isError() == fault.isError();
        Outage now = new Outage(
                listener.name(), fault, before != null && continues ? before.sinceNanos() : System.nanoTime());
        outage = now;
        if (!isOutageLogged && now.hasLasted()) {
            isOutageLogged = true;
            LOG.warn("Messages are not consumed: {}", now);
        }
    }

    private void keepMessages() {
        Long failedNanos = keepFailedNanos;
        if (failedNanos != null && System.nanoTime() - failedNanos < KEEP_RETRY.toNanos()) {
            return;
        }
        try {
            String risk = container.keepMessages();
            keepsMessages = true;
            if (risk != null) {
                LOG.warn(
                        "The listener {} can miss messages while it is held back, because {}. If every instance needs"
                                + " the messages, add it to {} instead",
                        listener.name(),
                        risk,
                        Listener.EXEMPT);
            }
        } catch (RuntimeException e) {
            keepFailedNanos = System.nanoTime();
            Loggers.log(
                    LOG,
                    failedNanos == null ? Level.WARN : Level.DEBUG,
                    "The broker could not be asked to keep the messages of the listener {}, which is held"
                            + " back. This is repeated; check the broker",
                    listener.name(),
                    e);
        }
    }

    /** Returns why the container must not run; null if it may. */
    private @Nullable String obstacle() {
        if (followsColour && !colour.isLive()) {
            return "this colour is not live";
        }
        return leadership == null
                        || (!leadership.jobs().isSuspended()
                                && leadership.source().isLeader())
                ? null
                : "this instance does not lead '" + leadership.name() + "'";
    }

    private void release() {
        LeadershipSources.Named leader = leadership;
        if (leader != null && term.isEmpty()) {
            term.add(leader.jobs().begin(this::wake)); // a stop and the next leader wait for the last message
            if (!(leader.source().current() instanceof Leadership.Leading leading)) {
                endTerm();
                return;
            }
            term.add(methods.open(new ListenerTerm(listener.methods(), leader, leading, () -> awaitStop(leader))));
        }
        isHeld = false;
        if (outage == null) {
            note(STARTING);
        }
        try {
            container.release();
        } catch (RuntimeException | LinkageError e) {
            note(Fault.error("cannot start", e));
            container.hold(); // it may count as running, and would then ignore the next start
            throw e;
        }
        keepsMessages = true;
        if (container.isRunning()) {
            LOG.info("The listener {} takes messages", listener.name());
        }
    }

    private void awaitStop(LeadershipSources.Named leader) {
        wake();
        Polling.until(STOP_WAIT, () -> !container.isRunning() || leader.source().isLeader());
    }

    private void endTerm() {
        term.forEach(Registration::close);
        term.clear();
    }
}
