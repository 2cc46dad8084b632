package dev.handover.spring.internal.methods;

import dev.handover.Registration;
import dev.handover.internal.Timers;
import dev.handover.leadership.Leadership;
import dev.handover.leadership.LeadershipSource;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Notifies asynchronous work when the leadership in which it began ends. It listens to a source from the first such
 * work in an epoch until the epoch ends or the context closes.
 */
final class LeadershipTerms implements AutoCloseable {
    private static final long SHORT_CALL_MILLIS = 100;

    private record Key(LeadershipSource source, long epoch) {}

    private final Map<Key, Term> terms = new HashMap<>();
    private boolean closed;

    /**
     * Calls back once when that leadership is over or can no longer be confirmed. The callback runs on a thread of the
     * source or on this one.
     *
     * @return removes the callback; to be closed when the work has ended
     */
    Registration watch(LeadershipSource source, Leadership.Leading leading, Runnable ended) {
        Key key = new Key(source, leading.epoch());
        Term term = new Term(key);
        boolean begins;
        synchronized (terms) {
            if (closed) {
                throw new IllegalStateException("the application's context is closed: nothing can begin any more");
            }
            Term known = terms.putIfAbsent(key, term);
            begins = known == null;
            term = known == null ? term : known;
            term.waiting.add(ended);
        }
        if (begins) {
            term.begin();
        }
        Term joined = term;
        return () -> {
            synchronized (terms) {
                joined.waiting.remove(ended);
            }
        };
    }

    /**
     * Does the same as {@link #watch} for work that lasts, and listens only meanwhile. A listener has a thread, which
     * short runs and idle jobs should not need.
     */
    Registration watchIfLong(LeadershipSource source, Leadership.Leading leading, Runnable ended) {
        CompletableFuture<Boolean> isLong = new CompletableFuture<>();
        CompletableFuture<Registration> watching = Timers.SHARED
                .completeOnTimeout(isLong, true, SHORT_CALL_MILLIS, TimeUnit.MILLISECONDS)
                .thenApply(lasts -> {
                    if (!lasts) {
                        return () -> {};
                    }
                    Registration watched = watch(source, leading, ended);
                    return () -> {
                        watched.close();
                        endIfIdle(new Key(source, leading.epoch()));
                    };
                });
        return () -> {
            isLong.complete(false);
            watching.thenAccept(Registration::close);
        };
    }

    private void endIfIdle(Key key) {
        Term term;
        synchronized (terms) {
            term = terms.get(key);
            if (term == null || !term.waiting.isEmpty()) {
                return;
            }
            terms.remove(key);
        }
        term.end();
    }

    @Override
    public void close() {
        List<Term> open;
        synchronized (terms) {
            closed = true;
            open = List.copyOf(terms.values());
        }
        open.forEach(Term::end);
    }

    private final class Term {
        private final Key key;
        private final Set<Runnable> waiting = new HashSet<>();
        private @Nullable Registration registration;
        private boolean over;

        Term(Key key) {
            this.key = key;
        }

        void begin() {
            Registration listening = key.source.listen(now -> {
                if (!(now instanceof Leadership.Leading leading && leading.epoch() == key.epoch)) {
                    end();
                }
            });
            boolean late;
            synchronized (terms) {
                registration = listening;
                late = over;
            }
            if (late) {
                listening.close();
            }
        }

        void end() {
            List<Runnable> told;
            Registration listening;
            synchronized (terms) {
                over = true;
                terms.remove(key, this);
                told = List.copyOf(waiting);
                waiting.clear();
                listening = registration;
            }
            if (listening != null) {
                listening.close();
            }
            told.forEach(Runnable::run);
        }
    }
}
