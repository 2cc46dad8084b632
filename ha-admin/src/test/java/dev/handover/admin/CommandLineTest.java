package dev.handover.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Tier;
import dev.handover.harness.Program;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a command line may look like. */
class CommandLineTest {
    private static Arguments parse(String line) {
        return new Arguments(List.of(line.split(" ", -1)), new SystemHost());
    }

    @ParameterizedTest
    @CsvSource({
        "--zookeeper zk:1 --group g log skip --index 5",
        "log --zookeeper=zk:1 skip --group=g --index=5",
        "log skip --index 5 --group g --zookeeper zk:1",
        "log skip --index 5 --group g --zookeeper zk:1 --node-cluster c --csv"
    })
    void shouldTakeOptionsBeforeAndAfterTheCommand(String line) {
        Arguments arguments = parse(line);
        assertThat(Usage.name(arguments.command())).isEqualTo("log skip");
        assertThat(arguments.required("--zookeeper")).isEqualTo("zk:1");
        assertThat(arguments.required("--group")).isEqualTo("g");
        assertThat(arguments.number("--index", 0)).isEqualTo(5);
    }

    @ParameterizedTest
    @CsvSource({"log", "@file", "-5", "-- disk full", "\"quoted\"", "a=b", "${sys:user.name}", "''"})
    void shouldTakeValuesAsTheyAre(String value) {
        assertThat(new Arguments(List.of("--note", value, "log", "verify", "x"), new SystemHost()).get("--note"))
                .isEqualTo(value);
        assertThat(new Arguments(List.of("log", "verify", "x", "--note=" + value), new SystemHost()).get("--note"))
                .isEqualTo(value);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "status --zookeper zk|unknown option '--zookeper'; did you mean --zookeeper?",
                "status --colour red|unknown option '--colour'",
                "status --group|--group has no value",
                "status --group a --group b|--group is given twice",
                "--group a status --group b|--group is given twice",
                "--json status --json|--json is given twice",
                "archive lst|unknown command 'archive lst'",
                "transfer b --group x|'b' is too much; options have names, see 'transfer --help'",
                "drill --dry-run=no|option '--dry-run' should be specified without 'no' parameter"
            })
    void shouldNameWhatIsWrong(String line, String message) {
        assertThatThrownBy(() -> parse(line))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage(message);
    }

    /** As bash does after the tab key, with the script that the tool prints; {@code compopt} works only there. */
    @ParameterizedTest
    @CsvSource({
        "ha-admin arch, archive",
        "ha-admin archive re, restore",
        "ha-admin archive restore --lin, --lineage",
        "ha-admin drill --kind is, isolate"
    })
    @Tag(Tier.SYSTEM)
    void shouldCompleteInTheShell(String typed, String completed, @TempDir Path directory) throws Exception {
        Path script = Files.writeString(
                directory.resolve("completion"), Ran.command("", "completion").out());
        String words = "compopt() { :; }; source " + script + "; COMP_WORDS=(" + typed
                + "); COMP_CWORD=$((${#COMP_WORDS[@]} - 1)); COMP_LINE='"
                + typed + "'; COMP_POINT=${#COMP_LINE}; $(complete -p ha-admin | sed 's/.* -F \\([^ ]*\\) .*/\\1/')"
                + " ha-admin; echo \"${COMPREPLY[*]}\"";
        assertThat(Program.bash(words).succeed().strip()).isEqualTo(completed);
    }

    @Test
    void shouldPrintTheScriptInJson() {
        assertThat(Ran.command("", "completion", "--json").json().get("completion"))
                .asString()
                .startsWith("#!");
    }
}
