package dev.handover.replication.internal.threads;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;

/** A queue in which the origins of tasks take turns, so that no origin waits for all of another. Not thread-safe. */
final class TaskTurns {
    private final Map<Object, Queue<Runnable>> byOrigin = new HashMap<>();
    private final Queue<Object> turns = new ArrayDeque<>();
    private int size;

    void add(Object origin, Runnable task) {
        Queue<Runnable> own = byOrigin.computeIfAbsent(origin, any -> new ArrayDeque<>(1));
        if (own.isEmpty()) {
            turns.add(origin);
        }
        own.add(task);
        size++;
    }

    Runnable remove() {
        Object origin = turns.remove();
        Queue<Runnable> own = Objects.requireNonNull(byOrigin.get(origin));
        if (own.size() == 1) {
            byOrigin.remove(origin);
        } else {
            turns.add(origin);
        }
        size--;
        return own.remove();
    }

    boolean has(Object origin) {
        return byOrigin.containsKey(origin);
    }

    boolean isEmpty() {
        return size == 0;
    }

    int size() {
        return size;
    }
}
