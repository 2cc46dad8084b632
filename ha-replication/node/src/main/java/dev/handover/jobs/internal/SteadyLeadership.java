package dev.handover.jobs.internal;

import dev.handover.Registration;
import dev.handover.internal.Environment;
import dev.handover.leadership.Leadership;
import dev.handover.leadership.LeadershipSource;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * A leadership without a patience, as a run sees it. Listeners learn at once that it has ended. They learn that it is
 * unconfirmed only if that lasts, because each pause of a follower would otherwise cost a run.
 *
 * @param tolerance for how long the leadership may be unconfirmed
 */
record SteadyLeadership(LeadershipSource source, Duration tolerance, Environment environment)
        implements LeadershipSource {
    @Override
    public Leadership current() {
        return source.current();
    }

    @Override
    public Registration listen(Consumer<? super Leadership> listener) {
        AtomicLong changes = new AtomicLong();
        Registration listening = source.listen(now -> {
            long change = changes.incrementAndGet();
            if (now instanceof Leadership.Unsure && current() instanceof Leadership.Leading leading) {
                listener.accept(leading); // this may be another term
                environment.timers().after(tolerance.toNanos(), TimeUnit.NANOSECONDS, () -> {
                    if (changes.get() == change) {
                        listener.accept(now);
                    }
                });
            } else {
                listener.accept(now);
            }
        });
        return () -> {
            listening.close();
            changes.incrementAndGet();
        };
    }
}
