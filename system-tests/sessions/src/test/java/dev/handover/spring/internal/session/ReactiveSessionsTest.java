package dev.handover.spring.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.spring.internal.lifecycle.TemporarySharedState;
import dev.handover.spring.internal.serialization.FilteredSerialization;
import dev.handover.spring.session.SharedSessionRepository;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.session.Session;
import org.springframework.session.events.SessionDeletedEvent;
import reactor.core.scheduler.Schedulers;

class ReactiveSessionsTest {
    private static final int THREADS = Schedulers.DEFAULT_BOUNDED_ELASTIC_SIZE;

    /** A listener stands in for the database, because it runs on the thread of the write. */
    @Test
    void shouldServeARequestThatOnlyReadsWhileWritesWaitOnAllTheirThreads() throws Exception {
        CompletableFuture<Boolean> database = new CompletableFuture<>();
        AtomicInteger waiting = new AtomicInteger();
        try (TemporarySharedState state = new TemporarySharedState();
                ReactiveSessions sessions = new ReactiveSessions(new SharedSessionRepository(
                        state.join(), new FilteredSerialization(getClass().getClassLoader(), List.of())))) {
            Session stored = sessions.createSession().block();
            sessions.save(stored).block();
            sessions.publishTo(event -> {
                if (event instanceof SessionDeletedEvent) {
                    waiting.incrementAndGet();
                    database.join();
                }
            });
            List<Session> ended = Stream.generate(() -> sessions.createSession().block())
                    .limit(THREADS)
                    .toList();
            try {
                ended.forEach(session -> sessions.deleteById(session.getId()).toFuture());
                Await.until("all writes wait", () -> waiting.get() == THREADS);

                Session found = Await.get(sessions.findById(stored.getId())
                        .delayUntil(sessions::save)
                        .toFuture());

                assertThat(found.getId()).isEqualTo(stored.getId());
                assertThat(ended)
                        .as("kept, because unsaved sessions are known only weakly")
                        .hasSize(THREADS);
            } finally {
                database.complete(true);
            }
        }
    }
}
