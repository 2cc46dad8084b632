package com.example.shop;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.Repetitions;
import dev.handover.Tier;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three instances behind HAProxy, of which the leader and a follower are killed in turn, every ten seconds. On a
 * machine that needs longer to restart an instance, the next kill waits for that. Logs are in {@code target/kills}.
 */
@Tag(Repetitions.TAG)
@Tag(Tier.LONG)
class KillsIT {
    private static final Duration PERIOD = Duration.ofSeconds(10);
    /** More than the cache holds: each has 16 kB. */
    private static final int ARTICLES_TO_FILL = 80;

    @TempDir
    Path directory;

    @Test
    @Timeout(1800)
    void shouldKeepAllLoginsAndRunOneJobAtATimeWithAFullCache() throws Exception {
        try (Shops shops = new Shops(directory);
                Users users = new Users()) {
            Shops.NAMES.forEach(shops::start);
            Shops.NAMES.forEach(shops::awaitInSync);
            shops.startProxy();
            Browser reader = new Browser(shops.front);
            reader.logIn();
            String first = loaded(reader, "first");
            users.start(shops.front);
            Await.until("the cache is full", Shops.LONG, () -> users.articles.get() > ARTICLES_TO_FILL);

            List<Instant> kills = killInTurn(shops, users, Repetitions.of(3, 30));
            users.leave();

            report(shops, users, kills);
            assertThat(users.wrong).isEmpty();
            assertThat(loaded(reader, "first"))
                    .as("an article that was evicted")
                    .isNotEqualTo(first);
            Await.until("the instances share an article", () -> {
                String time = loaded(reader, "last");
                String onSecond = loaded(reader, "last");
                String onThird = loaded(reader, "last");
                return time.equals(onSecond) && time.equals(onThird);
            });
            assertThat(shops.log()).noneMatch(line -> line.contains(" is full") || line.contains("OutOfMemory"));
            List<Shops.Run> runs = shops.runs();
            for (int i = 1; i < runs.size(); i++) {
                assertThat(runs.get(i).begin()).isAfterOrEqualTo(runs.get(i - 1).end());
            }
            assertThat(runs.stream().map(Shops.Run::process).distinct()).hasSizeGreaterThan(1);
        }
    }

    private static String loaded(Browser browser, String article) throws Exception {
        return Browser.field("loaded", browser.get("/articles/" + article));
    }

    private static List<Instant> killInTurn(Shops shops, Users users, int rounds) {
        List<Instant> kills = new ArrayList<>();
        for (int round = 0; round < rounds; round++) {
            if (round > 0) {
                Instant next = kills.get(round - 1).plus(PERIOD);
                Await.until("the next kill is due", () -> Instant.now().isAfter(next));
            }
            String victim = shops.find(round % 2 == 0, round);
            shops.kill(victim);
            Instant killed = Instant.now();
            kills.add(killed);
            shops.start(victim);
            users.awaitProgress();
            shops.awaitInSync(victim);
            Await.until("the job runs again", () -> shops.runs().stream()
                    .anyMatch(run -> run.begin().isAfter(killed)));
        }
        return kills;
    }

    private static void report(Shops shops, Users users, List<Instant> kills) {
        List<Shops.Run> runs = shops.runs();
        long longestPause = 0;
        for (int i = 1; i < runs.size(); i++) {
            Duration pause = Duration.between(runs.get(i - 1).end(), runs.get(i).begin());
            longestPause = Math.max(longestPause, pause.toMillis());
        }
        System.out.printf(
                "%d kills, one every %d ms; %d pages (the slowest in %d ms), %d purchases, %d logins, %d articles of"
                        + " 16 kB cached; %d unanswered, %d wrong; %d runs of the job (longest pause %d ms)%n",
                kills.size(),
                Duration.between(kills.get(0), kills.get(kills.size() - 1)).toMillis() / (kills.size() - 1),
                users.pages.get(),
                users.slowestPageNanos.get() / 1_000_000,
                users.purchases.get(),
                users.visits.get(),
                users.articles.get(),
                users.unanswered.size(),
                users.wrong.size(),
                runs.size(),
                longestPause);
    }
}
