package dev.handover.replication.internal.releases;

import dev.handover.GroupId;
import dev.handover.coordination.Member;
import dev.handover.coordination.MemberAttributes;
import dev.handover.internal.BuildIdentity;
import dev.handover.replication.StateMachine;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/**
 * The code that decodes the commands of one replica.
 *
 * @param fingerprint equal for replicas that read the same commands; empty if the state machine has no check
 * @param release how messages name it
 */
public record Build(String fingerprint, String release) {
    /** The build of a replica that checks no commands. */
    public static final Build NONE = new Build("", "");

    /** Lists the fingerprints of a node's replicas. */
    static final String ATTRIBUTE = "handover.builds";

    // The limits of attributes. What does not fit is learned from the replica's greeting.
    private static final int MAX_ATTRIBUTES = 32;
    private static final int MAX_ANNOUNCED = 28;

    private static final int MAX_VERSION_CHARS = 100;

    /** Class and versions count too, because one class path can hold several releases. May read files. */
    static Build of(StateMachine machine, Map<String, String> attributes) {
        String ofMachine = machine.implementationVersion();
        String ofNode = attributes.getOrDefault(MemberAttributes.VERSION, "");
        String identity = BuildIdentity.current();
        CRC32 crc = new CRC32();
        crc.update(String.join("\n", identity, machine.unwrap().getClass().getName(), ofMachine, ofNode)
                .getBytes(StandardCharsets.UTF_8));
        String version = CheckMessage.cut(ofNode.isEmpty() ? ofMachine : ofNode, MAX_VERSION_CHARS);
        return new Build(
                HexFormat.of().toHexDigits((int) crc.getValue()),
                version.isEmpty()
                        ? "the release with build " + identity
                        : "release " + version + " (build " + identity + ")");
    }

    /** Adds the builds of a node's replicas to its attributes. */
    public static void announce(List<Build> builds, Map<String, String> attributes) {
        Set<String> fingerprints = new TreeSet<>();
        for (Build build : builds) {
            if (!build.fingerprint.isEmpty() && fingerprints.size() < MAX_ANNOUNCED) {
                fingerprints.add(build.fingerprint);
            }
        }
        if (!fingerprints.isEmpty() && attributes.size() < MAX_ATTRIBUTES) {
            attributes.put(ATTRIBUTE, String.join(",", fingerprints));
        }
    }

    /** Returns the fingerprints that a node with a replica of the group has announced; empty if there are none. */
    static String announcedBy(@Nullable Member member, GroupId group) {
        return member == null || !member.logs().containsKey(group)
                ? ""
                : member.attributes().getOrDefault(ATTRIBUTE, "");
    }

    boolean isAmong(String fingerprints) {
        return !fingerprint.isEmpty() && fingerprints.contains(fingerprint);
    }
}
