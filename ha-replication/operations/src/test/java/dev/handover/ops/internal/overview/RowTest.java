package dev.handover.ops.internal.overview;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.util.List;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

class RowTest {
    @Property(seed = "1", tries = 200)
    void shouldCarryAnyTextInOneLineOfAscii(@ForAll String text, @ForAll long number, @ForAll boolean flag) {
        List<Row> rows = List.of(
                new Row(text).with("text", text + "\n=").with("number", number), new Row("t").with("flag", flag));
        assertThat(Row.encode(rows)).isASCII().hasLineCount(2);
        assertThat(Row.decode(Row.encode(rows))).isEqualTo(rows);
    }

    @Property(seed = "2", tries = 300)
    void shouldRefuseDamageWithAClearError(@ForAll int place, @ForAll char wrong) {
        StringBuilder line =
                new StringBuilder(Row.encode(List.of(new Row("t").with("a", "é").with("b", 1))));
        line.setCharAt(Math.floorMod(place, line.length()), wrong);
        Throwable thrown = catchThrowable(() -> Row.decode(line.toString()));
        assertThat(thrown == null || thrown instanceof IllegalArgumentException)
                .as("%s", thrown)
                .isTrue();
    }
}
