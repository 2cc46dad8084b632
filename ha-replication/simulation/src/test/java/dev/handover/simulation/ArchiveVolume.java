package dev.handover.simulation;

import dev.handover.archive.ArchiveKeys;
import dev.handover.archive.ArchiveSettings;
import dev.handover.archive.ArchiveStore;
import dev.handover.archive.internal.store.FileArchiveStore;
import dev.handover.io.internal.FileSystemRules;
import dev.handover.testkit.internal.SimulatedProcess;
import dev.handover.testkit.internal.files.SimulatedDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;

/** The volume of another machine on which all nodes archive. */
final class ArchiveVolume {

    private static final String DIRECTORY = "/backup";
    private static final String HIDDEN = "/unmounted";

    final SimulatedDisk disk = new SimulatedDisk();
    final ArchiveKeys keys;

    private final Duration interval;
    private final Path root;

    ArchiveVolume(World world) {
        keys = world.random.nextInt(4) == 0
                ? ArchiveKeys.of("key:" + Base64.getEncoder().encodeToString(new byte[32]))
                : ArchiveKeys.none();
        interval = Duration.ofMillis(Plan.pick(world.random, List.of(200, 1000, 1000)));
        root = world.simulator.newProcess("volume", 1).mount(disk);
        try {
            Files.createDirectory(root.resolve(DIRECTORY));
            FileSystemRules.current().syncDirectory(root);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    ArchiveStore open(SimulatedProcess process) throws IOException {
        return FileArchiveStore.open(process.mount(disk).resolve(DIRECTORY));
    }

    ArchiveSettings settings(SimulatedProcess process) {
        try {
            return ArchiveSettings.of(open(process)).withKeys(keys).withInterval(interval);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Lets the directory vanish, or appear again. */
    void mounted(boolean mounted) {
        try {
            Files.move(root.resolve(mounted ? HIDDEN : DIRECTORY), root.resolve(mounted ? DIRECTORY : HIDDEN));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
