package dev.handover.compatibility;

import static dev.handover.compatibility.MixedFleet.ask;
import static dev.handover.compatibility.MixedFleet.stop;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.Tier;
import dev.handover.harness.Child;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Spring applications of a release and of today continue each other's schedules, and switch colours together. */
@Timeout(300)
@Tag(Tier.SYSTEM)
@Tag(Tier.BUILT_RELEASE)
class SchedulesAndColoursUpgradeTest {
    private MixedFleet fleet;
    private int orders;

    /** A run of the job with {@code @CatchUp}. Times are epoch seconds, and 0 means none. */
    private record Tick(long due, int attempt, long previous) {}

    @BeforeEach
    void startDatabase(@TempDir Path directory, @TempDir Path serverDirectory) throws IOException {
        fleet = new MixedFleet(Release.last(), directory, serverDirectory);
    }

    @AfterEach
    void killAll() {
        fleet.close();
    }

    @Test
    @Tag(Tier.OLD_RELEASES)
    void shouldContinueSchedulesInARollingUpgradeAndOnTheWayBack() throws IOException {
        Child earlier = fleet.startReleased();
        earlier.awaitLine("run weekly");
        awaitTicks(earlier);

        Child today = fleet.startToday();
        order(earlier, today);
        stop(earlier);
        awaitTicks(today);

        Child back = fleet.startReleased();
        order(today, back);
        stop(today);
        awaitTicks(back);

        checkSchedules();
    }

    @Test
    void shouldSwitchToTodayAndBackWhicheverReleaseConducts() throws IOException {
        Child blue = fleet.startReleased(colour("blue"));
        blue.awaitLine("run weekly");
        Child green = fleet.startToday(colour("green"));
        checkLive("blue", blue, green);

        switchTo("green", blue);
        checkLive("green", green, blue);
        switchTo("blue", green);
        checkLive("blue", blue, green);
        switchTo("green", green);
        checkLive("green", green, blue);

        stop(blue); // today's code now leads every election, and the release starts from its records
        blue = fleet.startReleased(colour("blue"));
        checkLive("green", green, blue);
        switchTo("blue", blue);
        checkLive("blue", blue, green);

        checkSchedules();
    }

    private static String[] colour(String name) {
        return new String[] {
            "--handover.blue-green.colour=" + name,
            "--handover.blue-green.version=" + (name.equals("blue") ? "1.0" : "2.0"),
            "--handover.blue-green.bake-time=1s",
            "--handover.blue-green.min-requests=0",
            "--handover.blue-green.balancer-delay=0s"
        };
    }

    private static void switchTo(String colour, Child caller) {
        assertThat(ask(caller, "switch " + colour)).startsWith("COMMITTED " + colour + ":");
    }

    /** Checks that both agree on the live colour and share their state, and that only the live one runs jobs. */
    private void checkLive(String colour, Child live, Child other) {
        for (Child instance : List.of(live, other)) {
            Await.value("both colours", () -> ask(instance, "colours"), "[blue, green]"::equals);
            Await.value("the live colour", () -> ask(instance, "live"), colour::equals);
            Await.value("the end of the switch", () -> ask(instance, "switching"), "false"::equals);
        }
        order(live, other);
        List<Tick> before = ticks(other.lines());
        awaitTicks(live);
        assertThat(ticks(other.lines()))
                .as("runs on the colour that is not live")
                .isEqualTo(before);
    }

    private void order(Child... instances) {
        for (Child instance : instances) {
            assertThat(ask(instance, "order")).isEqualTo(String.valueOf(++orders));
        }
    }

    /** Waits for two more runs, so that the first of them has been recorded. */
    private static void awaitTicks(Child instance) {
        int before = ticks(instance.lines()).size();
        Await.until("two runs of the job", () -> ticks(instance.lines()).size() >= before + 2);
    }

    /** A leader that missed its predecessor's records would repeat the weekly run, and know no previous tick. */
    private void checkSchedules() {
        List<String> lines = fleet.lines();
        assertThat(lines).filteredOn("run weekly"::equals).hasSize(1);
        assertThat(lines)
                .filteredOn(line -> line.contains(" ERROR ") || line.contains("cannot be used"))
                .isEmpty();
        List<Tick> ticks = ticks(lines);
        assertThat(ticks).extracting(tick -> tick.due + "/" + tick.attempt).doesNotHaveDuplicates();
        for (int i = 1; i < ticks.size(); i++) {
            Tick last = ticks.get(i - 1); // a change of the leader may have left it unfinished
            assertThat(ticks.get(i).previous).as("run %d of %s", i, ticks).isIn(last.due, last.previous);
        }
        assertThat(ticks.get(ticks.size() - 1).previous).isPositive();
    }

    private static List<Tick> ticks(List<String> lines) {
        return lines.stream()
                .filter(line -> line.startsWith("run tick "))
                .map(line -> line.split(" ", -1))
                .map(words -> new Tick(Long.parseLong(words[2]), Integer.parseInt(words[3]), Long.parseLong(words[4])))
                .sorted(Comparator.comparingLong(Tick::due).thenComparingInt(Tick::attempt))
                .toList();
    }
}
