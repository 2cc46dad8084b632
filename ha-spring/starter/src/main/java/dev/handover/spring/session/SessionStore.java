package dev.handover.spring.session;

import dev.handover.HandoverException;
import dev.handover.OverloadedException;
import dev.handover.internal.Environment;
import dev.handover.replication.Consistency;
import dev.handover.shared.SharedMap;
import dev.handover.shared.SharedState;
import dev.handover.shared.SharedTransaction;
import dev.handover.shared.internal.adapters.SessionKeys;
import dev.handover.spring.session.SessionClock.Access;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The sessions in two shared maps. Each write reads the present session, applies its change, and commits the result if
 * the session is still the same. It can therefore be repeated after a conflict, and after an unknown outcome.
 */
final class SessionStore {
    /** After this time, a write begins no further attempt. */
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    private static final long LONGEST_PAUSE_MILLIS = 64;
    private static final int MAX_SEARCHES = 100;

    private enum Outcome {
        DONE,
        NO_SESSION,
        CONFLICT
    }

    private final Environment environment;
    private final SharedState shared;
    private final SessionClock clock;
    private final SharedMap<String, StoredSession> sessions;
    private final PrincipalIndex index;
    private final SessionBudget budget;

    SessionStore(Environment environment, SharedState shared, SessionClock clock, SessionBudget budget) {
        this.environment = environment;
        this.shared = shared;
        this.clock = clock;
        sessions = shared.map(SessionKeys.SESSIONS, StoredSession.CODEC);
        index = new PrincipalIndex(shared, SessionKeys.PRINCIPALS, sessions);
        this.budget = budget;
    }

    @Nullable
    StoredSession find(String id) {
        return sessions.get(SessionKeys.of(id));
    }

    /** Returns the principal's sessions. It misses none that exists during the whole call, even if its id changes. */
    List<StoredSession> findAll(String principal) {
        Map<String, StoredSession> found = new HashMap<>();
        Set<String> seen = new HashSet<>();
        for (int search = 0; search < MAX_SEARCHES; search++) {
            SortedSet<String> keys = index.keysOf(principal);
            Map<String, StoredSession> later = sessions.view(Consistency.LOCAL);
            boolean complete = true;
            for (String key : keys) {
                if (seen.add(key)) {
                    StoredSession session = later.get(key);
                    if (session == null) {
                        complete = false; // it has expired, or has got another id since the index was read
                    } else if (principal.equals(session.principal())) {
                        found.put(key, session);
                    }
                }
            }
            if (complete) {
                return keys.stream().map(found::get).filter(Objects::nonNull).toList();
            }
        }
        throw new OverloadedException(
                "sessions of a principal have ended during each of " + MAX_SEARCHES + " searches; try again");
    }

    /** Stores the change, and returns true; or returns false, because the session was deleted or has expired. */
    boolean save(SessionChange change) {
        return write(true, transaction -> {
            StoredSession present =
                    transaction.get(sessions, SessionKeys.of(change.own().id()));
            if (present == null && change.changesId()) { // otherwise an earlier attempt has changed it
                present = transaction.get(sessions, SessionKeys.of(change.base().id()));
            }
            // After a double click, the first login has taken the old id away. The second is as valid.
            if (present == null && !change.isNew() && !(change.changesId() && change.logsIn())) {
                return Outcome.NO_SESSION;
            }
            return commit(transaction, present, change.applyTo(present == null ? change.own() : present, clock));
        });
    }

    /** Stores the access, unless the session has ended, or another instance has stored one of about the same time. */
    void touch(String id, Access access) {
        write(false, transaction -> {
            StoredSession present = transaction.get(sessions, SessionKeys.of(id));
            return present == null || !clock.isDue(access, present)
                    ? Outcome.DONE
                    : commit(
                            transaction,
                            present,
                            SessionChange.of(present, access).applyTo(present, clock));
        });
    }

    /** Returns the session as it was; null if there was none. */
    @Nullable
    StoredSession delete(String id) {
        AtomicReference<@Nullable StoredSession> last = new AtomicReference<>();
        write(false, transaction -> {
            StoredSession present = transaction.get(sessions, SessionKeys.of(id));
            if (present == null) {
                return Outcome.DONE;
            }
            last.set(present);
            return commit(transaction, present, null);
        });
        return last.get();
    }

