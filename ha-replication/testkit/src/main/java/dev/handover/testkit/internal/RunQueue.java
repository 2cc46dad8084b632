package dev.handover.testkit.internal;

import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The threads that will run, earliest first. It is a binary heap in which each thread knows its place. */
final class RunQueue {

    static final int ABSENT = -1;

    private @Nullable SimulatedThread[] heap = new SimulatedThread[64];
    private int size;
    private long lastOrder;

    /** Lets the thread run at this time, unless it is to run earlier already. */
    void notLaterThan(SimulatedThread thread, long nanos) {
        if (thread.place == ABSENT) {
            if (size == heap.length) {
                heap = Arrays.copyOf(heap, 2 * size);
            }
            thread.place = size++;
        } else if (thread.dueNanos <= nanos) {
            return;
        }
        thread.dueNanos = nanos;
        thread.order = ++lastOrder;
        rise(thread, thread.place);
    }

    /** Removes and returns the earliest thread; null if there is none. */
    @Nullable
    SimulatedThread poll() {
        if (size == 0) {
            return null;
        }
        SimulatedThread first = at(0);
        remove(first);
        return first;
    }

    void remove(SimulatedThread thread) {
        int place = thread.place;
        if (place == ABSENT) {
            return;
        }
        thread.place = ABSENT;
        SimulatedThread last = at(--size);
        heap[size] = null;
        if (last != thread) {
            sink(last, place);
            rise(last, last.place);
        }
    }

    private void rise(SimulatedThread thread, int from) {
        int place = from;
        while (place > 0 && isBefore(thread, at((place - 1) / 2))) {
            put(at((place - 1) / 2), place);
            place = (place - 1) / 2;
        }
        put(thread, place);
    }

    private void sink(SimulatedThread thread, int from) {
        int place = from;
        for (int child = 2 * place + 1; child < size; child = 2 * place + 1) {
            if (child + 1 < size && isBefore(at(child + 1), at(child))) {
                child++;
            }
            if (!isBefore(at(child), thread)) {
                break;
            }
            put(at(child), place);
            place = child;
        }
        put(thread, place);
    }

    private static boolean isBefore(SimulatedThread one, SimulatedThread other) {
        return one.dueNanos != other.dueNanos ? one.dueNanos < other.dueNanos : one.order < other.order;
    }

    private SimulatedThread at(int place) {
        return Objects.requireNonNull(heap[place]);
    }

    private void put(SimulatedThread thread, int place) {
        heap[place] = thread;
        thread.place = place;
    }
}
