package dev.handover.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.ProjectFiles;
import dev.handover.Tier;
import dev.handover.archive.ArchiveKeys;
import dev.handover.continuity.EvidenceKey;
import dev.handover.harness.Program;
import dev.handover.netty.TlsOptions;
import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.storage.StorageOptions;
import dev.handover.replication.storage.internal.SegmentedLog;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A shell runs the manual's lines that prepare keys and files, and the product reads what they leave. */
@Timeout(120)
@Tag(Tier.SYSTEM)
class ManualShellLinesTest {
    private static final StorageOptions SMALL =
            StorageOptions.defaults().withSegmentBytes(1 << 20).withReserveBytes(0);

    @TempDir
    Path directory;

    @Test
    void shouldCreateAKeyForTheArchive() throws IOException {
        String key = shell(line("archive.md", "echo ")).succeed().strip();

        assertThat(ArchiveKeys.of(key).encrypts()).isTrue();
    }

    @Test
    void shouldCreateASigningKeyAndItsPublicPart() throws IOException {
        shell(line("prevention.md", "openssl genpkey ")).succeed();
        shell(line("prevention.md", "openssl pkey ")).succeed();

        assertThat(EvidenceKey.readPublic(directory.resolve("nodes.pem")))
                .containsExactly(EvidenceKey.read(directory.resolve("node.pem")).publicKey());
    }

    @Test
    void shouldCreateCertificatesAndRemoveThePasswordOfAKey() throws Exception {
        Files.createSymbolicLink(directory.resolve("examples"), ProjectFiles.ROOT.resolve("examples"));
        shell(line("security.md", "examples/kv-server/make-certificates ")).succeed();
        shell("openssl ec -in certs/a.key -aes128 -passout pass:secret -out old.key")
                .succeed();
        assertThatThrownBy(() -> tls("a", "old.key")).hasMessageContaining("openssl pkcs8");

        shell(line("security.md", "openssl pkcs8 ") + " -passin pass:secret").succeed();

        assertThat(tls("a", "new.key").context()).isNotNull();
        assertThat(tls("ha-admin", "certs/ha-admin.key").context()).isNotNull();
    }

    @Test
    void shouldListTheEntriesBeforeTheDamageOfALogThatWasSetAside() throws Exception {
        try (SegmentedLog log = openLog()) {
            log.saveState(new UUID(7, 7), 1);
            log.append(List.of(LogEntry.barrier(1, 1, 0), command(2, "green tea"), command(3, "black coffee")));
            log.force();
            log.saveState(new UUID(7, 7), 1);
        }
        Path segment = directory.resolve("log/0000000000000000.segment");
        String bytes = Files.readString(segment, StandardCharsets.ISO_8859_1);
        Files.writeString(segment, bytes.replace("black", "white"), StandardCharsets.ISO_8859_1);
        openLog().close();

        Program.Result result = shell("ha-admin() { \"$JAVA\" " + AdminMain.class.getName() + " \"$@\"; }\n"
                        + line("disks.md", "mkdir look "))
                .env("JAVA", Program.JAVA)
                .env("CLASSPATH", System.getProperty("java.class.path"))
                .run();

        assertThat(result.output()).contains("green tea", "is damaged: entry 3").doesNotContain("coffee");
        assertThat(result.exitCode()).isEqualTo(Admin.FAILED);
    }

    /** Returns the command of an operator's page that begins like this, from a block or from a sentence. */
    private static String line(String page, String begin) throws IOException {
        return Pattern.compile("(?m)(?:^ *|`)(" + Pattern.quote(begin) + "[^`\\n]*)")
                .matcher(ProjectFiles.page("operations/" + page))
                .results()
                .map(found -> found.group(1))
                .findFirst()
                .orElseThrow(() -> new AssertionError(page + " has no '" + begin + "'"));
    }

    private Program shell(String script) {
        return Program.bash(script).in(directory);
    }

    private TlsOptions tls(String name, String key) throws IOException {
        return TlsOptions.pem(
                directory.resolve("certs/" + name + ".crt"), directory.resolve(key), directory.resolve("certs/ca.crt"));
    }

    private SegmentedLog openLog() throws IOException {
        return SegmentedLog.open(directory, GroupId.of("g"), NodeId.of("a"), SMALL);
    }

    private static LogEntry command(long index, String text) {
        return new LogEntry(index, 1, index, LogEntry.Kind.COMMAND, 0, 0, 0, text.getBytes(StandardCharsets.UTF_8));
    }
}
