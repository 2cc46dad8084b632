package dev.handover.replication.internal.comparison;

import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.event.HaEvent;
import dev.handover.event.HaEvent.Difference;
import dev.handover.logging.Loggers;
import dev.handover.replication.internal.comparison.Checkpoints.Mismatch;
import dev.handover.replication.internal.comparison.ComparisonMessage.Report;
import dev.handover.replication.internal.comparison.ComparisonMessage.Ruling;
import dev.handover.replication.internal.context.ReplicaContext;
import dev.handover.replication.protocol.RebuildAdvice;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Compares the replicas during one term of this leader, as far as the records in the log cannot: states, and the
 * outcomes of replicas and commands of earlier releases of Handover. It also chooses the replicas that archive
 * snapshots. On the applier thread.
 */
final class Judge {
    private static final Logger LOG = Loggers.of(Judge.class);

    /** How long a replica waits for the reports that could show it to be wrong. */
    private static final long REPORTS_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** How long a connected replica still counts after it has left the in-sync set. */
    private static final long ABSENT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final long REPEAT_NANOS = TimeUnit.MINUTES.toNanos(10);

    /** What is known about one replica, which may be the leader's. */
    private final class Party {
        final NodeId node;
        final Checkpoints checkpoints;
        final long startedNanos;
        /** It passes only when it has been checked up to here. */
        final long targetIndex = results.index();

        Report report;
        long reportedNanos = now();
        long inSyncNanos = now() - ABSENT_NANOS;
        long publishedNanos = now() - REPEAT_NANOS;

        @Nullable
        Mismatch published;

        @Nullable
        Long doubtedNanos;

        long checkedIndex;
        boolean hasPassed;
        boolean isWarnedOf;
        String dismissal = "";
        String difference = "";

        Party(NodeId node, Report report, Checkpoints checkpoints) {
            this.node = node;
            this.report = report;
            this.checkpoints = checkpoints;
            startedNanos = now() - report.ageNanos();
        }

        /** Returns whether the present doubt about it is younger than this time. */
        boolean waits(long nanos) {
            doubtedNanos = doubtedNanos == null ? now() : doubtedNanos;
            return now() - doubtedNanos < nanos;
        }

        Ruling ruling(boolean passes) {
            return new Ruling(report.process(), checkedIndex, passes, dismissal, difference, keepers);
        }
    }

    private final ReplicaContext replica;
    private final Results results;
    private final long barrierIndex;
    private final long neverRecordedIndex;
    private final long begunNanos;
    private final Party self;
    private final Map<NodeId, Party> parties = new TreeMap<>();
    private List<NodeId> keepers;
    private long comparedIndex;

    /** @param keepers those of the previous leader, which hold until the followers have reported */
    Judge(
            ReplicaContext replica,
            Results results,
            Report own,
            long barrierIndex,
            long neverRecordedIndex,
            List<NodeId> keepers) {
        this.neverRecordedIndex = neverRecordedIndex;
        this.replica = replica;
        this.results = results;
        this.barrierIndex = barrierIndex;
        this.keepers = keepers;
        begunNanos = now();
        self = new Party(replica.self().node(), own, results.checkpoints());
        parties.put(self.node, self);
    }

    /**
     * Compares a follower's results, and sends it the ruling.
     *
     * @param comparedIndex up to which entry this leader's own outcomes were compared, or have served
     */
    void reported(NodeId node, Report report, Report own, long comparedIndex) {
        self.report = own;
        this.comparedIndex = comparedIndex;
        forgetAbsent();
        Party party = parties.get(node);
        if (party == null
                || party.report.process() != report.process()
                || party.report.restoredIndex() != report.restoredIndex()) {
            party = new Party(node, report, new Checkpoints());
            parties.put(node, party);
        }
        party.report = report;
        party.reportedNanos = now();
        report.checkpoints().forEach(party.checkpoints::add);
        if (report.appliedIndex() == results.index()) {
            results.checkpoint();
        }
        boolean passes = party.dismissal.isEmpty() && compareRejections(party) && compareDigests(party);
        party.hasPassed |= passes;
        chooseKeepers();
        replica.send(node, party.ruling(passes).encode());
    }

    /** Returns the ruling about the leader's own replica. */
    Ruling review(Report own) {
        self.report = own;
        forgetAbsent();
        chooseKeepers();
        keepers.stream()
                .map(parties::get)
                .filter(Objects::nonNull)
                .forEach(keeper -> self.checkedIndex = Math.max(self.checkedIndex, keeper.checkedIndex));
        return self.ruling(haveAllReported());
    }

