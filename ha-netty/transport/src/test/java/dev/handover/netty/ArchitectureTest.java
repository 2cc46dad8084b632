package dev.handover.netty;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaModifier;
import dev.handover.HouseRules;
import dev.handover.Tier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag(Tier.SLOW)
class ArchitectureTest {
    @Test
    void shouldKeepTheRulesOfTheHouse() {
        HouseRules.check(HouseRules.ownClasses());
    }

    @Test
    void shouldShowNothingButTheTransportAndItsOptions() {
        JavaClasses own = HouseRules.ownClasses();
        classes()
                .that()
                .resideInAPackage("dev.handover.netty")
                .and()
                .haveModifier(JavaModifier.PUBLIC)
                .should()
                .haveNameMatching(
                        "dev\\.handover\\.netty\\.(NettyTransport(\\$Builder)?|RenewableTls|TlsOptions(\\$PeerCheck)?|Witness)")
                .check(own);
    }
}
