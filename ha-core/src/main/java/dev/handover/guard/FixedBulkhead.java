package dev.handover.guard;

import dev.handover.logging.internal.Loggers;
import io.github.resilience4j.bulkhead.BulkheadConfig;
import io.github.resilience4j.bulkhead.event.BulkheadEvent;
import io.github.resilience4j.bulkhead.event.BulkheadOnCallFinishedEvent;
import io.github.resilience4j.bulkhead.event.BulkheadOnCallPermittedEvent;
import io.github.resilience4j.bulkhead.event.BulkheadOnCallRejectedEvent;
import io.github.resilience4j.bulkhead.internal.SemaphoreBulkhead;
import io.github.resilience4j.core.EventConsumer;
import org.slf4j.Logger;

/** Resilience4j's own bulkhead, except that an exception of a listener cannot leak a permit that was already given. */
final class FixedBulkhead extends SemaphoreBulkhead {
    private static final Logger LOG = Loggers.of(Guard.class);

    FixedBulkhead(String name, BulkheadConfig config) {
        super(name, config);
    }

    @Override
    public EventPublisher getEventPublisher() {
        return new Publisher(super.getEventPublisher());
    }

    private static <E> EventConsumer<E> harmless(EventConsumer<E> listener) {
        return event -> {
            try {
                listener.consumeEvent(event);
            } catch (Throwable e) {
                LOG.error("a listener of a bulkhead failed on {}", event, e);
            }
        };
    }

    private record Publisher(EventPublisher own) implements EventPublisher {
        @Override
        public void onEvent(EventConsumer<BulkheadEvent> listener) {
            own.onEvent(harmless(listener));
        }

        @Override
        public EventPublisher onCallRejected(EventConsumer<BulkheadOnCallRejectedEvent> listener) {
            own.onCallRejected(harmless(listener));
            return this;
        }

        @Override
        public EventPublisher onCallPermitted(EventConsumer<BulkheadOnCallPermittedEvent> listener) {
            own.onCallPermitted(harmless(listener));
            return this;
        }

        @Override
        public EventPublisher onCallFinished(EventConsumer<BulkheadOnCallFinishedEvent> listener) {
            own.onCallFinished(harmless(listener));
            return this;
        }
    }
}
