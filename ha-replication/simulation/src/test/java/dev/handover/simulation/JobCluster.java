package dev.handover.simulation;

import dev.handover.Registration;
import dev.handover.coordination.RecordOutcome;
import dev.handover.coordination.RecordStore;
import dev.handover.coordination.VersionedRecord;
import dev.handover.jobs.internal.Candidacy;
import dev.handover.jobs.internal.CronSchedule;
import dev.handover.jobs.internal.Job;
import dev.handover.jobs.internal.JobEngine;
import dev.handover.jobs.internal.JobFleet;
import dev.handover.jobs.internal.JobLeadership;
import dev.handover.jobs.internal.JobPlan;
import dev.handover.jobs.internal.JobRunner;
import dev.handover.jobs.internal.JobStatus;
import dev.handover.jobs.internal.Schedule;
import dev.handover.jobs.internal.TaskCall;
import dev.handover.jobs.internal.Tick;
import dev.handover.leadership.Leadership;
import dev.handover.leadership.LeadershipSource;
import dev.handover.testkit.internal.SimulatedProcess;
import dev.handover.testkit.internal.Simulator;
import dev.handover.testkit.internal.memory.InMemoryRecords;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Instances that run the real package {@code jobs} on a model of an election and of a store. Whole nodes would need a
 * billion steps for a month. {@link PatientJobWorkload} checks that the real election keeps what this one assumes: a
 * leader begins only after the runs of the last one have ended.
 */
final class JobCluster implements AutoCloseable {
    private static final Duration GRACE = Duration.ofMinutes(1);

    /** A scheduled method. */
    interface Method {
        String name();

        Schedule schedule();

        default @Nullable Duration catchUp() {
            return null;
        }

        default @Nullable Duration timeLimit() {
            return null;
        }

        /** Returns whether it has an election of its own, instead of the common one. */
        default boolean hasOwnName() {
            return false;
        }

        /** Returns class and method, which two beans can share. */
        default String declaration() {
            return name();
        }

        /** @param tick null for a call of the application */
        void run(Member on, @Nullable Tick tick) throws Exception;
    }

    private record Term(Member leader, long epoch) {}

    final Simulator simulator;
    final List<Member> members = new ArrayList<>();
    final List<Method> methods = new ArrayList<>();
    boolean storeAnswers = true;
    /** Whether writes take effect, and their answers are lost. */
    boolean losesAnswers;

    /** Whether the leader does not know that it leads. No event reports a change of this. */
    boolean holdsBack;
    /** Number of confirmations that will fail after a second. */
    int slowConfirmations;

    /** Counts the writes of all records but the catalog. */
    long writes;

    /** When leaders have given their jobs up. */
    final List<Instant> transfers = new ArrayList<>();

    String version = "1";
    /** Number of threads in the scheduler of each instance. */
    int threads = Integer.MAX_VALUE;
    /** Number of transfers to an instance whose threads were all occupied. */
    int transfersToBusy;

    private final InMemoryRecords records;
    /** The elections of the methods that have their own. */
    private final Map<Method, Term> terms = new LinkedHashMap<>();

    private @Nullable Member leader;
    private long epoch;
    private int started;

    JobCluster(long seed) {
        simulator = new Simulator(seed);
        records = new InMemoryRecords(
                task -> simulator.world().timers().after(2, TimeUnit.MILLISECONDS, task), simulator.world());
    }

    /** Returns a schedule like Spring's, for a period that divides a day. */
    static CronSchedule cron(String expression, Duration period, Duration offset) {
        return new CronSchedule(
                expression,
                after -> {
                    long seconds = period.toSeconds();
                    long passed = Math.floorMod(after.toEpochSecond() - offset.toSeconds(), seconds);
                    return after.withNano(0).plusSeconds(seconds - passed);
                },
                ZoneId.of("Europe/Berlin"));
    }

    Instant now() {
        return simulator.world().now();
    }

    void sleepUntil(Instant time) {
        simulator.sleep(Duration.between(now(), time));
    }

    RecordStore records() {
        return records.connect(() -> true);
    }

    Member leader() {
        return Objects.requireNonNull(leader, "there is no leader");
    }

    Member start(boolean hasScheduler, Duration clockError) {
        Member member = new Member("i" + ++started, hasScheduler, clockError);
        members.add(member);
        return member;
    }

    /** Lets the oldest candidate lead after this time without a leader. */
    void elect(Duration vacancy) {
        lead(null);
        simulator.sleep(vacancy);
        lead(members.stream()
                .filter(member -> member.candidacy == Candidacy.FULL)
                .findFirst()
                .orElse(null));
    }

    void lead(@Nullable Member next) {
        leader = next;
        epoch++;
        members.forEach(member -> member.leadership.changed());
    }

