package dev.handover.replication;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaModifier;
import dev.handover.HouseRules;
import dev.handover.Tier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The rules of the architecture, checked on all modules of the replicated log together. */
@Tag(Tier.SLOW)
class AllModulesTest {
    /** The node, its settings, the classes that attach other modules to it, and the recovery of stopped nodes. */
    private static final String MAY_KNOW_EXTENSIONS = "dev\\.handover\\.replication\\."
            + "(HaNode|NodeAssembly|NodeSettings|internal\\.settings\\.(NodeOptions|Persistence)"
            + "|internal\\.(extensions|disposable|writethrough|recover)\\.\\w+)(\\$.*)?";

    private final JavaClasses classes = HouseRules.productionClasses();

    @Test
    void shouldKeepTheRulesOfTheArchitecture() {
        HouseRules.check(classes);
    }

    @Test
    void shouldReachTheArchiveAndContinuityOnlyThroughExtensions() {
        noClasses()
                .that()
                .resideInAPackage("dev.handover.replication..")
                .and()
                .haveNameNotMatching(MAY_KNOW_EXTENSIONS)
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("dev.handover.archive..", "dev.handover.continuity..")
                .check(classes);
    }

    /** The few that are listed were released so, and are hidden from the Javadoc. */
    @Test
    void shouldShowNoInternalTypeInANewSignature() {
        Stream<String> showing = classes.stream()
                .filter(AllModulesTest::isPromised)
                .filter(type -> type.getSource().stream()
                        .noneMatch(source -> source.getUri().toString().contains("testkit")))
                .flatMap(type -> type.getMembers().stream())
                .filter(member -> member.getModifiers().contains(JavaModifier.PUBLIC))
                .filter(member -> member.getAllInvolvedRawTypes().stream().anyMatch(AllModulesTest::isInternal))
                .map(member -> member.getOwner().getSimpleName() + "." + member.getName())
                .distinct();

        assertThat(showing)
                .containsExactlyInAnyOrder(
                        "EventBus.<init>",
                        "VoterStore.of",
                        "VoterStore.environment",
                        "DatabaseStore.environment",
                        "DatabaseStore.registers",
                        "GroupLeadership.environment");
    }

    private static boolean isInternal(JavaClass type) {
        return type.getName().startsWith("dev.handover.") && type.getName().contains(".internal.");
    }

    private static boolean isPromised(JavaClass type) {
        return !isInternal(type)
                && type.getModifiers().contains(JavaModifier.PUBLIC)
                && type.getEnclosingClass().map(AllModulesTest::isPromised).orElse(true);
    }

    @Test
    void shouldKeepTheRecoveryOfStoppedNodesOutOfARunningOne() {
        noClasses()
                .that()
                .resideOutsideOfPackage("dev.handover.replication.internal.recover")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("dev.handover.replication.internal.recover")
                .check(classes);
    }
}
