package dev.handover.spring;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.JavaClasses;
import dev.handover.HouseRules;
import org.junit.jupiter.api.Test;

class ArchitectureTest {
    private final JavaClasses classes = HouseRules.productionClasses();

    @Test
    void shouldKeepTheRulesOfTheHouse() {
        HouseRules.check(classes);
    }

    @Test
    void shouldLetTheCodecWorkWithoutSpring() {
        noClasses()
                .that()
                .resideInAPackage("dev.handover.spring.jackson")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("org.springframework..")
                .check(classes);
    }

    @Test
    void shouldShowNothingButAnnotationsAutoConfigurationsAndEvents() {
        classes()
                .that()
                .resideInAPackage("dev.handover.spring")
                .and()
                .areNotAnnotatedWith("org.springframework.boot.autoconfigure.AutoConfiguration")
                .and()
                .areNotAnnotations()
                .and()
                .areNotAssignableTo(HandoverCluster.class)
                .and()
                .areNotAssignableTo(LeadershipEvent.class)
                .and()
                .areNotAssignableTo(ScheduledRun.class)
                .and()
                .areNotAssignableTo(ZooKeeperConnectionDetails.class)
                .should()
                .notBePublic()
                .check(classes);
    }
}