    /** Returns the followers that have, or do not have, the release of this leader. */
    Set<NodeId> followers(boolean ofSameRelease) {
        return parties.values().stream()
                .filter(party ->
                        party != self && party.report.release().isSameAs(self.report.release()) == ofSameRelease)
                .map(party -> party.node)
                .collect(Collectors.toUnmodifiableSet());
    }

    // ---- outcomes

    /** Returns whether the follower has caught up, and has the outcomes of this leader. */
    private boolean compareRejections(Party party) {
        Report report = party.report;
        boolean compares =
                report.release().isOfApplication() && self.report.release().isOfApplication();
        long first = Math.max(report.first(), results.firstRemembered());
        long last = Math.min(compares ? report.last() : report.appliedIndex(), results.index());
        if (compares && first <= last) {
            BitSet ours = results.rejections(first, last);
            BitSet disputed =
                    report.rejections().get((int) (first - report.first()), (int) (last + 1 - report.first()));
            disputed.xor(ours);
            int at = disputed.nextSetBit(0);
            if (at >= 0 && report.release().mustAgreeWith(self.report.release())) {
                settle(party, first + at, !ours.get(at));
                return false;
            } else if (at >= 0 && !party.isWarnedOf) {
                party.isWarnedOf = true;
                LOG.warn(
                        "{} {}. {}",
                        replica.label(),
                        dispute(party, first + at, !ours.get(at)),
                        MachineRelease.ACCEPTED);
            }
        }
        party.checkedIndex = last;
        return last >= party.targetIndex;
    }

    private String dispute(Party follower, long index, boolean leaderAccepts) {
        return follower.report.release().dispute(follower.node, leaderAccepts, index, self.report.release(), self.node);
    }

    /**
     * Stops the follower, because callers get the leader's outcomes. It then has no vote against the leader either.
     * There is one exception, for a command that an earlier release of Handover has answered without a record. A leader
     * whose own outcome was never compared gives way to a member that runs such a release, or accepts the command.
     */
    private void settle(Party follower, long index, boolean leaderAccepts) {
        publish(follower, new Mismatch(index, index, Difference.ANSWERS));
        boolean yields = index <= neverRecordedIndex
                && index > comparedIndex
                && isInSync(follower.node)
                && !(leaderAccepts
                        && AnswerComparison.readsRecords(replica.node().memberOf(follower.node)));
        if (!yields) {
            replica.node().wantedVersions().noteLostFollower(replica.group(), follower.node);
        }
        MachineRelease stays = (yields ? follower : self).report.release();
        (yields ? self : follower).dismissal =
                dispute(follower, index, leaderAccepts) + stays.remedy(replica.group(), index > neverRecordedIndex);
    }

    /** Returns when the oldest replica of that release has started, relative to this one. */
    private long startOfRelease(Party party) {
        return ofRelease(party).stream()
                .mapToLong(one -> one.startedNanos - self.startedNanos)
                .min()
                .orElse(0);
    }

    private void forgetAbsent() {
        List<NodeId> connected = replica.node().connected();
        parties.values()
                .removeIf(party -> party != self
                        && !isInSync(party.node)
                        && (!connected.contains(party.node) || now() - party.reportedNanos > ABSENT_NANOS));
    }

    private void chooseKeepers() {
        inSync().map(parties::get).filter(Objects::nonNull).forEach(party -> party.inSyncNanos = now());
        // A keeper that was paused, and has lost the leadership to this replica, has not reported to it yet.
        boolean awaitsKeeper = now() - begunNanos < ABSENT_NANOS
                && keepers.stream()
                        .anyMatch(node -> !parties.containsKey(node)
                                && replica.node().connected().contains(node));
        if (self.report.release().isOfApplication() && haveAllReported() && !awaitsKeeper) {
            List<Party> able = parties.values().stream()
                    .filter(party -> party.dismissal.isEmpty() && now() - party.inSyncNanos < ABSENT_NANOS)
                    .toList();
            Comparator<Party> wantedFirst =
                    Comparator.comparingInt(party -> -party.report.view().rank());
            List<Party> best = ofRelease(able.stream()
                    .min(wantedFirst.thenComparingLong(this::startOfRelease))
                    .orElse(self));
            keepers = best.size() == parties.size()
                    ? List.of()
                    : best.stream()
                            .filter(able::contains)
                            .map(party -> party.node)
                            .toList();
        }
    }

    // ---- answers and states

