package dev.handover.kubernetes;

import dev.handover.shared.SharedCounter;
import dev.handover.shared.SharedState;
import dev.handover.spring.LeaderOnly;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.http.ResponseEntity;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** The application in the pods: a page without shared state, one that counts, one that reads, and a job. */
@SpringBootApplication
@EnableScheduling
@RestController
public class Orders {
    /** The system property of a version that crashes after it has joined the others. */
    static final String CRASHES = "orders.crashes";

    /** The version whose plain page fails. */
    static final String FAILS = "fails";

    private final SharedCounter orders;

    Orders(SharedState shared) {
        orders = shared.counter("orders");
        if (Boolean.getBoolean(CRASHES)) {
            shared.counter("crashes").add(1);
            Runtime.getRuntime().halt(1);
        }
    }

    public static void main(String[] arguments) {
        SpringApplication.run(
                Orders.class,
                "--spring.application.name=orders",
                "--handover.store=database",
                "--handover.blue-green.bake-time=20s",
                "--handover.blue-green.latency-slack=1s");
    }

    @GetMapping("/about")
    ResponseEntity<String> about() {
        return ResponseEntity.status(FAILS.equals(System.getProperty("spring.application.version")) ? 500 : 200)
                .body("0");
    }

    @PostMapping("/orders")
    String order() {
        return String.valueOf(orders.add(1));
    }

    @GetMapping("/orders")
    String count() {
        return String.valueOf(orders.get());
    }

    /** Records each run with the monotonic clock, which all containers of a host share. */
    @Component
    static class Billing {
        private final JdbcTemplate database;

        Billing(JdbcTemplate database) {
            this.database = database;
        }

        @LeaderOnly("billing")
        @Scheduled(fixedDelay = 20)
        public void bill() throws InterruptedException {
            long begun = System.nanoTime();
            Thread.sleep(300);
            database.update("INSERT INTO runs VALUES (?, ?, ?)", System.getenv("HOSTNAME"), begun, System.nanoTime());
        }
    }
}
