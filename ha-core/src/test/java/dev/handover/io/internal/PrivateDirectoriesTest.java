package dev.handover.io.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Tier;
import dev.handover.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag(Tier.EXTENDED)
class PrivateDirectoriesTest {
    @TempDir
    Path directory;

    public static void main(String[] arguments) {
        PrivateDirectories.close(Path.of(arguments[0]));
    }

    @Test
    void shouldWarnOnlyOfADirectoryThatStaysOpenAlthoughChmodSucceeds() throws IOException {
        Path logs = Files.setAttribute(Files.createDirectory(directory.resolve("logs")), "unix:mode", 0755);
        Path library = directory.resolve("fixed-modes.so");
        Program.of("gcc", "-shared", "-x", "c", "-o", library.toString(), "-")
                .input("int chmod(const char *path, unsigned mode) { return 0; }")
                .succeed();
        Program closing = Program.java(PrivateDirectoriesTest.class).with(logs.toString());

        assertThat(closing.env("LD_PRELOAD", library.toString()).succeed())
                .contains("may read " + logs, "ignores changes of permissions");
        assertThat(closing.withoutEnv("LD_PRELOAD").succeed()).doesNotContain("may read");
    }
}
