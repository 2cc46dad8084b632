package dev.handover;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.lifecycle.AfterContainer;

class PropertySeedsTest {
    private static final List<Long> ONE = new ArrayList<>();
    private static final List<Long> OTHER = new ArrayList<>();

    @Property(tries = 20)
    void shouldDrawValues(@ForAll long value) {
        ONE.add(value);
    }

    @Property(tries = 20)
    void shouldDrawValuesAgain(@ForAll long value) {
        OTHER.add(value);
    }

    @AfterContainer
    static void shouldHaveDrawnTheSameValuesUnlessSeedsAreFresh() {
        boolean fresh = Tier.isLong() && Long.getLong("seed") == null;
        assertThat(ONE.equals(OTHER)).as("%s equals %s", ONE, OTHER).isEqualTo(!fresh);
    }
}