    private Outcome commit(
            SharedTransaction transaction, @Nullable StoredSession before, @Nullable StoredSession wanted) {
        long remaining = wanted == null ? 0 : wanted.remainingMillis(clock.logMillis());
        StoredSession after = remaining > 0 ? wanted : null;
        if (before != null && (after == null || !after.id().equals(before.id()))) {
            transaction.remove(sessions, SessionKeys.of(before.id()));
        }
        if (after != null) {
            long more = after.bytes() - (before == null ? 0 : before.bytes());
            if (more > 0 && after.bytes() > budget.bytes()) { // ending the others would not help
                throw new IllegalArgumentException(tooLarge(after, "handover.sessions.max-size"));
            } else if (more > 0) {
                budget.makeRoom(more, SessionKeys.of((before == null ? after : before).id()));
            }
            transaction.put(sessions, SessionKeys.of(after.id()), after, Duration.ofMillis(remaining));
        }
        index.replace(transaction, before, after);
        try {
            return transaction.commit() ? Outcome.DONE : Outcome.CONFLICT;
        } catch (IllegalArgumentException e) {
            throw after == null
                    ? e
                    : new IllegalArgumentException(
                            tooLarge(after, "handover.max-command-size") + ": " + e.getMessage(), e);
        }
    }

    private static String tooLarge(StoredSession session, String setting) {
        String largest = session.attributes().entrySet().stream()
                .max(Comparator.comparingInt(attribute -> attribute.getValue().length))
                .map(attribute -> "'" + attribute.getKey() + "' with " + attribute.getValue().length + " bytes")
                .orElse("none");
        return "an HTTP session was not stored, because it is too large. Its largest attribute is " + largest
                + ". Keep less in the session, or raise " + setting + " on all instances";
    }

    /**
     * Repeats the attempt after conflicts, and while the outcome of an earlier one is unknown.
     *
     * @param alwaysCommits whether an attempt is only done by a commit. The first one then saves a round trip by
     *     reading this instance's copy, which the request has usually just confirmed
     */
    private boolean write(boolean alwaysCommits, Function<SharedTransaction, Outcome> attempt) {
        long begunNanos = environment.nanoTime();
        HandoverException unknown = null;
        for (int attempts = 1; ; attempts++) {
            try {
                boolean isOptimistic = alwaysCommits && attempts == 1;
                SharedTransaction transaction = shared.transaction();
                Outcome outcome =
                        attempt.apply(isOptimistic ? shared.internals().readingOwnCopy(transaction) : transaction);
                if (outcome == Outcome.DONE || (outcome == Outcome.NO_SESSION && !isOptimistic)) {
                    return outcome == Outcome.DONE;
                }
            } catch (HandoverException e) {
                if (e.retry() == HandoverException.Retry.MAY_APPLY_TWICE) {
                    unknown = e;
                } else if (unknown == null) {
                    throw e instanceof OverloadedException ? refusal(e) : e;
                } else if (e.retry() == HandoverException.Retry.NEVER) {
                    unknown.addSuppressed(e);
                    throw unknown;
                }
            }
            if (environment.nanoTime() - begunNanos > TIMEOUT.toNanos() || !pause(attempts)) {
                throw unknown != null
                        ? unknown
                        : new OverloadedException("an HTTP session was not stored, because other requests have changed"
                                + " it during each of " + attempts + " attempts. Send fewer requests that change it");
            }
        }
    }

    /** Waits for a random time that grows with the attempts. Returns false if the thread is interrupted. */
    private boolean pause(int attempts) {
        long longest = Math.min((long) attempts * attempts, LONGEST_PAUSE_MILLIS);
        try {
            environment.sleep(environment.random().nextLong(TimeUnit.MILLISECONDS.toNanos(longest)));
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private static OverloadedException refusal(HandoverException cause) {
        OverloadedException refusal = new OverloadedException("an HTTP session was not stored: " + cause.getMessage()
                + ". Stored sessions are kept; with a shorter server.servlet.session.timeout they take less room");
        refusal.initCause(cause);
        return refusal;
    }
}
