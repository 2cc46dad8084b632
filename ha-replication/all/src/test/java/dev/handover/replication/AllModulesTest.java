package dev.handover.replication;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.JavaClasses;
import dev.handover.HouseRules;
import dev.handover.Tier;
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
