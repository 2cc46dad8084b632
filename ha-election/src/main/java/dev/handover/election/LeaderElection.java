package dev.handover.election;

import dev.handover.Registration;
import dev.handover.election.zookeeper.ZooKeeperAccess;
import dev.handover.election.zookeeper.ZooKeeperTls;
import dev.handover.election.zookeeper.internal.ConnectStrings;
import dev.handover.election.zookeeper.internal.CuratorSettings;
import dev.handover.evidence.EvidenceSigner;
import dev.handover.io.internal.Addresses;
import dev.handover.leadership.LeaderTask;
import dev.handover.leadership.Leadership;
import dev.handover.leadership.Pausable;
import dev.handover.leadership.internal.LeaderTaskRunner;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.imps.CuratorFrameworkState;
import org.apache.zookeeper.common.PathUtils;
import org.apache.zookeeper.data.ACL;
import org.jspecify.annotations.Nullable;

/**
 * Elects one of several processes as the leader, in ZooKeeper, for work without a replicated log:
 *
 * <pre>{@code
 * LeaderElection election = LeaderElection.builder("zk1:2181,zk2:2181", "/jobs/billing").candidate("a").start();
 * election.runWhileLeading(leading -> bill(leading.epoch()));
 * }</pre>
 *
 * <p>The leader owns the ephemeral znode {@code PATH/leader}. It is created in one transaction with the next epoch, so
 * no two leaders have the same epoch. Epochs only grow, also when the znodes were deleted and created again. If
 * ZooKeeper has lost its data or has an old state, they grow as long as clocks are right: a candidate that has not seen
 * the last leader begins above the milliseconds since 1970. {@link Builder#epochFloor} does not depend on clocks.
 *
 * <p>A leader is valid ({@link Leadership.Leading#isValid()}) for half of the session time-out after the last write
 * that a majority of the ZooKeeper servers has committed. No other candidate leads before that time is over, even if
 * ZooKeeper ends the session early. A write that was sent before the process paused can still arrive later: pass the
 * epoch to the resource.
 *
 * <p><b>Callbacks.</b> Tasks, listeners, the epoch floor and stages of returned futures run on threads of their own.
 * They may block, throw an exception or an {@link Error}, leave their thread interrupted, and call every method of the
 * election. This neither delays nor ends anything else in the election. A blocked listener gets the newest state
 * afterwards. A task is interrupted at the end of its leadership and must return then, because the leadership is not
 * released before.
 *
 * <p>If the application has a replicated log, use {@code ReplicatedLog.leadership()} instead of an election.
 *
 * <p>Methods may be called from any thread, and none blocks except {@link Builder#start}, {@link #close} and {@link
 * #awaitClosed}. Futures fail with a {@code TransferRefusedException} (nothing was done, and the message has the
 * reason), or with an {@code IOException} or {@code TimeoutException} (it may have been done: check who leads).
 *
 * <p><b>Order of candidates.</b> The target of {@code transferTo} comes first, for 2 s. Otherwise the order is: higher
 * priority, the zone of the last leader, longer candidacy. Candidates apply 60 ms apart. A candidate that died within
 * the last session time-out is still listed, and delays the others by 60 ms.
 *
 * <p><b>Connection.</b> Until there is a session, {@code current()} returns {@code Unsure} with the reason. It also
 * does so as soon as the connection is lost. If the session survives, the leadership continues with the same epoch. A
 * lasting problem is logged once with its remedy, and again when it is resolved. In each sixth of the session time-out,
 * the election sends one write, and each candidate seven small reads.
 *
 * <p>During a rolling upgrade, candidates of releases without leases can take part. They rely on the session alone.
 */
public final class LeaderElection implements Pausable, AutoCloseable {
    private final String path;
    private final String name;
    private final Candidacy candidacy;
    private final Tasks tasks;
    private final @Nullable LivenessPort liveness;
    private final @Nullable FailoverFile failovers;
    private final @Nullable CuratorFramework ownClient;
    private final SessionMonitor session;
    private final int taskFailuresBeforeHandOver;
    private final AtomicBoolean closed = new AtomicBoolean();
    private final CountDownLatch ended = new CountDownLatch(1);

