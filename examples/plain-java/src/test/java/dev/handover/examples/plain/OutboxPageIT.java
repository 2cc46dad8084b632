package dev.handover.examples.plain;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.ProjectFiles;
import dev.handover.Tier;
import dev.handover.harness.Program;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The program of docs/guides/outbox.md does what the page says. */
@Timeout(300)
@Tag(Tier.EXTENDED)
class OutboxPageIT {
    private static final Pattern CODE = Pattern.compile("```java\\n(.*?public class (\\w+) .*?)```", Pattern.DOTALL);
    private static final Pattern MAIL = Pattern.compile("^mail (\\d+): (.*)", Pattern.MULTILINE);
    private static final String CLASS_PATH = System.getProperty("java.class.path");

    @TempDir
    Path directory;

    @Test
    void shouldDeliverEachMailOnceInTwoRuns() throws Exception {
        compile();

        List<MatchResult> mails = new ArrayList<>(runShop());
        assertThat(mails).hasSize(2);
        mails.addAll(runShop());

        assertThat(mails)
                .extracting(mail -> mail.group(2))
                .containsExactly(
                        "Anna, your order has number 1",
                        "Ben, your order has number 2",
                        "Anna, your order has number 3",
                        "Ben, your order has number 4");
        assertThat(mails.stream().map(mail -> Long.valueOf(mail.group(1))))
                .isSorted()
                .doesNotHaveDuplicates();
    }

    private void compile() throws Exception {
        List<String> arguments = new ArrayList<>(
                List.of("-proc:none", "-encoding", "UTF-8", "-d", directory.toString(), "-classpath", CLASS_PATH));
        Matcher code = CODE.matcher(ProjectFiles.page("guides/outbox.md"));
        while (code.find()) {
            arguments.add(Files.writeString(directory.resolve(code.group(2) + ".java"), code.group(1))
                    .toString());
        }
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.toArray(String[]::new)))
                .isZero();
    }

    private List<MatchResult> runShop() {
        String output = Program.java("-classpath", directory + File.pathSeparator + CLASS_PATH, "Shop")
                .in(directory)
                .limit(Duration.ofMinutes(2))
                .succeed();
        return MAIL.matcher(output).results().toList();
    }
}
