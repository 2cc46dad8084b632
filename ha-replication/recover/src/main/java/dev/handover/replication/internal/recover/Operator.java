package dev.handover.replication.internal.recover;

import dev.handover.archive.ArchiveKeys;
import dev.handover.archive.ArchiveStore;
import dev.handover.archive.RestoreProgress;
import dev.handover.replication.transport.Transport;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** What a command needs of the tool that runs it. Called on the command's thread. */
public interface Operator {
    /** Shows a remark. */
    void say(String remark);

    /** Asks whether to go on with what was shown. */
    boolean confirms() throws IOException;

    /**
     * Returns a new transport that is not started.
     *
     * @param address at which other hosts must reach it; null if it only connects
     */
    Transport transport(@Nullable InetSocketAddress address) throws IOException;

    /** Opens the archive at this place. The caller closes it. */
    ArchiveStore archive(String place) throws IOException;

    /** Returns the keys of the archive. */
    ArchiveKeys keys() throws IOException;

    /** Returns what shows the progress of one restore from the archive. */
    Consumer<RestoreProgress> progress();
}
