package shop;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonTypeName;
import dev.handover.CommandRejectedException;
import dev.handover.fencing.HttpFenceFilter;
import dev.handover.fencing.InMemoryFence;
import dev.handover.leadership.Leadership;
import dev.handover.replication.Command;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.typed.TypedLog;
import dev.handover.replication.typed.TypedStateMachine;
import dev.handover.shared.SharedMap;
import dev.handover.shared.SharedState;
import dev.handover.spring.Guarded;
import dev.handover.spring.HandoverGroup;
import dev.handover.spring.LeaderOnly;
import dev.handover.spring.integration.SharedLockRegistry;
import dev.handover.spring.jackson.JacksonCodec;
import jakarta.servlet.http.HttpSession;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.ZonedDateTime;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import net.javacrumbs.shedlock.core.LockAssert;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.annotation.Bean;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;
import org.springframework.web.bind.annotation.*;

/** An application with Spring MVC, a database and the actuator. */
@SpringBootApplication
@EnableCaching
@EnableScheduling
@EnableSchedulerLock(defaultLockAtMostFor = "1m")
public class Shop {
    public static void main(String[] arguments) {
        SpringApplication.run(Shop.class, arguments);
    }

    @Bean
    SharedLockRegistry locks(SharedState shared) {
        return new SharedLockRegistry(shared);
    }

    @Bean
    FilterRegistrationBean<HttpFenceFilter> fence() {
        var registration =
                new FilterRegistrationBean<>(new HttpFenceFilter(new InMemoryFence("ledger", Duration.ofSeconds(1))));
        registration.addUrlPatterns("/ledger");
        return registration;
    }
}

@JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
sealed interface Order {
    @JsonTypeName("place")
    record Place(int count) implements Order {}
}

record Price(BigDecimal amount, ZonedDateTime until) {}

@Component
@HandoverGroup("orders")
class OrderBook extends TypedStateMachine<Order, Integer> {
    private int ordered;

    OrderBook() {
        super(JacksonCodec.of(Order.class), JacksonCodec.of(Integer.class));
    }

    @Override
    public Integer apply(Order order, Command entry) {
        int count = ((Order.Place) order).count();
        if (count < 1) {
            throw new CommandRejectedException("order at least one");
        }
        return ordered += count;
    }
}

@Component
class Billing {
    private final AtomicLong last = new AtomicLong();

    @Scheduled(fixedDelay = 500)
    @SchedulerLock(name = "report")
    public void report() {
        LockAssert.assertLocked();
        System.out.println("the report is locked");
    }

    @LeaderOnly("billing")
    @Scheduled(fixedDelay = 100)
    public void bill(Leadership.Leading leading) {
        if (last.getAndSet(leading.epoch()) != leading.epoch()) {
            System.out.println("the job runs");
        }
    }
}

@RestController
class Counter {
    private final TypedLog<Order, Integer> orders;
    private final SharedMap<String, Price> prices;
    private final SharedLockRegistry locks;

    Counter(ReplicatedLog log, OrderBook book, SharedState shared, SharedLockRegistry locks) {
        orders = TypedLog.of(log, book);
        prices = shared.map("prices", JacksonCodec.of(Price.class));
        this.locks = locks;
    }

    @PostMapping("/orders")
    CompletableFuture<Integer> place(@RequestBody int count) {
        return orders.submit(new Order.Place(count));
    }

    @PostMapping("/price")
    void set(@RequestBody String until) throws InterruptedException {
        Price price = new Price(new BigDecimal("1.50"), ZonedDateTime.parse(until));
        locks.executeLocked("price", () -> prices.put("tea", price));
    }

    @GetMapping("/price")
    String get() {
        return prices.get("tea").toString();
    }

    @GetMapping("/stock")
    @Guarded("stock")
    @Cacheable(cacheNames = "stock", key = "'tea'")
    public String stock(@RequestParam String order) {
        return order;
    }

    @GetMapping("/visits")
    int visit(HttpSession session) {
        int visits = session.getAttribute("visits") instanceof Integer earlier ? earlier + 1 : 1;
        session.setAttribute("visits", visits);
        return visits;
    }

    @PostMapping("/ledger")
    void add() {}
}
