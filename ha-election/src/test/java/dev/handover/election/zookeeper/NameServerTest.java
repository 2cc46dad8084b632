package dev.handover.election.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Tier;
import dev.handover.election.zookeeper.internal.QuietZooKeeperFactory;
import dev.handover.election.zookeeper.internal.Sasl;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.Configuration;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** No session asks a name server for the names of ZooKeeper's addresses. */
@Timeout(60)
class NameServerTest {
    private static boolean asksForNames(ZKClientConfig config) throws Exception {
        ZooKeeper client = new QuietZooKeeperFactory().newZooKeeper("127.0.0.1:1", 1000, event -> {}, false, config);
        client.close();
        return config.isSaslClientEnabled();
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldPrepareSaslOnlyWhereItIsConfigured() throws Exception {
        assertThat(asksForNames(new ZKClientConfig())).isFalse();
        ZKClientConfig explicit = new ZKClientConfig();
        explicit.setProperty(ZKClientConfig.ENABLE_CLIENT_SASL_KEY, "true");
        assertThat(asksForNames(explicit)).isTrue();

        Configuration before = Configuration.getConfiguration();
        Configuration.setConfiguration(new Configuration() {
            @Override
            public AppConfigurationEntry[] getAppConfigurationEntry(String name) {
                return name.equals("Client") ? new AppConfigurationEntry[0] : null;
            }
        });
        try {
            ZKClientConfig config = new ZKClientConfig();
            Sasl.disableUnlessConfigured(config);
            assertThat(config.isSaslClientEnabled())
                    .as("the application logs in")
                    .isTrue();
        } finally {
            Configuration.setConfiguration(before);
        }
    }
}
