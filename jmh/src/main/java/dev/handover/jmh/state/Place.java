package dev.handover.jmh.state;

import dev.handover.jmh.process.Ports;
import java.nio.file.Path;
import java.util.List;

/**
 * The place of an instance in its deployment.
 *
 * @param self number of the instance, from 0
 * @param ports the port of each instance, and then that of the server
 * @param data the directory of this instance
 */
record Place(int self, List<Integer> ports, Path data) {
    /** The instances that vote, or are in sync. Further ones only call these, or stand by. */
    static final int MEMBERS = 3;

    int instances() {
        return ports.size() - 1;
    }

    /** Returns the number of in-sync replicas that a deployment of this size has. */
    static int copiesOf(int instances) {
        return Math.min(MEMBERS, instances);
    }

    int port() {
        return ports.get(self);
    }

    int serverPort() {
        return ports.get(instances());
    }

    String address(int instance) {
        return Ports.HOST + ":" + ports.get(instance);
    }
}
