package dev.handover.election.zookeeper;

import dev.handover.FreePort;
import dev.handover.election.zookeeper.internal.EnsembleMember;
import java.util.List;
import java.util.stream.IntStream;

/** Three embedded servers that know each other. */
public final class EnsembleOfThree {
    private EnsembleOfThree() {}

    /** On ports that nobody has at the moment. */
    public static List<EnsembleMember> members() {
        return IntStream.rangeClosed(1, 3)
                .mapToObj(id -> EnsembleMember.of(id, "127.0.0.1", FreePort.next(), FreePort.next(), FreePort.next()))
                .toList();
    }
}
