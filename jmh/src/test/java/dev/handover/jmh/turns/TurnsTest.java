package dev.handover.jmh.turns;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.jmh.copies.Copies;
import dev.handover.jmh.process.ProcessStats;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TurnsTest {
    private final List<String> events = new ArrayList<>();
    private final Report report = new Report("");

    /** A system without processes, which needs no time. */
    private class Fake implements Entrant<String> {
        private final String title;

        Fake(String title) {
            this.title = title;
        }

        @Override
        public String title() {
            return title;
        }

        @Override
        public List<ProcessStats> processes() {
            return List.of();
        }

        @Override
        public boolean supports(String work) {
            return !work.equals("not " + title);
        }

        @Override
        public Slice run(String work, int millis) throws IOException {
            events.add(title + " " + work + " " + millis);
            if (work.equals("breaks " + title)) {
                throw new IOException("the process has ended");
            }
            new Copies(work.equals("shrinks " + title) ? 2 : 3, 1).check(new Copies(3, 1), 3);
            return new Slice(1).with(Figure.PER_SECOND, 1);
        }

        @Override
        public Slice failover() {
            events.add(title + " killed");
            return new Slice(0).with(Figure.GAP, 1);
        }

        @Override
        public void close() {
            events.add(title + " closed");
        }
    }

    private Results measure(Schedule schedule, String... rows) throws InterruptedException {
        try (Turns<String, Fake> turns = new Turns<>(report)) {
            turns.enter("a", () -> new Fake("a"));
            turns.enter("b", () -> new Fake("b"));
            return turns.measure(List.of(rows), schedule);
        }
    }

    @Test
    void shouldGiveEachSystemEachPlaceOnce() {
        for (int count = 1; count <= 7; count++) {
            List<Integer> all = IntStream.range(0, count).boxed().toList();
            for (int place : all) {
                assertThat(all.stream().map(round -> Turns.order(all, round).get(place)))
                        .containsExactlyInAnyOrderElementsOf(all);
                assertThat(Turns.order(all, place)).containsExactlyInAnyOrderElementsOf(all);
            }
        }
        assertThat(Turns.order(List.of("a", "b", "c", "d", "e"), 1)).containsExactly("b", "c", "a", "d", "e");
    }

    @Test
    void shouldWarmUpAndThenAlternate() throws InterruptedException {
        Results results = measure(new Schedule(1, 2, 700), "put");

        assertThat(String.join(", ", events))
                .isEqualTo("a put 500, b put 500, b put 500, a put 500, "
                        + "a put 700, b put 700, b put 700, a put 700, a closed, b closed");
        assertThat(results.slices("put", "a")).containsOnlyKeys(0, 1);
    }

    @Test
    void shouldReportTheFirstHalfMinuteAndEndTheWarmUpWhenTheCompilersRest() throws InterruptedException {
        Results results = measure(new Schedule(180, 1, 700), "put", "get");

        assertThat(events).filteredOn("a put 5000"::equals).hasSize(3);
        assertThat(results.slices("put, first 30 s", "b")).containsOnlyKeys(0, 1, 2);
        assertThat(report.markdown()).contains("a had 30 s of warm-up");
    }

    @Test
    void shouldContinueWithoutASystemThatFails() throws InterruptedException {
        Results results = measure(new Schedule(0, 1, 100), "breaks a", "put");

        assertThat(events).containsExactly("a breaks a 100", "a closed", "b breaks a 100", "b put 100", "b closed");
        assertThat(results.slices("put", "b")).hasSize(1);
        assertThat(report.markdown()).contains("This run has failed", "a could not continue", "the process has ended");
    }

    @Test
    void shouldNotCountASliceWithoutAllCopies() throws InterruptedException {
        Results results = measure(new Schedule(0, 1, 100), "shrinks a", "not b");

        assertThat(results.slices("shrinks a", "a")).isEmpty();
        assertThat(results.slices("not b", "a")).hasSize(1);
        assertThat(results.slices("not b", "b")).isEmpty();
        assertThat(report.markdown()).contains("A slice of a does not count").doesNotContain("failed");
    }
}
