package dev.handover.jmh.process;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads from {@code /proc} what a running process has used. */
public record ProcessStats(long pid) {
    /** JVM option that keeps compiler threads alive, so that {@link #compilerMillis} misses none. */
    public static final String KEEP_COMPILER_THREADS = "-XX:-UseDynamicNumberOfCompilerThreads";

    /** The resolution of processor times. It follows from USER_HZ, which is the same on every Linux. */
    public static final long TICK_MILLIS = 10;

    public static ProcessStats ofThisProcess() {
        return new ProcessStats(ProcessHandle.current().pid());
    }

    /** Returns the processor time of all threads, user and system. */
    public long processorMillis() throws IOException {
        return millis(Files.readString(file("stat")));
    }

    /** Returns the part of the processor time that the JIT compilers have used. */
    public long compilerMillis() throws IOException {
        long sum = 0;
        try (DirectoryStream<Path> threads = Files.newDirectoryStream(file("task"))) {
            for (Path thread : threads) {
                try {
                    String stat = Files.readString(thread.resolve("stat"));
                    sum += stat.contains(" CompilerThre") ? millis(stat) : 0;
                } catch (IOException e) {
                    if (Files.exists(thread)) { // otherwise it has just ended, which compiler threads do not
                        throw e;
                    }
                }
            }
        }
        return sum;
    }

    public long residentMiB() throws IOException {
        return field("status", "VmRSS:") / 1024;
    }

    public long threads() throws IOException {
        return field("status", "Threads:");
    }

    /** Returns the number of bytes that the process has caused to be written to disks. */
    public long writtenBytes() throws IOException {
        return field("io", "write_bytes:");
    }

    private static long millis(String stat) {
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
        return (Long.parseLong(fields[11]) + Long.parseLong(fields[12])) * TICK_MILLIS;
    }

    private long field(String file, String name) throws IOException {
        for (String line : Files.readAllLines(file(file))) {
            if (line.startsWith(name)) {
                return Long.parseLong(line.substring(name.length()).strip().split(" ")[0]);
            }
        }
        throw new IOException(file(file) + " has no line " + name + " The process has probably ended.");
    }

    private Path file(String name) {
        return Path.of("/proc", Long.toString(pid), name);
    }
}
