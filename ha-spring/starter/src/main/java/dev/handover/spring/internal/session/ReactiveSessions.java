package dev.handover.spring.internal.session;

import dev.handover.Registration;
import dev.handover.shared.internal.adapters.RequestThreads;
import dev.handover.spring.session.SharedSessionRepository;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.session.ReactiveFindByIndexNameSessionRepository;
import org.springframework.session.ReactiveSessionRepository;
import org.springframework.session.Session;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * The repository for WebFlux. Its calls wait on Reactor's bounded threads for blocking work, not on an event loop.
 * Writes have threads of their own, so that no read queues behind one that waits for the database.
 */
final class ReactiveSessions
        implements ReactiveSessionRepository<Session>,
                ReactiveFindByIndexNameSessionRepository<Session>,
                AutoCloseable {
    private static final int IDLE_SECONDS = 60;

    private final SharedSessionRepository sessions;
    private final Scheduler writers = Schedulers.newBoundedElastic(
            Schedulers.DEFAULT_BOUNDED_ELASTIC_SIZE,
            Schedulers.DEFAULT_BOUNDED_ELASTIC_QUEUESIZE,
            "handover-session-writes",
            IDLE_SECONDS,
            true);

    ReactiveSessions(SharedSessionRepository sessions) {
        this.sessions = sessions;
    }

    void publishTo(ApplicationEventPublisher publisher) {
        sessions.setApplicationEventPublisher(publisher);
    }

    private static <T> Mono<T> blocking(Supplier<@Nullable T> call) {
        return blocking(Schedulers.boundedElastic(), call);
    }

    @SuppressWarnings("try") // the mark only has to be closed
    private static <T> Mono<T> blocking(Scheduler threads, Supplier<@Nullable T> call) {
        return Mono.defer(() -> {
                    try (Registration mark = RequestThreads.enter()) {
                        return Mono.justOrEmpty(call.get());
                    }
                })
                .subscribeOn(threads);
    }

    private Mono<Void> blockingChange(Runnable change) {
        return blocking(writers, () -> {
                    change.run();
                    return true;
                })
                .then();
    }

    @Override
    public Mono<Session> createSession() {
        return blocking(sessions::createSession); // the random id may block
    }

    @Override
    public Mono<Void> save(Session session) {
        return blocking(() -> sessions.needsWrite(session))
                .flatMap(needed -> needed ? blockingChange(() -> sessions.save(session)) : Mono.empty());
    }

    @Override
    public Mono<Session> findById(String id) {
        return blocking(() -> sessions.findById(id));
    }

    @Override
    public Mono<Void> deleteById(String id) {
        return blockingChange(() -> sessions.deleteById(id));
    }

    @Override
    public Mono<Map<String, Session>> findByIndexNameAndIndexValue(String indexName, String indexValue) {
        return blocking(() -> sessions.findByIndexNameAndIndexValue(indexName, indexValue));
    }

    @Override
    public void close() {
        sessions.close();
        writers.dispose();
    }
}