    private LeaderElection(Builder builder, CuratorFramework client, boolean owned) throws IOException {
        path = builder.path;
        ownClient = owned ? client : null;
        name = builder.name;
        taskFailuresBeforeHandOver = builder.taskFailuresBeforeHandOver;
        ZooKeeperAccess access = builder.client != null && builder.access.hasDefaultAcl()
                ? CuratorSettings.access(client, path)
                : builder.access;
        UUID instance = UUID.randomUUID();
        Path directory = builder.recordDirectory;
        FailoverFile records = directory == null ? null : new FailoverFile(directory, path, name, builder.evidenceKey);
        failovers = records;
        InetSocketAddress bind = builder.fastTakeOver;
        liveness = bind == null ? null : new LivenessPort(bind, instance, name, builder.fastTakeOverTls);
        tasks = new Tasks();
        CandidacySettings settings = new CandidacySettings(
                name,
                builder.priority,
                builder.zone,
                builder.epochFloor,
                builder.turn,
                builder.taskTimeout,
                builder.operationTimeout,
                access,
                liveness,
                builder.fastTakeOverTls,
                records == null ? null : new LeaderChanges(records::record),
                builder.observes,
                builder.observes ? null : builder.namespace);
        candidacy = new Candidacy(client, path, settings, instance, tasks);
        Consumer<? super Leadership> listener = builder.listener;
        if (listener != null) {
            candidacy.listen(listener);
        }
        candidacy.setEligible(builder.eligible);
        candidacy.start();
        session = new SessionMonitor(client, candidacy::found);
        session.start();
    }

    private LeaderElection admitted() {
        String refusal = candidacy.awaitRefusal();
        if (refusal != null) {
            close();
            throw new IllegalStateException(refusal);
        }
        return this;
    }

    /**
     * Returns a builder for an election on the application's client, which stays open. The path is not below the
     * client's namespace. An election belongs to the first namespace that uses it, and refuses candidates of another
     * one. So begin the path with the namespace.
     *
     * <p>By default, Curator replaces the client's connect string by the addresses in the ensemble's configuration. If
     * these cannot be reached from here, because of a mapped port, a proxy or TLS, build the client with {@code
     * ensembleTracker(false)}.
     *
     * @param client a started client; the election uses its connection and session time-out
     * @param path znode of the election, such as {@code /jobs/billing}. It and its parents are created if missing. It
     *     must not be used for anything else
     */
    public static Builder builder(CuratorFramework client, String path) {
        Builder builder = new Builder(client, "", path);
        builder.internals().accept(client.getNamespace());
        return builder;
    }

    /**
     * Returns a builder for an election with a client of its own, which {@link #close} closes. The client connects only
     * to the servers in the connect string, and resolves their names again for each attempt.
     *
     * @param connectString {@code host:port} of ZooKeeper's servers, separated by commas, and optionally a chroot:
     *     {@code zk1:2181,zk2:2181/shop}; the chroot is created if missing
     * @param path znode of the election below the chroot, such as {@code /jobs/billing}
     * @throws IllegalArgumentException if the connect string or the path is malformed; the message names the part
     */
    public static Builder builder(String connectString, String path) {
        return new Builder(null, connectString, path);
    }

    @Override
    public Leadership current() {
        return candidacy.current();
    }

    @Override
    public Registration listen(Consumer<? super Leadership> listener) {
        return candidacy.listen(listener);
    }

    /**
     * Returns in words why there is no leader, as far as this candidate knows: for example a pause, the lease of the
     * last leader, or no connection to ZooKeeper. Empty while there is a leader.
     */
    public Optional<String> vacancy() {
        return candidacy.vacancy();
    }

