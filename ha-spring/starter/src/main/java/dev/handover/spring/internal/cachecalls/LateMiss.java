package dev.handover.spring.internal.cachecalls;

import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The result of a method whose look-up has not ended at once. Only an application with Reactor loads this class. */
final class LateMiss {
    private LateMiss() {}

    /** After a late miss, Spring's publisher fails at its second subscription. So a retry gets the method's own. */
    static @Nullable Object repeatable(@Nullable Object ofSpring, @Nullable Object ofMethod) {
        if (!(ofMethod instanceof Publisher<?> own) || !(ofSpring instanceof Publisher<?> first)) {
            return ofSpring;
        }
        AtomicBoolean isUsed = new AtomicBoolean();
        Flux<?> either = Flux.defer(() -> Flux.<Object>from(isUsed.getAndSet(true) ? own : first));
        return ofSpring instanceof Mono ? either.singleOrEmpty() : ofSpring instanceof Flux ? either : ofSpring;
    }
}
