package dev.handover.election.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Tier;
import java.io.InputStream;
import java.net.InetAddress;
import java.util.List;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.Configuration;
import org.apache.zookeeper.Version;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** No session waits for a name server that is asked for the names of addresses. */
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
            ZooKeeperTls.withoutSasl(config);
            assertThat(config.isSaslClientEnabled())
                    .as("the application logs in")
                    .isTrue();
        } finally {
            Configuration.setConfiguration(before);
        }
    }

    @Test
    void shouldNotLookUpTheNameOfThisHost() throws Exception {
        byte[] original;
        try (InputStream in = Version.class.getResourceAsStream("Environment.class")) {
            original = in.readAllBytes();
        }
        byte[] changed = OwnHostName.withoutLookup(original);
        Class<?> loaded = new ClassLoader(getClass().getClassLoader()) {
            Class<?> define() {
                return defineClass(null, changed, 0, changed.length);
            }
        }.define();
        List<?> lines = (List<?>) loaded.getMethod("list").invoke(null);
        assertThat(lines.toString()).isNotEmpty();
        assertThat(new String(changed, java.nio.charset.StandardCharsets.ISO_8859_1))
                .contains("getHostName")
                .doesNotContain("getCanonicalHostName");
        assertThat(InetAddress.getLocalHost().getHostName()).isNotEmpty();
    }
}