    /** Returns the name of this candidate. */
    public String candidate() {
        return name;
    }

    /**
     * Returns the present or last leader, since when, and the reason of the change. Empty before the first leader, and
     * before the election was read for the first time.
     */
    public Optional<LastChange> lastChange() {
        View view = candidacy.view();
        return view == null ? Optional.empty() : Optional.ofNullable(view.change());
    }

    /**
     * Returns the candidates as they were last read, those that entered first at the beginning. A process that was
     * killed stays listed until its session ends.
     */
    public List<Candidate> candidates() {
        View view = candidacy.view();
        return view == null
                ? List.of()
                : view.candidates().stream()
                        .map(View.Entered::candidate)
                        .sorted(Comparator.comparingLong(Candidate::since))
                        .toList();
    }

    /**
     * Returns the file with the records of failovers, which is missing before the first one; empty without {@link
     * Builder#recordFailovers}.
     */
    public Optional<Path> failoverRecords() {
        return Optional.ofNullable(failovers).map(FailoverFile::file);
    }

    @Override
    public Optional<String> paused() {
        return pauses().stream().map(Vacancy::describe).reduce((one, other) -> one + "; " + other);
    }

    /** Returns the pauses that have not expired, as they were last read. */
    public List<Pause> pauses() {
        View view = candidacy.view();
        return view == null ? List.of() : view.pausesAt(Instant.now());
    }

    /**
     * Runs the task while this candidate leads, on a thread of its own. The task is interrupted when the leadership
     * ends, and does not overlap with the task of another candidate if it returns then. A task that throws is started
     * again with growing pauses. After several failures in a row, another candidate gets the leadership; see {@link
     * Builder#taskFailuresBeforeHandOver} and {@link LeaderTask}.
     *
     * @return ends the task and waits for it
     */
    public Registration runWhileLeading(LeaderTask task) {
        LeaderTaskRunner runner = tasks.start(
                task,
                tracked -> new LeaderTaskRunner(
                        "handover-election-" + name + "-task", this, tracked, taskFailuresBeforeHandOver));
        return () -> {
            runner.close();
            tasks.remove(runner);
        };
    }

    /**
     * Sets whether this process may lead. If it may not, it releases the leadership when its tasks have returned, even
     * without a successor, and is no candidate until it may again. With blue-green, Spring sets this for each bean.
     * Otherwise use {@code blueGreen.onStatus(status -> election.setEligible(status.isLive()))}.
     */
    public void setEligible(boolean eligible) {
        candidacy.setEligible(eligible);
    }

    /** Gives the leadership to any other candidate, after the task has returned. Completes when another one leads. */
    public CompletableFuture<Void> yield() {
        return candidacy.release("'" + name + "' has yielded", null);
    }

    /** {@inheritDoc} Works as {@link #yield}; the reason becomes that of {@link #lastChange}. */
    @Override
    public CompletableFuture<Void> handOver(String reason) {
        return candidacy.release("'" + name + "' has handed it over: " + reason, null);
    }

    /** Gives the leadership to the named candidate, after the task has returned. Completes when it leads. */
    public CompletableFuture<Void> transferTo(String candidate) {
        return candidacy.release("'" + name + "' has transferred it to '" + candidate + "'", candidate);
    }

    /** {@inheritDoc} Any candidate may call it. */
    @Override
    public CompletableFuture<Void> pause(String owner, String reason, Instant expiry) {
        if (!expiry.isAfter(Instant.now())) {
            throw new IllegalArgumentException(
                    "expiry " + expiry + " of the pause of '" + owner + "' has passed already");
        }
        return candidacy.pause(new Pause(checkName("owner", owner), reason, expiry));
    }

    @Override
    public CompletableFuture<Void> resume(String owner) {
        return candidacy.resume(checkName("owner", owner));
    }

