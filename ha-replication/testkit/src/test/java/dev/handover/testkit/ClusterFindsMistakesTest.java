package dev.handover.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.CommandRejectedException;
import dev.handover.replication.Command;
import dev.handover.replication.StateMachine;
import dev.handover.replication.StateSnapshot;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A user's test fails for each kind of mistake, although it asserts nothing itself. */
@Timeout(120)
class ClusterFindsMistakesTest {
    private static class Visits implements StateMachine {
        long visits;

        @Override
        public byte[] apply(Command command) {
            return String.valueOf(++visits).getBytes(UTF_8);
        }

        @Override
        public StateSnapshot snapshot() {
            long frozen = visits;
            return (StateSnapshot.Handle) out -> new DataOutputStream(out).writeLong(frozen);
        }

        @Override
        public void restore(InputStream in) throws IOException {
            visits = new DataInputStream(in).readLong();
        }
    }

    private static void visit(InMemoryCluster<?> cluster) throws Exception {
        cluster.log(cluster.leader()).submit(new byte[] {1}).get(20, SECONDS);
    }

    private static void throughFailovers(Supplier<Visits> machines) throws Exception {
        try (InMemoryCluster<Visits> cluster = InMemoryCluster.simulate(1, 3, machines)) {
            for (int i = 0; i < 30; i++) {
                visit(cluster);
                cluster.failOver();
            }
        }
    }

    @Test
    void shouldPassACorrectStateMachineThatIsRestoredAndReplayed() throws Exception {
        AtomicInteger restores = new AtomicInteger();
        throughFailovers(() -> new Visits() {
            @Override
            public void restore(InputStream in) throws IOException {
                restores.incrementAndGet();
                super.restore(in);
            }
        });

        assertThat(restores).hasValueGreaterThan(3);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldFindARandomAnswerAfterOneCommand(boolean simulated) throws Exception {
        Supplier<Visits> random = () -> new Visits() {
            @Override
            public byte[] apply(Command command) {
                return UUID.randomUUID().toString().getBytes(UTF_8);
            }
        };
        InMemoryCluster<Visits> cluster =
                simulated ? InMemoryCluster.simulate(1, 3, random) : InMemoryCluster.start(3, random);
        visit(cluster);

        assertThatThrownBy(cluster::close).hasMessageContainingAll("replicas differ", "another answer", "index");
    }

    @Test
    void shouldFindAStateThatOnlyTheDigestShows() {
        assertThatThrownBy(() -> throughFailovers(() -> new Visits() {
                    private final long salt = UUID.randomUUID().getLeastSignificantBits();

                    @Override
                    public OptionalLong stateDigest() {
                        return OptionalLong.of(visits + salt);
                    }
                }))
                .hasMessageContaining("another state");
    }

    @Test
    void shouldFindACommandThatOnlySomeReplicasReject() {
        AtomicInteger calls = new AtomicInteger();
        assertThatThrownBy(() -> throughFailovers(() -> new Visits() {
                    @Override
                    public byte[] apply(Command command) {
                        if (calls.incrementAndGet() == 3) {
                            throw new CommandRejectedException("a service is down");
                        }
                        return super.apply(command);
                    }
                }))
                .hasMessageContaining("rejects the command at index 3");
    }

    @Test
    void shouldFindASnapshotThatLacksAField() {
        assertThatThrownBy(() -> throughFailovers(() -> new Visits() {
                    @Override
                    public StateSnapshot snapshot() {
                        return (StateSnapshot.Handle) out -> new DataOutputStream(out).writeLong(0);
                    }
                }))
                .hasMessageContainingAll("replicas differ", "snapshot lacks");
    }

    @Test
    void shouldFindASnapshotThatCannotBeWritten() {
        assertThatThrownBy(() -> throughFailovers(() -> new Visits() {
                    @Override
                    public StateSnapshot snapshot() {
                        return (StateSnapshot.Handle) out -> {
                            throw new IOException("a field is not serializable");
                        };
                    }
                }))
                .hasMessageContainingAll("snapshot", "a field is not serializable");
    }

    @Test
    void shouldFindASnapshotThatCannotBeRead() {
        assertThatThrownBy(() -> throughFailovers(() -> new Visits() {
                    @Override
                    public void restore(InputStream in) throws IOException {
                        throw new IOException("unknown format");
                    }
                }))
                .hasMessageContaining("unknown format");
    }

    @Test
    void shouldFindACommandThatStopsTheReplicas() {
        InMemoryCluster<Visits> cluster = InMemoryCluster.simulate(1, 3, () -> new Visits() {
            @Override
            public byte[] apply(Command command) {
                throw new NumberFormatException("zwei");
            }
        });
        cluster.log("node-1").submit(new byte[] {1});

        assertThatThrownBy(() -> {
                    try (cluster) {
                        cluster.sleep(Duration.ofSeconds(1));
                    }
                })
                .hasMessageContaining("zwei");
    }

    @Test
    void shouldFindAFailedAssertionInATask() {
        assertThatThrownBy(() -> {
                    try (InMemoryCluster<Visits> cluster = InMemoryCluster.simulate(1, 3, Visits::new)) {
                        cluster.runOnEachNode(node -> assertThat(node).isNotEqualTo("node-2"));
                        cluster.sleep(Duration.ofSeconds(1));
                    }
                })
                .hasMessageContaining("a task on node-2 failed");
    }
}
