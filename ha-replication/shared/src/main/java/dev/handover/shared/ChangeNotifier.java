package dev.handover.shared;

import dev.handover.Registration;
import dev.handover.internal.Environment;
import dev.handover.internal.ManagedThread;
import dev.handover.logging.internal.Loggers;
import dev.handover.shared.SharedContent.Entry;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** A thread that calls a listener with the entries of a map, and then with its changes. */
final class ChangeNotifier<V> implements Registration, MapListeners.Listener {
    private static final Logger LOG = Loggers.of(ChangeNotifier.class);

    private final SharedMachine machine;
    private final String map;
    private final BiFunction<String, Entry, V> decoder;
    private final Trie.Difference<V> listener;
    private final Runnable afterStep;
    private final ManagedThread thread;
    private volatile boolean changed = true;
    private volatile boolean ended;
    private volatile boolean closed;

    private Trie<Entry> seen = Trie.empty();
    /** For each key whose present value cannot be decoded, the entry that the listener has received last. */
    private final Map<String, Optional<Entry>> lastGood = new HashMap<>();

    private ChangeNotifier(
            SharedMachine machine,
            String map,
            BiFunction<String, Entry, V> decoder,
            Trie.Difference<V> listener,
            Runnable afterStep) {
        this.afterStep = afterStep;
        this.machine = machine;
        this.map = map;
        this.decoder = decoder;
        this.listener = listener;
        thread = machine.environment().newLoop("handover-" + map + "-changes", this::turn);
    }

    static <V> Registration start(
            SharedMachine machine, String map, BiFunction<String, Entry, V> decoder, Trie.Difference<V> listener) {
        return new ChangeNotifier<>(machine, map, decoder, listener, () -> {}).begin();
    }

    /** Leaves out the given entries, and runs {@code afterStep} whenever the listener has seen a whole state. */
    static Registration startFrom(
            Trie<Entry> seen, SharedMachine machine, String map, Trie.Difference<byte[]> listener, Runnable afterStep) {
        var watch = new ChangeNotifier<>(machine, map, (key, entry) -> entry.value(), listener, afterStep);
        watch.seen = seen;
        return watch.begin();
    }

    private Registration begin() {
        machine.mapListeners().add(map, this);
        thread.start();
        return this;
    }

    @Override
    public void changed() {
        if (!changed) {
            changed = true;
            thread.wake();
        }
    }

    @Override
    public void ended() {
        ended = true;
        thread.wake();
    }

    private long turn() {
        boolean last = ended; // read first, so that a change just before the end is still reported
        if (closed) {
            return ManagedThread.END;
        }
        if (!changed) {
            return last ? ManagedThread.END : Environment.FOREVER;
        }
        changed = false;
        Trie<Entry> before = seen;
        seen = machine.content().map(map);
        seen.differences(before, this::report);
        afterStep.run();
        return 0; // a listener that has waited may have consumed the next wake-up
    }

    private void report(String key, @Nullable Entry old, @Nullable Entry now) {
        if (closed || isSame(old, now)) {
            return;
        }
        Optional<Entry> good = lastGood.remove(key);
        Entry before = good == null ? old : good.orElse(null);
        V after;
        try {
            after = now == null ? null : decoder.apply(key, now);
        } catch (RuntimeException | Error e) {
            lastGood.put(key, Optional.ofNullable(before));
            LOG.error("a listener of map '{}' skips a value", map, e);
            return;
        }
        if (before != null || now != null) {
            call(key, before, after);
        }
    }

    private void call(String key, @Nullable Entry before, @Nullable V after) {
        try {
            listener.accept(key, before == null ? null : decoder.apply(key, before), after);
        } catch (RuntimeException | Error e) {
            machine.environment().callbackFailed(e);
            LOG.error("a listener of map '{}' has failed", map, e);
        }
        if (Thread.interrupted()) { // otherwise this thread could never wait again
            LOG.debug("a listener of map '{}' has interrupted its thread", map);
        }
    }

    /** After a snapshot was installed, all entries are other objects. */
    private static boolean isSame(@Nullable Entry one, @Nullable Entry other) {
        return one != null
                && other != null
                && one.version() == other.version()
                && Arrays.equals(one.value(), other.value());
    }

    /** Ends the thread. A call of the listener that is in progress may end later. */
    @Override
    public void close() {
        closed = true;
        machine.mapListeners().remove(map, this);
        thread.wake();
    }
}
