package dev.handover.jmh.cluster;

import java.util.List;

/** The systems that can be measured. */
final class Contenders {
    private static final List<Contender> ALL = List.of(
            new HandoverContender(HandoverContender.NAME),
            new HandoverContender(HandoverContender.TLS),
            new HandoverContender(HandoverContender.ARCHIVE),
            new HandoverContender(HandoverContender.ZOOKEEPER),
            new HandoverContender(HandoverContender.UNRECORDED),
            new HandoverContender(HandoverContender.EARLIER),
            new AeronContender(),
            new JRaftContender(),
            new JGroupsContender(),
            new RatisContender(),
            new LatchContender());

    private Contenders() {}

    static Contender named(String name) {
        return ALL.stream()
                .filter(contender -> contender.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("system '" + name + "' is unknown; take one of "
                        + ALL.stream().map(Contender::name).toList()));
    }
}
