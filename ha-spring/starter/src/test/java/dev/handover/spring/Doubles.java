package dev.handover.spring;

import dev.handover.coordination.ConfigurationStore;
import dev.handover.replication.transport.Transport;
import dev.handover.testkit.internal.memory.InMemoryConfigurationStore;
import dev.handover.testkit.internal.memory.InMemoryNetwork;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

/** What an application may bring itself, here in memory. */
public final class Doubles {
    private Doubles() {}

    @Configuration(proxyBeanMethods = false)
    static class OwnMemory {
        @Bean
        InMemoryConfigurationStore memory() {
            return new InMemoryConfigurationStore();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @Import(OwnMemory.class)
    public static class OwnStore {
        @Bean
        ConfigurationStore ownStore(InMemoryConfigurationStore memory) {
            return memory.connect();
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class OwnTransport {
        @Bean
        InMemoryNetwork network() {
            return new InMemoryNetwork();
        }

        @Bean
        Transport ownTransport(InMemoryNetwork network) {
            return network.transport();
        }
    }
}
