package dev.handover.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.ProjectFiles;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The tool knows each command and option that the manual names. They are parsed here, and not run. */
class ManualCommandsTest {
    private static final Pattern OPTION_IN_A_SENTENCE = Pattern.compile("`(--[a-z][a-z-]*)[ `]");

    static List<PageCommand> commands() throws IOException {
        List<PageCommand> commands = new ArrayList<>();
        for (String page : ProjectFiles.userPages()) {
            commands.addAll(PageCommand.all(page));
        }
        assertThat(commands).hasSizeGreaterThan(50);
        return commands.stream().distinct().toList();
    }

    @ParameterizedTest
    @MethodSource("commands")
    void shouldParse(PageCommand command) {
        parse(command.words());
    }

    @Test
    void shouldNoticeAWrongCommandOrOption() {
        assertThatThrownBy(() -> parse("log", "repair")).hasMessageContaining("unknown command");
        assertThatThrownBy(() -> parse("status", "--all")).hasMessageContaining("unknown option");
        assertThatThrownBy(() -> parse("status", "--resume")).hasMessageContaining("options of status");
    }

    @Test
    void shouldKnowTheOptionsThatTheRunbookNamesWithoutACommand() throws IOException {
        List<String> named = OPTION_IN_A_SENTENCE
                .matcher(ProjectFiles.page("operations/runbook.md") + ProjectFiles.page("operations/disks.md"))
                .results()
                .map(option -> option.group(1))
                .filter(option -> !option.equals("--new-store")) // of the witness
                .toList();

        assertThat(named).isNotEmpty().isSubsetOf(options(CommandCatalog.ALL.stream()));
    }

    /** The parser accepts the options of all commands, so this also checks that they are the command's own. */
    private static void parse(String... words) {
        Arguments arguments = new Arguments(List.of(words), new SystemHost());
        String name = Usage.name(arguments.command());
        assertThat(CommandCatalog.isCommand(name) || arguments.has(CommandCatalog.HELP))
                .as("'%s' is a command", name)
                .isTrue();
        assertThat(options(CommandCatalog.ALL.stream()).stream().filter(arguments::isTyped))
                .as("options of %s", name)
                .isSubsetOf(options(CommandCatalog.ALL.stream()
                        .filter(command -> command.name().equals(name))));
    }

    private static List<String> options(Stream<AdminCommand> commands) {
        return Stream.concat(CommandCatalog.COMMON.stream(), commands.flatMap(command -> command.options().stream()))
                .map(CommandOption::name)
                .distinct()
                .toList();
    }
}
