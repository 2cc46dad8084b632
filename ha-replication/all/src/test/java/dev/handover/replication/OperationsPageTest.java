package dev.handover.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.ProjectFiles;
import dev.handover.event.HaEvent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The pages for operators name every event and fault, and no message that does not exist. */
class OperationsPageTest {
    private static final Path ROOT = ProjectFiles.ROOT;

    @Test
    void shouldNameEveryEvent() throws IOException {
        String page = ProjectFiles.page("operations/monitor.md");
        for (Class<?> event : HaEvent.class.getPermittedSubclasses()) {
            assertThat(page).contains("| `" + event.getSimpleName() + "` |");
        }
    }

    @Test
    void shouldKnowEveryFaultOfTheCoreByItsText() throws IOException {
        List<String> keys = keysOfThePage();
        String protocol = "ha-replication/log/src/main/java/dev/handover/replication/protocol/internal";
        String core = sources(protocol);
        // the texts of refusals at the start are returned by methods of a class of their own
        core += Files.readString(ROOT.resolve(protocol + "/StartRefusals.java"))
                .replaceAll("(return|[?:])\\s+\"(?=[A-Z])", "throw new Fault(\"");
        Matcher fault = Pattern.compile("throw new Fault\\(\\s*\"([^\"]*)\"(.{0,400})", Pattern.DOTALL)
                .matcher(core);
        int found = 0;
        while (fault.find()) {
            found++;
            String text = fault.group(1) + fault.group(2);
            assertThat(keys)
                    .as("the runbook has no row for the fault \"%s\"", fault.group(1))
                    .anySatisfy(key -> assertThat(text).contains(key));
        }
        assertThat(found).isGreaterThan(5);
    }

    @Test
    void shouldQuoteOnlyMessagesThatExist() throws IOException {
        String all = (sources("ha-replication") + sources("ha-netty") + sources("ha-core") + sources("ha-election"))
                .replaceAll("\"\\s*\\+\\s*\"", "");
        assertThat(keysOfThePage()).allSatisfy(key -> assertThat(all).contains(key));
    }

    @Test
    void shouldLeadFromEveryAlertToItsRemedy() throws IOException {
        String page = ProjectFiles.page("operations/runbook.md");
        List<String> alerts = Pattern.compile("- alert: (Handover\\w+)")
                .matcher(ProjectFiles.page("prometheus/handover-rules.yml"))
                .results()
                .map(alert -> "`" + alert.group(1) + "`")
                .toList();
        assertThat(alerts).isNotEmpty();
        assertThat(page.substring(0, page.indexOf("\n## "))).contains(alerts);
    }

    private static List<String> keysOfThePage() throws IOException {
        String page = ProjectFiles.page("operations/runbook.md");
        int start = page.indexOf("\n## Messages");
        String table = page.substring(start, page.indexOf("\n## ", start + 1));
        Matcher row = Pattern.compile("(?m)^\\| `([^|]*)` \\|").matcher(table);
        List<String> keys = new ArrayList<>();
        while (row.find()) {
            keys.addAll(List.of(row.group(1).split("`, `", -1)));
        }
        assertThat(keys).isNotEmpty();
        return keys;
    }

    private static String sources(String directory) throws IOException {
        StringBuilder all = new StringBuilder();
        for (Path file : ProjectFiles.sources(directory)) {
            all.append(Files.readString(file));
        }
        return all.toString();
    }
}
