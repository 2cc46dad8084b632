package dev.handover.replication.internal.colours;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Registration;
import dev.handover.internal.Environment;
import dev.handover.replication.internal.runs.Move;
import dev.handover.replication.internal.runs.NodeRuns;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The blue-green services of one node: which groups each one covers, and what it tells jobs, health checks and meters.
 * Any thread.
 */
public final class ColourClaims {
    /** The first service in this order covers the groups that none names. All instances choose the same one. */
    private static final Comparator<Claim> ORDER =
            Comparator.comparing((Claim claim) -> !claim.namesNone).thenComparing(claim -> claim.service);

    private final List<Claim> claims = new CopyOnWriteArrayList<>();
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final Set<GroupId> jobs = new ConcurrentSkipListSet<>();
    private final NodeRuns runs;
    private volatile @Nullable LiveReports liveReports;

    /** Gets the instances of a service's live colour that accept traffic. */
    public interface LiveReports {
        /** @param instances null if the service no longer reports them */
        void report(String service, Predicate<GroupId> covers, @Nullable Set<NodeId> instances);
    }

    /**
     * A run on a colour that is no longer live.
     *
     * @param dependents the names of all jobs and listeners that need its election
     */
    public record Finishing(Object election, String job, Collection<String> dependents) {}

    /**
     * What a service has rejected, by a failed switch or by going back.
     *
     * @param ofThisInstance whether this instance's version is rejected, and is not live in a further trial
     * @param switchId that of the last switch, if it has rejected any version
     */
    public record Rejection(boolean ofThisInstance, @Nullable UUID switchId) {}

    public ColourClaims(Environment environment) {
        runs = new NodeRuns(environment, this::moveOf, this::changed);
    }

    /** Takes the runs of jobs in plain Java, for the comparison of two versions. */
    public interface RunReports {
        /** Returns the version of the application; empty if it is unknown. */
        String version();

        void declare(String job);

        void record(String job, long nanos, boolean failed);
    }

    /** The part of one service, until it is closed. */
    public final class Claim implements Registration {
        private final String service;
        private final Set<GroupId> named;
        private final boolean namesNone;
        private volatile @Nullable RunReports reports;
        private volatile @Nullable String jobsWait = "the live colour is not known yet";
        private volatile Move move = Move.REJECTION;
        private volatile String outage = "";
        private volatile boolean standIn;
        private volatile Rejection rejection = new Rejection(false, null);
        private volatile Supplier<@Nullable ReleaseView> view = () -> null;

        private Claim(String service, Collection<GroupId> named, boolean namesNone) {
            this.service = service;
            this.named = Set.copyOf(named);
            this.namesNone = namesNone;
        }

        /** Sets where the jobs of this service are reported, including those that the node already has. */
        public void reportRunsTo(RunReports target) {
            reports = target;
            jobs.forEach(ColourClaims.this::declareJob);
        }

        public boolean covers(GroupId group) {
            return named.contains(group) || ownerOf(group) == this;
        }

        /**
         * Publishes the state of the service.
         *
         * @param whyJobsWait null if this instance may run jobs
         * @param runsFinish whether the runs in progress keep their elections nevertheless
         * @param whyNothingIsLive empty if the live colour has an instance
         */
        public void publish(@Nullable String whyJobsWait, boolean runsFinish, String whyNothingIsLive) {
            Move next = runsFinish ? Move.RELEASE : Move.REJECTION;
            boolean changes = (jobsWait == null) != (whyJobsWait == null) || move != next;
            move = next;
            jobsWait = whyJobsWait;
            outage = whyNothingIsLive;
            if (changes) {
                changed();
            }
        }

        /** Returns the runs that go on although this colour is no longer live, including interrupted ones. */
        public List<Finishing> finishing() {
            return runs.all().entrySet().stream()
                    .filter(one -> jobsWait != null && ownerOf(one.getKey()) == this)
                    .flatMap(one -> one.getValue().awaitedByOthers().stream()
                            .map(run -> new Finishing(
                                    one.getKey(), run.job(), one.getValue().dependents())))
                    .toList();
        }

        /** Publishes the source of the operators' view, which returns null until the live colour is known. */
        public void publishView(Supplier<@Nullable ReleaseView> source) {
            view = source;
        }

