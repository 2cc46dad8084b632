package dev.handover.replication.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.CommandRejectedException;
import dev.handover.replication.Command;
import dev.handover.replication.Simulated;
import dev.handover.replication.StateMachine;
import dev.handover.testkit.SimulatedClusters;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The old release reads only numbers that fit into an int. Both have one build, so neither asks the other. */
@Simulated
@Timeout(120)
class TwoReleasesTest {
    private static final Codec<Long> NEW = Codec.text(String::valueOf, Long::valueOf);
    private static final Codec<Long> OLD = Codec.text(String::valueOf, text -> (long) Integer.parseInt(text));
    private static final long LARGE = 1L << 40;

    static class Sum extends TypedStateMachine<Long, Long> {
        long sum;

        Sum(Codec<Long> commands) {
            super(commands, NEW);
        }

        @Override
        public Long apply(Long command, Command entry) {
            sum += command;
            return sum;
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void shouldStopTheLeaderOrFollowerThatCannotDecodeACommand(int number) throws Exception {
        AtomicLong made = new AtomicLong();
        String old = "node-" + number;
        try (var cluster = SimulatedClusters.start(3, () -> new Sum(made.incrementAndGet() == number ? OLD : NEW))) {
            assertThatThrownBy(() ->
                            Await.get(TypedLog.of(cluster.log(old), NEW, NEW).submit(LARGE)))
                    .hasRootCauseInstanceOf(CommandRejectedException.class);

            assertThat(Await.get(TypedLog.of(cluster.log("node-2"), NEW, NEW).submit(LARGE)))
                    .isEqualTo(LARGE);

            cluster.await(
                    "the old release stops", () -> cluster.log(old).status().fault() != null);
            assertThat(cluster.log(old).status().fault()).contains("Start a release that can decode it");
            cluster.kill(old);
            cluster.restart(old);
            assertThat(cluster.<Long>awaitSame(machine -> machine.sum)).isEqualTo(LARGE);
        }
    }

    record Wrapper(StateMachine unwrap) implements StateMachine {
        @Override
        public byte[] apply(Command command) {
            return unwrap.apply(command);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldStillRejectAMalformedCommandThatItsSenderHasNotChecked(boolean wraps) throws Exception {
        StateMachine overriding = new Sum(OLD) {
            @Override
            public byte[] apply(Command entry) {
                return entry.payload().length == 0 ? entry.payload() : super.apply(entry);
            }
        };
        Iterator<StateMachine> machines = List.of(new Sum(OLD), wraps ? new Wrapper(new Sum(OLD)) : overriding)
                .iterator();
        try (var cluster = SimulatedClusters.start(2, machines::next)) {
            TypedLog<Long, Long> unchecked = TypedLog.of(cluster.log("node-2"), NEW, NEW);

            assertThatThrownBy(() -> Await.get(unchecked.submit(LARGE)))
                    .hasRootCauseInstanceOf(CommandRejectedException.class);
            assertThat(Await.get(unchecked.submit(1L))).isOne();
        }
    }
}
