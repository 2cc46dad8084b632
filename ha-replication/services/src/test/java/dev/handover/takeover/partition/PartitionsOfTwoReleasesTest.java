package dev.handover.takeover.partition;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.CommandRejectedException;
import dev.handover.replication.Command;
import dev.handover.replication.typed.Codec;
import dev.handover.replication.typed.TypedStateMachine;
import dev.handover.testkit.InMemoryCluster;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class PartitionsOfTwoReleasesTest {
    private static final Codec<Long> NUMBERS = Codec.text(String::valueOf, Long::valueOf);
    private static final byte[] LARGE = "10000000000".getBytes(UTF_8);

    private static class Echo extends TypedStateMachine<Long, Long> {
        Echo(Codec<Long> commands) {
            super(commands, NUMBERS);
        }

        @Override
        public Long apply(Long command, Command entry) {
            return command;
        }
    }

    /** Names no version, so only its code tells it from the new release. */
    private static final class OldEcho extends Echo {
        OldEcho() {
            super(Codec.text(String::valueOf, text -> (long) Integer.parseInt(text)));
        }
    }

    @Test
    void shouldRefuseANewCommandInEveryPartitionUntilTheOldReleaseLeaves() throws Exception {
        try (var cluster = InMemoryCluster.simulate(1, 2, () -> new Echo(NUMBERS))) {
            Partitions old = Partitions.builder(cluster.node("node-1"), "echo", 8)
                    .stateMachines(any -> new OldEcho())
                    .start();
            try (Partitions next = Partitions.builder(cluster.node("node-2"), "echo", 8)
                    .stateMachines(any -> new Echo(NUMBERS))
                    .start()) {
                old.awaitInSync(Duration.ofSeconds(20)).get();
                next.awaitInSync(Duration.ofSeconds(20)).get();
                for (int i = 0; i < next.count(); i++) {
                    CompletableFuture<byte[]> answer = next.log(i).submit(LARGE);
                    assertThatThrownBy(() -> answer.get(30, SECONDS))
                            .hasCauseInstanceOf(CommandRejectedException.class)
                            .hasMessageContainingAll("the release with build", "on node node-1");
                }

                old.close();
                cluster.stop("node-1");

                for (int i = 0; i < next.count(); i++) {
                    assertThat(next.log(i).submit(LARGE).get(30, SECONDS)).endsWith(LARGE);
                }
            }
        }
    }
}
