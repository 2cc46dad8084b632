package dev.handover.netty;

import dev.handover.logging.internal.Loggers;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.DatagramChannel;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;

/**
 * Occupies the lowest free file descriptors for a moment, so that what is opened meanwhile gets a higher descriptor
 * than what is opened afterwards. Linux closes the descriptors of a killed process from the highest to the lowest. A
 * listening socket with a higher descriptor than the connections is therefore closed before the peers see their
 * connections end, and their new connections are refused at once. With a lower one, it would still accept these
 * connections and reset them a moment later. Only speed depends on this.
 */
final class LowDescriptors implements Closeable {
    private static final Logger LOG = Loggers.of("dev.handover.netty.NettyTransport");

    private final List<DatagramChannel> sockets = new ArrayList<>();

    LowDescriptors(int count) {
        try {
            for (int i = 0; i < count; i++) {
                sockets.add(DatagramChannel.open());
            }
        } catch (IOException e) {
            LOG.debug("Got {} of {} descriptors, which will do", sockets.size(), count, e);
        }
    }

    @Override
    public void close() throws IOException {
        for (DatagramChannel socket : sockets) {
            socket.close();
        }
    }
}
