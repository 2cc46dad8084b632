package dev.handover.jmh;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.JavaClasses;
import dev.handover.HouseRules;
import dev.handover.Tier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag(Tier.SLOW)
class ArchitectureTest {
    private final JavaClasses classes = HouseRules.ownClasses();

    @Test
    void shouldKeepTheRulesOfTheHouse() {
        HouseRules.check(classes);
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldKeepJmhOutOfWhatIsMeasured() {
        noClasses()
                .that()
                .resideOutsideOfPackage("dev.handover.jmh..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("org.openjdk.jmh..", "dev.handover.jmh..")
                .check(HouseRules.productionClasses());
    }
}
