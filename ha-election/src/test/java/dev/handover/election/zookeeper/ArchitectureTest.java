package dev.handover.election.zookeeper;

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
    void shouldNeverEndTheJvm() {
        noClasses().should().callMethod(System.class, "exit", int.class).check(classes);
        noClasses().should().callMethod(Runtime.class, "halt", int.class).check(classes);
    }
}
