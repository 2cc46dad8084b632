package dev.handover.spring.internal.transactions;

import dev.handover.shared.SharedLock;
import dev.handover.shared.internal.adapters.DatabaseTransactions;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/** Finds the Spring transaction of the calling thread. It is also loaded without spring-tx, and then finds none. */
public final class SpringTransactions implements DatabaseTransactions {
    private static final boolean PRESENT = ClassUtils.isPresent(
            "org.springframework.transaction.support.TransactionSynchronizationManager",
            SpringTransactions.class.getClassLoader());

    private static boolean isActive() {
        return PRESENT
                && TransactionSynchronizationManager.isActualTransactionActive()
                && TransactionSynchronizationManager.isSynchronizationActive();
    }

    private static boolean canWrite() {
        return isActive() && !TransactionSynchronizationManager.isCurrentTransactionReadOnly();
    }

    @Override
    public void onChange() {
        if (canWrite()) {
            TransactionWarning.register(false);
        }
    }

    @Override
    public void onRelease() {
        if (canWrite()) {
            TransactionWarning.register(true);
        }
    }

    @Override
    public @Nullable SharedLock hold(Object key, Supplier<SharedLock> acquire) {
        return isActive() ? TransactionLock.hold(key, acquire) : null;
    }
}
