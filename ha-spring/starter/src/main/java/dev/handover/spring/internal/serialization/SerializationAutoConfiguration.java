package dev.handover.spring.internal.serialization;

import dev.handover.spring.internal.properties.ConditionalOnSetting;
import dev.handover.spring.internal.properties.SerializationProperties;
import java.util.Objects;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Fallback;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;

/** Provides the codec of HTTP sessions and cached values. */
@AutoConfiguration
@ConditionalOnSetting(value = "handover.enabled", whenNotSet = true)
public final class SerializationAutoConfiguration {
    @Bean
    @Lazy
    @Fallback // an application that injects its only Codec still gets that one
    @ConditionalOnMissingBean
    FilteredSerialization handoverSerialization(ConfigurableListableBeanFactory beans, Environment environment) {
        return new FilteredSerialization(
                Objects.requireNonNullElse(beans.getBeanClassLoader(), FilteredSerialization.class.getClassLoader()),
                SerializationProperties.of(environment).allowed());
    }
}
