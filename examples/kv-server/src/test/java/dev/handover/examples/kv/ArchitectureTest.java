package dev.handover.examples.kv;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.JavaClasses;
import dev.handover.HouseRules;
import dev.handover.Tier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag(Tier.SLOW)
class ArchitectureTest {
    private static final JavaClasses CLASSES = HouseRules.ownClasses();

    @Test
    void shouldKeepTheRulesOfTheHouse() {
        HouseRules.check(CLASSES);
    }

    @Test
    void shouldKeepTheProtocolOutOfTheStore() {
        noClasses()
                .that()
                .resideInAPackage("dev.handover.examples.kv.store..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("dev.handover.examples.kv", "dev.handover.examples.kv.resp..", "io.netty..")
                .check(CLASSES);
    }
}
