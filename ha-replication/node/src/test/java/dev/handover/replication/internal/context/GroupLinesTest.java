package dev.handover.replication.internal.context;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.GroupId;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.slf4j.event.Level;

class GroupLinesTest {
    private long nanos;
    private final GroupLines lines = new GroupLines(() -> nanos);

    private Level level(String group, String text) {
        return lines.level(GroupId.of(group), Level.INFO, text);
    }

    @Test
    void shouldLowerOnlyWhatAnotherOfManyElectionsHasJustLogged() {
        List.of("a", "b", "c").forEach(name -> lines.joined(GroupId.of(name), true));
        lines.joined(GroupId.of("orders"), false);
        assertThat(List.of(level("a", "few"), level("b", "few"))).containsOnly(Level.INFO);

        lines.joined(GroupId.of("d"), true);

        assertThat(level("a", "epoch 3: leader pod-1/0a1b")).isEqualTo(Level.INFO);
        assertThat(level("b", "epoch 7: leader pod-1/ff02")).isEqualTo(Level.DEBUG);
        assertThat(level("a", "epoch 5: leader pod-1/0a1b")).isEqualTo(Level.INFO);
        assertThat(level("c", "epoch 3: leader pod-2/0a1b")).isEqualTo(Level.INFO);
        assertThat(level("orders", "epoch 3: leader pod-1/0a1b")).isEqualTo(Level.INFO);
        nanos += TimeUnit.MINUTES.toNanos(1);
        assertThat(level("b", "epoch 9: leader pod-1/ff02")).isEqualTo(Level.INFO);
    }
}
