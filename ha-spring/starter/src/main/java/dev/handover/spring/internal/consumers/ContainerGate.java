package dev.handover.spring.internal.consumers;

import dev.handover.Registration;
import dev.handover.leadership.Leadership;
import dev.handover.logging.Loggers;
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

    private final Listener listener;
    private final Container container;
    private final InstanceColour colour;
    private final boolean followsColour;
    private final JobMethods methods;
    private volatile @Nullable Thread thread;
    private volatile boolean stops;
    private volatile boolean isHeld = true;

    // These belong to the thread.
    private LeadershipSources.@Nullable Named leadership;
    private final List<Registration> term = new ArrayList<>();
    private boolean hasWarned;

    ContainerGate(
            Listener listener, Container container, InstanceColour colour, boolean followsColour, JobMethods methods) {
        this.listener = listener;
        this.container = container;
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

    /** @param leader null unless the listener is {@code @LeaderOnly} */
    synchronized void start(LeadershipSources.@Nullable Named leader) {
        stops = false;
        if (thread == null) {
            leadership = leader;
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
                look(isLast);
                hasWarned = false;
            } catch (RuntimeException | LinkageError e) {
                LOG.atLevel(hasWarned ? Level.DEBUG : Level.WARN)
                        .setCause(e)
                        .log(
                                "The listener {} could not be started or stopped. This is repeated; check its broker",
                                listener.name());
                hasWarned = true;
                colour.recordMessage(listener.name(), 0, true);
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
        } else if (isHeld) {
            container.keepHeld();
        } else {
            container.hold();
            isHeld = true;
            endTerm();
            LOG.info("The listener {} takes no messages, because {}", listener.name(), obstacle);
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
            term.add(leader.jobs().begin(null, this::wake)); // a stop and the next leader wait for the last message
            if (!(leader.source().current() instanceof Leadership.Leading leading)) {
                endTerm();
                return;
            }
            term.add(methods.open(new ListenerTerm(listener.methods(), leader, leading, () -> awaitStop(leader))));
        }
        isHeld = false;
        container.release();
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
