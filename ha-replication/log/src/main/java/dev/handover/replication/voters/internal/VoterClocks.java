package dev.handover.replication.voters.internal;

import dev.handover.NodeId;
import dev.handover.coordination.VersionedRecord;
import dev.handover.coordination.VoterStatus;
import dev.handover.internal.Environment;
import dev.handover.replication.register.internal.RegisterMessage;
import dev.handover.replication.register.internal.RegisterMessage.AskTime;
import dev.handover.replication.register.internal.RegisterMessage.TimeIs;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The clock of the voters as a whole: the median of their clocks, which is right as long as most of them are. It is the
 * same for all nodes, so that they can compare theirs with it.
 */
final class VoterClocks {
    private static final long TIMEOUT_SECONDS = 2;
    /** Two clocks that differ by more do not say which one is right. */
    private static final long TOLERATED_MILLIS = 1000;

    private final Environment environment;
    private final Supplier<VoterStatus> voters;
    private final BiConsumer<NodeId, RegisterMessage> send;
    private final Consumer<Runnable> thread;
    private final Map<Long, Question> questions = new HashMap<>();
    private long last;

    /** A question to all voters that answer. */
    private static final class Question {
        final CompletableFuture<Long> answer;
        final long askedNanos;
        final long askedMillis;
        final int asked;
        /** Number of answers from which the time can be known. */
        final int needed;
        /** By how much the clock of this process is ahead of each voter's. */
        final List<Long> aheadMillis = new ArrayList<>();

        Question(Environment environment, int asked, int needed) {
            answer = environment.newFuture();
            askedNanos = environment.nanoTime();
            askedMillis = environment.currentTimeMillis();
            this.asked = asked;
            this.needed = needed;
        }
    }

    /** {@code thread} runs tasks one at a time; everything here happens in such tasks. */
    VoterClocks(
            Environment environment,
            Supplier<VoterStatus> voters,
            BiConsumer<NodeId, RegisterMessage> send,
            Consumer<Runnable> thread) {
        this.environment = environment;
        this.voters = voters;
        this.send = send;
        this.thread = thread;
    }

    /** See {@link dev.handover.coordination.RecordStore#clockMillis}. */
    CompletableFuture<Long> now() {
        VoterStatus present = voters.get();
        if (present.voters().size() == 1) {
            return CompletableFuture.completedFuture(VersionedRecord.UNKNOWN); // it is the clock of one of the nodes
        }
        List<NodeId> answering = new ArrayList<>(present.voters());
        answering.removeAll(present.missing().keySet());
        if (!present.canDecide()) {
            return CompletableFuture.failedFuture(new IOException(present.problem()));
        }
        Question question =
                new Question(environment, answering.size(), present.voters().size() / 2 + 1);
        thread.accept(() -> {
            long number = ++last;
            questions.put(number, question);
            question.answer.whenComplete((time, failure) -> thread.accept(() -> questions.remove(number)));
            answering.forEach(voter -> send.accept(voter, new AskTime(number)));
        });
        return environment.timers().orTimeout(question.answer, TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    void received(TimeIs time) {
        Question question = questions.get(time.id());
        if (question == null) {
            return;
        }
        long tookMillis = TimeUnit.NANOSECONDS.toMillis(environment.nanoTime() - question.askedNanos);
        question.aheadMillis.add(question.askedMillis + tookMillis / 2 - time.millis());
        Long ahead = question.aheadMillis.size() < question.needed ? null : median(question.aheadMillis);
        if (ahead != null) { // the others may have stopped since
            question.answer.complete(environment.currentTimeMillis() - ahead);
        } else if (question.aheadMillis.size() == question.asked) {
            question.answer.completeExceptionally(new IOException(
                    "the clocks of the voters differ, and too few of them answer to tell which one is right"));
        }
    }

    /** Returns the value in the middle; null if there are two that differ. */
    static @Nullable Long median(List<Long> values) {
        List<Long> sorted = values.stream().sorted().toList();
        long low = sorted.get((sorted.size() - 1) / 2);
        long high = sorted.get(sorted.size() / 2);
        return high - low > TOLERATED_MILLIS ? null : Long.valueOf(low);
    }
}
