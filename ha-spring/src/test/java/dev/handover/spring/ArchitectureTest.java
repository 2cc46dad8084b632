package dev.handover.spring;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.JavaClasses;
import dev.handover.HouseRules;
import dev.handover.Tier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag(Tier.SLOW)
class ArchitectureTest {
    /** The classes of all three artifacts. */
    static final JavaClasses CLASSES = HouseRules.classesOf("dev.handover.spring");

    @Test
    void shouldKeepTheRulesOfTheHouse() {
        HouseRules.check(CLASSES);
    }

    /** This module sees all libraries, and with them the circles between packages that several of them share. */
    @Test
    @Tag(Tier.SYSTEM)
    void shouldKeepTheRulesAcrossModules() {
        HouseRules.check(HouseRules.productionClasses());
    }

    /** All else belongs into the starter, whose users do not have this jar. */
    @Test
    void shouldHaveOnlyWhatNeedsZooKeeperInThisModule() {
        classes()
                .should()
                .resideInAPackage("dev.handover.spring.internal.zookeeper")
                .check(HouseRules.ownClasses());
    }

    @Test
    void shouldLetTheCodecWorkWithoutSpring() {
        noClasses()
                .that()
                .resideInAPackage("dev.handover.spring.jackson")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("org.springframework..")
                .check(CLASSES);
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
                .check(CLASSES);
    }
}
