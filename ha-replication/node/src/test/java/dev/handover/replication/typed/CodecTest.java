package dev.handover.replication.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class CodecTest {
    private final Codec<String> codec = Codec.text(text -> text, text -> text);

    @Test
    void shouldRestoreEveryWellFormedText() throws IOException {
        for (String text :
                List.of("", "\0?\uFFFD\uFEFF", "\uD7FF\uE000", "a\uD83D\uDE00", "\uD836\uDC00\uDBFF\uDFFF")) {
            assertThat(codec.decode(codec.encode(text))).isEqualTo(text);
        }
    }

    @Test
    void shouldRefuseHalfOfASurrogatePair() {
        for (String rest : List.of("\uD83D", "\uDE00", "\uD83Db", "\uDE00\uD83D", "\uD83D\uD83D\uDE00")) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> codec.encode("\uD83D\uDE00" + rest))
                    .withMessageContainingAll("surrogate pair at index 2", "between code points");
        }
    }
}