    /**
     * Ends tasks, releases the leadership and leaves the election. Blocks for up to the task time-out and the operation
     * time-out, also on an interrupted thread. If a task has not returned by then, no other candidate leads until it
     * does, or the session ends. The election's own client and port stay open for that time, on daemon threads. A task
     * that closes its own election does not wait: the election closes when the task has returned. A task that has
     * called {@link System#exit} counts as returned, so a shutdown hook can close the election. Closing twice has no
     * effect.
     */
    @Override
    public void close() {
        if (!closed.compareAndSet(false, true)) {
            return;
        }
        if (tasks.isCaller()) {
            new Thread(this::closeNow, "handover-election-" + name + "-close").start();
            return;
        }
        boolean interrupted = Thread.interrupted(); // otherwise ZooKeeper's client would not end its session
        try {
            closeNow();
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private void closeNow() {
        try {
            session.close();
            candidacy.close();
            tasks.close();
            FailoverFile records = failovers;
            if (records != null) {
                records.close();
            }
            // The end of the port or of the session would let another candidate begin beside a task.
            CompletableFuture<Void> returned = tasks.whenReturned();
            if (returned.isDone()) {
                disconnect();
            } else {
                returned.thenRun(() -> {
                    Thread.interrupted(); // the task's, with which ZooKeeper's client would not end its session
                    disconnect();
                });
            }
        } finally {
            ended.countDown();
        }
    }

    private void disconnect() {
        candidacy.leaveLate();
        LivenessPort port = liveness;
        if (port != null) {
            port.close();
        }
        CuratorFramework own = ownClient;
        if (own != null) {
            own.close();
        }
    }

    /**
     * Blocks until this election is closed by any thread, for a {@code main} method that has nothing else to do. A
     * shutdown hook can close it: {@code Runtime.getRuntime().addShutdownHook(new Thread(election::close))}.
     */
    public void awaitClosed() throws InterruptedException {
        ended.await();
    }

    /** Returns the liveness port, for tests. */
    @Nullable
    LivenessPort liveness() {
        return liveness;
    }

    @Override
    public String toString() {
        Leadership now = current();
        String reason = now instanceof Leadership.Following
                ? vacancy().map(why -> ", nobody leads: " + why).orElse("")
                : "";
        return "LeaderElection[" + path + ", " + name + ", " + now + reason + "]";
    }

    private static String checkName(String kind, String value) {
        if (!value.matches("[A-Za-z0-9][A-Za-z0-9_.-]{0,63}")) {
            throw new IllegalArgumentException(kind + " '" + value
                    + "' cannot be part of a znode's name; use 1 to 64 letters, digits, and after the "
                    + "first character '-', '_' and '.'");
        }
        return value;
    }

    /** Settings of an election. Only the name of the candidate has no default. */
    public static final class Builder {
        private static final Duration LONGEST_SESSION = Duration.ofHours(1);
        private static final Duration CENTURY = Duration.ofDays(36_500);

        private final @Nullable CuratorFramework client;
        private final String servers; // of the own client; without the chroot, which the client could not create
        private final String path;
        private final String givenPath;
        private @Nullable String namespace;
        private Duration sessionTimeout = Duration.ofSeconds(10);
        private String name = "";
        private int priority;
        private boolean observes;
        private boolean eligible = true;
        private String zone = "";
        private @Nullable LongSupplier epochFloor;
        private Duration turn = CandidateOrder.TURN;
        private Duration taskTimeout = Duration.ofSeconds(10);
        private Duration operationTimeout = Duration.ofSeconds(10);
        private ZooKeeperAccess access = ZooKeeperAccess.OPEN;
        private @Nullable InetSocketAddress fastTakeOver;
        private @Nullable Supplier<SSLContext> fastTakeOverTls;
        private @Nullable ZooKeeperTls tls;
        private @Nullable Consumer<? super Leadership> listener;
        private @Nullable Path recordDirectory;
        private @Nullable EvidenceSigner evidenceKey;
        private int taskFailuresBeforeHandOver = LeaderTaskRunner.DEFAULT_FAILURES_BEFORE_HAND_OVER;

        private Builder(@Nullable CuratorFramework client, String connectString, String path) {
            try {
                PathUtils.validatePath(path);
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(
                        "path '" + path + "' cannot be that of a znode: " + e.getMessage()
                                + "; give one such as /jobs/billing",
                        e);
            }
            if (path.equals("/")) {
                throw new IllegalArgumentException(
                        "path '/' is ZooKeeper's own; give the election one such as /jobs/billing");
            }
            this.client = client;
            givenPath = path;
            servers = client == null ? ConnectStrings.servers(connectString) : "";
            this.path = client == null ? ConnectStrings.chroot(connectString) + path : path;
        }

        /**
         * Sets the name of this candidate, unique in the election; required. It has 1 to 64 letters, digits, and after
         * the first character also {@code - _ .}
         */
        public Builder candidate(String newName) {
            name = checkName("candidate", newName);
            return this;
        }

        /**
         * Sets the priority of this candidate; default 0. If there is no leader, the candidate with the highest
         * priority leads next. A higher priority never deposes a leader.
         */
        public Builder priority(int newPriority) {
            priority = newPriority;
            return this;
        }

        /**
         * Sets whether this process only observes the election; default false. It never leads and is no candidate, and
         * everything else works as for a candidate that follows.
         */
        public Builder observer(boolean value) {
            observes = value;
            return this;
        }

        /** Sets whether this process may lead until {@link LeaderElection#setEligible} is called; default true. */
        public Builder eligible(boolean value) {
            eligible = value;
            return this;
        }

        /**
         * Sets the location of this process; default empty. Among candidates of equal priority, those in the last
         * leader's zone are first, then those that entered first.
         */
        public Builder zone(String newZone) {
            zone = newZone;
            return this;
        }

        /**
         * Sets the time between two candidates, for tests of their order that must not depend on the machine's load.
         */
        Builder turn(Duration newTurn) {
            turn = newTurn;
            return this;
        }

        /** Adds a listener as {@link LeaderElection#listen} does, which also gets the first state. */
        public Builder listener(Consumer<? super Leadership> newListener) {
            listener = newListener;
            return this;
        }

        /**
         * Sets a function that returns the highest epoch that the application knows, for example from the resource that
         * it protects. The next epoch is higher. It is called on a thread of its own before each candidacy, so it may
         * block, which delays the candidacy. If it throws, the process is no candidate, and it is called again later.
         * Default 0.
         */
        public Builder epochFloor(LongSupplier newFloor) {
            epochFloor = newFloor;
            return this;
        }

        /**
         * Enables failover within milliseconds when the leader's process ends, instead of after its session time-out.
         * Candidates listen at this address and keep a connection to the leader's. If that is closed and the port then
         * refuses three connections in a row, the next leader deletes the znode of the old one.
         *
         * <p>It is off by default, because wrong evidence creates a second leader: a proxy or firewall that closes the
         * idle connection to a healthy leader, and refuses new ones. The first leader learns of it a moment later from
         * its watch. The epoch protects the resource meanwhile. A firewall that only rejects packets leaves the
         * connection open, because nothing is sent on it.
         *
         * <p>A host that does not answer, or whose name cannot be resolved, is not considered dead. The session
         * time-out then decides. Without TLS, any process that reaches the port can occupy its 256 connections, so that
         * a failover waits for the session time-out. An attacker who redirects a candidate (DNS, ARP, routes) can
         * depose a healthy leader.
         *
         * @param address host that the other candidates can reach, and port (0 for any)
         */
        public Builder fastTakeOver(InetSocketAddress address) {
            InetSocketAddress resolved = Addresses.resolved(address);
            if (resolved.isUnresolved() || resolved.getAddress().isAnyLocalAddress()) {
                throw new IllegalArgumentException("fast failover at '" + address
                        + "' is not an address that other candidates can reach; use this host's own name or address");
            }
            fastTakeOver = resolved;
            return this;
        }

        /**
         * Enables fast failover over mutual TLS. Only a process with a certificate of a trusted authority is believed
         * to be the leader, and only such processes get an answer. Use it on all candidates or on none: candidates with
         * and without TLS cannot watch each other, and wait for the end of the session. A refused connection cannot be
         * encrypted, so an attacker who can reset connections between the hosts can forge it with TLS, too.
         *
         * <p>A client without a trusted certificate is disconnected after 5 s. Candidates can be switched to TLS one by
         * one.
         *
         * @param tls called for each connection, so that certificates can be renewed; for example ha-netty's {@code
         *     RenewableTls}, or {@code () -> context}
         */
        public Builder fastTakeOver(InetSocketAddress address, Supplier<SSLContext> tls) {
            fastTakeOverTls = Objects.requireNonNull(tls, "tls");
            return fastTakeOver(address);
        }

        /**
         * Sets after how many failures of a task in a row the leadership goes to another candidate, if there is one; 0
         * for never. Default {@value LeaderTaskRunner#DEFAULT_FAILURES_BEFORE_HAND_OVER}. If the task fails on all
         * candidates, they wait longer each time before they hand over again.
         */
        public Builder taskFailuresBeforeHandOver(int newFailures) {
            if (newFailures < 0) {
                throw new IllegalArgumentException("failures of a task before a hand-over " + newFailures
                        + " are below zero; give 0 for never, or a number such as 5");
            }
            taskFailuresBeforeHandOver = newFailures;
            return this;
        }

        /**
         * Records each change of the leader that this candidate sees, in a file of its own in that directory; by
         * default, nothing is recorded. The directory is created if it is missing. The file has lines of JSON that are
         * chained with SHA-256, of which the newest 96 KiB are kept. {@code ha-admin evidence verify} checks it.
         *
         * <p>The field {@code failure} says how the leader ended, and determines where {@code recoveryMicros} begins:
         *
         * <ul>
         * <li>{@code hand-over}: it was closed or paused, or gave up the leadership. The time begins when this
         * candidate saw that.
         * <li>{@code killed}: {@code fastTakeOver} found its process gone. The time begins when its port refused
         * connections.
         * <li>{@code unobserved}: its session ended. The time begins with the last renewal of the lease that this
         * candidate saw.
         * </ul>
         *
         * <p>The time ends when this candidate knew the next leader. It is null if the candidate did not see the
         * beginning. {@code ha-admin evidence export FILE --csv} prints the records as a table.
         *
         * @param directory for records only; elections and candidates may share it
         */
        public Builder recordFailovers(Path directory) {
            recordDirectory = Objects.requireNonNull(directory, "directory");
            return this;
        }

        /**
         * Sets the key that signs the records of {@link #recordFailovers}; default none.
         *
         * <p>{@code EvidenceKey.read} of ha-replication reads a key from a file.
         */
        public Builder evidenceKey(EvidenceSigner key) {
            evidenceKey = Objects.requireNonNull(key, "key");
            return this;
        }

        /**
         * Sets how long to wait for an interrupted task; default 10 s, without an upper limit. If it does not return in
         * time, the leadership stays here.
         */
        public Builder taskTimeout(Duration newTimeout) {
            taskTimeout = positive("task time-out", newTimeout);
            return this;
        }

        /** Sets how long requests wait for ZooKeeper and the other candidates; default 10 s, without an upper limit. */
        public Builder operationTimeout(Duration newTimeout) {
            operationTimeout = positive("operation time-out", newTimeout);
            return this;
        }

        /**
         * Sets after how long without a sign of this process another one may lead, if the election has a client of its
         * own; default 10 s, at most an hour. ZooKeeper's servers limit it to between 2 and 20 ticks by default. Too
         * short: pauses of the JVM cost the leadership; too long: there is no leader for that time after a leader has
         * failed.
         */
        public Builder sessionTimeout(Duration newTimeout) {
            Duration checked = positive("session time-out", newTimeout);
            sessionTimeout = checked.compareTo(LONGEST_SESSION) > 0 ? LONGEST_SESSION : checked;
            return this;
        }

        /**
         * Sets TLS for the connection to ZooKeeper, if the election has a client of its own; default none, unless
         * ZooKeeper's system properties enable it. The connect string must then name the secure port. A client of the
         * application is configured with {@link ZooKeeperTls#clientConfig}.
         */
        public Builder tls(ZooKeeperTls how) {
            if (client != null) {
                throw new IllegalArgumentException("the election at " + path
                        + " was given a Curator client, which brings its own TLS: build it with "
                        + "zkClientConfig(ZooKeeperTls.clientConfig())");
            }
            tls = Objects.requireNonNull(how, "how");
            return this;
        }

        /**
         * Sets the credentials for ZooKeeper and the access list of new znodes, if the election has a client of its
         * own. All candidates need the same. Default {@link ZooKeeperAccess#OPEN}. A client of the application has its
         * own credentials ({@link ZooKeeperAccess#credentials}); {@link #acl} sets the access list.
         */
        public Builder access(ZooKeeperAccess newAccess) {
            if (client != null && !newAccess.credentials().isEmpty()) {
                throw new IllegalArgumentException("the election at " + path
                        + " was given a Curator client, which brings its own credentials: build it with "
                        + "authorization(access.credentials()), and give the election acl(access.acl())");
            }
            access = newAccess;
            return this;
        }

        /**
         * Sets the access list of new znodes. The default is that of the application's client. If that is open and the
         * client has a login, a new election admits only that login.
         */
        public Builder acl(List<ACL> newAcl) {
            access = access.withAcl(newAcl);
            return this;
        }

        /**
         * Returns a setter for the namespace of the Curator client whose settings Spring has copied. Not for
         * applications.
         *
         * @hidden
         */
        public Consumer<String> internals() {
            // A path that begins with the namespace means the same znode to a client without one.
            return given -> namespace = (givenPath + "/").startsWith("/" + given + "/") ? "/" : "/" + given;
        }

        /**
         * Starts the election and becomes a candidate. On the application's client, it waits up to 5 s to check the
         * namespace, or 1 s if the client has none or the path begins with it. If ZooKeeper answers later, a refused
         * candidate stays out, and {@link LeaderElection#vacancy} has the reason. Otherwise it does not wait.
         *
         * @throws IllegalStateException if the election belongs to another Curator namespace
         * @throws IOException if the port of {@link #fastTakeOver} cannot be opened, or the directory of {@link
         *     #recordFailovers} cannot be created
         */
        public LeaderElection start() throws IOException {
            if (name.isEmpty()) {
                throw new IllegalArgumentException("the election at " + path + " needs a name: candidate(\"...\")");
            }
            CuratorFramework given = client;
            if (given == null) {
                return startWithOwnClient();
            }
            if (given.getState() != CuratorFrameworkState.STARTED) {
                throw new IllegalStateException(
                        "the Curator client is " + given.getState() + "; start it before the election at " + path);
            }
            return new LeaderElection(this, given, false).admitted();
        }

        private LeaderElection startWithOwnClient() throws IOException {
            CuratorFramework own = OwnClient.create(servers, sessionTimeout, tls, access);
            try {
                own.start();
                return new LeaderElection(this, own, true).admitted();
            } catch (IOException | RuntimeException e) {
                own.close();
                throw e;
            }
        }

        /**
         * Checks that a duration is positive, and limits it to a century, so that the sum of two fits into nanoseconds.
         */
        private static Duration positive(String what, Duration value) {
            if (value.isNegative() || value.isZero()) {
                throw new IllegalArgumentException(what + " " + value + " must be above zero");
            }
            return value.compareTo(CENTURY) > 0 ? CENTURY : value;
        }
    }
}
