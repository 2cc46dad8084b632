package dev.handover.spring.internal.properties;

import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/** Where the application's node listens: as {@code handover.transport} says, or else {@code handover.voters}. */
public record NodeAddress(HandoverProperties properties) {
    private @Nullable InetSocketAddress inVoters() {
        VoterSetting setting = properties.voterSetting();
        return setting == null ? null : setting.addressOf(properties.nodeId());
    }

    /** Returns where the node listens unless that is set: where the voters name it, or else on loopback. */
    private @Nullable InetSocketAddress usual() {
        InetSocketAddress ofVoter = inVoters();
        return ofVoter == null && (properties.isDevelopment() || properties.hasDatabase() || properties.isDisposable())
                ? InetSocketAddress.createUnresolved("127.0.0.1", 0)
                : ofVoter;
    }

    /**
     * Returns the host on which the node listens, unless it is disposable or uses a database, and listens on all
     * interfaces.
     */
    public String host() {
        InetSocketAddress usual = usual();
        HandoverProperties.Transport transport = properties.transport();
        return transport.host() == null && usual != null ? usual.getHostString() : transport.requiredHost();
    }

    /** Returns the port on which the node listens; 0 for any free one. */
    public int port() {
        InetSocketAddress usual = usual();
        HandoverProperties.Transport transport = properties.transport();
        return transport.port() == null && usual != null ? usual.getPort() : transport.requiredPort();
    }

    /**
     * Checks that the others can reach the node where {@code handover.voters} names it.
     *
     * @throws InvalidPropertyException if it listens on another port
     */
    void check() {
        InetSocketAddress ofVoter = inVoters();
        HandoverProperties.Transport transport = properties.transport();
        Integer dialed = transport.advertisedPort() != null
                ? transport.advertisedPort()
                : PropertyValues.portNumber("handover.transport.port", transport.port());
        if (ofVoter != null && dialed != null && dialed != ofVoter.getPort()) {
            throw new InvalidPropertyException(
                    "handover.transport.port",
                    "the other nodes would dial " + ofVoter.getHostString() + ":" + ofVoter.getPort()
                            + ", where handover.voters names " + properties.nodeId() + ", and this node is at port "
                            + dialed,
                    "Leave the port out, or write the same one in handover.voters. Behind address translation, set"
                            + " handover.transport.advertised-host and advertised-port, too.");
        }
    }
}