    /** Returns whether the follower may serve, as far as digests can show. */
    private boolean compareDigests(Party party) {
        MachineRelease release = party.report.release();
        MachineRelease own = self.report.release();
        Mismatch mismatch = party.checkpoints.firstMismatch(self.checkpoints);
        if (mismatch != null && release.isSameAs(own)) {
            publish(party, mismatch);
        } else if (mismatch != null && release.declared().equals(own.declared()) && release.mustAgreeWith(own)) {
            publish(party, mismatch);
            party.difference = own.difference(
                    mismatch.what() == Difference.STATE ? "states" : "answers", release, replica.group());
            self.difference = party.difference;
        }
        outvote(party);
        outvote(self);
        if (isInDoubt(party)) {
            return !party.waits(REPORTS_NANOS);
        }
        party.doubtedNanos = null;
        return true;
    }

    /** Returns whether further reports may still outvote it. */
    private boolean isInDoubt(Party party) {
        List<Party> fellows = ofRelease(party);
        if (!party.report.release().isOfApplication() || fellows.size() < 3 && haveAllReported()) {
            return false;
        }
        boolean isCompared = party.hasPassed
                || party.checkpoints.from(party.targetIndex).stream()
                        .anyMatch(point -> point.state().isEmpty()
                                || fellows.stream()
                                        .anyMatch(other -> other != party && other.checkpoints.has(point.index())));
        return !isCompared || fellows.stream().anyMatch(other -> party.checkpoints.hasOtherState(other.checkpoints));
    }

    /**
     * Dismisses a replica whose state differs from that of most of its release, if these agree and are at least two. A
     * node that is stopping has no vote, because its state is about to be gone.
     */
    private void outvote(Party suspect) {
        List<Party> fellows = ofRelease(suspect).stream()
                .filter(other -> other == suspect || !replica.isStopping(other.node))
                .toList();
        for (Party one : fellows) {
            long index = suspect.checkpoints.firstOtherState(one.checkpoints, one.checkpoints);
            if (index < 0 || !suspect.report.release().mustAgreeWith(one.report.release())) {
                continue;
            }
            List<Party> agreeing = fellows.stream()
                    .filter(other -> !one.checkpoints.hasOtherState(other.checkpoints)
                            && suspect.checkpoints.firstOtherState(one.checkpoints, other.checkpoints) >= 0)
                    .toList();
            // Copies of one faulty snapshot agree, too. They must not stop the replica that has applied those entries.
            boolean areCopies = agreeing.stream()
                    .allMatch(other -> other.startedNanos - suspect.startedNanos > 0
                            && other.report.restoredIndex() > suspect.report.restoredIndex());
            boolean isMajority = 2 * agreeing.size() > fellows.size();
            if (isMajority && !areCopies && inSync().anyMatch(node -> !node.equals(suspect.node))) {
                suspect.dismissal = "replicas differ at index " + index + ": this one contradicts nodes "
                        + agreeing.stream().map(other -> other.node).toList()
                        + ", which agree and run the same release."
                        + " Either its snapshot lacks a part of the state (check snapshot and restore), or apply"
                        + " depends on a setting, the time or random numbers. Keep those nodes running. To take their"
                        + " state, "
                        + (replica.node().options().isDisposable()
                                ? "replace this instance"
                                : RebuildAdvice.REPLACE_DIRECTORY)
                        + one.report.release().acceptance();
                return;
            }
        }
    }

    private void publish(Party party, Mismatch found) {
        if (!found.equals(party.published) && now() - party.publishedNanos >= REPEAT_NANOS) {
            party.published = found;
            party.publishedNanos = now();
            replica.publish(new HaEvent.ReplicasDiffer(
                    replica.environment().now(),
                    self.node,
                    replica.group(),
                    found.first(),
                    found.last(),
                    party.node,
                    found.what()));
        }
    }

    // ---- the replicas

    /** Returns the replicas that run the same release and are not dismissed. */
    private List<Party> ofRelease(Party party) {
        return parties.values().stream()
                .filter(other ->
                        other.dismissal.isEmpty() && other.report.release().isSameAs(party.report.release()))
                .toList();
    }

    /** Returns whether the followers were checked up to the beginning of this term, or have had their time. */
    private boolean haveAllReported() {
        return !self.waits(REPORTS_NANOS)
                || inSync().filter(replica.node().connected()::contains)
                        .filter(node ->
                                AnswerComparison.takesPart(replica.node().memberOf(node)))
                        .map(parties::get)
                        .allMatch(party -> party == self || party != null && party.checkedIndex >= barrierIndex);
    }

    private boolean isInSync(NodeId node) {
        return inSync().anyMatch(node::equals);
    }

    private Stream<NodeId> inSync() {
        return Stream.ofNullable(replica.standing().configuration())
                .flatMap(known -> known.inSync().stream())
                .map(ReplicaId::node);
    }

    private long now() {
        return replica.environment().nanoTime();
    }
}
