package dev.handover.replication.storage.internal;

import dev.handover.io.internal.FileSystemRules;
import dev.handover.logging.internal.Loggers;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Recognises a copy of a log that was made while its replica was running, or after it was killed. While a log is open,
 * the file {@code place} in it names the log's own files as the file system knows them. It is deleted at an orderly
 * end, after which the directory may be copied and moved.
 *
 * <pre>
 * boot=7                      start of the replica that wrote this
 * identity=2637829            inode of the file
 * created=1766395704119       when the file was created, in ms; the copy of a file is younger
 * state=2637837
 * </pre>
 *
 * A volume that was rolled back as a whole keeps all this. The file is neither synced nor verified: without it, or on a
 * file system that does not number its files, nothing is recognised here. Nothing here fails.
 */
final class LogPlace {
    static final String FILE = "place";

    private static final Logger LOG = Loggers.of(LogPlace.class);
    /**
     * Tolerance for the time of creation. On a file system that does not keep it, the JDK returns that of the last
     * change.
     */
    private static final long SAME_MILLIS = 2000;

    /** Identifies a log by what the file system knows about its files. */
    private record Place(long boot, long identity, long created, long state) {
        static @Nullable Place of(Path log, long boot) {
            try {
                Path identity = log.resolve(LogIdentity.FILE);
                return new Place(
                        boot,
                        (Long) Files.getAttribute(identity, "unix:ino"),
                        Files.readAttributes(identity, BasicFileAttributes.class)
                                .creationTime()
                                .toMillis(),
                        (Long) Files.getAttribute(log.resolve(StateFile.FILE), "unix:ino"));
            } catch (IOException | UnsupportedOperationException | IllegalArgumentException e) {
                LOG.debug("{} has no inodes that can be read", log, e);
                return null;
            }
        }

        static @Nullable Place read(Path log) {
            try {
                String text = Files.readString(log.resolve(FILE), StandardCharsets.US_ASCII);
                long[] values = text.lines()
                        .mapToLong(line -> Long.parseLong(line.substring(line.indexOf('=') + 1)))
                        .toArray();
                // A power loss can cut the last number short.
                return values.length < 4 || !text.endsWith("\n")
                        ? null
                        : new Place(values[0], values[1], values[2], values[3]);
            } catch (NoSuchFileException e) {
                return null;
            } catch (IOException | RuntimeException e) { // torn by a crash
                LOG.debug("{} says nothing", log.resolve(FILE), e);
                return null;
            }
        }

        void write(Path log) {
            String text =
                    "boot=" + boot + "\nidentity=" + identity + "\ncreated=" + created + "\nstate=" + state + "\n";
            try {
                Files.writeString(log.resolve(FILE), text, StandardCharsets.US_ASCII);
            } catch (IOException e) {
                LOG.debug("{} was not written", log.resolve(FILE), e);
            }
        }

        boolean isSameAs(Place other) {
            return identity == other.identity
                    && state == other.state
                    && Math.abs(created - other.created) <= SAME_MILLIS;
        }
    }

    private final Path log;
    private final @Nullable Place own;
    private volatile boolean copied;

    private LogPlace(Path log, @Nullable Place own, boolean copied) {
        this.log = log;
        this.own = own;
        this.copied = copied;
    }

    /**
     * Checks whether a log that was just opened is a copy, and marks it as open.
     *
     * @param boot number of this start
     */
    static LogPlace open(Path log, long boot) {
        Place before = Place.read(log);
        Place now = Place.of(log, boot);
        boolean copied = before != null
                && now != null
                // With another number, an older release, which does not write the file, has started since.
                && before.boot == boot - 1
                && !before.isSameAs(now)
                && numbersFiles(log);
        if (copied && before != null) {
            // The values of before stay, so that the copy is recognised again at the next start.
            new Place(boot, before.identity, before.created, before.state).write(log);
        } else if (now != null) {
            now.write(log);
        }
        return new LogPlace(log, now, copied);
    }

    /**
     * Returns whether a damaged log was copied while it was open. Files that are copied one after the other do not fit
     * together, and the disk is not the cause.
     */
    static boolean isCopy(Path log) {
        Place before = Place.read(log);
        if (before == null || !numbersFiles(log)) {
            return false;
        }
        Place now = Place.of(log, before.boot);
        return now == null
                ? isAnother(log.resolve(LogIdentity.FILE), before.identity)
                        || isAnother(log.resolve(StateFile.FILE), before.state)
                : !before.isSameAs(now);
    }

    /** Returns whether the file exists and has another inode. */
    private static boolean isAnother(Path file, long inode) {
        try {
            return (Long) Files.getAttribute(file, "unix:ino") != inode;
        } catch (IOException | UnsupportedOperationException | IllegalArgumentException e) {
            LOG.debug("{} has no inode that can be read", file, e);
            return false;
        }
    }

    /** Returns whether a file keeps its inode number when the file system is mounted again. */
    private static boolean numbersFiles(Path log) {
        try {
            String type = Files.getFileStore(log).type();
            return !type.startsWith("fuse") && !type.startsWith("9p");
        } catch (IOException e) {
            return false;
        }
    }

    /** Returns why the log may lack what its replica had acknowledged; normally empty. */
    Optional<String> finding() {
        return copied
                ? Optional.of(log + " is a copy that was made while its node was running, or after the node was killed")
                : Optional.empty();
    }

    /** Accepts the copy as the log from now on. Any thread. */
    void accept() {
        if (copied && own != null) {
            copied = false;
            own.write(log);
        }
    }

    /**
     * Removes the mark, because nothing more is written. If another directory was put in place of this one, it stays
     * marked.
     */
    void endInOrder() {
        if (!copied && own != null) {
            Place now = Place.of(log, own.boot);
            if (now != null && now.isSameAs(own)) {
                remove(log);
            }
        }
    }

    /** Removes the mark, so that a copy in this place counts as the log itself. */
    static void remove(Path log) {
        try {
            FileSystemRules.current().deleteIfExists(log.resolve(FILE));
        } catch (IOException e) {
            LOG.debug("{} stays", log.resolve(FILE), e);
        }
    }
}
