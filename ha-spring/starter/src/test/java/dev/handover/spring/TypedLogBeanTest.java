package dev.handover.spring;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.replication.Command;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.typed.TypedLog;
import dev.handover.replication.typed.TypedStateMachine;
import dev.handover.spring.jackson.JacksonCodec;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** The typed log of docs/rules/state-machines.md in an application context. */
@Timeout(60)
class TypedLogBeanTest {
    record PlaceOrder(String article) {}

    @HandoverGroup("orders")
    static class OrderBook extends TypedStateMachine<PlaceOrder, Long> {
        private long orders;

        OrderBook() {
            super(JacksonCodec.of(PlaceOrder.class), JacksonCodec.of(Long.class));
        }

        @Override
        public Long apply(PlaceOrder command, Command entry) {
            return ++orders;
        }
    }

    static class Shop {
        private final TypedLog<PlaceOrder, Long> orders;

        Shop(TypedLog<PlaceOrder, Long> orders) {
            this.orders = orders;
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class Application {
        @Bean
        OrderBook orderBook() {
            return new OrderBook();
        }

        @Bean
        TypedLog<PlaceOrder, Long> orders(ReplicatedLog log, OrderBook book) {
            return TypedLog.of(log, book);
        }

        @Bean
        Shop shop(TypedLog<PlaceOrder, Long> orders) {
            return new Shop(orders);
        }
    }

    @Test
    void shouldBeInjectedByItsTypes(@TempDir Path directory) {
        try (Memory memory = new Memory(directory)) {
            memory.runner("a").withUserConfiguration(Application.class).run(context -> {
                assertThat(context).hasNotFailed();
                Shop shop = context.getBean(Shop.class);
                assertThat(shop.orders.submit(new PlaceOrder("tea")).get(30, SECONDS))
                        .isEqualTo(1);
                assertThat(shop.orders.submit(new PlaceOrder("cup")).get(30, SECONDS))
                        .isEqualTo(2);
            });
        }
    }
}
