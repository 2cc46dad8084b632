package dev.handover.netty;

import dev.handover.NodeId;
import dev.handover.netty.internal.ProcessKey;
import dev.handover.replication.transport.internal.PeerTrust;
import dev.handover.replication.transport.internal.PeerTrust.SecretUse;
import java.io.IOException;
import java.net.InetSocketAddress;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/**
 * What a transport shows to its peers, and by what it judges them.
 *
 * @param tls the user's certificates; null if there are none
 * @param keys null with certificates, and without a trust
 * @param trust null if neither a node nor a tool uses the transport
 */
record Credentials(@Nullable Tls tls, @Nullable Keys keys, @Nullable PeerTrust trust) {

    /** The key that this process has made. */
    record Keys(ProcessKey own, SSLContext context, PeerTrust trust) {
        SSLEngine engine(boolean dials) {
            return ProcessKey.engine(context, dials);
        }
    }

    /**
     * Checks the certificates, or makes a key.
     *
     * @param givenSecret null if the builder has none
     * @throws IllegalArgumentException if the secret is missing or too short
     */
    static Credentials of(
            NodeId self,
            @Nullable TlsOptions certificates,
            @Nullable PeerTrust trust,
            @Nullable String givenSecret,
            InetSocketAddress listening)
            throws IOException {
        if (certificates != null || trust == null) {
            return new Credentials(certificates == null ? null : new Tls(self, certificates), null, trust);
        }
        SecretUse use = trust.secretUse();
        String secret = use == SecretUse.NONE ? null : ProcessKey.secret(givenSecret);
        boolean isLocal = listening.isUnresolved() || listening.getAddress().isLoopbackAddress();
        if (secret == null && (use == SecretUse.REQUIRED || use == SecretUse.BEYOND_LOOPBACK && !isLocal)) {
            throw new IllegalArgumentException("secret is not set, and with voters or a second site, the nodes"
                    + " recognise each other by it. " + ProcessKey.ADVICE
                    + ". Or give all of them certificates (docs/operations/security.md)");
        }
        ProcessKey key = new ProcessKey(secret);
        trust.ownKey(ProcessKey.fingerprint(key.certificate()));
        return new Credentials(null, new Keys(key, key.context(true), trust), trust);
    }
}
