package dev.handover.examples.kv.system;

import dev.handover.Await;
import dev.handover.harness.Program;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * A small disk of its own for each node's directory, which can be filled up and, if it is more than memory, stand still: ext4 in a file where loop devices can be mounted, else
 * tmpfs. Needs root.
 */
final class NodeDisks implements AutoCloseable {
    /** Takes what is written only. Plenty, so that logs are written as on a large disk until it is filled up. */
    private static final long EXT4_BYTES = 2L << 30;

    private static final long TMPFS_BYTES = 160L << 20;

    /** What the file system itself may need for a large file, and what others may write while it is made. */
    private static final long UNCERTAIN_BYTES = 4 << 20;

    private static final String NO_SPACE = "No space left";
    private static final String FILLER = "filler";

    private final Path directory;
    private final List<String> nodes;
    private final List<Path> mounted = new ArrayList<>();
    private final List<Path> frozen = new ArrayList<>();
    private final Thread onExit = new Thread(this::remove, "unmount-disks");
    private boolean ext4;

    private NodeDisks(Path directory, List<String> nodes) {
        this.directory = directory;
        this.nodes = nodes;
    }

    /** Mounts the disks. If they are only memory, the reason is added to {@code why}. */
    static NodeDisks mount(Path directory, List<String> nodes, List<String> why) throws IOException {
        NodeDisks disks = new NodeDisks(directory, nodes);
        Runtime.getRuntime().addShutdownHook(disks.onExit);
        try {
            String refused = disks.mountAll(true);
            disks.ext4 = refused == null;
            if (refused != null) {
                why.add("no ext4 on loop devices, so disks do not stand still: " + refused);
                refused = disks.mountAll(false);
            }
            if (refused != null) {
                throw new IOException("cannot mount a disk, which needs root: " + refused);
            }
            return disks;
        } catch (IOException | RuntimeException | AssertionError e) {
            disks.close();
            throw e;
        }
    }

    private String mountAll(boolean asExt4) throws IOException {
        for (String node : nodes) {
            Path place = directory.resolve(node);
            Files.createDirectories(place);
            String refused = asExt4 ? mountExt4(node, place) : mountTmpfs(place);
            if (refused != null) {
                remove();
                return refused;
            }
            mounted.add(place);
        }
        return null;
    }

    private String mountExt4(String node, Path place) throws IOException {
        Path image = directory.resolve(node + ".disk");
        try (RandomAccessFile file = new RandomAccessFile(image.toFile(), "rw")) {
            file.setLength(EXT4_BYTES);
        }
        String refused = refusal("mkfs.ext4", "-q", "-F", "-m", "0", image.toString());
        return refused != null ? refused : refusal("mount", "-o", "loop", image.toString(), place.toString());
    }

    private static String mountTmpfs(Path place) {
        return refusal("mount", "-t", "tmpfs", "-o", "size=" + TMPFS_BYTES, "tmpfs", place.toString());
    }

    String kind() {
        return ext4 ? "ext4 on loop devices" : "tmpfs";
    }

    boolean canFreeze() {
        return ext4;
    }

    /** Takes all room but for so much, though others write meanwhile; if they take more than expected, the disk is full for a moment. */
    void fill(String node, long leftBytes) throws IOException {
        Path place = directory.resolve(node);
        Path filler = place.resolve(FILLER);
        String refused;
        long margin = UNCERTAIN_BYTES;
        while ((refused = allocate(filler, usable(place) - leftBytes - margin)) != null) {
            if (!refused.contains(NO_SPACE)) {
                throw new IOException(refused);
            }
            // Another file, such as a new journal, grew by more than the margin, and could do so each time.
            // The loop ends at the latest when the margin is the whole disk, because then nothing is allocated.
            free(node);
            margin *= 2;
        }
        byte[] block = new byte[16 << 10];
        try (OutputStream out = Files.newOutputStream(filler, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            while (usable(place) > leftBytes) {
                out.write(block);
            }
        } catch (IOException e) {
            if (!String.valueOf(e.getMessage()).contains(NO_SPACE)) {
                throw e;
            }
        }
    }

    private static String allocate(Path file, long bytes) {
        return bytes <= 0 ? null : refusal("fallocate", "-l", Long.toString(bytes), file.toString());
    }

    static long usable(Path place) throws IOException {
        return Files.getFileStore(place).getUsableSpace();
    }

    /** Gives the room back. */
    void free(String node) throws IOException {
        Files.deleteIfExists(directory.resolve(node).resolve(FILLER));
    }

    /** Whoever writes or forces waits until {@link #thaw}. */
    void freeze(String node) throws IOException {
        Path place = directory.resolve(node);
        Program.of("fsfreeze", "-f", place.toString()).succeed();
        frozen.add(place);
    }

    void thaw(String node) throws IOException {
        Path place = directory.resolve(node);
        if (frozen.remove(place)) {
            Program.of("fsfreeze", "-u", place.toString()).succeed();
        }
    }

    /** Makes it an ordinary disk again. */
    void release(String node) throws IOException {
        thaw(node);
        free(node);
    }

    /** Unmounts everything; no process may use it any more. */
    @Override
    public void close() {
        Runtime.getRuntime().removeShutdownHook(onExit);
        remove();
    }

    private void remove() {
        for (Path place : List.copyOf(frozen)) {
            warn(refusal("fsfreeze", "-u", place.toString()));
        }
        frozen.clear();
        for (Path place : List.copyOf(mounted)) {
            try {
                Await.value(place + " is unmounted", () -> refusal("umount", place.toString()), Objects::isNull);
                mounted.remove(place);
            } catch (AssertionError e) {
                warn(e.toString());
            }
        }
    }

    /** Returns why the command has failed, or null. */
    private static String refusal(String... command) {
        Program program = Program.of(command).env("LC_ALL", "C"); // for NO_SPACE
        Program.Result result = program.run();
        return result.exitCode() == 0 ? null : program + ": " + result.output().strip();
    }

    private static void warn(String failure) {
        if (failure != null) {
            SystemTest.LOG.warn("not removed: {}", failure);
        }
    }
}
