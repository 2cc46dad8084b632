package dev.handover.replication.internal.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.NodeId;
import dev.handover.Registration;
import dev.handover.internal.Environment;
import dev.handover.replication.register.internal.PolledRegisters;
import dev.handover.replication.register.internal.Register;
import dev.handover.replication.register.internal.RegisterChange;
import dev.handover.replication.transport.Envelope;
import dev.handover.replication.transport.Transport;
import dev.handover.replication.transport.TransportListener;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class ClusterSecretTest {
    private final Database database = new Database();

    @Test
    void shouldGiveAllNodesAndToolsTheSecretOfTheFirst() {
        Supplier<List<byte[]>> first = start();
        assertThat(start().get()).containsExactly(database.content);
        assertThat(first.get()).containsExactly(database.content);
        assertThat(ClusterSecret.read(database, ClusterSecret.REGISTER).join()).containsExactly(database.content);
        assertThat(database.content).hasSize(32).isNotEqualTo(new byte[32]);
    }

    @Test
    void shouldHaveNoSecretUntilTheDatabaseAnswers() {
        database.away = true;
        Supplier<List<byte[]>> node = start();
        assertThat(node.get()).isEmpty();
        database.away = false;
        database.poll();
        assertThat(node.get()).containsExactly(database.content);
    }

    @Test
    void shouldStoreItsSecretAgainInAnEmptiedDatabase() {
        byte[] before = start().get().get(0);
        database.content = null;
        database.poll();
        assertThat(start().get()).containsExactly(before);
    }

    @Test
    void shouldAcceptTheSecretOfANewcomerBesideAFewEarlierOnes() {
        Supplier<List<byte[]>> old = start();
        byte[] before = database.content;
        for (int wipes = 1; wipes <= 5; wipes++) {
            database.content = null;
            byte[] ofNewcomer = start().get().get(0);
            database.poll();
            assertThat(old.get()).startsWith(ofNewcomer, before).hasSize(Math.min(4, wipes + 1));
            before = ofNewcomer;
        }
    }

    @Test
    void shouldRefuseATransportThatCannotCheckIt() {
        assertThatThrownBy(() -> newSecret().guard(database, new OpenTransport()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("OpenTransport", "Transport.requireSecret");
    }

    private static ClusterSecret newSecret() {
        return new ClusterSecret(Environment.SYSTEM, NodeId.of("a"));
    }

    /** Returns the secrets that the transport of a new node sees. */
    private Supplier<List<byte[]>> start() {
        List<Supplier<List<byte[]>>> given = new ArrayList<>();
        newSecret().guard(database, new OpenTransport() {
            @Override
            public boolean requireSecret(Supplier<List<byte[]>> secrets) {
                return given.add(secrets);
            }
        });
        return given.get(0);
    }

    private static class OpenTransport implements Transport {
        @Override
        public void start(NodeId self, TransportListener listener) {}

        @Override
        public InetSocketAddress address() {
            return InetSocketAddress.createUnresolved("nowhere", 1);
        }

        @Override
        public int protocolVersion() {
            return 2;
        }

        @Override
        public void connectTo(Map<NodeId, InetSocketAddress> peers) {}

        @Override
        public boolean send(NodeId to, Envelope envelope) {
            return false;
        }

        @Override
        public void close() {}
    }

    /** One register, which is polled when the test says so. */
    private static final class Database implements PolledRegisters {
        private final List<Observer> observers = new ArrayList<>();
        byte[] content;
        boolean away;

        void poll() {
            observers.forEach(observer -> observer.read(register(), 1));
        }

        private Register register() {
            return new Register(Register.NONE.ballot(), Register.NONE.process(), 0, 0, content);
        }

        @Override
        public CompletableFuture<Register> read(String name) {
            return CompletableFuture.completedFuture(register());
        }

        @Override
        public <T> CompletableFuture<T> change(String name, RegisterChange<T> change) {
            if (away) {
                return CompletableFuture.failedFuture(new IOException("the database is away"));
            }
            RegisterChange.Decision<T> decision = change.apply(register());
            content = decision.store() ? decision.content() : content;
            return CompletableFuture.completedFuture(decision.result());
        }

        @Override
        public Registration observeForLease(String name, LeaseObserver observer) {
            throw new AssertionError("the secret needs no lease");
        }

        @Override
        public Registration observe(String name, Observer observer) {
            observers.add(observer);
            return () -> observers.remove(observer);
        }

        @Override
        public Registration watchRollbacks(Consumer<String> listener) {
            return () -> {};
        }
    }
}
