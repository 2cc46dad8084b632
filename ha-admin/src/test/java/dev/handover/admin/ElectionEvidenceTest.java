package dev.handover.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.continuity.EvidenceKey;
import dev.handover.evidence.internal.Checkpoint;
import dev.handover.evidence.internal.RecordFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.util.Base64;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The file of an election is an export: it is checked and shown like one. */
class ElectionEvidenceTest {
    @Test
    void shouldCheckAndShowTheFileOfAnElection(@TempDir Path directory) throws Exception {
        EvidenceKey key = EvidenceKey.of(
                KeyPairGenerator.getInstance("Ed25519").generateKeyPair().getPrivate());
        Path open = Files.writeString(
                directory.resolve("open.pem"),
                "-----BEGIN PUBLIC KEY-----\n"
                        + Base64.getEncoder().encodeToString(key.publicKey().getEncoded())
                        + "\n-----END PUBLIC KEY-----\n");
        RecordFile file = new RecordFile(directory.resolve("jobs%2Fbilling~a.jsonl"), key);
        file.append(Map.of("failure", "killed", "election", "/jobs/billing", "cluster", "/jobs/billing~a"));
        Checkpoint last =
                file.append(Map.of("failure", "hand-over", "election", "/jobs/billing", "cluster", "/jobs/billing~a"));
        String path = file.path().toString();

        Ran whole = Ran.command("", "evidence", "verify", path, "--checkpoint", last.toString(), "--key", "" + open);
        assertThat(whole.code()).as(whole.err()).isZero();
        Ran table = Ran.command("", "evidence", "export", path, "--csv");
        assertThat(table.code()).as(table.err()).isZero();
        assertThat(table.out().lines()).hasSize(3);
        assertThat(table.out()).contains("\"/jobs/billing\"");

        Files.writeString(file.path(), Files.readString(file.path()).replace("hand-over", "killed"));
        Ran changed = Ran.command("", "evidence", "verify", path);
        assertThat(changed.code()).isEqualTo(4);
        assertThat(changed.err()).contains("record 2 was changed");
        assertThat(Ran.command("", "evidence", "export", path, "--csv").err()).contains("record 2 was changed");
    }
}
