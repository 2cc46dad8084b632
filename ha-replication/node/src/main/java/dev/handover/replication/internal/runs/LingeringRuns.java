package dev.handover.replication.internal.runs;

import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.coordination.Member;
import dev.handover.internal.Environment;
import dev.handover.replication.internal.questions.OpsChannel;
import dev.handover.replication.protocol.internal.Message;
import dev.handover.replication.transport.Envelope;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tells all nodes which runs of jobs <i>linger</i>: their leadership has ended, and they have not returned. An
 * interrupt does not end a call of JDBC, for example. The next leader does not begin such a job.
 *
 * <p>A node with lingering runs sends their jobs' ids to its peers several times a second, and an empty list after the
 * last one. The list counts until its sender has ended, or has been silent for as long as a leader may be. It goes
 * directly, because the sender may have lost the store. It has the form of an answer to no question, which earlier
 * releases ignore.
 *
 * <p>The list also has whatever {@linkplain #outlast outlasts} a stop, such as a leader task. A closed node stays
 * connected until that has returned. If a new instance can lead before it is connected, the node also registers an
 * {@link #ATTRIBUTE}, which stands for all jobs until its first list arrives. Any thread. Does not block.
 */
public final class LingeringRuns {
    /** Marks a registered node that has a list. */
    public static final String ATTRIBUTE = "lingering-runs";

    private static final String ALL_JOBS = "*";
    private static final long REQUEST_ID = Long.MIN_VALUE;
    private static final long PERIOD_MILLIS = 250;
    private static final long SHORTEST_SILENCE_NANOS = TimeUnit.SECONDS.toNanos(2);
    /** Most runs return soon after their interrupt, which is nothing for an operator. */
    private static final long HANGS_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** @param sinceNanos when each job was first on the list */
    private record Announced(Map<String, Long> sinceNanos, long receivedNanos) {}

    private final Environment environment;
    private final NodeId self;
    private final long silenceNanos;
    private final Consumer<Envelope> toAllPeers;
    private final Predicate<NodeId> hasEnded;
    private final Collection<ElectionRuns> elections;
    private final Supplier<List<Member>> members;
    /** Keeps an older list from being sent after a newer one. */
    private final Object sending = new Object();
    // Guarded by this:
    private final Set<ElectionRuns.Run> outlasting = new LinkedHashSet<>();
    private final Map<NodeId, Announced> announced = new TreeMap<>();
    /** The registered nodes whose list has arrived, or has been awaited. */
    private final Set<NodeId> listed = new HashSet<>();

    private boolean isWatching;

    public LingeringRuns(
            Environment environment,
            NodeId self,
            Duration patience,
            Collection<ElectionRuns> elections,
            Consumer<Envelope> toAllPeers,
            Predicate<NodeId> hasEnded,
            Supplier<List<Member>> members) {
        this.members = members;
        this.environment = environment;
        this.self = self;
        this.elections = elections;
        this.toAllPeers = toAllPeers;
        this.hasEnded = hasEnded;
        silenceNanos = Math.max(SHORTEST_SILENCE_NANOS, patience.toNanos());
    }

    /** Watches a run of this node until it ends, and announces it while it is outdated. */
    public synchronized void watch(ElectionRuns.Run run, BooleanSupplier isOutdated) {
        run.isOutdated = isOutdated;
        if (!isWatching) {
            continueWatching();
        }
    }

    /** Announces runs for which a stop no longer waits, from now until they end. */
    public void outlast(List<ElectionRuns.Run> runs) {
        for (ElectionRuns.Run run : runs) {
            synchronized (this) {
                outlasting.add(run);
                watch(run, () -> true);
            }
        }
        if (!runs.isEmpty()) {
            announce();
        }
    }

    /** Returns the runs that have outlasted a stop, and have not ended. */
    public synchronized List<ElectionRuns.Run> outlasting() {
        outlasting.removeIf(run -> run.ended().isDone());
        return List.copyOf(outlasting);
    }

    private List<ElectionRuns.Run> watched() {
        return Stream.concat(outlasting().stream(), elections.stream().flatMap(runs -> runs.awaitedByOthers().stream()))
                .toList();
    }

    /** Sends the list now, unless it is and was empty. */
    public void announce() {
        synchronized (sending) {
            List<String> jobs = watched().stream()
                    .filter(run -> run.isOutdated.getAsBoolean())
                    .map(ElectionRuns.Run::job)
                    .distinct()
                    .sorted()
                    .toList();
            if (note(self, jobs)) {
                Message list = new Message.AdminReply(REQUEST_ID, true, String.join("\n", jobs));
                toAllPeers.accept(new Envelope(OpsChannel.GROUP, new ReplicaId(self, new UUID(0, 0)), list));
            }
        }
    }

    private synchronized void continueWatching() {
        isWatching = !watched().isEmpty() || announced.containsKey(self);
        if (isWatching) {
            environment.timers().after(PERIOD_MILLIS, TimeUnit.MILLISECONDS, () -> {
                try {
                    announce();
                } finally {
                    continueWatching();
                }
            });
        }
    }

    /** Processes a message, and returns whether it was a list of lingering runs. */
    public boolean received(Envelope envelope) {
        if (envelope.message() instanceof Message.AdminReply list && list.requestId() == REQUEST_ID) {
            note(envelope.from().node(), list.text().lines().toList());
            return true;
        }
        return false;
    }

    /** Returns whether this list or the previous one of that node has a job. */
    private synchronized boolean note(NodeId node, Collection<String> jobs) {
        long now = environment.nanoTime();
        Announced before = announced.remove(node);
        listed.add(node);
        Map<String, Long> since = new HashMap<>();
        jobs.forEach(job -> since.put(job, before == null ? now : before.sinceNanos.getOrDefault(job, now)));
        if (!jobs.isEmpty()) {
            announced.put(node, new Announced(since, now));
        }
        return before != null || !jobs.isEmpty();
    }

    /** Returns whether another node still executes a run of this job. */
    public boolean isElsewhere(String job) {
        return find(job, 0, node -> !node.equals(self)) != null;
    }

    /** Returns whether any node does. This one can, if it has left the group and joined it again. */
    public boolean isAnywhere(String job) {
        return find(job, 0, any -> true) != null;
    }

    /** Returns the node on which a run of this job has lingered for seconds; null if there is none. */
    public @Nullable NodeId whereItHangs(String job) {
        return find(job, HANGS_NANOS, any -> true);
    }

    private synchronized @Nullable NodeId find(String job, long leastNanos, Predicate<NodeId> counts) {
        long now = environment.nanoTime();
        List<Member> registered = members.get();
        listed.removeIf(node -> !announced.containsKey(node)
                && registered.stream().noneMatch(member -> member.node().equals(node)));
        for (Member member : registered) {
            NodeId node = member.node();
            if (member.attributes().containsKey(ATTRIBUTE) && !node.equals(self) && !listed.contains(node)) {
                note(node, List.of(ALL_JOBS));
            }
        }
        announced
                .entrySet()
                .removeIf(one -> !one.getKey().equals(self)
                        && (now - one.getValue().receivedNanos > silenceNanos || hasEnded.test(one.getKey())));
        for (Map.Entry<NodeId, Announced> one : announced.entrySet()) {
            Long since = one.getValue().sinceNanos.containsKey(ALL_JOBS)
                    ? Long.valueOf(now) // it is not known to hang
                    : one.getValue().sinceNanos.get(job);
            if (since != null && now - since >= leastNanos && counts.test(one.getKey())) {
                return one.getKey();
            }
        }
        return null;
    }
}
