package dev.handover.continuity.internal.risk;

import dev.handover.continuity.internal.audit.EvidenceScope;
import dev.handover.internal.Environment;
import dev.handover.logging.internal.Loggers;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;

/**
 * The host on which a node runs.
 *
 * @param name for people
 * @param id equal for all processes of one running kernel. Containers have host names of their own, but share the
 *     kernel's boot id
 */
public record Machine(String name, String id) {
    private static final Logger LOG = Loggers.of(Machine.class);
    private static final int ID_CHARACTERS = 16;

    /** Asks the operating system. The name is {@code fallback} if the system reports none. */
    public static Machine ofSystem(String fallback) {
        String name = kernel("hostname")
                .or(() -> Optional.ofNullable(System.getenv("COMPUTERNAME")))
                .or(() -> Optional.ofNullable(System.getenv("HOSTNAME")))
                .orElse(fallback);
        return new Machine(name, bootId().orElse(name));
    }

    /** Returns the id of the running kernel; empty if the system reports none, or the process is simulated. */
    public static String kernelId(Environment environment) {
        return environment == Environment.SYSTEM ? bootId().orElse("") : "";
    }

    private static Optional<String> bootId() {
        return kernel("random/boot_id").map(boot -> EvidenceScope.digest(boot).substring(0, ID_CHARACTERS));
    }

    /** Returns the host of {@code HOST:PORT}, without the brackets of an IPv6 address. */
    public static String hostOf(String address) {
        return address.substring(0, Math.max(0, address.lastIndexOf(':'))).replaceAll("[\\[\\]]", "");
    }

    private static Optional<String> kernel(String file) {
        try (BufferedReader in = Files.newBufferedReader(Path.of("/proc/sys/kernel", file))) {
            return Optional.ofNullable(in.readLine()).map(String::strip).filter(line -> !line.isEmpty());
        } catch (IOException e) {
            LOG.debug("this system does not report its {}: {}", file, e.toString());
            return Optional.empty();
        }
    }
}
