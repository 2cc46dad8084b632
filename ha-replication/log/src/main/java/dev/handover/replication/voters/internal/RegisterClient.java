package dev.handover.replication.voters.internal;

import dev.handover.NodeId;
import dev.handover.Registration;
import dev.handover.internal.Environment;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.register.internal.InDoubtException;
import dev.handover.replication.register.internal.Proposer;
import dev.handover.replication.register.internal.Proposer.Ended;
import dev.handover.replication.register.internal.Proposer.Listed;
import dev.handover.replication.register.internal.Proposer.Stored;
import dev.handover.replication.register.internal.Proposer.Unknown;
import dev.handover.replication.register.internal.Register;
import dev.handover.replication.register.internal.RegisterChange;
import dev.handover.replication.register.internal.RegisterMessage;
import dev.handover.replication.register.internal.RegisterMessage.Changed;
import dev.handover.replication.register.internal.Registers;
import dev.handover.replication.register.internal.TurnThread;
import dev.handover.replication.register.internal.VoterList;
import dev.handover.replication.register.internal.VotingNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Runs the proposer of a node, and watches registers. Futures complete and listeners are called on its thread. */
final class RegisterClient extends TurnThread implements Registers {
    private static final Logger LOG = Loggers.of(RegisterClient.class);
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long BUSY_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** A change was made by a leader, which must learn of its success before its followers do. */
    private static final long NEWS_NANOS = TimeUnit.MILLISECONDS.toNanos(30);

    private final BiConsumer<NodeId, RegisterMessage> send;
    private final Proposer proposer;
    private final Map<Long, Consumer<Ended<?>>> waiting = new HashMap<>();
    private final Map<String, List<Watch>> watches = new HashMap<>();
    /** Registers that were changed, and when to read them. */
    private final Map<String, Long> news = new HashMap<>();

    private BiConsumer<@Nullable VoterList, Long> turned = (list, now) -> {};

    /** One listener, which is told of each ballot once. */
    private static final class Watch {
        final Consumer<Register> listener;
        int version = Integer.MIN_VALUE;

        Watch(Consumer<Register> listener) {
            this.listener = listener;
        }
    }

    RegisterClient(Environment environment, NodeId self, BiConsumer<NodeId, RegisterMessage> send) {
        super(environment, "handover-" + self + "-registers");
        this.send = send;
        proposer = new Proposer(environment.randomUuid(), TIMEOUT_NANOS, bound -> environment
                .random()
                .nextLong(bound));
        proposer.connected(self);
    }

    /**
     * Sets what is called after each turn with the voters that decide, if any has told, and the time. Before
     * {@link #start}.
     */
    void afterTurns(BiConsumer<@Nullable VoterList, Long> listener) {
        turned = listener;
    }

    /** Notes a new or a lost connection. Both share a lambda, so that a failover does not have to link one. */
    void connectionChanged(NodeId peer, boolean isConnected) {
        run(() -> {
            long now = environment.nanoTime();
            if (isConnected) {
                proposer.connected(peer);
                for (String name : watches.keySet()) { // changes may have been missed
                    news.putIfAbsent(name, now + NEWS_NANOS);
                }
            } else {
                proposer.disconnected(peer, now);
            }
        });
    }

    void received(NodeId from, RegisterMessage message) {
        receive(() -> {
            long now = environment.nanoTime();
            if (message instanceof Changed changed) {
                for (String name : changed.names()) {
                    if (watches.containsKey(name)) {
                        news.putIfAbsent(name, now + NEWS_NANOS);
                    }
                }
            } else {
                proposer.received(from, message, now);
            }
        });
    }

    @Override
    public <T> CompletableFuture<T> change(String name, RegisterChange<T> change) {
        CompletableFuture<T> future = environment.newFuture();
        submit(future, () -> proposer.change(name, change, environment.nanoTime()), end -> {
            @SuppressWarnings("unchecked") // the operation's own result
            Stored<T> stored = (Stored<T>) end;
            future.complete(stored.result());
        });
        return future;
    }

