package dev.handover.jmh.turns;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/** Describes the machine and the JDK of a run. */
final class Machine {
    private Machine() {}

    static String describe(Path data) throws IOException {
        OperatingSystemMXBean system = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
        Path cpus = Path.of("/proc/cpuinfo");
        List<String> lines = Files.exists(cpus) ? Files.readAllLines(cpus) : List.of();
        String processor = lines.stream()
                .filter(line -> line.startsWith("model name"))
                .map(line -> line.substring(line.indexOf(':') + 1).strip())
                .findFirst()
                .orElse(system.getArch());
        return String.format(
                Locale.ROOT,
                "All processes share one machine: %d cores (%s), %.0f GiB, data on %s, %s %s, %s %s.",
                system.getAvailableProcessors(),
                processor,
                system.getTotalMemorySize() / (double) (1 << 30),
                Files.getFileStore(data).type(),
                system.getName(),
                system.getVersion(),
                System.getProperty("java.vm.name"),
                Runtime.version());
    }
}
