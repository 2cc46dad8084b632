package dev.handover.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Tier;
import java.io.IOException;
import java.util.Set;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The API is what the user docs and the copyable examples show, with the types in its signatures. */
@Tag(Tier.SLOW)
class PublicApiTest {
    /**
     * The public members that have an internal type in their signature, besides the methods {@code internals()}. They
     * are no API, and connect the modules of Handover.
     */
    private static final Set<String> NOT_FOR_APPLICATIONS = Set.of(
            "Continuity.recorder",
            "DatabaseStore.environment",
            "DatabaseStore.registers",
            "Envelope.<init>",
            "Envelope.message",
            "EventBus.<init>",
            "GroupLeadership.environment",
            "Restore.plan",
            "RestorePlan.objects",
            "RestorePlan.point",
            "S3ArchiveStore.open",
            "SharedState.counterAmendment",
            "SharedState.restoreCleanup",
            "ZooKeeperAccess.<init>");

    private static PublicTypes types;

    @BeforeAll
    static void read() throws IOException {
        types = PublicTypes.ofLibraries();
    }

    @Test
    void shouldHaveNoPublicTypeThatNoPageOrSignatureNeeds() throws IOException {
        assertThat(types.notNeededBy(ShownCode.ofProject()))
                .as("make these package-private, move them below a package 'internal', or show them in the manual")
                .isEmpty();
    }

    @Test
    void shouldFollowSignaturesButNoProseOrComment() {
        ShownCode shown =
                ShownCode.ofPage("A FencedException, and `HaNode`.\n```java\n// Partitions\nnode.close();\n```\n");

        assertThat(types.notNeededBy(shown))
                .contains("dev.handover.FencedException", "dev.handover.takeover.partition.Partitions")
                .doesNotContain("dev.handover.replication.HaNode", "dev.handover.replication.GroupStatus");
    }

    @Test
    void shouldKeepInternalTypesOutOfTheSignatures() {
        assertThat(types.membersWithInternalTypes())
                .filteredOn(member -> !member.endsWith(".internals"))
                .containsExactlyInAnyOrderElementsOf(NOT_FOR_APPLICATIONS);
    }
}
