package dev.handover.spring.internal.connection;

import dev.handover.coordination.ConfigurationStore;
import dev.handover.io.internal.IoErrors;
import dev.handover.logging.internal.Loggers;
import dev.handover.netty.NettyTransport;
import dev.handover.netty.TlsOptions.PeerCheck;
import dev.handover.replication.admin.VoterClient;
import dev.handover.spring.internal.properties.HandoverProperties;
import dev.handover.spring.internal.properties.VoterSetting;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.ssl.SslBundles;

/**
 * Connects a rehearsal, which runs no node of the cluster, to the voters of the live one. Without them, the rehearsal
 * restores the groups, but does not know what would be lost.
 */
public final class LiveVoters implements DisposableBean {
    private static final Logger LOG = Loggers.of(LiveVoters.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final String DEFAULT_CLUSTER = "default"; // that of HaNode

    private final @Nullable ConfigurationStore store;

    public LiveVoters(HandoverProperties properties, VoterSetting setting, ObjectProvider<SslBundles> bundles) {
        store = connect(properties, setting, bundles);
    }

    private static @Nullable ConfigurationStore connect(
            HandoverProperties properties, VoterSetting setting, ObjectProvider<SslBundles> bundles) {
        String voters = setting.text();
        if (setting.isSelf()) {
            int port = properties.address().port();
            if (port == 0) {
                LOG.warn("What would be lost is not known, because the live instance with handover.voters=self has no"
                        + " fixed address: set handover.transport.port for both");
                return null;
            }
            voters = properties.requiredNodeId() + "=" + properties.address().host() + ":" + port;
        }
        NettyTransport.Builder transport = NettyTransport.builder("127.0.0.1", 0); // nobody connects to a rehearsal
        Optional.ofNullable(properties.transport().secret()).ifPresent(transport::secret);
        String bundle = properties.ssl().bundle();
        if (bundle != null) {
            transport.tls(new TransportTls(bundle, bundles.getIfAvailable()).options(PeerCheck.NODE));
        }
        String cluster = properties.cluster();
        try {
            return VoterClient.connect(transport.build(), cluster == null ? DEFAULT_CLUSTER : cluster, voters, TIMEOUT);
        } catch (IOException e) {
            LOG.warn("What would be lost is not known, because the voters cannot be asked: {}", IoErrors.reason(e));
            return null;
        }
    }

    /** Returns the store of the live cluster; null if it cannot be reached. */
    public @Nullable ConfigurationStore store() {
        return store;
    }

    @Override
    public void destroy() {
        if (store != null) {
            store.close();
        }
    }
}