    @Override
    public CompletableFuture<Register> read(String name) {
        CompletableFuture<Register> future = environment.newFuture();
        submit(
                future,
                () -> proposer.read(name, environment.nanoTime()),
                end -> future.complete(((Stored<?>) end).register()));
        return future;
    }

    @Override
    public CompletableFuture<SortedSet<String>> names(String prefix) {
        CompletableFuture<SortedSet<String>> future = environment.newFuture();
        submit(
                future,
                () -> proposer.names(prefix, environment.nanoTime()),
                end -> future.complete(((Listed<?>) end).names()));
        return future;
    }

    private void submit(
            CompletableFuture<?> future, java.util.function.LongSupplier begin, Consumer<Ended<?>> success) {
        run(() -> waiting.put(begin.getAsLong(), end -> {
            if (end instanceof Unknown<?> unknown) {
                future.completeExceptionally(new InDoubtException(unknown.cause()));
            } else {
                success.accept(end);
            }
        }));
        if (isClosed()) {
            future.completeExceptionally(new IOException("the store is closed"));
        }
    }

    @Override
    public Registration watch(String name, Consumer<Register> listener) {
        Watch watch = new Watch(listener);
        run(() -> {
            watches.computeIfAbsent(name, key -> new ArrayList<>()).add(watch);
            news.put(name, environment.nanoTime());
        });
        return () -> run(() -> {
            List<Watch> all = watches.getOrDefault(name, new ArrayList<>());
            all.remove(watch);
            if (all.isEmpty()) {
                watches.remove(name);
            }
        });
    }

    @Override
    protected long timeoutNanos() {
        long now = environment.nanoTime();
        long waitNanos = Math.min(IDLE_NANOS, proposer.nanosUntilDue(now));
        for (long due : news.values()) {
            waitNanos = Math.min(waitNanos, due - now);
        }
        return Math.max(BUSY_NANOS, waitNanos);
    }

    @Override
    protected void endTurn() {
        long now = environment.nanoTime();
        readNews(now);
        proposer.tick(now);
        Proposer.Turn turn = proposer.turn();
        for (VotingNode.Send one : turn.sends()) {
            send.accept(one.to(), one.message());
        }
        turned.accept(proposer.list(), now);
        for (Ended<?> end : turn.ended()) {
            Consumer<Ended<?>> waiter = waiting.remove(end.number());
            if (waiter != null) {
                guarded(() -> waiter.accept(end));
            }
        }
    }

    private void readNews(long now) {
        for (Map.Entry<String, Long> due : List.copyOf(news.entrySet())) {
            if (now - due.getValue() >= 0) {
                String name = due.getKey();
                news.remove(name);
                if (watches.containsKey(name)) {
                    waiting.put(proposer.read(name, now), end -> seen(name, end));
                }
            }
        }
    }

    private void seen(String name, Ended<?> end) {
        if (end instanceof Stored<?> stored) {
            Register register = stored.register();
            for (Watch watch : List.copyOf(watches.getOrDefault(name, List.of()))) {
                if (register.version() > watch.version) {
                    watch.version = register.version();
                    guarded(() -> watch.listener.accept(register));
                }
            }
        } else {
            news.putIfAbsent(name, environment.nanoTime() + IDLE_NANOS);
        }
    }

    private static void guarded(Runnable call) {
        try {
            call.run();
        } catch (RuntimeException | Error e) {
            LOG.error("a listener of the configuration store has failed", e);
        }
    }

    @Override
    protected void failed(Throwable e) {
        LOG.error("the client of the voters has a defect; please report this", e);
    }

    @Override
    protected void ended() {
        waiting.values().forEach(waiter -> guarded(() -> waiter.accept(new Unknown<>(0, true, "the store is closed"))));
        waiting.clear();
    }
}
