package dev.handover.examples.plain;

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
}
