package dev.handover.replication.transport;

import dev.handover.NodeId;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Maintains the connections between the nodes of a cluster, one for each pair. When a connection is lost, both sides
 * connect again at once, so that {@link TransportListener#refused} reports the end of the other process within
 * milliseconds.
 */
public interface Transport extends AutoCloseable {
    /** Begins to listen. Called once. */
    void start(NodeId self, TransportListener listener) throws IOException;

    /**
     * Admits only peers that prove that they belong to the cluster, before anything else is sent or believed on any
     * connection. A node calls it before {@link #start}.
     *
     * @param secrets the node's credentials. A transport that wraps another one passes this very object on
     * @return false if this transport needs no proof, because no other process can reach it
     * @throws UnsupportedOperationException if this transport cannot check its peers (the default). The node then
     *     refuses to start
     */
    default boolean requireSecret(Supplier<List<byte[]>> secrets) {
        throw new UnsupportedOperationException(getClass().getName() + " cannot check its peers");
    }

    /**
     * Sets the servers of the configuration store, as {@link dev.handover.coordination.ConfigurationStore#servers}
     * returns them. A transport that listens on several addresses can announce the one that routes there. A node calls
     * it before {@link #start}. The default ignores them.
     */
    default void storeServers(Supplier<CompletableFuture<SortedMap<String, String>>> servers) {}

    /**
     * Sets where to listen if this transport was given no address of its own. A node with voters calls it before {@link
     * #start}, with the address that their list has for it. The default ignores it.
     *
     * @param address unresolved; port 0 stands for any free one
     */
    default void defaultAddress(InetSocketAddress address) {}

    /** Returns the address at which other nodes can reach this one; known after {@link #start}. */
    InetSocketAddress address();

    /** Returns the highest supported version of the wire protocol, which is at least 2. */
    int protocolVersion();

    /** Returns the maximal size of a message, in bytes. */
    default int maxFrameBytes() {
        return Integer.MAX_VALUE;
    }

    /**
     * Sets the nodes to which to connect, and their addresses. A node that is no longer in the map is disconnected. It
     * may connect again: only {@link TransportListener#refusalOf} keeps a node out.
     */
    void connectTo(Map<NodeId, InetSocketAddress> peers);

    /**
     * Sends without blocking. Messages to one node arrive in order, or the connection is lost.
     *
     * @return false if the message was dropped, because there is no connection or too much is waiting to be written
     */
    boolean send(NodeId to, Envelope envelope);

    /**
     * Sends as {@link #send(NodeId, Envelope)} does, and reports when the memory of the message can be reused. Commands
     * share memory. A transport that supports this
     * releases it earlier than the garbage collector would.
     *
     * @param copied run once, on any thread, when neither this side nor the receiver needs the message any more, for
     *     example after it was encoded. It need not be run if this is uncertain or the message is dropped; the default
     *     never runs it
     */
    default boolean send(NodeId to, Envelope envelope, Runnable copied) {
        return send(to, envelope);
    }

    /**
     * Runs a short task soon on the sending thread, so that sending from the task does not have to wake that thread.
     * May be called from any thread. The task does not run before this method returns, unless it is called on that
     * thread.
     *
     * @return false if the task will not run, because the transport has no such thread (the default) or is closed
     */
    default boolean execute(Runnable task) {
        return false;
    }

    /**
     * Writes the messages that wait now, instead of after the present task. It neither blocks nor throws. It has no
     * effect unless a task of {@link #execute} calls it, and by default none at all.
     */
    default void flush() {}

    /**
     * Asks whether another process that uses the id of this node answers at this address. Called after {@link #start}.
     * May be called from any thread, and does not block.
     *
     * @return completes with true if there is one; with false if the address is that of this process or of another
     *     node, does not answer in time, or this transport cannot tell (the default). It never fails
     */
    default CompletableFuture<Boolean> hasDuplicateAt(InetSocketAddress address) {
        return CompletableFuture.completedFuture(false);
    }

    /**
     * Asks the process at an address for its present greeting, without establishing a connection. The question names no
     * groups, so a process with another history of a group answers, too. May be called from any thread, and does not
     * block.
     *
     * @return completes with an empty value if no process answers there as this node in time. It never fails
     * @throws UnsupportedOperationException if this transport cannot ask (the default). A node then takes every
     *     connected process for the one at its address
     */
    default CompletableFuture<Optional<Hello>> greetingAt(NodeId node, InetSocketAddress address) {
        throw new UnsupportedOperationException(getClass().getName() + " cannot ask for the greeting of " + node);
    }

    /**
     * Closes the present connection with a node soon, as if its greeting had been refused. Both sides connect again
     * after a pause. May be called from any thread, and does not block. The default keeps the connection.
     */
    default void reject(NodeId peer, String reason) {}

    /** Closes the connections, then the listening port, then ends all threads. Closing twice has no effect. */
    @Override
    void close();
}
