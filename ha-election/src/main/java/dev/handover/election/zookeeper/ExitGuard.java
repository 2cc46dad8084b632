package dev.handover.election.zookeeper;

import dev.handover.logging.internal.Loggers;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.apache.zookeeper.util.ServiceUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Replaces ZooKeeper's calls of {@code System.exit}. ZooKeeper has one hook for them per JVM; the thread group in which
 * a server's threads were created shows which server wanted to exit. The guard is never removed: if it were removed
 * while the last thread of a server still runs, that thread could end the application.
 */
final class ExitGuard {
    private static final Logger LOG = Loggers.of(ExitGuard.class);
    private static final Map<ThreadGroup, Consumer<String>> SERVERS = new ConcurrentHashMap<>();

    private ExitGuard() {}

    static void watch(ThreadGroup group, Consumer<String> onExit) {
        SERVERS.put(group, onExit);
        ServiceUtils.setSystemExitProcedure(ExitGuard::exitRequested);
    }

    static void forget(ThreadGroup group) {
        SERVERS.remove(group);
    }

    private static void exitRequested(int code) {
        String reason = "ZooKeeper wanted to end the JVM with exit code " + code + " in thread "
                + Thread.currentThread().getName();
        Consumer<String> onExit = owner(Thread.currentThread().getThreadGroup());
        if (onExit == null) {
            LOG.error("{}; that is disabled because a ZooKeeper server is, or was, embedded in this JVM", reason);
        } else {
            onExit.accept(reason);
        }
    }

    private static @Nullable Consumer<String> owner(@Nullable ThreadGroup group) {
        for (ThreadGroup candidate = group; candidate != null; candidate = candidate.getParent()) {
            Consumer<String> onExit = SERVERS.get(candidate);
            if (onExit != null) {
                return onExit;
            }
        }
        return null;
    }
}