        /**
         * Publishes the instances of the live colour that accept traffic, for the records of failovers.
         *
         * @param instances null to end these reports, and any outage that they have begun
         */
        public void publishLiveInstances(@Nullable Set<NodeId> instances) {
            LiveReports target = liveReports;
            if (target != null) {
                target.report(service, this::covers, instances);
            }
        }

        /** Publishes whether another version than the wanted one serves. */
        public void publishStandIn(boolean value) {
            standIn = value;
        }

        public void publishRejection(Rejection value) {
            if (!value.equals(rejection)) {
                rejection = value;
                changed();
            }
        }

        @Override
        public void close() {
            claims.remove(this);
            publishLiveInstances(null);
        }
    }

    /**
     * Adds a service.
     *
     * @param namesNone whether the application has named no group, so that {@code named} is the service's own election
     */
    public Claim add(String service, Collection<GroupId> named, boolean namesNone) {
        if (claims.stream().anyMatch(other -> other.service.equals(service) && (namesNone || other.namesNone))) {
            throw new IllegalStateException("this node already has a BlueGreen for service " + service
                    + "; start only one. With" + " Spring, remove the bean or handover.blue-green.colour");
        }
        Claim claim = new Claim(service, named, namesNone);
        claims.add(claim);
        return claim;
    }

    /** Sets where the services report their live instances. Call it before the first is added. */
    public void reportLiveInstancesTo(LiveReports target) {
        liveReports = target;
    }

    /** Declares the job of that name to its service, now or when that starts. */
    public void declareJob(GroupId job) {
        jobs.add(job);
        reportsOf(job).ifPresent(reports -> reports.declare(job.value()));
    }

    public void recordRun(GroupId job, long nanos, boolean failed) {
        reportsOf(job).ifPresent(reports -> reports.record(job.value(), nanos, failed));
    }

    private Optional<RunReports> reportsOf(GroupId job) {
        return Optional.ofNullable(ownerOf(job)).map(claim -> claim.reports);
    }

    /** Returns the version of the first service; empty if it is unknown. */
    public String version() {
        return claims.stream()
                .min(ORDER)
                .map(claim -> claim.reports)
                .map(RunReports::version)
                .orElse("");
    }

    private @Nullable Claim ownerOf(Object election) {
        Claim first = null;
        for (Claim claim : claims) {
            if (election instanceof GroupId group && claim.named.contains(group)) {
                return claim;
            } else if (first == null || ORDER.compare(claim, first) < 0) {
                first = claim;
            }
        }
        return first;
    }

    /**
     * Returns why this node does not do the leader's work, even if it leads; null if it does.
     *
     * @param election the id of a group, or a source of leadership that is no group
     */
    public @Nullable String whyJobWaits(Object election) {
        Claim owner = ownerOf(election);
        String reason = owner == null ? null : owner.jobsWait;
        // Unlike ElectionRuns.isFinishing, this also spares a run if the colour has become live again since the line
        // above.
        return reason == null || runs.of(election).delays(Move.RELEASE, 0) ? null : reason;
    }

    /** Returns the node's running jobs, which follow these services. */
    public NodeRuns runs() {
        return runs;
    }

    private @Nullable Move moveOf(Object election) {
        Claim owner = ownerOf(election);
        return owner == null || owner.jobsWait == null ? null : owner.move;
    }

    private void changed() {
        listeners.forEach(Runnable::run);
    }

    /** Calls the listener when a service begins or ceases to hold jobs back, or rejects. It must not block. */
    public Registration onChange(Runnable listener) {
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    /** Returns whether the group only shows which instances a service has. */
    public boolean isOwnElection(GroupId group) {
        return claims.stream().anyMatch(claim -> claim.namesNone && claim.named.contains(group));
    }

    /** Returns the services whose live colour is known. */
    public List<ReleaseView> views() {
        return claims.stream()
                .flatMap(claim -> Stream.ofNullable(claim.view.get()))
                .toList();
    }

    /** Returns one for each service. */
    public List<Rejection> rejections() {
        return claims.stream().map(claim -> claim.rejection).toList();
    }

    public boolean hasStandIn() {
        return claims.stream().anyMatch(claim -> claim.standIn);
    }

    public boolean isEmpty() {
        return claims.isEmpty();
    }

    /** Returns cause and remedy for each service whose live colour has no instance. */
    public List<String> outages() {
        return claims.stream()
                .map(claim -> claim.outage)
                .filter(text -> !text.isEmpty())
                .toList();
    }
}
