package dev.handover.replication.recovery.internal;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.Registration;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.Member;
import dev.handover.coordination.RecordOutcome;
import dev.handover.coordination.RecordStore;
import dev.handover.coordination.StoreRefusedException;
import dev.handover.coordination.VersionedConfiguration;
import dev.handover.coordination.VersionedRecord;
import dev.handover.internal.Environment;
import dev.handover.io.internal.IoErrors;
import dev.handover.replication.register.internal.PolledRegisters;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Asks the leader of a running group what it has committed, for tools that can reach only the configuration store. The
 * question is the record {@value #RECORD}, which every node watches:
 *
 * <pre>
 * format=1
 * question=5c1b2f0e-…
 * group=orders
 * </pre>
 *
 * The leader of that group replaces it by the same lines after those of a {@link CommittedPosition}. Nodes of releases
 * that do not know the question leave it unanswered. Other lines are ignored. Later releases may add some.
 *
 * @param id distinguishes questions
 * @param group the group whose leader is asked
 */
public record CommitQuestion(UUID id, GroupId group) {
    /** Name of the record. */
    public static final String RECORD = "commit-question";

    private static final String FORMAT = "format=1\n";
    private static final String ANSWERED = "index=";
    /** A question may be lost: another tool may have asked at the same time, or the leader was just replaced. */
    private static final Duration REPEATED = Duration.ofSeconds(1);

    /** The same for a store that is polled: the leader finds the question, and then the tool finds the answer. */
    private static final Duration REPEATED_IF_POLLED = Duration.ofSeconds(6);

    private static final Duration CONFLICT_PAUSE = Duration.ofMillis(20);

    /**
     * What is known about the committed entries of a group.
     *
     * @param committed the last entry that is known to be committed; empty if none is known
     * @param unanswered why the leader did not answer, in which case more may be committed; empty if it did
     */
    public record Answer(Optional<CommittedPosition> committed, String unanswered) {}

    /** Returns the question in a record; empty if it is answered, or is no question that this release understands. */
    public static Optional<CommitQuestion> unanswered(VersionedRecord record) {
        String text = new String(record.content(), StandardCharsets.US_ASCII);
        String id = value(text, "question=");
        String group = value(text, "group=");
        if (!text.startsWith(FORMAT)
                || id.isEmpty()
                || group.isEmpty()
                || !value(text, ANSWERED).isEmpty()) {
            return Optional.empty();
        }
        try {
            return Optional.of(new CommitQuestion(UUID.fromString(id), GroupId.of(group)));
        } catch (IllegalArgumentException e) { // written by a later release
            return Optional.empty();
        }
    }

    private static String value(String text, String name) {
        return text.lines()
                .filter(line -> line.startsWith(name))
                .map(line -> line.substring(name.length()))
                .findFirst()
                .orElse("");
    }

    private byte[] encode() {
        return (FORMAT + lines()).getBytes(StandardCharsets.US_ASCII);
    }

    private String lines() {
        return "question=" + id + "\ngroup=" + group + "\n";
    }

    /** Returns the bytes of the record with the leader's answer. */
    public byte[] answeredWith(CommittedPosition position) {
        byte[] answer = position.encode();
        byte[] question = lines().getBytes(StandardCharsets.US_ASCII);
        byte[] both = Arrays.copyOf(answer, answer.length + question.length);
        System.arraycopy(question, 0, both, answer.length, question.length);
        return both;
    }

    /**
     * Returns what a group has committed at least when this is called. Blocks.
     *
     * @param timeout how long the leader may take to answer. The wait is shorter if the group has no running node
     * @throws IOException if the configuration store cannot be reached
     */
    public static Answer ask(ConfigurationStore store, GroupId group, Duration timeout) throws IOException {
        Environment environment = Environment.ofHolder(store);
        String unanswered = "its leader did not answer within " + timeout.toMillis()
                + " ms: it may be cut off from the configuration store, or there is none";
        long end = environment.nanoTime() + TimeUnit.NANOSECONDS.convert(timeout);
        try {
            if (!isRunning(store, group, timeout)) {
                return new Answer(
                        noted(store, group, timeout),
                        "no running node of the group is known to the configuration store");
            }
            RecordStore records = store.records();
            Duration repeated = store instanceof PolledRegisters.Holder ? REPEATED_IF_POLLED : REPEATED;
            for (long left = timeout.toNanos(); left > 0; left = end - environment.nanoTime()) {
                Duration turn = Duration.ofNanos(Math.min(left, repeated.toNanos()));
                Optional<CommittedPosition> answer =
                        new CommitQuestion(environment.randomUuid(), group).ask(environment, records, turn);
                // Another leader may have committed more if the configuration has changed meanwhile.
                if (answer.isPresent()
                        && isOfPresentLeader(answer.get(), get(environment, store.read(group), timeout))) {
                    return new Answer(Optional.of(dated(answer.get(), noted(store, group, timeout))), "");
                }
            }
        } catch (UnsupportedOperationException e) {
            unanswered = String.valueOf(e.getMessage());
        } catch (StoreRefusedException e) {
            unanswered = "the configuration store refuses the question: " + e.getMessage();
        }
        return new Answer(noted(store, group, timeout), unanswered);
    }

    private static boolean isRunning(ConfigurationStore store, GroupId group, Duration timeout) throws IOException {
        CompletableFuture<List<Member>> members = new CompletableFuture<>();
        Registration watch = store.membership().watch(members::complete);
        try {
            return get(Environment.ofHolder(store), members, timeout).stream()
                    .anyMatch(member -> member.logs().containsKey(group));
        } finally {
            watch.close();
        }
    }

    private static boolean isOfPresentLeader(CommittedPosition answer, Optional<VersionedConfiguration> found) {
        Configuration present = found.map(VersionedConfiguration::configuration).orElse(null);
        return present != null
                && present.lineage().equals(answer.lineage())
                && present.epoch() == answer.configurationEpoch();
    }

    /**
     * Returns the answer with an earlier time if the group is idle. The leader has then recorded the last entry long
     * before the question.
     */
    private static CommittedPosition dated(CommittedPosition answer, Optional<CommittedPosition> noted) {
        Instant latest = noted.filter(note -> note.lineage().equals(answer.lineage()) && note.index() >= answer.index())
                .map(note -> note.at().plus(REPEATED)) // by then, its callers had their results
                .filter(at -> at.isBefore(answer.at()))
                .orElse(answer.at());
        return new CommittedPosition(
                answer.lineage(), answer.configurationEpoch(), answer.index(), answer.epoch(), latest, "", Map.of());
    }

    private static Optional<CommittedPosition> noted(ConfigurationStore store, GroupId group, Duration timeout)
            throws IOException {
        return get(Environment.ofHolder(store), CommittedPosition.read(store, group), timeout);
    }

    private Optional<CommittedPosition> ask(Environment environment, RecordStore records, Duration timeout)
            throws IOException {
        Optional<VersionedRecord> before = get(environment, records.read(RECORD), timeout);
        int version = before.map(VersionedRecord::version).orElse(RecordStore.NOT_EXISTING);
        RecordOutcome outcome = get(environment, records.compareAndSet(RECORD, version, encode()), timeout);
        if (outcome instanceof RecordOutcome.Conflict) {
            environment.park(CONFLICT_PAUSE.toNanos()); // another tool has asked, and will soon have its answer
            return Optional.empty();
        }
        CompletableFuture<CommittedPosition> answer = new CompletableFuture<>();
        Registration watch =
                records.watch(RECORD, found -> found.flatMap(this::answerIn).ifPresent(answer::complete));
        try {
            return Optional.of(environment.get(answer, timeout.toNanos(), TimeUnit.NANOSECONDS));
        } catch (TimeoutException e) {
            return Optional.empty();
        } catch (ExecutionException e) {
            throw new IOException(IoErrors.reason(e), e);
        } catch (InterruptedException e) {
            throw interrupted(e);
        } finally {
            watch.close();
        }
    }

    private Optional<CommittedPosition> answerIn(VersionedRecord record) {
        String text = new String(record.content(), StandardCharsets.US_ASCII);
        if (!value(text, "question=").equals(id.toString())
                || value(text, ANSWERED).isEmpty()) {
            return Optional.empty();
        }
        try {
            return Optional.of(CommittedPosition.decode(group, record));
        } catch (StoreRefusedException e) { // written by a later release: treated as no answer
            return Optional.empty();
        }
    }

    private static <T> T get(Environment environment, CompletableFuture<T> future, Duration timeout)
            throws IOException {
        try {
            return environment.get(future, timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof StoreRefusedException refused) {
                throw refused;
            }
            throw new IOException(IoErrors.reason(e), e);
        } catch (TimeoutException e) {
            throw new IOException("the configuration store did not answer within " + timeout.toMillis() + " ms", e);
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    private static IOException interrupted(InterruptedException e) {
        Thread.currentThread().interrupt();
        return new IOException("interrupted while the configuration store was asked", e);
    }
}
