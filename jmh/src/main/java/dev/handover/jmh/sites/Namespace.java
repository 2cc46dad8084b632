package dev.handover.jmh.sites;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The network namespace of one site. Frames for the other sites leave it through a device file, so that a program can
 * delay them: not every kernel has {@code netem}. The namespace has no name, and ends with its process.
 */
final class Namespace {
    private Namespace() {}

    /** Returns the command that runs a program in a new namespace, whose frames are read and written at the device. */
    static List<String> around(List<String> program, Place place, Path device) {
        StringBuilder script = new StringBuilder(
                """
                set -e
                mount -t sysfs sysfs /sys
                ip link set lo up
                ip link add name wan address %s type veth peer name cable
                ip link add link cable name tap txqueuelen 20000 type macvtap mode passthru
                mknod "$0" c $(cat /sys/class/macvtap/*/dev | tr : ' ')
                ip address add %s/24 dev wan
                for name in wan cable tap; do ip link set $name up; done
                ip route replace 10.77.0.0/24 dev wan congctl cubic # as most distributions have it
                """
                        .formatted(place.hardwareAddress(), place.host()));
        for (Place other : Place.values()) { // as behind a router, a cut link then gives no error
            script.append("ip neighbour add %s lladdr %s dev wan\n".formatted(other.host(), other.hardwareAddress()));
        }
        List<String> command = new ArrayList<>(
                List.of("unshare", "--net", "--mount", "sh", "-c", script + "exec \"$@\"", device.toString()));
        command.addAll(program);
        return command;
    }

    /** Confines all threads of a process to a range of processors. */
    static void pin(long pid, int firstCpu, int lastCpu) throws IOException, InterruptedException {
        Process process = new ProcessBuilder("taskset", "-apc", firstCpu + "-" + lastCpu, Long.toString(pid))
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        String errors = new String(process.getErrorStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0 && !errors.contains("No such process")) { // a thread that has just ended
            throw new IOException("taskset failed: " + errors);
        }
    }
}
