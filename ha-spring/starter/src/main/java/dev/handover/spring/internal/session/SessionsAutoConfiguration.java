package dev.handover.spring.internal.session;

import dev.handover.shared.SharedState;
import dev.handover.spring.HandoverSharedStateAutoConfiguration;
import dev.handover.spring.internal.properties.ConditionalOnSetting;
import dev.handover.spring.internal.properties.SessionProperties;
import dev.handover.spring.internal.serialization.FilteredSerialization;
import dev.handover.spring.session.SharedSessionRepository;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.boot.web.servlet.DelegatingFilterProxyRegistrationBean;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;
import org.springframework.session.MapSession;
import org.springframework.session.ReactiveSessionRepository;
import org.springframework.session.SessionIdGenerator;
import org.springframework.session.SessionRepository;
import org.springframework.session.config.SessionRepositoryCustomizer;
import org.springframework.session.config.annotation.web.http.SpringHttpSessionConfiguration;
import org.springframework.session.config.annotation.web.server.SpringWebSessionConfiguration;
import org.springframework.session.web.http.CookieSerializer;
import org.springframework.session.web.http.DefaultCookieSerializer;
import org.springframework.util.StringUtils;
import org.springframework.util.unit.DataSize;

/**
 * Stores the sessions of a web application in the shared state, unless it has another repository.
 *
 * <p>This runs after Spring Boot has chosen among its own stores. Spring Boot has then found no filter to register, and
 * since version 4 it may have no support for sessions at all. The filter and the cookie are therefore configured here.
 */
@AutoConfiguration(
        after = HandoverSharedStateAutoConfiguration.class,
        afterName = {
            "org.springframework.boot.autoconfigure.session.SessionAutoConfiguration",
            "org.springframework.boot.session.autoconfigure.SessionAutoConfiguration"
        },
        beforeName = {
            "org.springframework.boot.actuate.autoconfigure.session.SessionsEndpointAutoConfiguration",
            "org.springframework.boot.session.autoconfigure.SessionsEndpointAutoConfiguration",
            "org.springframework.boot.autoconfigure.web.reactive.WebFluxAutoConfiguration",
            "org.springframework.boot.webflux.autoconfigure.WebFluxAutoConfiguration"
        })
@ConditionalOnClass(SessionRepository.class)
@ConditionalOnBean(SharedState.class)
@ConditionalOnSetting(value = "handover.enabled", whenNotSet = true)
public final class SessionsAutoConfiguration {
    /** Returns the timeout as Spring Boot determines it for its own stores. Numbers without a unit are seconds. */
    private static Duration timeout(Environment environment, String server) {
        for (String name : List.of("spring.session.timeout", "server." + server + ".session.timeout")) {
            String value = Binder.get(environment).bind(name, String.class).orElse("");
            if (StringUtils.hasText(value)) {
                return DurationStyle.detectAndParse(value, ChronoUnit.SECONDS);
            }
        }
        return MapSession.DEFAULT_MAX_INACTIVE_INTERVAL;
    }

    private static SharedSessionRepository repository(
            SharedState shared,
            FilteredSerialization serialization,
            Environment environment,
            String server,
            ObjectProvider<SessionIdGenerator> ids,
            ObjectProvider<SessionRepositoryCustomizer<SharedSessionRepository>> customizers) {
        SharedSessionRepository repository = new SharedSessionRepository(shared, serialization);
        repository.setDefaultMaxInactiveInterval(timeout(environment, server));
        DataSize size = SessionProperties.of(environment).maxSize();
        if (size != null) {
            repository.setMaxBytes(size.toBytes());
        }
        ids.ifAvailable(repository::setSessionIdGenerator);
        customizers.orderedStream().forEach(customizer -> customizer.customize(repository));
        return repository;
    }

    /** Replaces the {@code HttpSession} of the container. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
    @ConditionalOnMissingBean(SessionRepository.class)
    @Import(SpringHttpSessionConfiguration.class)
    static class Servlet {
        @Bean
        SharedSessionRepository sessionRepository(
                SharedState shared,
                FilteredSerialization serialization,
                Environment environment,
                ObjectProvider<SessionIdGenerator> ids,
                ObjectProvider<SessionRepositoryCustomizer<SharedSessionRepository>> customizers) {
            return repository(shared, serialization, environment, "servlet", ids, customizers);
        }

        /** Events begin when their listeners exist. */
        @Bean
        SmartInitializingSingleton handoverSessionEvents(
                SharedSessionRepository sessions, ApplicationEventPublisher publisher) {
            return () -> sessions.setApplicationEventPublisher(publisher);
        }

        @Bean
        @ConditionalOnMissingBean(name = "sessionRepositoryFilterRegistration")
        DelegatingFilterProxyRegistrationBean handoverSessionFilterRegistration(Environment environment) {
            return ServletSettings.filterRegistration(environment);
        }

        @Bean
        @ConditionalOnMissingBean(CookieSerializer.class)
        DefaultCookieSerializer handoverCookieSerializer(Environment environment) {
            return ServletSettings.cookieSerializer(environment);
        }
    }

    /** Replaces the {@code WebSession} of WebFlux. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.REACTIVE)
    @ConditionalOnMissingBean(value = ReactiveSessionRepository.class, name = "webSessionManager")
    @Import(SpringWebSessionConfiguration.class)
    static class Reactive {
        @Bean
        ReactiveSessions reactiveSessionRepository(
                SharedState shared,
                FilteredSerialization serialization,
                Environment environment,
                ObjectProvider<SessionIdGenerator> ids,
                ObjectProvider<SessionRepositoryCustomizer<SharedSessionRepository>> customizers) {
            return new ReactiveSessions(repository(shared, serialization, environment, "reactive", ids, customizers));
        }

        @Bean
        SmartInitializingSingleton handoverSessionEvents(
                ReactiveSessions sessions, ApplicationEventPublisher publisher) {
            return () -> sessions.publishTo(publisher);
        }
    }
}