    /** Lets the oldest instance lead the own elections that have no leader. */
    void electOwn() {
        for (Method method : methods) {
            if (method.hasOwnName() && !members.isEmpty() && leaderOf(method) == null) {
                lead(method, members.get(0));
            }
        }
    }

    private @Nullable Member leaderOf(Method method) {
        Term term = terms.get(method);
        return term != null && members.contains(term.leader) ? term.leader : null;
    }

    private void lead(Method method, Member next) {
        terms.merge(method, new Term(next, 1), (last, first) -> new Term(next, last.epoch + 1));
        members.forEach(member -> member.jobs.get(method).leadership().changed());
    }

    void stop(Member member) {
        member.schedules.values().forEach(schedule -> schedule.end(JobEngine.End.STOPPED));
        Stream.concat(
                        Stream.of(member.leadership),
                        member.jobs.values().stream().map(Job::leadership))
                .distinct()
                .map(name -> name.suspend(GRACE, new CompletableFuture<>(), GRACE))
                .toList()
                .forEach(simulator.world()::join);
        simulator.world().join(member.engine.leave());
        kill(member, Duration.ofMillis(20));
    }

    void kill(Member member, Duration vacancy) {
        member.process.kill();
        members.remove(member);
        if (member == leader) {
            elect(vacancy);
        }
        electOwn();
    }

    void remove(Method method) {
        methods.remove(method);
        members.forEach(member -> member.cancel(method));
    }

    @Override
    public void close() {
        simulator.close();
    }

    /** The part of one instance in the own election of a method. */
    private final class Seat implements LeadershipSource {
        private final Member member;
        private final Method method;

        Seat(Member member, Method method) {
            this.member = member;
            this.method = method;
        }

        @Override
        public Leadership current() {
            Term term = terms.get(method);
            Member present = leaderOf(method);
            return present == member
                    ? new Leadership.Leading(term.epoch, () -> term.equals(terms.get(method)))
                    : new Leadership.Following(present == null ? null : present.name, 1);
        }

        @Override
        public Registration listen(Consumer<? super Leadership> listener) {
            return () -> {}; // it moves only between runs
        }
    }

    /** One instance. */
    final class Member implements LeadershipSource, JobFleet {
        final String name;
        final SimulatedProcess process;
        final JobLeadership leadership;
        final Map<Method, Job> jobs = new LinkedHashMap<>();
        final JobEngine engine;
        /** The last value of each record that a read or a watch has brought to this instance. */
        final Map<String, VersionedRecord> seen = new LinkedHashMap<>();
        /** Whether all threads of its scheduler are occupied for good. */
        boolean isStuck;

        @Nullable
        Instant storeRestored;

        private final String ownVersion = version;
        private final Map<Method, JobEngine.Scheduled> schedules = new LinkedHashMap<>();
        private final Candidacy candidacy;
        private final RecordStore store;
        private final Deque<Runnable> queue = new ArrayDeque<>();
        private int occupied;

        private Member(String name, boolean hasScheduler, Duration clockError) {
            this.name = name;
            process = simulator.newProcess(name);
            process.shiftWallClock(clockError);
            process.failForAssertionsInCallbacks();
            candidacy = Candidacy.of(hasScheduler, false);
            leadership = new JobLeadership("jobs", this, name, () -> leader != null && leader != this, process, null);
            store = connect();
            engine = JobEngine.start(process, this, store);
            engine.add(leadership);
            for (Method method : methods) {
                Job job = new Job(
                        method.name(), method.hasOwnName() ? join(method) : leadership, true, method.timeLimit());
                jobs.put(method, job);
                if (hasScheduler) {
                    schedule(method);
                }
            }
        }

        private JobLeadership join(Method method) {
            JobLeadership own = new JobLeadership(
                    method.name(), new Seat(this, method), name, () -> leaderOf(method) != null, process, null);
            engine.add(own);
            return own;
        }

        void schedule(Method method) {
            Job job = jobs.get(method);
            JobPlan plan = new JobPlan(method.name(), method.declaration(), method.schedule(), method.catchUp());
            Consumer<Tick> work = tick -> new TaskCall(job, tick, (nanos, failed) -> {})
                    .make((same, leading) -> method.run(this, tick), null);
            schedules.put(
                    method,
                    engine.schedule(job, plan, new JobRunner(work, this::after, store, process.nanoTime(), () -> {})));
        }

        boolean schedules(Method method) {
            return schedules.containsKey(method);
        }

        void cancel(Method method) {
            if (schedules(method)) {
                schedules.remove(method).end(JobEngine.End.CANCELLED);
            }
        }

        JobStatus status(Method method) {
            return Objects.requireNonNull(engine.board().job((method.hasOwnName() ? "" : "jobs/") + method.name()));
        }

        @Override
        public String self() {
            return name;
        }

        @Override
        public String version() {
            return ownVersion;
        }

