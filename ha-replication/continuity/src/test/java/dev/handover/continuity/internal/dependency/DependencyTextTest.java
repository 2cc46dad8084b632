package dev.handover.continuity.internal.dependency;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.continuity.Dependency;
import dev.handover.continuity.Dependency.Kind;
import dev.handover.continuity.Dependency.State;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Mermaid draws up to 500 edges and 50,000 characters. */
class DependencyTextTest {
    private static List<Dependency> many(int count, Kind kind, String prefix) {
        return IntStream.range(0, count)
                .mapToObj(i -> new Dependency(kind, prefix + i, true, State.UP, "", List.of("writes " + i)))
                .toList();
    }

    private static String drawable(List<Dependency> all) {
        String diagram = DependencyText.mermaid("a", all);
        assertThat(diagram.lines()
                        .filter(line -> line.matches(" +\\w+ [-=.]+> \\w+"))
                        .count())
                .isBetween(1L, 500L);
        assertThat(diagram.length()).isLessThanOrEqualTo(50_000);
        return diagram;
    }

    @Test
    void shouldShowAllThatFit() {
        assertThat(drawable(many(250, Kind.LOG, "part-")))
                .contains("part-249<br>")
                .doesNotContain("not shown");
    }

    @Test
    void shouldKeepWhatIsDownAndCountWhatIsLeftOut() {
        List<Dependency> all = new ArrayList<>(many(2000, Kind.LOG, "part-"));
        all.add(new Dependency(Kind.LOG, "broken", true, State.DOWN, "", List.of()));
        all.add(new Dependency(Kind.COORDINATION_STORE, "voters", false, State.UP, "", List.of()));

        String diagram = drawable(all);

        long shown = diagram.lines().filter(line -> line.contains("[\"part-")).count();
        assertThat(diagram).contains("broken<br>", "voters<br>", "listed in JSON<br>" + (2000 - shown) + " up");
    }

    @Test
    void shouldFitWithLongNamesAndWithManyFunctions() {
        drawable(many(100, Kind.GUARD, "\u4e2d".repeat(190)));
        List<String> stops =
                IntStream.range(0, 600).mapToObj(i -> "function " + i).toList();
        assertThat(drawable(List.of(new Dependency(Kind.DATABASE, "db", true, State.UP, "", stops))))
                .contains("591 more that need db");
    }
}
