package dev.handover.replication.typed;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.CommandRejectedException;
import dev.handover.HandoverException;
import dev.handover.replication.Command;
import dev.handover.replication.Consistency;
import dev.handover.replication.Simulated;
import dev.handover.testkit.InMemoryCluster;
import dev.handover.testkit.SimulatedClusters;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Simulated
@Timeout(120)
class TypedLogTest {
    record Add(String word) {}

    record Added(int count, String word) {}

    static final class AddCodec implements Codec<Add> {
        @Override
        public byte[] encode(Add command) throws IOException {
            if (command.word().equals("secret")) {
                throw new IOException("not this word");
            }
            return command.word().equals("nothing") ? null : ("+" + command.word()).getBytes(UTF_8);
        }

        @Override
        public Add decode(byte[] bytes) {
            String text = new String(bytes, UTF_8);
            if (text.equals("deep")) {
                throw new StackOverflowError();
            }
            return text.equals("null") ? null : new Add(text.split("\\+", 2)[1]);
        }
    }

    /** Fails on the words "unwritten" and "unread". */
    static final class AddedCodec implements Codec<Added> {
        @Override
        public byte[] encode(Added result) {
            if (result.word().equals("unwritten")) {
                throw new IllegalStateException("cannot write it");
            }
            return result.word().equals("raw")
                    ? TypedAnswer.ofNull() // what looks like another answer is still this one
                    : (result.count() + " " + result.word()).getBytes(UTF_8);
        }

        @Override
        public Added decode(byte[] bytes) throws IOException {
            if (bytes.length > 0 && bytes[0] < 0) {
                return new Added(0, "raw");
            }
            String[] parts = new String(bytes, UTF_8).split(" ");
            if (parts[1].equals("unread")) {
                throw new IOException("cannot read it");
            }
            return new Added(Integer.parseInt(parts[0]), parts[1]);
        }
    }

    static final class Words extends TypedStateMachine<Add, Added> {
        final List<String> words = new CopyOnWriteArrayList<>();

        Words() {
            super(new AddCodec(), new AddedCodec());
        }

        @Override
        public Added apply(Add command, Command entry) {
            if (command.word().isEmpty()) {
                throw new CommandRejectedException("an empty word");
            }
            words.add(command.word());
            return command.word().equals("silent") ? null : new Added(words.size(), command.word());
        }
    }

    private final InMemoryCluster<Words> cluster = SimulatedClusters.start(2, Words::new);
    private final Words follower = cluster.stateMachine("node-2");
    private final TypedLog<Add, Added> log = TypedLog.of(cluster.log("node-2"), follower);

    @AfterEach
    void close() {
        cluster.close();
    }

    private static <T> T get(CompletableFuture<T> future) throws Exception {
        return future.get(30, TimeUnit.SECONDS);
    }

    @Test
    void shouldGiveTypedResultsOnEveryNode() throws Exception {
        assertThat(get(log.submit(new Add("one")))).isEqualTo(new Added(1, "one"));
        TypedLog<Add, Added> ofLeader = TypedLog.of(cluster.log("node-1"), new AddCodec(), new AddedCodec());
        assertThat(get(ofLeader.submit(new Add("two")))).isEqualTo(new Added(2, "two"));
        assertThat(get(ofLeader.submit(new Add("silent")))).isNull();
        assertThat(get(log.submit(new Add("silent")))).isNull();
        assertThat(get(log.submit(new Add("raw")))).isEqualTo(new Added(0, "raw"));
        assertThat(get(log.log().submit("+x".getBytes(UTF_8)))).isEqualTo("6 x".getBytes(UTF_8));
    }

    @Test
    void shouldReadWithEveryConsistency() throws Exception {
        try (TypedSession<Add, Added> session = get(log.openSession())) {
            session.submit(new Add("one"));
            assertThat(get(session.submit(new Add("two")))).isEqualTo(new Added(2, "two"));
            assertThat(get(session.read(() -> List.copyOf(follower.words)))).containsExactly("one", "two");
            assertThat(get(log.read(session.position(), follower.words::size))).isEqualTo(2);
        }
        assertThat(get(log.read(follower.words::size))).isEqualTo(2);
        assertThat(get(log.read(Duration.ofSeconds(10), follower.words::size))).isEqualTo(2);
        assertThat(get(log.read(Consistency.LOCAL, follower.words::size))).isEqualTo(2);
    }

    @Test
    void shouldRejectWhatCannotBeDecodedAndGoOn() throws Exception {
        for (String raw : List.of("deep", "null", "")) {
            assertThatThrownBy(() -> get(log.log().submit(raw.getBytes(UTF_8))))
                    .hasCauseInstanceOf(CommandRejectedException.class);
        }
        CompletableFuture<Added> rejected = log.submit(new Add(""));
        assertThatThrownBy(() -> get(rejected))
                .isInstanceOf(ExecutionException.class)
                .hasCauseInstanceOf(CommandRejectedException.class)
                .hasMessageContaining("an empty word");
        Throwable seen = get(rejected.handle((result, failure) -> failure));
        assertThat(seen).isInstanceOf(CommandRejectedException.class); // as that of a ReplicatedLog
        assertThat(get(log.submit(new Add("one")))).isEqualTo(new Added(1, "one"));
    }

    @Test
    void shouldSubmitNothingThatCannotBeEncoded() throws Exception {
        assertThatThrownBy(() -> log.submit(new Add("secret")))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("TypedLogTest$Add", "was not submitted", "not this word")
                .hasMessageNotContaining("secret");
        assertThatThrownBy(() -> log.submit(new Add("nothing"))).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> log.submit(null)).isInstanceOf(NullPointerException.class);
        assertThat(get(log.read(() -> List.copyOf(follower.words)))).isEmpty();
    }

    @Test
    void shouldSayThatACommandWasAppliedWhoseResultIsLost() throws Exception {
        for (String word : List.of("unwritten", "unread")) {
            assertThatThrownBy(() -> get(log.submit(new Add(word))))
                    .cause()
                    .isInstanceOf(UnreadableResultException.class)
                    .hasMessageContaining("the command was applied")
                    .satisfies(failure -> assertThat(((HandoverException) failure).retry())
                            .isEqualTo(HandoverException.Retry.MAY_APPLY_TWICE));
        }
        assertThat(get(log.submit(new Add("three")))).isEqualTo(new Added(3, "three"));
    }

    @Test
    void shouldRefuseToWaitOnTheThreadThatAnswers() throws Exception {
        CompletableFuture<Added> waiting =
                log.read(Consistency.LOCAL, () -> log.submit(new Add("one")).join());
        assertThatThrownBy(() -> get(waiting)).hasCauseInstanceOf(IllegalStateException.class);
    }
}