        @Override
        public Set<String> members() {
            return members.stream().map(member -> member.name).collect(Collectors.toSet());
        }

        @Override
        public @Nullable Instant storeRestored() {
            return storeRestored;
        }

        @Override
        public String whereRunHangs(String job) {
            return null;
        }

        @Override
        public boolean hasMembers(String group) {
            return true;
        }

        @Override
        public @Nullable String whyFixed(LeadershipSource source) {
            return null;
        }

        @Override
        public List<String> successors(LeadershipSource source) {
            return members().stream().filter(other -> !other.equals(name)).toList();
        }

        @Override
        public int rank(LeadershipSource source, String instance) {
            return 0;
        }

        /** Waits for nothing, like an election without a patience. */
        @Override
        public CompletableFuture<?> transfer(LeadershipSource source, String successor) {
            transfers.add(now());
            Member next = members.stream()
                    .filter(member -> member.name.equals(successor))
                    .findAny()
                    .orElseThrow();
            transfersToBusy += next.occupied == threads ? 1 : 0;
            if (source instanceof Seat seat) {
                lead(seat.method, next);
            } else {
                lead(next);
            }
            return CompletableFuture.completedFuture(null);
        }

        /** The timer ignores an alarm that it has cancelled. */
        private Registration after(long nanos, Runnable task) {
            process.timers().after(nanos, TimeUnit.NANOSECONDS, () -> {
                queue.add(task);
                while (!isStuck && occupied < threads && !queue.isEmpty()) {
                    occupied++;
                    run(queue.remove());
                    occupied--;
                }
            });
            return () -> {};
        }

        private void run(Runnable task) {
            try {
                task.run();
            } catch (RuntimeException | AssertionError e) {
                if (process.isAlive()
                        && !(e.getCause() instanceof IOException)) { // the jobs of the tests fail with that
                    simulator.fail(name + ": " + e.getMessage(), e);
                }
            }
        }

        private Optional<VersionedRecord> see(String key, Optional<VersionedRecord> found) {
            found.ifPresent(value -> seen.put(key, value));
            return found;
        }

        private RecordStore connect() {
            BooleanSupplier isReachable = () -> storeAnswers && process.isAlive();
            RecordStore connection = records.connect(isReachable);
            process.whenKilled(() -> records.forget(isReachable));
            InvocationHandler store = (proxy, method, arguments) -> {
                if (method.getName().equals("clockMillis")) {
                    return CompletableFuture.completedFuture(now().toEpochMilli());
                }
                if (method.getName().equals("watch")) {
                    @SuppressWarnings("unchecked") // the parameter of RecordStore.watch
                    var listener = (Consumer<Optional<VersionedRecord>>) arguments[1];
                    String key = (String) arguments[0];
                    return connection.watch(key, found -> listener.accept(see(key, found)));
                }
                if (!process.isAlive()) {
                    return new CompletableFuture<>();
                }
                if (method.getName().equals("read")) {
                    String key = (String) arguments[0];
                    return connection.read(key).thenApply(found -> see(key, found));
                }
                CompletableFuture<?> answer = (CompletableFuture<?>) method.invoke(connection, arguments);
                boolean isWrite = method.getName().equals("compareAndSet");
                writes += isWrite && !arguments[0].equals("jobs:catalog") ? 1 : 0;
                return isWrite && losesAnswers ? answer.thenApply(lost -> new RecordOutcome.InDoubt("lost")) : answer;
            };
            return (RecordStore)
                    Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {RecordStore.class}, store);
        }

        /** Calls a method as the application does, on a thread of its own. Completes with whether it has run. */
        CompletableFuture<Boolean> call(Method method) {
            CompletableFuture<Boolean> ran = simulator.world().newFuture();
            after(0, () -> {
                leadership.awaitLeader();
                ran.complete(invoke(method));
            });
            return ran;
        }

        private boolean invoke(Method method) {
            if (!(jobs.get(method).admit(null, false, () -> {}) instanceof Job.Run run)) {
                return false;
            }
            try {
                method.run(this, null);
            } catch (Exception e) {
                throw new AssertionError(e);
            }
            run.end(null, Job.Disturbance.NONE);
            return true;
        }

        private boolean isAnswered() {
            if (slowConfirmations == 0) {
                return true;
            }
            slowConfirmations--;
            simulator.sleep(Duration.ofSeconds(1));
            return false;
        }

        @Override
        public Leadership current() {
            long term = epoch;
            return leader == this && !holdsBack
                    ? new Leadership.Leading(term, () -> isAnswered() && epoch == term)
                    : new Leadership.Following(leader == null ? null : leader.name, term);
        }

        @Override
        public Registration listen(Consumer<? super Leadership> listener) {
            return () -> {}; // as if runs ignored their interrupts, which JobsTest covers
        }
    }
}
