package dev.handover.election.zookeeper.internal;

import dev.handover.io.internal.FileSystemRules;
import dev.handover.io.internal.ProcessLock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The files in the data directory of a {@link DevelopmentZooKeeper}, which its process shares with the processes that
 * look for it.
 */
record DevelopmentFiles(Path directory) {
    private static final String ANNOUNCEMENT = "process.address";

    /** Address and process id of a server. */
    record Announcement(String address, long pid) {
        int port() {
            return Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
        }
    }

    static DevelopmentFiles of(Path directory) {
        return new DevelopmentFiles(directory.toAbsolutePath().normalize());
    }

    /** Returns the lock that the server's process holds while it runs; null if it is taken. */
    @Nullable
    ProcessLock tryServe() throws IOException {
        return ProcessLock.tryAcquire(directory, "process.lock");
    }

    /**
     * Returns the lock that a process holds while it looks for the server, and starts it if none runs; null if it is
     * taken.
     */
    @Nullable
    ProcessLock tryStart() throws IOException {
        return ProcessLock.tryAcquire(directory, "start.lock");
    }

    Path log() {
        return directory.resolve("zookeeper.log");
    }

    boolean isServed() throws IOException {
        if (Files.notExists(directory)) {
            return false;
        }
        try (ProcessLock free = tryServe()) {
            return free == null;
        }
    }

    /** Returns the last announcement; null if there is none. The process that made it may have ended. */
    @Nullable
    Announcement announced() throws IOException {
        try {
            String[] words =
                    Files.readString(directory.resolve(ANNOUNCEMENT)).strip().split(" ");
            return words.length == 2 && words[0].matches(".+:[0-9]{1,5}") && words[1].matches("[0-9]{1,18}")
                    ? new Announcement(words[0], Long.parseLong(words[1]))
                    : null;
        } catch (NoSuchFileException e) {
            return null;
        }
    }

    void announce(String address) throws IOException {
        String content = address + " " + ProcessHandle.current().pid() + "\n";
        Path written = Files.writeString(directory.resolve(ANNOUNCEMENT + ".new"), content);
        FileSystemRules.current().rename(written, directory.resolve(ANNOUNCEMENT));
    }

    /** Asks the server to end. */
    void withdraw() throws IOException {
        FileSystemRules.current().deleteIfExists(directory.resolve(ANNOUNCEMENT));
    }
}
