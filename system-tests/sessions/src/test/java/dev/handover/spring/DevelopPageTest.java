package dev.handover.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Tier;
import dev.handover.shared.SharedState;
import dev.handover.spring.session.SharedSessionRepository;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.BeanUtils;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.context.ApplicationContext;
import org.springframework.session.Session;
import org.springframework.session.SessionRepository;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestContextManager;
import org.springframework.test.util.ReflectionTestUtils;

/** What docs/guides/develop.md says about spies, mocks and an empty state. */
@Timeout(120)
@Tag(Tier.SLOW)
class DevelopPageTest {
    private static final String SURROUNDINGS =
            """
            package developpage;

            import static org.assertj.core.api.Assertions.assertThatThrownBy;
            import static org.mockito.Mockito.doThrow;

            import dev.handover.shared.SharedState;
            import org.junit.jupiter.api.*;
            import org.springframework.boot.autoconfigure.SpringBootApplication;
            import org.springframework.boot.test.context.SpringBootTest;
            import org.springframework.cache.annotation.EnableCaching;
            import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
            import org.springframework.context.annotation.Import;
            import org.springframework.test.context.bean.override.mockito.*;

            @SpringBootApplication
            @EnableCaching
            class Application {}

            class Mocking {
                @MockitoBean
                SharedState shared;
            }

            @SpringBootTest(properties = "handover.cache.enabled=false")
            class WithSessions extends Mocking {}

            @SpringBootTest(webEnvironment = SpringBootTest.WebEnvironment.NONE)
            class WithCaches extends Mocking {}

            @SpringBootTest(webEnvironment = SpringBootTest.WebEnvironment.NONE,
                    properties = "handover.cache.enabled=false")
            @Import(ConcurrentMapCacheManager.class)
            class WithNeither extends Mocking {}

            """;

    private ClassLoader before;
    private URLClassLoader loader;
    private TestContext context;

    @BeforeEach
    void compile(@TempDir Path directory) throws Exception {
        Path classes = PageSource.compile(
                directory,
                "Application.java",
                SURROUNDINGS + PageSource.block("java", "@SpringBootTest\nclass PricesTest"));
        Files.writeString(
                classes.resolve("application.properties"), "handover.voters=self\nhandover.cache.enabled=true\n");
        before = Thread.currentThread().getContextClassLoader();
        loader = new URLClassLoader(new URL[] {classes.toUri().toURL()}, before);
        Thread.currentThread().setContextClassLoader(loader);
    }

    @AfterEach
    void end() throws Exception {
        context.markApplicationContextDirty(null);
        Thread.currentThread().setContextClassLoader(before);
        loader.close();
    }

    private Object prepare(String name) throws Exception {
        Class<?> type = loader.loadClass("developpage." + name);
        TestContextManager manager = new TestContextManager(type);
        context = manager.getTestContext();
        Object test = BeanUtils.instantiateClass(type);
        manager.prepareTestInstance(test);
        return test;
    }

    private static <S extends Session> String logIn(SessionRepository<S> sessions) {
        S session = sessions.createSession();
        sessions.save(session);
        return session.getId();
    }

    @Test
    void shouldBeginEmptyAndStubASpy() throws Exception {
        Object test = prepare("PricesTest");
        ApplicationContext beans = context.getApplicationContext();
        SharedState shared = beans.getBean(SharedState.class);
        SharedSessionRepository sessions = beans.getBean(SharedSessionRepository.class);
        Cache cache = beans.getBean(CacheManager.class).getCache("prices");
        for (int round = 0; round < 20; round++) {
            shared.map("prices").put("tea", "3.20");
            assertThat(shared.counter("orders").add(7)).isEqualTo(7);
            assertThat(cache.get("tea", () -> "3.20")).isEqualTo("3.20");
            assertThat(cache.get("tea")).isNotNull();
            String session = logIn(sessions);
            assertThat((Object) sessions.findById(session)).isNotNull();

            ReflectionTestUtils.invokeMethod(test, "beginEmpty");

            assertThat(shared.map("prices").get("tea")).isNull();
            assertThat(shared.counter("orders").get()).isZero();
            assertThat(cache.get("tea")).isNull();
            assertThat((Object) sessions.findById(session)).isNull();
        }
        ReflectionTestUtils.invokeMethod(test, "shouldFailWithoutTheCounter");
    }

    @Test
    void shouldNameTheRemedyIfSessionsMeetAMock() {
        assertThatThrownBy(() -> prepare("WithSessions"))
                .rootCause()
                .hasMessageContainingAll("is a mock", "sessions", "@MockitoSpyBean");
    }

    @Test
    void shouldNameTheRemedyIfCachesMeetAMock() {
        assertThatThrownBy(() -> prepare("WithCaches"))
                .rootCause()
                .hasMessageContainingAll("is a mock", "caches", "@MockitoSpyBean");
    }

    @Test
    void shouldAcceptAMockThatOnlyTheApplicationUses() throws Exception {
        prepare("WithNeither");
        assertThat(context.getApplicationContext().getBean(SharedState.class).map("prices"))
                .isNull();
    }
}
