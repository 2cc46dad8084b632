package dev.handover.jmh.state;

import com.hazelcast.config.Config;
import com.hazelcast.config.JoinConfig;
import com.hazelcast.config.NetworkConfig;
import dev.handover.jmh.process.Ports;

/** Configures Hazelcast members that use TCP on loopback and nothing else. */
final class HazelcastConfigs {
    private HazelcastConfigs() {}

    /**
     * Returns the configuration of a member. By default, Hazelcast listens on all interfaces, looks for members by
     * multicast and in the metadata services of clouds, and reports its use to its vendor.
     */
    static Config onLoopback(Place place) {
        Config config = new Config()
                .setClusterName("benchmark" + place.ports().get(0))
                .setProperty("hazelcast.phone.home.enabled", "false")
                .setProperty("hazelcast.socket.bind.any", "false");
        NetworkConfig network = config.getNetworkConfig().setPort(place.port()).setPortAutoIncrement(false);
        network.getInterfaces().setEnabled(true).addInterface(Ports.HOST);
        JoinConfig join = network.getJoin();
        join.getMulticastConfig().setEnabled(false);
        join.getAutoDetectionConfig().setEnabled(false);
        for (int i = 0; i < place.instances(); i++) {
            join.getTcpIpConfig().setEnabled(true).addMember(place.address(i));
        }
        return config;
    }
}
