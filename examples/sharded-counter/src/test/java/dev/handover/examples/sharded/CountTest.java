package dev.handover.examples.sharded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.CommandRejectedException;
import dev.handover.replication.Command;
import dev.handover.replication.StateSnapshot;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CountTest {
    @Test
    void shouldRestoreTheStateAtTheTimeOfTheSnapshot() throws IOException {
        Counters counters = new Counters();
        counters.apply(new Command(1, 1, 0, Counters.bytes("early 1")));
        StateSnapshot.Handle snapshot = (StateSnapshot.Handle) counters.snapshot();
        counters.apply(new Command(2, 1, 0, Counters.bytes("late 1")));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        snapshot.write(out);

        counters.restore(new ByteArrayInputStream(out.toByteArray()));

        assertThat(Counters.text(counters.query(Counters.bytes("early")))).isEqualTo("1");
        assertThat(Counters.text(counters.query(Counters.bytes("late")))).isEqualTo("0");
    }

    @ParameterizedTest
    @ValueSource(strings = {"key/1", "k-\u00fc.7/999999999999999999"})
    void shouldTakeWhatTheCountersCanApply(String path) {
        Instance.Count count = Instance.Count.of(path);
        byte[] command = Counters.bytes(count.key() + " " + count.next());
        assertThat(new Counters().apply(new Command(1, 1, 0, command)))
                .isEqualTo((count.next() == 1 ? "1" : "0").getBytes(StandardCharsets.UTF_8));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "key", "key/", "/1", "key/one", "key/-1", "key/1/2", "two words/1", "key/9999999999999999999"
            })
    void shouldLetNothingElseIntoTheLog(String path) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Instance.Count.of(path))
                .withMessageContaining("POST /KEY/N");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " ", "key", "key one", "key 9999999999999999999"})
    void shouldRejectWhatIsNoCommand(String line) {
        assertThatThrownBy(() -> new Counters().apply(new Command(1, 1, 0, Counters.bytes(line))))
                .isInstanceOf(CommandRejectedException.class);
    }
}
