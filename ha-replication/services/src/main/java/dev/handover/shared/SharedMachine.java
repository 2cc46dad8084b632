package dev.handover.shared;

import dev.handover.CommandRejectedException;
import dev.handover.replication.Command;
import dev.handover.replication.StateMachine;
import dev.handover.replication.StateSnapshot;
import dev.handover.shared.Content.Claim;
import dev.handover.shared.Content.Entry;
import dev.handover.shared.Content.LockState;
import dev.handover.shared.Content.Moment;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** Applies requests. The state can be read on any thread. */
final class SharedMachine implements StateMachine {
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private volatile Content content = Content.EMPTY;
    /** What the application uses on the log with which this was joined last. Guarded by this. */
    @Nullable
    Object front;

    /** Returns the newest state of this replica. */
    Content content() {
        return content;
    }

    /** Calls the listener after each change, on the node's own thread, so it must return at once. */
    void listen(Runnable listener) {
        listeners.add(listener);
    }

    void unlisten(Runnable listener) {
        listeners.remove(listener);
    }

    private void become(Content next) {
        if (next != content) {
            content = next;
            listeners.forEach(Runnable::run);
        }
    }

    @Override
    public byte[] apply(Command command) {
        Content now = content;
        Request request = Request.of(command.payload());
        if (request instanceof Request.Set set) {
            long millis = command.timestampMillis();
            return apply(now.expired(set.map(), set.key(), millis), set, command.index(), millis);
        } else if (request instanceof Request.Add add) {
            long value = now.counter(add.counter());
            if (add.delta() > 0 ? value > Long.MAX_VALUE - add.delta() : value < Long.MIN_VALUE - add.delta()) {
                throw new CommandRejectedException("counter '" + add.counter() + "' is " + value + ", to which "
                        + add.delta() + " cannot be added: the result would not fit into 64 bits");
            }
            become(now.withCounter(add.counter(), value + add.delta()));
            return Answers.number(value + add.delta());
        } else if (request instanceof Request.Reset reset) {
            become(now.withCounter(reset.counter(), reset.value()));
            return Answers.number(now.counter(reset.counter()));
        } else if (request instanceof Request.Room room) {
            become(now.withRoom(room.node(), room.bytes()));
            return Answers.number(0);
        } else if (request instanceof Request.Expire expire) {
            Content next = now;
            for (Request.Key key : expire.keys()) {
                next = next.expired(key.map(), key.key(), command.timestampMillis());
            }
            become(next);
            return Answers.number(next == now ? 0 : 1);
        }
        if (request instanceof Request.Use use) {
            become(now.used(use, command.timestampMillis()));
            return Answers.limits(content.limits(), use.limits());
        }
        return Answers.number(applyToLocks(now, request, command));
    }

    /** Sets or removes an entry, which is not in {@code now} if it had expired. */
    private byte[] apply(Content now, Request.Set set, long index, long millis) {
        Entry before = now.map(set.map()).get(set.key());
        boolean fits =
                switch (set.condition()) {
                    case NONE -> true;
                    case ABSENT -> before == null;
                    case VERSION -> before != null && before.version() == set.version();
                };
        if (!fits) {
            become(now);
            return Answers.conflict(before);
        }
        byte[] value = set.value();
        if (value != null) {
            long more =
                    Content.size(set.key(), value) - Content.size(set.key(), before == null ? null : before.value());
            long limit = now.limit();
            if (more > 0 && now.bytes() + more > limit) {
                become(now);
                return Answers.full(limit);
            }
        }
        if (value != null || before != null) {
            Entry entry = value == null ? null : new Entry(value, index, due(set, before, millis));
            become(now.with(set.map(), set.key(), entry));
        } else {
            become(now);
        }
        return Answers.stored(before != null);
    }

    private static long due(Request.Set set, @Nullable Entry before, long millis) {
        if (set.condition() == Request.Condition.VERSION && before != null) {
            return before.dueMillis();
        }
        return set.liveMillis() <= 0 || set.liveMillis() > Trie.Timed.NEVER - millis
                ? Trie.Timed.NEVER
                : millis + set.liveMillis();
    }

    /** Returns the token of the lock after a request for one; otherwise 0. */
    private long applyToLocks(Content now, Request request, Command command) {
        Moment moment = Moment.of(command);
        if (request instanceof Request.Lock lock) {
            Claim claim = new Claim(lock.process(), lock.request());
            become(now.claim(lock.name(), claim, lock.node(), lock.queued(), moment));
            LockState state = content.locks().get(lock.name());
            return state != null && state.holder().equals(claim) ? state.token() : 0;
        } else if (request instanceof Request.Unlock unlock) {
            become(now.release(unlock.name(), new Claim(unlock.process(), unlock.request()), moment));
        } else if (request instanceof Request.Alive alive) {
            become(now.alive(alive.process(), command.index()));
        } else if (request instanceof Request.Gone gone) {
            become(now.gone(gone.process(), gone.seen(), moment));
        }
        return 0;
    }

    @Override
    public void onLeader(long epoch) {
        listeners.forEach(Runnable::run); // the leader has more to do
    }

    @Override
    public StateSnapshot snapshot() {
        Content frozen = content;
        return (StateSnapshot.Handle) out -> ContentCodec.write(frozen, out);
    }

    @Override
    public void restore(InputStream in) throws IOException {
        become(ContentCodec.read(new DataInputStream(new BufferedInputStream(in))));
    }
}
