package dev.handover.replication;

import dev.handover.Repetitions;
import dev.handover.Tier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag(Tier.LONG)
class ReplacementsIT {

    @Test
    @Tag(Repetitions.TAG)
    void shouldKeepNoMoreAfterHundredsOfReplacementsThanAfterTen() throws Exception {
        Replacements.check(Repetitions.of(200, 1000));
    }
}
