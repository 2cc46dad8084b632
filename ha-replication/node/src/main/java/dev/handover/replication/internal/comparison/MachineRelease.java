package dev.handover.replication.internal.comparison;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.coordination.MemberAttributes;
import dev.handover.internal.BuildIdentity;
import dev.handover.replication.StateMachine;
import dev.handover.replication.internal.settings.NodeOptions;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.stream.Stream;

/**
 * The release of a replica's state machine.
 *
 * @param name {@code VERSION@BUILD}; equal for replicas that run the same code
 * @param declared the result of {@code implementationVersion()} if the application has chosen it; otherwise empty
 * @param accepted the build from which an operator lets this replica differ; empty if there is none
 */
record MachineRelease(String name, String declared, String accepted) {
    static final String ACCEPTED = "Both serve their own states, because handover.accept-difference-from is set. Finish"
            + " the roll-out, and then remove that setting";

    private static final int MAX_VERSION_CHARS = 100;

    /** May read files. */
    static MachineRelease ofApplication(StateMachine machine, NodeOptions options) {
        String version = machine.implementationVersion();
        boolean isDefault = Stream.of(machine, machine.unwrap())
                .anyMatch(one -> version.equals(one.getClass().getPackage().getImplementationVersion()));
        String ofNode = options.attributes().getOrDefault(MemberAttributes.VERSION, "");
        String name = cut(ofNode.isEmpty() ? version : ofNode) + "@" + BuildIdentity.current();
        return new MachineRelease(name, isDefault ? "" : cut(version), options.acceptedDifference());
    }

    /** Handover's own state machines answer equally in all builds of an application. */
    static MachineRelease ofLibrary(StateMachine machine) {
        return new MachineRelease(
                "", machine.unwrap().getClass().getSimpleName() + machine.implementationVersion(), "");
    }

    private static String cut(String version) {
        return version.substring(0, Math.min(version.length(), MAX_VERSION_CHARS));
    }

    void write(DataOutput out) throws IOException {
        out.writeUTF(name);
        out.writeUTF(declared);
        out.writeUTF(accepted);
    }

    static MachineRelease read(DataInput in) throws IOException {
        return new MachineRelease(in.readUTF(), in.readUTF(), in.readUTF());
    }

    /** Returns a positive number for the barriers of this release; 0 if its outcomes are not recorded. */
    long mark() {
        return isOfApplication() ? 1L << 32 | Integer.toUnsignedLong(31 * name.hashCode() + declared.hashCode()) : 0;
    }

    boolean isOfApplication() {
        return !name.isEmpty();
    }

    boolean isSameAs(MachineRelease other) {
        return name.equals(other.name) && declared.equals(other.declared);
    }

    String build() {
        return name.substring(name.lastIndexOf('@') + 1);
    }

    /** Returns whether a difference between the two may stop one of them. */
    boolean mustAgreeWith(MachineRelease other) {
        return isOfApplication() && other.isOfApplication() && !accepts(other) && !other.accepts(this);
    }

    boolean accepts(MachineRelease other) {
        return accepted.equals(other.build());
    }

    // ---- for messages

    /** Says that this release has another outcome of a command than the other one. */
    String dispute(NodeId node, boolean rejects, long index, MachineRelease other, NodeId otherNode) {
        String ours = "release " + name + " on node " + node;
        String theirs = "release " + other.name + " on node " + otherNode;
        return (rejects ? ours : theirs) + " rejects the command at index " + index + ", which "
                + (rejects ? theirs : ours) + " accepts";
    }

    String difference(String what, MachineRelease other, GroupId group) {
        return "the " + what + " of releases " + name + " and " + other.name + " differ in group " + group;
    }

    /** Returns the remedies for a replica whose outcome differs from that of this release. */
    String remedy(GroupId group, boolean isRecorded) {
        return ". A release must apply old commands as before, with any settings, and switch new rules on by a command. "
                + (isRecorded
                        ? "To begin after this command, which loses nothing, take a snapshot on the leader (ha-admin snapshot --group "
                                + group
                                + " --node LEADER), and start this instance again. If no replica serves, first run"
                        : "Run")
                + " release " + name + " with its settings, or a corrected one" + acceptance();
    }

    /** Returns the last remedy for a replica that differs from this release. */
    String acceptance() {
        return ". Only if the other state is the wrong one, start this instance with handover.accept-difference-from="
                + build()
                + " (HaNode.Builder.acceptDifferenceFrom). That also changes the past: acknowledged commands that this"
                + " replica rejects are lost";
    }
}
