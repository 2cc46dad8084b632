package dev.handover.continuity.internal.profile;

import dev.handover.continuity.internal.risk.HeapUse;
import dev.handover.continuity.internal.risk.Machine;
import dev.handover.continuity.internal.support.ProfileHost;
import dev.handover.coordination.MemberAttributes;
import dev.handover.internal.Environment;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The facts about the JVM and its host that go into a profile. A simulated process gets neutral ones, because it shares
 * the JVM with others, and a seed must give the same run on every machine. Any thread.
 */
final class Platform {
    private final boolean isReal;

    private Platform(Environment environment) {
        isReal = environment == Environment.SYSTEM;
    }

    static Platform of(Environment environment) {
        return environment.shared(Platform.class, Platform::new);
    }

    long pid() {
        return isReal ? ProcessHandle.current().pid() : 0;
    }

    long maxHeapBytes() {
        return isReal ? Runtime.getRuntime().maxMemory() : Long.MAX_VALUE;
    }

    /** Creates a meter for one thread at a time. Its result is empty if the use of the heap is not known. */
    Supplier<Optional<HeapUse>> newHeapMeter() {
        return isReal ? new HeapMeter()::measure : Optional::empty;
    }

    /** Finds the host without asking a name server. The attribute {@code host} takes precedence. */
    Machine machine(ProfileHost.Setup setup) {
        String given = setup.attributes().get(MemberAttributes.HOST);
        if (given != null) {
            return new Machine(given, given);
        }
        String host = Machine.hostOf(setup.address());
        return isReal ? Machine.ofSystem(host) : new Machine(host, host);
    }
}
