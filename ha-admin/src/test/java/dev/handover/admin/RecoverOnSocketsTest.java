package dev.handover.admin;

import dev.handover.Tier;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The recoveries with real sockets and files, ZooKeeper and H2. */
@Tag(Tier.SYSTEM)
@Tag(Tier.EXTENDED)
class RecoverOnSocketsTest extends RecoveryContract {
    @TempDir
    Path directory;

    @Override
    Path directory() {
        return directory;
    }

    @Test
    void shouldMeetOverTls() throws Exception {
        try (AdminCluster hosts = started(Kind.VOTERS, false)) {
            hosts.stop();
            TestNodes.makeCertificates(directory, "ha-admin").succeed();
            List<String> command = command("recover");
            command.addAll(List.of(
                    "--rolled-back",
                    "--lost=c",
                    "--tls-certificate=" + directory.resolve("ha-admin.crt"),
                    "--tls-key=" + directory.resolve("ha-admin.key"),
                    "--tls-trust=" + directory.resolve("ca.crt")));
            assertDone(typeOnEach(List.of("a", "b"), command));
            hosts.start("b", "a");
            hosts.count(2);
        }
    }
}
