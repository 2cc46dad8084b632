package dev.handover.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

/** The comparison with the list of a release finds each kind of break, and allows what VERSIONING.md allows. */
@Tag(Tier.SLOW)
class ApiBreaksTest {
    @TempDir
    Path directory;

    @ParameterizedTest(name = "{0}")
    @CsvFileSource(resources = "/api-changes.csv", delimiter = '|')
    void shouldJudgeAndListAChange(String change, boolean breaks, String before, String after) throws Exception {
        ApiReader earlier = compile("ha-core", "sample", before);
        ApiReader today = compile("ha-core", "sample", after);
        Api released = throughText(Api.empty(), earlier.api());

        assertThat(ApiBreaks.between(released, earlier)).isEmpty();
        List<String> found = ApiBreaks.between(released, today);
        assertThat(!found.isEmpty()).as("%s: %s", change, found).isEqualTo(breaks);
        assertThat(throughText(released, today.api())).isEqualTo(today.api());
        if (!breaks) {
            assertThat(today.api().changesSince(released)).contains("sample.Types$A\n");
        }
    }

    @Test
    void shouldRefuseAMoveToAnotherLibrary() throws Exception {
        assertThat(ApiBreaks.between(compile("ha-core", "sample", "").api(), compile("ha-netty", "sample", "")))
                .containsExactly("sample.Types has lost or changed: class in ha-core");
    }

    @Test
    void shouldNotListInternalPackages() throws Exception {
        assertThat(compile("ha-core", "sample.internal", "").api().types()).isEmpty();
    }

    @Test
    void shouldRefuseAListThatDoesNotFitTheReleaseBefore() {
        assertThatThrownBy(() -> Api.empty().with(List.of("sample.A", "- void m()")))
                .hasMessageContaining("'- void m()' does not fit the earlier API of 'sample.A'");
    }

    private static Api throughText(Api earlier, Api next) {
        return earlier.with(next.changesSince(earlier).lines().toList());
    }

    private ApiReader compile(String library, String packageName, String types) throws IOException {
        Path classes = Files.createTempDirectory(directory, "classes");
        Path source = Files.writeString(
                classes.resolve("Types.java"),
                "package %s; import java.util.List; public class Types { %s }".formatted(packageName, types));
        Path jar = Path.of(classes + ".jar");
        run(
                "javac",
                "-proc:none",
                "--limit-modules",
                "java.base",
                "-cp",
                classes.toString(),
                "-d",
                classes.toString(),
                source.toString());
        run("jar", "cf", jar.toString(), "-C", classes.toString(), "sample");
        return new ApiReader(Map.of(library, jar));
    }

    private static void run(String tool, String... arguments) {
        assertThat(ToolProvider.findFirst(tool).orElseThrow().run(System.out, System.err, arguments))
                .as("exit code of %s", tool)
                .isZero();
    }
}
