package dev.handover.jmh.state;

import static org.assertj.core.api.Assertions.assertThat;

import com.hazelcast.config.Config;
import com.hazelcast.config.JoinConfig;
import com.hazelcast.spi.properties.ClusterProperty;
import com.hazelcast.spi.properties.HazelcastProperties;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class HazelcastConfigsTest {
    /** Starts no member. */
    @Test
    void shouldUseNothingButLoopback() {
        Config config =
                HazelcastConfigs.onLoopback(new Place(1, List.of(17000, 17001, 17002, 17003), Path.of("unused")));
        HazelcastProperties properties = new HazelcastProperties(config);
        JoinConfig join = config.getNetworkConfig().getJoin();

        assertThat(properties.getBoolean(ClusterProperty.PHONE_HOME_ENABLED)).isFalse();
        assertThat(properties.getBoolean(ClusterProperty.SOCKET_SERVER_BIND_ANY))
                .isFalse();
        assertThat(config.getNetworkConfig().getInterfaces().getInterfaces()).containsExactly("127.0.0.1");
        assertThat(join.isAutoDetectionEnabled()).isFalse();
        assertThat(join.getMulticastConfig().isEnabled()).isFalse();
        assertThat(join.getTcpIpConfig().getMembers())
                .containsExactly("127.0.0.1:17000", "127.0.0.1:17001", "127.0.0.1:17002");
    }
}
