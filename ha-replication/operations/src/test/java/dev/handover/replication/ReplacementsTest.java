package dev.handover.replication;

import dev.handover.Tier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag(Tier.SLOW)
@Tag(Tier.EXTENDED)
class ReplacementsTest {

    @Test
    void shouldKeepNoMoreAfterThirtyReplacementsThanAfterTen() throws Exception {
        Replacements.check(30);
    }
}
