package dev.handover.jmh.elections;

import dev.handover.examples.harness.RunningJvm;
import java.io.IOException;

/** What happens to a leader. To the other instances, a pause looks like a silent host. */
enum Fault {
    STOP,
    KILL,
    PAUSE;

    void applyTo(RunningJvm instance) throws IOException, InterruptedException {
        switch (this) {
            case STOP -> instance.terminate();
            case KILL -> instance.kill();
            case PAUSE -> instance.signal("STOP");
        }
    }
}
