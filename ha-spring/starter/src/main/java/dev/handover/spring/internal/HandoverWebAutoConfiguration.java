package dev.handover.spring.internal;

import dev.handover.spring.internal.properties.ConditionalOnSetting;
import dev.handover.spring.internal.web.MvcProblems;
import dev.handover.spring.internal.web.ProblemFilter;
import dev.handover.spring.internal.web.WebFluxProblems;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.AnyNestedCondition;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.Ordered;
import org.springframework.http.HttpStatus;
import org.springframework.http.codec.ServerCodecConfigurer;
import org.springframework.web.reactive.config.WebFluxConfigurer;
import org.springframework.web.servlet.config.annotation.WebMvcConfigurer;
import org.springframework.web.servlet.mvc.method.annotation.RequestMappingHandlerAdapter;

/**
 * Answers HTTP requests whose controller or filter throws an exception of Handover. The status says whether the
 * client may send the request again, and the body is a {@link org.springframework.http.ProblemDetail}. Needs no node.
 *
 * <p>The problem detail has the field {@code retry}, which is {@code safe}, {@code may-apply-twice} or {@code never}.
 * Its {@code detail} is a fixed text, because messages name nodes and addresses; only that of a
 * {@code CommandRejectedException} is passed on. {@code FencedException}, {@code ReplicaClosedException} and
 * {@code ReplicaFaultedException} cause a 503, because another instance can answer.
 * {@code handover.web.problem-details=false} disables these answers; {@code spring.mvc.problemdetails.enabled} does not
 * affect them.
 */
@AutoConfiguration(
        beforeName = {
            "org.springframework.boot.webflux.autoconfigure.error.ErrorWebFluxAutoConfiguration",
            "org.springframework.boot.autoconfigure.web.reactive.error.ErrorWebFluxAutoConfiguration" // in 3.5
        })
@ConditionalOnSetting(
        value = {"handover.enabled", "handover.web.problem-details"},
        whenNotSet = true)
public final class HandoverWebAutoConfiguration {
    /** Answers for servlet filters, such as that of the sessions. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(HttpStatus.class)
    @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
    static class Servlet {
        @Bean
        ProblemFilter handoverProblemFilter() {
            return new ProblemFilter();
        }
    }

    /** Answers for Spring MVC. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(WebMvcConfigurer.class)
    @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
    static class Mvc {
        @Bean
        MvcProblems handoverMvcProblems(ObjectProvider<RequestMappingHandlerAdapter> adapters) {
            return new MvcProblems(adapters);
        }
    }

    /** Answers for Spring WebFlux, whose own handler answers 500 for every exception that it does not know. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(WebFluxConfigurer.class)
    @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.REACTIVE)
    static class WebFlux {
        private static final String ERROR_HANDLER = "org.springframework.boot.webflux.error.ErrorWebExceptionHandler";
        private static final String BOOT_3_ERROR_HANDLER =
                "org.springframework.boot.web.reactive.error.ErrorWebExceptionHandler";

        /** The order of Spring Boot's own handler. This bean is registered earlier, so it is asked first. */
        private static final int ORDER = -1;

        @Bean
        @ConditionalOnMissingBean(type = {ERROR_HANDLER, BOOT_3_ERROR_HANDLER})
        WebFluxProblems handoverWebFluxProblems(ServerCodecConfigurer codecs) {
            return new WebFluxProblems(codecs, ORDER);
        }

        /** Handles exceptions after the application's own handler, if that replaces Spring Boot's. */
        @Bean
        @Conditional(OnOwnHandler.class)
        WebFluxProblems handoverLastWebFluxProblems(ServerCodecConfigurer codecs) {
            return new WebFluxProblems(codecs, Ordered.LOWEST_PRECEDENCE);
        }

        static final class OnOwnHandler extends AnyNestedCondition {
            OnOwnHandler() {
                super(ConfigurationPhase.REGISTER_BEAN);
            }

            @ConditionalOnBean(type = ERROR_HANDLER)
            static final class Boot4 {}

            @ConditionalOnBean(type = BOOT_3_ERROR_HANDLER)
            static final class Boot3 {}
        }
    }
}
