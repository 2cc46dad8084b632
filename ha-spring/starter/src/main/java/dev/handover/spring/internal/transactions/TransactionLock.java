package dev.handover.spring.internal.transactions;

import dev.handover.shared.SharedLock;
import java.util.ConcurrentModificationException;
import java.util.function.Supplier;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** A lock that ends with its transaction. */
record TransactionLock(Object key, SharedLock lock) implements TransactionSynchronization {
    static SharedLock hold(Object key, Supplier<SharedLock> acquire) {
        for (TransactionSynchronization each : TransactionSynchronizationManager.getSynchronizations()) {
            if (each instanceof TransactionLock held && held.key.equals(key)) {
                return held.lock;
            }
        }
        SharedLock lock = acquire.get();
        TransactionSynchronizationManager.registerSynchronization(new TransactionLock(key, lock));
        return lock;
    }

    @Override
    public void beforeCommit(boolean readOnly) {
        if (!lock.isValid()) {
            throw new ConcurrentModificationException("the transaction is rolled back, because " + lock
                    + " was lost, or the other instances do not confirm it. Repeat the transaction");
        }
    }

    @Override
    public void afterCompletion(int status) {
        lock.close();
    }
}
