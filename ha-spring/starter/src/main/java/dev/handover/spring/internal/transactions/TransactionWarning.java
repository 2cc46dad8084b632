package dev.handover.spring.internal.transactions;

import dev.handover.logging.internal.Loggers;
import dev.handover.shared.SharedState;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Warns, once for each place in the application's code, of a commit after the release of a lock, or of a rollback
 * after a change of shared state. Waiting for the outcome leaves out the calls that are made after the commit, while
 * Spring still reports a transaction. A transaction keeps only one of several equal records.
 */
record TransactionWarning(String place, boolean isRelease) implements TransactionSynchronization {
    private static final Logger LOG = Loggers.of(SharedState.class);
    private static final Set<TransactionWarning> LOGGED = ConcurrentHashMap.newKeySet();
    private static final Pattern LIBRARIES = Pattern.compile("(java|kotlin|org\\.springframework\\.integration"
            + "|dev\\.handover\\.(shared|spring\\.internal\\.transactions))\\.");

    static void register(boolean isRelease) {
        String place = StackWalker.getInstance()
                .walk(frames -> frames.filter(frame ->
                                !LIBRARIES.matcher(frame.getClassName()).lookingAt())
                        .findFirst())
                .map(Object::toString)
                .orElse("Spring Integration");
        TransactionSynchronizationManager.registerSynchronization(new TransactionWarning(place, isRelease));
    }

    @Override
    public void afterCommit() {
        if (isRelease && LOGGED.add(this)) {
            LOG.warn(
                    "{} released a lock before its transaction committed. The next holder can read the old rows, and"
                            + " overwrite the update. Use SharedState.lockForTransaction, or take the lock outside"
                            + " the transaction. This is logged once for each place",
                    place);
        }
    }

    @Override
    public void afterCompletion(int status) {
        if (!isRelease && status != STATUS_COMMITTED && LOGGED.add(this)) {
            LOG.warn(
                    "{} wrote to shared state in a transaction that did not commit. The write stays, because shared"
                            + " state cannot roll back. Write after the commit, as in a @TransactionalEventListener,"
                            + " or keep the value in the database. This is logged once for each place",
                    place);
        }
    }
}
