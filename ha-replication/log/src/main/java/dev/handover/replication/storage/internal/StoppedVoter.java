package dev.handover.replication.storage.internal;

import dev.handover.NodeId;
import dev.handover.io.internal.ProcessLock;
import dev.handover.replication.register.internal.VoterState;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The directory {@code _voter} of a voter that does not run, locked until {@link #close}. Internal, for {@code ha-admin
 * recover} and the start of a node. Not thread-safe. Besides the {@link VoterFile}, the directory can have:
 *
 * <pre>
 * replaced-N  files of stores that a recovery has replaced. They never vote again, and nothing deletes them
 * recovered   the id of the store that the last recovery has founded
 * </pre>
 */
public final class StoppedVoter implements Closeable {
    /** Holds what was restored from the archive until it takes the place of a log. No group can have this name. */
    public static final String STAGING = "_recovering";

    private static final String REPLACED = "replaced-";
    private static final String RECOVERED = "recovered";
    private static final Pattern ID = Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

    private final Path dataDirectory;
    private final Path directory;
    private final NodeId node;
    private final ProcessLock lock;

    private StoppedVoter(Path dataDirectory, Path directory, NodeId node, ProcessLock lock) {
        this.dataDirectory = dataDirectory;
        this.directory = directory;
        this.node = node;
        this.lock = lock;
    }

    /** Locks the voter's directory in a data directory, and creates it if it is missing. Null if the voter runs. */
    public static @Nullable StoppedVoter tryLock(Path dataDirectory, NodeId node) throws IOException {
        Path directory = LogDirectory.create(Disk.REAL, VoterFile.directoryIn(dataDirectory));
        ProcessLock lock = ProcessLock.tryAcquire(directory, VoterFile.LOCK);
        return lock == null ? null : new StoppedVoter(dataDirectory, directory, node, lock);
    }

    /** Returns the id of the store that the last recovery has founded with this data directory; null if none has. */
    public static @Nullable UUID recovered(Path dataDirectory) throws IOException {
        Path file = VoterFile.directoryIn(dataDirectory).resolve(RECOVERED);
        String text = Files.exists(file)
                ? Files.readString(file, StandardCharsets.ISO_8859_1).strip()
                : "";
        return ID.matcher(text).matches() ? UUID.fromString(text) : null;
    }

    /** Returns whether a recovery has begun to change this data directory. It may have ended, too. */
    public static boolean hasTracesOfRecovery(Path dataDirectory) {
        return Files.exists(VoterFile.directoryIn(dataDirectory).resolve(REPLACED + 1))
                || Files.exists(dataDirectory.resolve(STAGING));
    }

    /** Returns the content of the voter's file; null if there is none, or it is damaged. */
    public @Nullable VoterState state() throws IOException {
        long newest = VoterFile.newest(directory);
        return newest == 0 ? null : VoterFile.read(Disk.REAL, directory.resolve(VoterFile.name(newest)), node);
    }

    /** Returns the content of the last replaced file that has belonged to a store; null if there is none. */
    public @Nullable VoterState replacedState() throws IOException {
        for (int n = replacedFiles(); n > 0; n--) {
            VoterState state = VoterFile.read(Disk.REAL, directory.resolve(REPLACED + n), node);
            if (state != null && state.newest() != null) {
                return state;
            }
        }
        return null;
    }

    private int replacedFiles() {
        int count = 0;
        while (Files.exists(directory.resolve(REPLACED + (count + 1)))) {
            count++;
        }
        return count;
    }

    /**
     * Renames the voter's file to {@code replaced-N}, durably. The node is then a voter that has lost its file (V11).
     */
    public void retire() throws IOException {
        OldPeersFile.writeEmpty(dataDirectory);
        for (long number : VoterFile.numbers(directory)) { // the oldest first, so that it never becomes the newest
            Disk.REAL.rename(
                    directory.resolve(VoterFile.name(number)), directory.resolve(REPLACED + (replacedFiles() + 1)));
            Disk.REAL.forceDirectory(directory);
        }
    }

    /** Writes the file of a voter of a store that a recovery founds. Durable on return, and atomic in a crash. */
    public void found(VoterState state) throws IOException {
        retire();
        Path made = directory.resolve(RECOVERED + ".tmp");
        try (Disk.WritableFile file = Disk.REAL.open(made)) {
            String id = Objects.requireNonNull(state.newest(), "list").store() + "\n";
            Disk.writeFully(file, ByteBuffer.wrap(id.getBytes(StandardCharsets.US_ASCII)), 0);
            file.force();
        }
        Disk.REAL.rename(made, directory.resolve(RECOVERED));
        VoterFile.create(directory, node, lock, state);
    }

    @Override
    public void close() throws IOException {
        lock.close();
    }
}
