package dev.handover.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Tier;
import dev.handover.harness.Program;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Names in a plan stay text, for a shell and in Markdown. */
class PlanTextTest {
    /** Returns what a shell makes of these words, or of this command if {@code ha-admin} prints its arguments. */
    static List<String> words(Path directory, String command) throws Exception {
        Path script =
                Files.writeString(directory.resolve("words.sh"), "ha-admin() { printf '%s\\0' \"$@\"; }\n" + command);
        String printed = Program.of("bash", script.toString())
                .errorsTo(directory.resolve("words.log"))
                .succeed();
        List<String> words = List.of(printed.split("\0", -1));
        return words.subList(0, words.size() - 1);
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldQuoteAnyWordForTheShell(@TempDir Path directory) throws Exception {
        Random random = new Random(5);
        int[] characters =
                "a /'\"$`\\\n\t*?;&|<>(){}[]!#~=-7ü\uD83D\uDE00".codePoints().toArray();
        List<String> all = new ArrayList<>();
        for (int i = 0; i < 1000; i++) {
            int[] word = random.ints(random.nextInt(6), 0, characters.length)
                    .map(at -> characters[at])
                    .toArray();
            all.add(new String(word, 0, word.length));
        }
        String line = all.stream().map(PlanShell::quoted).collect(Collectors.joining(" "));

        assertThat(line).matches("[ -~]*");
        assertThat(words(directory, "ha-admin " + line)).isEqualTo(all);
    }

    @Test
    void shouldKeepNamesFromBecomingMarkup() {
        Markdown out = new Markdown();
        out.table(
                List.of("name"),
                List.of(List.of(Markdown.text("a\\|b\n# <i>[x](y)ü")), List.of(Markdown.code("a|`b"))));
        out.list(List.of(Markdown.text("1. first")));
        out.block("sh", "a\n```\nb");

        assertThat(out.toString().lines())
                .containsSubsequence(
                        "| a\\\\\\|b\\\\n\\# \\<i\\>\\[x\\](y)&#252; |",
                        "| a\\|\\`b |",
                        "- 1\\. first",
                        "````sh",
                        "````");
    }
}
