package dev.handover.netty.internal;

import java.nio.ByteBuffer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;

/**
 * A handshake between two engines in memory. Many properties of a JVM restrict TLS, and only a trial shows whether they
 * leave what the nodes need. Without it, each connection would fail as if the peer were at fault.
 */
final class TrialHandshake {
    /** Far more than the messages of a handshake need. */
    private static final int MAX_STEPS = 100;

    private TrialHandshake() {}

    /** Returns when both engines have completed the handshake. */
    static void run(SSLEngine client, SSLEngine server) throws SSLException {
        int size = 2 * client.getSession().getPacketBufferSize();
        ByteBuffer toServer = ByteBuffer.allocate(size);
        ByteBuffer toClient = ByteBuffer.allocate(size);
        client.beginHandshake();
        server.beginHandshake();
        for (int i = 0; i < MAX_STEPS; i++) {
            boolean isClientDone = step(client, toClient, toServer);
            if (step(server, toServer, toClient) && isClientDone) {
                return;
            }
        }
        throw new SSLException("the handshake does not end");
    }

    private static boolean step(SSLEngine engine, ByteBuffer in, ByteBuffer out) throws SSLException {
        HandshakeStatus status = engine.getHandshakeStatus();
        if (status == HandshakeStatus.NEED_TASK) {
            engine.getDelegatedTask().run();
        } else if (status == HandshakeStatus.NEED_WRAP) {
            engine.wrap(ByteBuffer.allocate(0), out);
        } else if (status == HandshakeStatus.NEED_UNWRAP) {
            engine.unwrap(in.flip(), ByteBuffer.allocate(in.capacity()));
            in.compact();
        }
        return status == HandshakeStatus.NOT_HANDSHAKING;
    }
}
