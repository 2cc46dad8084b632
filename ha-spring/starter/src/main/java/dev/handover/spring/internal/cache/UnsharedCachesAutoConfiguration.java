package dev.handover.spring.internal.cache;

import dev.handover.logging.internal.Loggers;
import dev.handover.spring.internal.properties.CacheProperties;
import dev.handover.spring.internal.properties.ConditionalOnSetting;
import dev.handover.spring.internal.properties.Settings;
import org.slf4j.Logger;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.cache.interceptor.CacheAspectSupport;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;

/** Warns a process, such as a one-off command, that has turned Handover off while its application shares caches. */
@AutoConfiguration
@ConditionalOnSetting(value = "handover.enabled", whenNotSet = true, on = false)
@ConditionalOnBean(CacheAspectSupport.class)
public final class UnsharedCachesAutoConfiguration {
    private static final Logger LOG = Loggers.of(UnsharedCachesAutoConfiguration.class);

    @Bean
    SmartInitializingSingleton handoverUnsharedCaches(Environment environment) {
        return () -> {
            if (Settings.isOn(environment, CacheProperties.ENABLED, false)) {
                LOG.warn(
                        "handover.enabled is false, so the evictions of this process do not reach the shared caches,"
                                + " and the servers keep their old values. If it changes cached data, leave Handover"
                                + " on. Otherwise set {}=false",
                        CacheProperties.ENABLED);
            }
        };
    }
}
