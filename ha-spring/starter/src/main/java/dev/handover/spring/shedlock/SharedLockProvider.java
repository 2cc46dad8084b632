package dev.handover.spring.shedlock;

import dev.handover.HandoverException;
import dev.handover.logging.internal.Loggers;
import dev.handover.shared.SharedState;
import dev.handover.shared.internal.locks.JobLocks;
import java.util.Objects;
import java.util.Optional;
import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;
import org.slf4j.Logger;

/**
 * Keeps the locks of ShedLock 5.16, 6 and 7 in a shared state, so that {@code @SchedulerLock} needs no database. With
 * Spring Boot, it is a bean unless the application has another {@code LockProvider}.
 *
 * <ul>
 *   <li>A lock lasts until it is unlocked, at least for {@code lockAtLeastFor} and at most for {@code lockAtMostFor},
 *       also if its instance dies. The times count from the moment of the grant, and are measured like the {@linkplain
 *       dev.handover.shared.SharedMap#put(Object, Object, java.time.Duration) times to live} of a map, so the clocks of
 *       the instances need not agree.
 *   <li>If the group does not answer, locking throws a {@link LockException}. An extension is repeated until the lock
 *       would have expired, because ShedLock's keep-alive ends with the first exception.
 *   <li>The locks have a reserve, so they work while the shared state is full.
 *   <li>An unlock that fails is logged. The lock then ends when this instance tries the job again, or when it expires.
 *   <li>On a site that follows another one, and on a colour that is not live, all jobs count as locked.
 * </ul>
 *
 * <p>These locks are unrelated to those of {@link SharedState#lock} with the same names. Any thread may use a provider.
 *
 * <p>A locked job appears in the status and the metrics as the map {@code handover.jobs/NAME}.
 */
public final class SharedLockProvider implements ExtensibleLockProvider {
    private static final Logger LOG = Loggers.of(SharedLockProvider.class);

    private final JobLocks locks;

    /** Creates a provider. All providers of a shared state have the same lock for the same name. */
    public SharedLockProvider(SharedState shared) {
        locks = new JobLocks(Objects.requireNonNull(shared, "shared"));
    }

    @Override
    public Optional<SimpleLock> lock(LockConfiguration wanted) {
        try {
            return Optional.ofNullable(
                            locks.tryLock(wanted.getName(), wanted.getLockAtMostFor(), wanted.getLockAtLeastFor()))
                    .map(run -> new Held(wanted, run));
        } catch (HandoverException e) {
            throw new LockException(
                    "job '" + wanted.getName() + "' does not run this time, because it cannot be locked: "
                            + e.getMessage(),
                    e);
        }
    }

    private static final class Held extends AbstractSimpleLock {
        private final JobLocks.Run run;

        Held(LockConfiguration configuration, JobLocks.Run run) {
            super(configuration);
            this.run = run;
        }

        @Override
        protected void doUnlock() {
            run.release();
        }

        @Override
        protected Optional<SimpleLock> doExtend(LockConfiguration wanted) {
            try {
                return run.extendInTime(wanted.getLockAtMostFor(), wanted.getLockAtLeastFor())
                        ? Optional.of(new Held(wanted, run))
                        : Optional.empty();
            } catch (HandoverException e) {
                String message = "the lock of job '" + wanted.getName() + "' may not have been extended, so it can"
                        + " expire while the job runs: " + e.getMessage();
                LOG.warn("{}", message); // KeepAliveLockProvider leaves the exception in a future that it never reads
                throw new LockException(message, e);
            }
        }
    }
}
