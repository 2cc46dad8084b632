package dev.handover.compatibility;

import dev.handover.NodeId;
import dev.handover.replication.transport.Transport;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.net.InetSocketAddress;
import java.util.Map;

/** The transport of a node of any release, whose connections a test can end. */
final class BreakableTransport {
    private final Transport real;
    private final Transport transport;
    private Map<NodeId, InetSocketAddress> peers = Map.of();

    BreakableTransport(Transport real) {
        this.real = real;
        transport = (Transport) Proxy.newProxyInstance(
                Transport.class.getClassLoader(),
                new Class<?>[] {Transport.class},
                (proxy, method, arguments) -> call(method, arguments));
    }

    /** The one that the node uses. */
    Transport transport() {
        return transport;
    }

    /** Ends all connections. The node dials the same addresses again. */
    synchronized void disconnect() {
        real.connectTo(Map.of());
        real.connectTo(peers);
    }

    private Object call(Method method, Object[] arguments) throws Throwable {
        if (method.getName().equals("connectTo")) {
            connectTo(arguments);
            return null;
        }
        try {
            return method.invoke(real, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }

    @SuppressWarnings("unchecked")
    private synchronized void connectTo(Object[] arguments) {
        peers = (Map<NodeId, InetSocketAddress>) arguments[0];
        real.connectTo(peers);
    }
}
