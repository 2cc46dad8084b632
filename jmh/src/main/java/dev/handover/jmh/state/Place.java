package dev.handover.jmh.state;

import dev.handover.jmh.process.Ports;
import java.nio.file.Path;
import java.util.List;

/**
 * The place of an instance in its deployment.
 *
 * @param self number of the instance, from 0
 * @param ports the port of each instance; Redis listens on the first one
 * @param data the directory of this instance
 */
record Place(int self, List<Integer> ports, Path data) {
    static final int INSTANCES = 3;

    int port() {
        return ports.get(self);
    }

    String address(int instance) {
        return Ports.HOST + ":" + ports.get(instance);
    }
}
