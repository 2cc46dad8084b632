package dev.handover.spring.internal.security;

import dev.handover.spring.internal.actuator.HandoverEndpoint;
import dev.handover.spring.internal.properties.ConditionalOnSetting;
import dev.handover.spring.internal.properties.HandoverProperties;
import dev.handover.spring.internal.properties.InvalidPropertyException;
import dev.handover.spring.internal.properties.OperatorProperties;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigureOrder;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.ImportRuntimeHints;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.Ordered;

/**
 * Adds the operators' login if {@code handover.operators.role} is set.
 *
 * <p>This runs last, because Spring Boot's default chain backs off if it finds another one. The application's own paths
 * would then be open.
 */
@AutoConfiguration
@AutoConfigureOrder(Ordered.LOWEST_PRECEDENCE)
@ConditionalOnClass(name = "org.springframework.boot.actuate.endpoint.annotation.Endpoint")
@ConditionalOnBean({HandoverProperties.class, HandoverEndpoint.class})
@ConditionalOnWebApplication
@ConditionalOnSetting(OperatorProperties.ROLE)
@Import({ServletLogin.class, ReactiveLogin.class})
@ImportRuntimeHints(EndpointMatchers.class)
public final class OperatorLoginAutoConfiguration {
    /** Name of the chain that asks for the password. */
    static final String LOGIN = "handoverOperatorLogin";

    /** Refuses the start if the login could not be added. */
    @Bean
    @Lazy(false)
    SmartInitializingSingleton handoverOperatorLoginCheck(HandoverProperties properties, BeanFactory beans) {
        return () -> {
            if (properties.operators().basicLogin() && !beans.containsBean(LOGIN)) {
                throw new InvalidPropertyException(
                        OperatorProperties.ROLE,
                        "the operators' login needs Spring Security and its auto-configuration",
                        "Add spring-boot-starter-security. If something else logs users in, set "
                                + OperatorProperties.BASIC_LOGIN + "=false.");
            }
        };
    }
}
