package dev.handover.shared;

import dev.handover.Configuration;
import dev.handover.NodeId;
import dev.handover.Registration;
import dev.handover.Role;
import dev.handover.internal.Environment;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.GroupStatus;
import dev.handover.replication.internal.HostedStateMachine.Host;
import dev.handover.shared.LockTable.Process;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Frees the locks of processes that are gone. The leader takes them from processes that have ended or are silent. An
 * instance that was restarted with its data directory gives up those that it had before.
 */
final class LockSupervisor {
    private static final Logger LOG = Loggers.of(LockSupervisor.class);
    private static final long CHECK_MILLIS = 500;
    private static final long AGAIN_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** A command that frees the locks of a process whose last sign of life has this index. */
    private record Freeing(long index, long nanos) {}

    private final Environment environment;
    private final SharedClient calls;
    private final SharedMachine machine;
    private final String node;
    private final UUID process;
    private final Predicate<SharedContent> ownLocks;
    private final Runnable onEnd;
    private final EndedProcesses endedProcesses;

    // Guarded by this.
    private volatile @Nullable Registration looks;
    private @Nullable Registration news;
    private boolean ended;
    private boolean probing;
    private final SilenceDetector silence = new SilenceDetector();
    private final Map<String, Freeing> freed = new HashMap<>();

    /**
     * @param ownLocks called at each look; returns whether this process has locks or waits for some
     * @param onEnd called when the replica has ended
     */
    LockSupervisor(
            SharedClient calls,
            SharedMachine machine,
            UUID process,
            Predicate<SharedContent> ownLocks,
            Runnable onEnd) {
        environment = calls.environment();
        this.calls = calls;
        this.machine = machine;
        this.process = process;
        this.ownLocks = ownLocks;
        this.onEnd = onEnd;
        node = calls.log().status().self().node().value();
        endedProcesses = new EndedProcesses(other -> calls.log().hasEnded(NodeId.of(other)));
    }

    /** After each command, on the node's own thread. */
    void changed(SharedContent now) {
        endedProcesses.note(now.processes());
        if (now.processes().size() > 0) {
            start();
        }
    }

    /** Begins to look at the locks regularly, until there are none. */
    synchronized void start() {
        if (looks == null && !ended) {
            looks = environment.timers().every(CHECK_MILLIS, TimeUnit.MILLISECONDS, this::superviseLocks);
            news = calls.log()
                    .onStatus(status -> superviseLocks()); // at once after a failover or the end of another instance
        }
    }

    synchronized void end() {
        ended = true;
        pause();
        onEnd.run();
    }

    private void pause() {
        if (looks != null) {
            looks.close();
            looks = null;
        }
        if (news != null) {
            news.close();
            news = null;
        }
        silence.clear();
        freed.clear();
    }

    boolean isSupervising() {
        return looks != null;
    }

    private synchronized void superviseLocks() {
        if (looks == null) {
            return;
        }
        calls.ifOver(this::end);
        SharedContent now = machine.content();
        if (!ownLocks.test(now) && now.processes().size() == 0) {
            pause();
            return;
        }
        if (!machine.wasReady() || calls.followsOtherSite()) {
            return; // the owners are those of the past, or of the other site
        }
        freed.keySet().removeIf(id -> now.processes().get(id) == null);
        GroupStatus status = calls.log().status();
        boolean leads = status.role() == Role.LEADER;
        Trie<Process> others = now.processes().remove(process.toString());
        others.forEach((id, owner) -> {
            if (hasEnded(id, owner, leads)) {
                free(id, owner, "has ended");
            }
        });
        Configuration known = status.configuration();
        if (known == null || !known.isInSync(status.self())) {
            silence.clear();
        } else if (silence.needsProbe(others, environment.nanoTime()) && !probing) {
            probing = true;
            long sentNanos = environment.nanoTime();
            calls.send(new Request.Alive(process))
                    .whenComplete((answer, failure) -> probed(failure == null, sentNanos));
        }
    }

    /** Returns whether another process has ended, if this one is responsible for noticing it. */
    private boolean hasEnded(String id, Process owner, boolean leads) {
        if (!owner.node().equals(node)) {
            return endedProcesses.contains(id, owner) && leads;
        }
        Host host = machine.host(); // with an empty directory, this process may replace one that is only cut off
        return host != null && host.continuesLog();
    }

    private synchronized void probed(boolean written, long sentNanos) {
        probing = false;
        silence.probed(written, sentNanos, environment.nanoTime());
        if (calls.log().status().role() != Role.LEADER) {
            return;
        }
        machine.content().processes().forEach((id, owner) -> {
            if (silence.isSilent(id, owner, sentNanos)) {
                free(
                        id,
                        owner,
                        "was silent for " + TimeUnit.NANOSECONDS.toSeconds(SilenceDetector.SILENCE_NANOS) + " s");
            }
        });
    }

    /** Gives the locks of a process to others, unless it has sent something meanwhile. */
    private void free(String id, Process owner, String why) {
        long nanos = environment.nanoTime();
        Freeing before = freed.get(id);
        boolean again = before != null && before.index == owner.seen();
        if (before != null && again && nanos - before.nanos < AGAIN_NANOS) {
            return; // the command is under way; it is repeated later in case it was lost
        }
        freed.put(id, new Freeing(owner.seen(), nanos));
        if (!again) {
            LOG.warn(
                    "{}: the process on node {} {}. It had or wanted {} locks, which others get now",
                    calls.log().group(),
                    owner.node(),
                    why,
                    owner.claims().size());
        }
        calls.send(new Request.Gone(UUID.fromString(id), owner.seen()));
    }
}
