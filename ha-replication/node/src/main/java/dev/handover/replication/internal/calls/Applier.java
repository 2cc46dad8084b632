package dev.handover.replication.internal.calls;

import dev.handover.OverloadedException;
import dev.handover.internal.Mutex;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.internal.threads.Answer;
import dev.handover.replication.internal.threads.Delivery;
import dev.handover.replication.internal.threads.NodeLoop;
import dev.handover.replication.internal.threads.StageThreads;
import dev.handover.replication.internal.threads.Task;
import dev.handover.replication.internal.threads.Worker;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The thread on which state machines and the callbacks of commands run, and direct futures complete. The application
 * gets {@linkplain #deliveries copies} of these futures. While application code blocks this thread, spare threads
 * complete what does not need a state machine: answers that have arrived from other nodes, and timeouts. Other threads
 * of the node may run the tasks that are {@linkplain Task#isLight light}.
 */
public final class Applier extends Worker implements Answer.Source {
    private static final Logger LOG = Loggers.of(Applier.class);

    private static final long MISTAKE_EVERY_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long STALLED_RESTORE_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** A request to the applier, which is refused if the applier is blocked until the deadline. */
    public interface Question {
        long deadlineNanos();

        /** Returns whether the question was answered or refused. */
        boolean isOver();

        void fail(RuntimeException reason);
    }

    /** A question that is in the mailbox. */
    private final class Asked extends Task {
        private final Question question;
        private final Runnable task;

        Asked(Question question, Runnable task) {
            this.question = question;
            this.task = task;
        }

        @Override
        public void run() {
            task.run();
        }

        @Override
        public void heldUp(boolean forGood) {
            refuseIfLate(question, forGood);
        }
    }

    /** Answers of the event loop to callers. Each can be given twice; the second time has no effect. */
    private final class Answers extends Task {
        private final List<Runnable> answers;
        private final boolean light;
        private boolean spared;

        Answers(List<Runnable> answers, boolean light) {
            this.answers = answers;
            this.light = light;
        }

        @Override
        public boolean isLight() {
            return light;
        }

        @Override
        public void run() {
            writeFirst();
            for (Runnable answer : answers) {
                answer.run();
                step();
            }
        }

        @Override
        public void heldUp(boolean forGood) {
            if (!spared) {
                spared = true;
                answers.forEach(spare::execute);
            }
        }
    }

    /** Results of commands that were applied together. */
    private record Results(List<Submission> submissions, List<byte[]> results, long appliedIndex) {
        void give(int number) {
            Submission submission = submissions.get(number);
            submission.session.acknowledged(appliedIndex); // before the caller gets the answer
            submission.answered(Copies.of(results.get(number)));
        }
    }

    private final NodeLoop loop;
    private final Runnable flush;
    private final StageThreads spareThreads;
    private final Executor spare;
    private final Delivery.Route deliveries;
    /** Held by a thread that runs a task after this one has ended. */
    private final Mutex afterEnd = new Mutex(environment);
    /** Event loops that have answers in the present batch. */
    private final Queue<EventLoopPort> answered = new ConcurrentLinkedQueue<>();
    /** Questions that were processed once and wait until the state is fresh enough. */
    private final Queue<Question> waiting = new ConcurrentLinkedQueue<>();
    /** The results that are being passed to callers at the moment. */
    private volatile @Nullable Results giving;

    private volatile boolean mayTakeLong;
    private volatile long restoreAdvancedNanos;
    private volatile long mistakeLoggedNanos = environment.nanoTime() - MISTAKE_EVERY_NANOS - 1;

    /** The last results that {@link #offloadResults} has passed to other threads. Used only by its caller. */
    private @Nullable Results spared;

    /**
     * Creates the thread, which also runs tasks of the event loop that result from applying.
     *
     * @param flush writes the messages that wait, if it is called in a turn of the transport's thread
     */
    public Applier(String name, NodeLoop loop, Runnable flush) {
        super(loop.environment(), name, true);
        this.loop = loop;
        this.flush = flush;
        spareThreads = new StageThreads(environment, name + "-spare", () -> false);
        spare = spareThreads.new Lane();
        String stages = name.replaceFirst("(-apply)?$", "-stage");
        deliveries = new Delivery.Route(this, new StageThreads(environment, stages, this::isCurrentThread));
    }

    /** Returns the route of all futures that the node gives to the application. */
    public Delivery.Route deliveries() {
        return deliveries;
    }

    /**
     * Runs the task on this thread, after all earlier ones. When this thread has ended, and with it all replicas, the
     * calling thread runs the task, still one at a time.
     */
    public void run(Runnable task) {
        if (!tryRun(task)) {
            afterEnd.lock();
            try {
                task.run();
            } finally {
                afterEnd.unlock();
            }
        }
    }

    /** Runs the task on this thread. The question is refused if the thread is blocked until its deadline. */
    public void ask(Question question, Runnable task) {
        if (!post(new Asked(question, task))) {
            run(task); // the task will find the replica stopped
        }
    }

    /** Keeps a question that was processed and is answered later. On this thread. */
    public void keepWaiting(Question question) {
        waiting.add(question);
    }

    /**
     * Passes answers to callers on this thread, or on another one while this one is blocked. Each may be given twice.
     */
    public void answer(List<Runnable> answers) {
        if (!post(new Answers(answers, false))) {
            answers.forEach(spare::execute);
        }
    }

    /** Does the same as {@link #answer} for answers that only wake threads. On the event loop. */
    void wakeCallers(List<Runnable> answers) {
        if (!loop.postLight(this, new Answers(answers, true))) {
            answers.forEach(spare::execute);
        }
    }

    /** Passes the results of commands to their callers. The commands are applied up to this index. On this thread. */
    public void give(List<Submission> submissions, List<byte[]> results, long appliedIndex) {
        Results now = new Results(submissions, results, appliedIndex);
        if (!submissions.isEmpty()) {
            writeFirst();
        }
        giving = now;
        for (int i = 0; i < submissions.size(); i++) {
            now.give(i);
            step();
        }
        giving = null;
        handBack();
    }

    /** In a turn, the messages go first: other nodes wait for them, and a woken caller may take the processor. */
    private void writeFirst() {
        if (isHelped()) {
            flush.run();
        }
    }

    /** Has the port return its answers to its event loop after the present batch. On this thread. */
    void afterAnswers(EventLoopPort port) {
        answered.add(port);
    }

    /** Returns the answers of a batch to their event loops, and has its futures delivered. */
    private void handBack() {
        deliveries.threads().flush();
        EventLoopPort port = answered.poll();
        while (port != null) {
            port.handBack();
            port = answered.poll();
        }
    }

    /** Returns whether a task that is expected to take long is running: restoring a snapshot. */
    boolean mayTakeLong() {
        return mayTakeLong;
    }

    public void mayTakeLong(boolean value) {
        mayTakeLong = value;
    }

    /** Notes that a restore has made progress. */
    public void restoreAdvanced() {
        restoreAdvancedNanos = environment.nanoTime();
    }

    /**
     * Runs the task as soon as this thread is seen to work: in its turn, or on another thread while a restore makes
     * progress. Returns false if this thread has ended.
     */
    public boolean whenAlive(Runnable task) {
        if (mayTakeLong && environment.nanoTime() - restoreAdvancedNanos < STALLED_RESTORE_NANOS) {
            spare.execute(task);
            return true;
        }
        return tryRun(task);
    }

    /** Returns whether direct futures complete on the calling thread. */
    public boolean isCallbackThread() {
        return isCurrentThread() || spareThreads.isCurrentThread();
    }

    @Override
    public void checkMayWait() {
        if (isCallbackThread()) {
            IllegalStateException mistake = new IllegalStateException("thread "
                    + Thread.currentThread().getName()
                    + " runs state machines, readers and the callbacks of commands, so it must not wait"
                    + " for a future of the same node: the answer could not come. What was submitted goes on."
                    + " Chain the next step with thenCompose, or wait on a thread of your own");
            long now = environment.nanoTime();
            if (now - mistakeLoggedNanos > MISTAKE_EVERY_NANOS) {
                // The caller may ignore the future that has the exception.
                mistakeLoggedNanos = now;
                LOG.warn("A callback waits for a future of its own node, which fails at once", mistake);
            }
            throw mistake;
        }
    }

    /**
     * Lets other threads do what they can while application code blocks this one. Called repeatedly by one other
     * thread.
     */
    void offloadResults() {
        Results now = giving;
        if (now != null && now != spared) {
            spared = now;
            for (int i = 0; i < now.submissions.size(); i++) {
                if (!now.submissions.get(i).isEnded()) {
                    int number = i;
                    spare.execute(() -> now.give(number));
                }
            }
        }
        if (!answered.isEmpty()) {
            spare.execute(this::handBack);
        }
        heldUp(false);
        waiting.forEach(question -> refuseIfLate(question, false));
        loop.wakeForTasks(); // this thread would have helped the event loop with them
    }

    /** Called ten times a second by one other thread. */
    void detectBlockedCallback() {
        spareThreads.check();
        deliveries.threads().check();
        if (!waiting.isEmpty()) {
            waiting.removeIf(Question::isOver);
        }
    }

    private void refuseIfLate(Question question, boolean forGood) {
        if (!question.isOver() && (forGood || environment.nanoTime() - question.deadlineNanos() >= 0)) {
            spare.execute(
                    () -> question.fail(
                            new OverloadedException(
                                    "thread " + thread().name()
                                            + (forGood ? " has ended" : " is held up by a state machine or a callback")
                                            + ", so this replica cannot answer; ask another node, or try again. The log of this node has the callback's stack")));
        }
    }

    @Override
    public long afterBatch(boolean any) {
        handBack();
        loop.help();
        deliveries.threads().flush(); // a task of the event loop may have completed a future
        return Long.MAX_VALUE;
    }

    @Override
    public boolean answersAfterFailure() {
        return true;
    }

    @Override
    public void ended() {
        handBack();
    }

    /**
     * Waits for the end of the thread, and until every caller has an answer. A callback that does not return in time is
     * interrupted.
     */
    @Override
    public boolean join(long millis) {
        boolean ended = super.join(millis);
        if (!ended && !isCurrentThread()) {
            if (!killed()) {
                offloadResults();
                heldUp(true);
                waiting.forEach(question -> refuseIfLate(question, true));
                kill();
            }
            thread().interrupt();
        }
        spareThreads.finish(millis);
        deliveries.threads().finish(millis);
        return ended;
    }
}
