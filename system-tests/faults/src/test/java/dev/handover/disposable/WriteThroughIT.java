package dev.handover.disposable;

import dev.handover.Repetitions;
import dev.handover.Tier;
import dev.handover.harness.Child;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Three instances that write through, as processes with PostgreSQL. */
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class WriteThroughIT extends ApplicationsOnPostgres {
    private static final String QUICK_RESTART = "-D" + LoneApplication.QUICK_RESTART + "=true";

    @Test
    void shouldLoseNothingWhenAllAreKilledAtOnce() throws IOException {
        killAll(1, "-D" + LoneApplication.LEASE_SECONDS + "=5");
    }

    @Test
    @Tag(Tier.EXTENDED)
    @Tag(Repetitions.TAG)
    void shouldLoseNothingInManyKills() throws IOException {
        killAll(Integer.getInteger("handover.kills", Repetitions.of(2, 30)), QUICK_RESTART);
    }

    private void killAll(int kills, String setting) throws IOException {
        Random random = new Random(Repetitions.seed());
        for (int i = 0; i < kills; i++) {
            List<Child> three = startInSync(3, setting);
            three.forEach(child -> ask(child, "count"));
            awaitWrites(three.get(2), 1 + random.nextInt(500));
            killAtOnce(three);
        }

        checkNothingIsLost(kills + " kills of three", 3, 3, setting);
    }

    @Test
    @Tag(Tier.EXTENDED)
    @Tag(Repetitions.TAG)
    void shouldLoseNoWriteOfSixteenThreads() throws IOException {
        writeConcurrentlyAndKill(startInSync(3, QUICK_RESTART));
    }
}
