package dev.handover.replication.internal.comparison;

import dev.handover.coordination.MemberAttributes;
import dev.handover.internal.BuildIdentity;
import dev.handover.replication.StateMachine;
import dev.handover.replication.internal.settings.NodeOptions;
import java.util.stream.Stream;

/**
 * The release of a replica's state machine.
 *
 * @param name {@code VERSION@BUILD}; equal for replicas that run the same code
 * @param declared the result of {@code implementationVersion()} if the application has chosen it; otherwise empty
 * @param accepted the build from which an operator lets this replica differ; empty if there is none
 */
record MachineRelease(String name, String declared, String accepted) {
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
        return isOfApplication()
                && other.isOfApplication()
                && !accepted.equals(other.build())
                && !other.accepted.equals(build());
    }
}
