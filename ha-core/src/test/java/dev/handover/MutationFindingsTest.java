package dev.handover;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MutationFindingsTest {
    private static final String RECORDED = "deleted 1\nother 2\nrule 3\n";

    private final List<String> tried = new ArrayList<>();
    private Path file;

    @BeforeEach
    void record(@TempDir Path directory) throws Exception {
        file = Files.writeString(directory.resolve("findings"), RECORDED);
    }

    private String hunt(String failingSeed, boolean rewrites) throws Exception {
        return new MutationFindings(file, List.of("rule", "other"), rewrites)
                .hunt("rule", List.of("1", "2", "3", "4"), seed -> {
                    tried.add(seed);
                    return seed.equals(failingSeed) ? "two leaders" : "";
                });
    }

    @Test
    void shouldNotSearchIfTheRecordedSeedStillFindsIt() throws Exception {
        assertThat(hunt("3", false)).isEqualTo("two leaders");
        assertThat(tried).containsExactly("3");
    }

    @Test
    void shouldReportASurvivorDespiteItsRecord() throws Exception {
        assertThat(hunt("none", false)).isEmpty();
        assertThat(tried).containsExactly("3", "1", "2", "4");
    }

    @Test
    void shouldSearchAfterAMissAndRewriteOnlyOnRequest() throws Exception {
        assertThat(hunt("4", false)).isEqualTo("two leaders");
        assertThat(file).hasContent(RECORDED);
        hunt("4", true);
        assertThat(Files.readAllLines(file)).hasSize(3).endsWith("other 2", "rule 4");
    }
}
