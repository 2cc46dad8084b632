package dev.handover.io.internal;

import java.io.File;
import java.lang.management.ManagementFactory;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Counts the file descriptors of this process, which files and connections share. Servers ask this class before they
 * keep a connection, so that many clients cannot take the descriptors that the log needs. The reserve is a quarter of
 * the process's limit, but at most {@value #MAX_RESERVED}. May be used by any thread.
 */
public final class OpenFiles {
    private static final int MAX_RESERVED = 256;
    private static final long COUNTED_FOR_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final OpenFiles OF_PROCESS = new OpenFiles(ProcFiles.exist() ? new ProcFiles() : new Process());

    /** Provides the numbers. */
    interface Source {
        /** Returns how many descriptors the process may have open; {@link Long#MAX_VALUE} if that is unknown. */
        long limit();

        /**
         * Returns how many descriptors are open. The result is {@link #limit} if they cannot be counted because none is
         * left, and 0 if the system does not report them.
         */
        long open();
    }

    private final Source source;
    /** Number of further connections that may be kept before the descriptors are counted again. */
    private long left;

    private long countedNanos = System.nanoTime() - COUNTED_FOR_NANOS;

    OpenFiles(Source source) {
        this.source = source;
    }

    /**
     * Loads what is needed to count the descriptors. Once they are used up, the JDK can no longer open its library.
     * Servers and logs call this method when they start.
     */
    public static void prepare() {
        OF_PROCESS.takeConnection();
    }

    /**
     * Returns whether one more connection may be kept; false while only the reserve for files is left. The method is
     * cheap, because it counts the descriptors at most every 100 ms unless few are left.
     */
    public static boolean hasRoomForConnection() {
        return OF_PROCESS.takeConnection();
    }

    /** Returns whether the process has as many descriptors open as it may. */
    static boolean areUsedUp() {
        return OF_PROCESS.source.open() >= OF_PROCESS.source.limit();
    }

    /** Returns the end of a message about missing descriptors: the limit, and how to raise it. */
    public static String remedy() {
        long limit = OF_PROCESS.source.limit();
        return (limit == Long.MAX_VALUE ? "" : " (this process may have " + limit + " open)")
                + "; look for what keeps files or connections open, or raise the limit (ulimit -n, LimitNOFILE of systemd)";
    }

    synchronized boolean takeConnection() {
        long now = System.nanoTime();
        boolean old = now - countedNanos >= COUNTED_FOR_NANOS;
        if (old || left == 1) { // with one left, each call counts; with none left, only after 100 ms
            countedNanos = now;
            long limit = source.limit();
            long room = limit == Long.MAX_VALUE ? limit : limit - reserve(limit) - source.open();
            left = room <= 0 ? 0 : Math.max(1, room / 2); // files are opened meanwhile, too
        } else if (left > 1) {
            left--;
        }
        return left > 0;
    }

    private static long reserve(long limit) {
        return Math.min(MAX_RESERVED, limit / 4);
    }

    /** The numbers of this process, as the JDK reports them. */
    private static final class Process implements Source {
        private static final com.sun.management.@Nullable UnixOperatingSystemMXBean SYSTEM = system();

        private static com.sun.management.@Nullable UnixOperatingSystemMXBean system() {
            try {
                return ManagementFactory.getOperatingSystemMXBean()
                                instanceof com.sun.management.UnixOperatingSystemMXBean unix
                        ? unix
                        : null;
            } catch (LinkageError e) { // a runtime without the module jdk.management
                return null;
            }
        }

        @Override
        public long limit() {
            long limit = SYSTEM == null ? -1 : SYSTEM.getMaxFileDescriptorCount();
            return limit <= 0 ? Long.MAX_VALUE : limit;
        }

        @Override
        public long open() {
            if (SYSTEM == null) {
                return 0;
            }
            try {
                long open = SYSTEM.getOpenFileDescriptorCount();
                return open < 0 ? uncounted() : open;
            } catch (InternalError e) {
                return uncounted();
            }
        }

        /**
         * Returns the number to assume when counting has failed. On Linux, the JDK lists a directory in {@code /proc},
         * which needs a descriptor. If that directory does not exist, the failure is no sign that they are used up.
         */
        private long uncounted() {
            return new File("/proc/self/fd").exists() ? limit() : 0; // exists() needs no descriptor
        }
    }
}
