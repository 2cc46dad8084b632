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

/**
 * An instance that is alone, as a process with PostgreSQL. Figures are printed in lines that begin with {@code FIGURE}.
 * {@code LoneInstanceTest} checks the times.
 */
class LoneInstanceIT extends ApplicationsOnPostgres {
    @Test
    void shouldLoseNothingWhenTheOnlyInstanceIsKilled() throws IOException {
        killTheOnlyInstance(1);
    }

    @Test
    @Tag(Tier.LONG)
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void shouldLoseNothingInManyKills() throws IOException {
        killTheOnlyInstance(Repetitions.of(2, 50));
    }

    private void killTheOnlyInstance(int kills) throws IOException {
        Random random = new Random(Repetitions.seed());
        for (int i = 0; i < kills; i++) {
            Child only = start();
            ask(only, "count");
            awaitWrites(only, 1 + random.nextInt(1000));
            only.kill();
        }

        checkNothingIsLost(kills + " kills", 1, 1);
    }

    @Test
    @Tag(Tier.EXTENDED)
    void shouldLoseNothingWhenThreeAreKilledInTurn() throws IOException {
        List<Child> three = startInSync(3);
        three.forEach(child -> ask(child, "count"));
        Child last = three.get(2);
        for (Child victim : three) {
            awaitMembers(last, 3 - three.indexOf(victim));
            long begun = System.nanoTime();
            while (System.nanoTime() - begun < TimeUnit.SECONDS.toNanos(victim == last ? 6 : 2)) {
                awaitWrites(last, 1);
            }
            victim.kill();
        }

        checkNothingIsLost("three kills", 3, 1);
    }

    @Test
    @Tag(Tier.EXTENDED)
    @Tag(Repetitions.TAG)
    void shouldLoseNoWriteOfSixteenThreads() throws IOException {
        writeConcurrentlyAndKill(List.of(start()));
    }
}
