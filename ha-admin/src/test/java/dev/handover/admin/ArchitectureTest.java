package dev.handover.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.HouseRules;
import dev.handover.SystemCalls;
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
    void shouldUseNoClockThreadOrWaitOfTheSystem() {
        assertThat(SystemCalls.usesIn(HouseRules.ownClasses().stream()))
                .as("calls that bypass dev.handover.internal.Environment")
                .isEmpty();
    }
}
