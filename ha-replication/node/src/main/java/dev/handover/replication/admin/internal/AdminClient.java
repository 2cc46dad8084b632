package dev.handover.replication.admin.internal;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Registration;
import dev.handover.ReplicaId;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.Member;
import dev.handover.internal.Environment;
import dev.handover.replication.admin.AdminRefusedException;
import dev.handover.replication.database.DatabaseStore;
import dev.handover.replication.database.internal.DatabaseOrigin;
import dev.handover.replication.database.internal.DatabaseRegisters;
import dev.handover.replication.database.internal.SharedTable;
import dev.handover.replication.internal.store.ToolTrust;
import dev.handover.replication.protocol.internal.Message;
import dev.handover.replication.protocol.internal.Message.AdminReply;
import dev.handover.replication.protocol.internal.Message.AdminRequest;
import dev.handover.replication.protocol.internal.Message.AdminVerb;
import dev.handover.replication.transport.Envelope;
import dev.handover.replication.transport.Hello;
import dev.handover.replication.transport.Transport;
import dev.handover.replication.transport.TransportListener;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Sends operators' requests to running nodes, over the transport that the nodes use. It connects as a node with a
 * reserved name, takes part in no group, and replicas are not notified. Its methods block, at most for the timeout. Any
 * thread.
 */
public final class AdminClient implements AutoCloseable {
    private static final UUID NO_LOG = new UUID(0, 0);
    /** More than the store waits for the renewal of a row. */
    private static final Duration RENEWAL = Duration.ofSeconds(15);

    private final Environment environment;
    private final Transport transport;
    private final String cluster;
    private final Duration timeout;
    private final @Nullable SharedTable table;
    private final UUID incarnation;
    private final NodeId self;
    private final Map<NodeId, CompletableFuture<Void>> connections = new ConcurrentHashMap<>();
    private final Map<Long, Asked> asked = new ConcurrentHashMap<>();
    private final AtomicLong lastId = new AtomicLong();

    /** A request that is not answered yet. */
    private record Asked(NodeId node, CompletableFuture<AdminReply> answer) {}

    /**
     * Begins to connect to the nodes of this store. If it is a database or ZooKeeper, this first announces
     * the client's key there. With a database, a node is asked only when it has renewed its row,
     * which shows that the database is not a copy of its own. That takes up to five more seconds with a node that
     * wraps its store.
     *
     * @param transport not started; it is closed with this client, also if this constructor throws
     * @param timeout for connecting, and then for each answer
     * @param store not closed with this client; null if the nodes admit it by the secret or a certificate
     * @throws IOException if the transport cannot listen, or the key cannot be announced
     */
    public AdminClient(
            Transport transport,
            String cluster,
            Map<NodeId, InetSocketAddress> nodes,
            Duration timeout,
            @Nullable ConfigurationStore store)
            throws IOException {
        environment = Environment.ofHolder(transport);
        incarnation = environment.randomUuid();
        self = NodeId.of(NodeId.TOOL + "." + incarnation);
        this.transport = transport;
        this.cluster = cluster;
        this.timeout = timeout;
        table = store instanceof DatabaseStore database
                ? DatabaseRegisters.of(database).members().sharedTable()
                : null;
        nodes.keySet().forEach(node -> connections.put(node, new CompletableFuture<>()));
        try {
            ToolTrust trust = new ToolTrust();
            boolean isChecked = transport.requireSecret(trust);
            transport.start(self, new Listener());
            if (isChecked && store != null) {
                await(
                        trust.join(environment, store, members(store)),
                        timeout,
                        "the nodes admit ha-admin only if it can write its key to "
                                + store.description().name() + ", which has not succeeded");
            } else if (table != null && store != null) {
                members(store); // a node renews its row when it is dialled, which only an earlier read makes visible
            }
            transport.connectTo(new TreeMap<>(nodes));
        } catch (IOException | RuntimeException e) {
            transport.close();
            throw e;
        }
    }

    private List<Member> members(ConfigurationStore store) throws IOException {
        CompletableFuture<List<Member>> first = new CompletableFuture<>();
        Registration watch = store.membership().watch(first::complete);
        try {
            return await(first, timeout, "the nodes cannot be listed");
        } finally {
            watch.close();
        }
    }

