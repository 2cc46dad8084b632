package dev.handover.replication.storage.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Notices that the files which a log has open are no longer where the next start would look for them: the directory was
 * deleted, renamed or replaced, or its volume was unmounted. What is written and synced then is lost when the process
 * ends, although the system reports no error. Each check looks up two names. Used by one thread at a time.
 */
final class LogPresence {
    /** A file as it was found under its name. If the file system provides no key, only the name counts. */
    private record Known(Path path, @Nullable Object key) {
        static Known of(Path path) throws IOException {
            return new Known(path, attributes(path).fileKey());
        }

        Optional<String> problem() {
            try {
                Object now = attributes(path).fileKey();
                return key == null || key.equals(now) ? Optional.empty() : Optional.of(path + " is another file now");
            } catch (NoSuchFileException | NotDirectoryException e) {
                return Optional.of(path + " does not exist any more");
            } catch (IOException e) {
                return Optional.empty(); // says nothing about the file; if the disk is the cause, the next write fails
            }
        }

        private static BasicFileAttributes attributes(Path path) throws IOException {
            return Files.readAttributes(path, BasicFileAttributes.class, new LinkOption[0]);
        }
    }

    private final Path directory;
    private final Known state;
    private final List<Known> others;
    private @Nullable Known segment;
    private int turn;

    /**
     * Remembers the files of a log that was just opened.
     *
     * @param directory directory of the group, as the caller has named it
     */
    LogPresence(Path directory) throws IOException {
        this.directory = directory.toAbsolutePath();
        Path log = this.directory.resolve("log");
        state = Known.of(log.resolve(StateFile.FILE));
        others = List.of(
                Known.of(this.directory.resolve(DirectoryLock.FILE)), new Known(log.resolve(LogIdentity.FILE), null));
    }

    /**
     * Returns why the log would not be found again; normally empty. Each call checks the state file and, in turn, one
     * of the other files.
     */
    Optional<String> problem(Segment current) {
        return state.problem().or(() -> {
            turn = (turn + 1) % (others.size() + 1);
            return turn < others.size() ? others.get(turn).problem() : ofSegment(current);
        });
    }

    private Optional<String> ofSegment(Segment current) {
        Path path = directory.resolve("log").resolve(current.path().getFileName());
        Known known = segment;
        if (known == null || !known.path().equals(path)) {
            try {
                segment = Known.of(path);
                return Optional.empty();
            } catch (IOException e) {
                known = new Known(path, null);
            }
        }
        return known.problem();
    }
}
