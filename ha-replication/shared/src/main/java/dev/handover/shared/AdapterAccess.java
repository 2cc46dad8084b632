package dev.handover.shared;

import dev.handover.Registration;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.internal.HostedStateMachine;
import dev.handover.replication.typed.Codec;
import dev.handover.shared.SharedContent.Entry;
import dev.handover.shared.internal.adapters.RoomRefusals;
import dev.handover.shared.internal.adapters.SessionKeys;
import dev.handover.shared.internal.adapters.SharedAccess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Gives adapters the parts of a shared state that they need. */
final class AdapterAccess implements SharedAccess {
    private final SharedClient calls;
    private final SharedMachine machine;
    private final Updates updates;
    private final EarlySessions early;
    private final List<Runnable> afterClear;

    AdapterAccess(
            SharedClient calls,
            SharedMachine machine,
            Updates updates,
            EarlySessions early,
            List<Runnable> afterClear) {
        this.afterClear = afterClear;
        this.early = early;
        this.calls = calls;
        this.machine = machine;
        this.updates = updates;
    }

    @Override
    public ReplicatedLog log() {
        return calls.log();
    }

    @Override
    public Registration afterClear(Runnable task) {
        afterClear.add(task);
        return () -> afterClear.remove(task);
    }

    @Override
    public boolean awaitsRestart() {
        HostedStateMachine.Host host = machine.host();
        return host != null && host.awaitsRestart();
    }

    @Override
    public long roomBytes() {
        return calls.reserve().limitOf(machine.content());
    }

    @Override
    public long freeBytes() {
        SharedContent now = machine.content();
        return calls.reserve().limitOf(now) - now.bytes();
    }

    @Override
    public long bytesOf(String map) {
        return machine.content().bytesOf(map);
    }

    @Override
    public long bytesOf(SharedMap<String, ?> map) {
        return bytesOf(map.codec().name());
    }

    @Override
    public void reserveFor(String prefix) {
        calls.reserve().keepFor(prefix);
    }

    @Override
    public RoomRefusals refusals() {
        return machine.refusals();
    }

    @Override
    public List<String> cacheNames() {
        List<String> names = new ArrayList<>();
        machine.content().maps().forEach((name, table) -> {
            if (Caches.isCache(name)) {
                names.add(name.substring(Caches.PREFIX.length()));
            }
        });
        return names;
    }

    @Override
    public void awaitClearing(String cache) {
        new SharedMap<>(
                        calls,
                        machine,
                        updates,
                        MapCodec.of(Caches.PREFIX + cache, Codec.text(String::valueOf, text -> text)))
                .clear();
    }

    @Override
    public int sizeOfCache(String name) {
        return machine.content().map(Caches.PREFIX + name).size();
    }

    @Override
    public List<String> keysOutliving(SharedMap<String, ?> cache, Duration time) {
        long latest = Entry.due(log().timeMillis(), time.toMillis());
        List<String> keys = new ArrayList<>();
        machine.content().map(cache.codec().name()).forEach((key, entry) -> {
            if (entry.dueMillis() > latest) {
                keys.add(key);
            }
        });
        return keys;
    }

    @Override
    public <V> @Nullable V peek(SharedMap<String, V> map, String key) {
        MapCodec<String, V> codec = map.codec();
        String text = codec.text(key);
        return codec.decodeOrNull(text, updates.local(codec.name(), text));
    }

    @Override
    public SharedTransaction readingOwnCopy(SharedTransaction transaction) {
        transaction.readOwnCopy();
        return transaction;
    }

    @Override
    public Runnable follow(SharedMap<String, ?> map, Changes changes) {
        AtomicReference<Trie<Entry>> seen = new AtomicReference<>(Trie.empty());
        return () -> {
            Trie<Entry> now = machine.content().map(map.codec().name());
            now.differences(
                    Objects.requireNonNull(seen.get()),
                    (key, before, after) -> changes.changed(
                            key, after == null ? null : after.value(), after == null ? 0 : after.version()));
            seen.set(now);
        };
    }

    @Override
    public boolean isRecent() {
        return machine.wasReady() && calls.cacheAge().isRecent();
    }

    @Override
    public boolean isCurrent(SharedMap<String, ?> cache, String key) {
        return machine.wasReady()
                && calls.cacheAge()
                        .isCurrent(cache.codec().name(), cache.codec().text(key));
    }

    @Override
    public boolean awaitConfirmation() {
        return calls.cacheAge().awaitConfirmation();
    }

    @Override
    public CompletableFuture<Boolean> confirmation() {
        CompletableFuture<Boolean> answer = calls.cacheAge().confirmation();
        return answer.isDone()
                ? answer
                : answer.thenApplyAsync(confirmed -> confirmed, calls.async().threads());
    }

    @Override
    public void awaitOwnChanges() {
        calls.awaitOwnChanges();
    }

    /** Begins when this instance is in sync, so that the changes of an old log are left out. */
    @Override
    public Registration watchSessions(BiConsumer<byte @Nullable [], byte @Nullable []> listener, Runnable afterStep) {
        CompletableFuture<Registration> watching = new CompletableFuture<>();
        calls.whenReady(() -> {
            if (!watching.isDone()) {
                Trie<Entry> seen = early.withExpired(machine.content(), log().timeMillis());
                Registration started = ChangeNotifier.startFrom(
                        seen,
                        machine,
                        SessionKeys.SESSIONS,
                        (key, before, after) -> listener.accept(before, after),
                        afterStep);
                if (!watching.complete(started)) {
                    started.close();
                }
            }
        });
        return () -> {
            watching.complete(() -> {});
            watching.thenAccept(Registration::close);
        };
    }
}
