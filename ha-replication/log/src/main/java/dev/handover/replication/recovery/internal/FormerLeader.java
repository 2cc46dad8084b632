package dev.handover.replication.recovery.internal;

import dev.handover.coordination.Member;
import dev.handover.internal.Environment;
import dev.handover.replication.recovery.RecoveryRefusedException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Looks for the last leader of a group at the address that it has recorded. This leader may be isolated from the
 * configuration store, or suspended, and serve clients again later. Blocks.
 */
final class FormerLeader {
    /** A host that runs answers at once, so a restore does not wait long for one that no longer exists. */
    private static final int LONGEST_MILLIS = 3_000;

    private FormerLeader() {}

    /**
     * Refuses the recovery if a process listens at the address.
     *
     * @param members the nodes that are announced now; one of them may have this address today
     * @param stopped addresses that the operator has checked
     * @return what the operator should make sure of; empty if there is nothing
     * @throws RecoveryRefusedException if a process listens at the address
     */
    static Optional<String> refuseIfListening(
            Environment environment,
            @Nullable CommittedPosition noted,
            List<Member> members,
            List<InetSocketAddress> stopped,
            Duration timeout)
            throws RecoveryRefusedException {
        String address = noted == null ? "" : noted.address();
        int colon = address.lastIndexOf(':');
        if (noted == null || colon < 1 || isAnnounced(address, members) || isAmong(address, stopped)) {
            return Optional.empty();
        }
        try {
            PortProbe.of(environment)
                    .connect(
                            InetSocketAddress.createUnresolved(
                                    address.substring(0, colon), Integer.parseInt(address.substring(colon + 1))),
                            (int) Math.min(TimeUnit.MILLISECONDS.convert(timeout), LONGEST_MILLIS));
        } catch (ConnectException e) {
            return Optional.empty(); // the host has refused the connection, so no process listens there
        } catch (IOException | IllegalArgumentException e) {
            return Optional.of(
                    "the group's last leader was at " + address + ", which does not answer. If its machine is only"
                            + " suspended or cut off, what it acknowledges later is lost: switch it off for good");
        }
        throw new RecoveryRefusedException("a process listens at " + address + ", where the group's last leader was at "
                + noted.at() + ". It may be suspended, or cut off from the configuration store, and would lose what it"
                + " acknowledges. Stop it first. If another program has this address by now, add --stopped " + address);
    }

    static boolean isAnnounced(String address, List<Member> members) {
        return members.stream().anyMatch(member -> address.equals(member.host() + ":" + member.port()));
    }

    private static boolean isAmong(String address, List<InetSocketAddress> stopped) {
        return stopped.stream().anyMatch(one -> address.equals(one.getHostString() + ":" + one.getPort()));
    }
}
