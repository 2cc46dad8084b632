package dev.handover.lincheck;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Repetitions;
import dev.handover.Tier;
import dev.handover.harness.Child;
import dev.handover.harness.Jdk;
import dev.handover.harness.Program;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Lincheck judges maps, counters and transactions across three nodes. It runs in JVMs of its own, because it
 * instruments their classes.
 */
@Tag(Tier.LONG)
class LincheckIT {
    private static final Duration LIMIT = Duration.ofMinutes(10);

    @Test
    @Tag(Repetitions.TAG)
    @Timeout(900)
    void shouldBeLinearizableOnThisJavaAndOnTheNewerOne() throws Exception {
        try (Child own = start(Program.JAVA);
                Child newer = start(Jdk.newerJava())) {
            assertThat(own.awaitExit(LIMIT)).as(own::output).isZero();
            assertThat(newer.awaitExit(LIMIT)).as(newer::output).isZero();
        }
    }

    private static Child start(String java) {
        return Program.of(java)
                .with(Program.SHORT_LIVED)
                .with("-cp", System.getProperty("java.class.path"), SharedCalls.class.getName())
                .with(String.valueOf(Repetitions.of(25, 1000)))
                .start();
    }
}