    /**
     * Asks one node about its replica of a group.
     *
     * @return the names and values of the answer, in its order
     * @throws AdminRefusedException if the node has refused the request; nothing was changed
     * @throws IOException if the node cannot be reached, does not answer in time, or has failed to execute the request;
     *     the message says which, and the cause is a {@link ConnectException} if its process has ended. Without an
     *     answer, the request may have been executed
     * @throws IllegalArgumentException if the node was not given to the constructor
     */
    public Map<String, String> ask(NodeId node, GroupId group, AdminVerb verb, String argument) throws IOException {
        return ask(node, group, verb, argument, timeout);
    }

    /**
     * Does the same as {@link #ask(NodeId, GroupId, AdminVerb, String)} for requests that take longer, such as a
     * snapshot. Connecting still has the timeout of this client.
     *
     * @param maxWait timeout for the answer, from the moment when the node is connected
     */
    public Map<String, String> ask(NodeId node, GroupId group, AdminVerb verb, String argument, Duration maxWait)
            throws IOException {
        CompletableFuture<Void> connection = connections.get(node);
        if (connection == null) {
            throw new IllegalArgumentException("node " + node + " is none of " + connections.keySet());
        }
        await(connection, timeout, "node " + node + " cannot be reached");
        checkDatabaseOf(node);
        long id = lastId.incrementAndGet();
        CompletableFuture<AdminReply> answer = new CompletableFuture<>();
        asked.put(id, new Asked(node, answer));
        try {
            Envelope request = new Envelope(group, new ReplicaId(self, NO_LOG), new AdminRequest(id, verb, argument));
            if (!transport.send(node, request)) {
                throw new IOException("the connection with node " + node + " is gone; try again");
            }
            AdminReply reply = await(answer, maxWait, "node " + node + " does not answer");
            if (reply.done()) {
                return fields(reply.text());
            }
            String text = "node " + node + ": " + reply.text();
            if (text.endsWith("\n" + AdminReply.UNCHANGED)) {
                throw new AdminRefusedException(text.substring(0, text.length() - AdminReply.UNCHANGED.length() - 1));
            }
            throw new IOException(text);
        } finally {
            asked.remove(id);
        }
    }

    private void checkDatabaseOf(NodeId node) throws IOException {
        if (table != null && !await(table.awaitWritten(node), RENEWAL, "the row of node " + node + " cannot be read")) {
            throw new IOException("node " + node + " was not asked, because it does not renew its row. It has lost the"
                    + " database, or this is a copy of the database that it uses. " + DatabaseOrigin.ADVICE);
        }
    }

    private <T> T await(CompletableFuture<T> future, Duration maxWait, String otherwise) throws IOException {
        try {
            return environment.get(future, TimeUnit.NANOSECONDS.convert(maxWait), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            throw new IOException(otherwise + ": " + cause.getMessage(), cause);
        } catch (TimeoutException e) {
            throw new IOException(otherwise + " within " + maxWait.toMillis() + " ms", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    private static Map<String, String> fields(String text) {
        Map<String, String> fields = new LinkedHashMap<>();
        text.lines().forEach(line -> {
            int equal = line.indexOf('=');
            fields.put(line.substring(0, Math.max(0, equal)), line.substring(equal + 1));
        });
        return fields;
    }

    /** Closes the transport. */
    @Override
    public void close() {
        transport.close();
    }

    private final class Listener implements TransportListener {
        @Override
        public Hello hello() {
            return new Hello(cluster, self, incarnation, Map.of());
        }

        @Override
        public @Nullable String refusalOf(Hello peer) {
            return null;
        }

        @Override
        public void connected(Hello peer) {
            CompletableFuture<Void> connection = connections.get(peer.node());
            if (connection != null) {
                connection.complete(null);
            }
        }

        @Override
        public void disconnected(NodeId peer, String reason) {
            // requests end by their timeout: the transport reconnects, and an answer may still arrive
        }

        @Override
        public void refused(NodeId peer) {
            fail(peer, new ConnectException("no process listens there"));
        }

        @Override
        public void rejected(NodeId peer, String reason) {
            fail(peer, new IOException(reason));
        }

        private void fail(NodeId peer, IOException failure) {
            CompletableFuture<Void> connection = connections.get(peer);
            if (connection != null) {
                connection.completeExceptionally(failure);
            }
            for (Asked one : asked.values()) { // the process has ended, or does not understand the request
                if (one.node().equals(peer)) {
                    one.answer().completeExceptionally(failure);
                }
            }
        }

        @Override
        public void receivedAll() {}

        @Override
        public void received(Envelope envelope) {
            Message message = envelope.message();
            if (message instanceof AdminReply reply) {
                Asked one = asked.get(reply.requestId());
                if (one != null) {
                    one.answer().complete(reply);
                }
            }
        }
    }
}
