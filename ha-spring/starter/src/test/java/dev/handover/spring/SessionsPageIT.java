package dev.handover.spring;

import dev.handover.ProjectFiles;
import dev.handover.Tier;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The controller of docs/guides/sessions-and-caches.md, in two processes. */
@Timeout(300)
@Tag(Tier.EXTENDED)
class SessionsPageIT {
    private static final String PAGE = "guides/sessions-and-caches.md";

    @Test
    void shouldContinueASessionOnAnotherInstance(@TempDir Path directory) throws Exception {
        String source = "package page;\n" + ProjectFiles.block(PAGE, "class Visits") + PageInstances.APPLICATION;
        Path classes = PageSource.compile(directory, "Application.java", source);
        Files.writeString(
                classes.resolve("application.properties"),
                PageSource.block("properties", "spring.application.name=orders"));

        try (PageInstances instances = new PageInstances(directory, "shared")) {
            instances.start(PageSource.application(directory), 8081);
            instances.start(PageSource.application(directory), 8082);

            instances.type(ProjectFiles.block(PAGE, "$ curl"));
        }
    }
}
