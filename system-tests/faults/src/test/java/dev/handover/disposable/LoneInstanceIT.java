package dev.handover.disposable;

import dev.handover.Await;
import dev.handover.Repetitions;
import dev.handover.harness.Child;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * An instance that is alone, as a process with PostgreSQL. With {@code -Plong}, counts have their full size, and times
 * are checked. Figures are printed in lines that begin with {@code FIGURE}.
 */
@Tag(Repetitions.TAG)
class LoneInstanceIT extends ApplicationsOnPostgres {
    @Test
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void shouldLoseNothingWhenTheOnlyInstanceIsKilled() throws IOException {
        Random random = new Random(Repetitions.seed());
        int kills = Repetitions.of(2, 50);
        for (int i = 0; i < kills; i++) {
            Child only = start();
            ask(only, "count");
            awaitWrites(only, 1 + random.nextInt(1000));
            only.kill();
        }

        checkNothingIsLost(kills + " kills", 1, 1);
    }

    @Test
    void shouldLoseNothingWhenThreeAreKilledTwoSecondsApart() throws IOException {
        List<Child> three = List.of(start(), start(), start());
        Await.until("three members", () -> ask(three.get(0), "members").equals("3"));
        three.forEach(child -> ask(child, "count"));
        Child last = three.get(2);
        for (Child victim : three) {
            long begun = System.nanoTime();
            String members = String.valueOf(3 - three.indexOf(victim));
            if (!FULL) { // a busy machine can need longer to notice a death
                Await.until(members + " members", () -> ask(last, "members").equals(members));
                begun = System.nanoTime();
            }
            while (System.nanoTime() - begun < TimeUnit.SECONDS.toNanos(FULL || victim != last ? 2 : 6)) {
                awaitWrites(last, 1);
            }
            victim.kill();
        }

        checkNothingIsLost("three kills", 3, 1);
    }

    @Test
    void shouldLoseNoWriteOfSixteenThreads() throws IOException {
        writeConcurrentlyAndKill(List.of(start()));
    }
}
