package dev.handover.oncall;

import dev.handover.spring.Guarded;
import dev.handover.spring.LeaderOnly;
import jakarta.servlet.http.HttpSession;
import java.time.Instant;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.http.ResponseEntity;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.web.SecurityFilterChain;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** The application. Version 2.0 cannot check out, and version 2.1 cannot pay out. */
@EnableAutoConfiguration
@EnableScheduling
@RestController
class Shop {
    static final String ERROR = "the bank refuses <img src=x onerror=alert(1)>";

    /** The times of the calls that have reached the partner behind {@link #stock}, from all instances. */
    static final Queue<Instant> STOCK_CALLS = new ConcurrentLinkedQueue<>();

    private final String version;

    Shop(@Value("${spring.application.version}") String version) {
        this.version = version;
    }

    @Bean
    static SecurityFilterChain customers(HttpSecurity http) throws Exception {
        return http.build();
    }

    @GetMapping("/cart")
    public String cart(HttpSession session) {
        session.setAttribute("tea", 1);
        return "tea";
    }

    @GetMapping("/checkout")
    public ResponseEntity<String> checkOut() {
        return ResponseEntity.status(version.equals("2.0") ? 500 : 200).body(version);
    }

    @Guarded("stock")
    @GetMapping("/stock")
    public String stock() {
        STOCK_CALLS.add(Instant.now());
        return "7";
    }

    @LeaderOnly("reminders")
    @Scheduled(fixedDelay = 2000)
    public void remind() {}

    @LeaderOnly("payouts")
    @Scheduled(fixedDelay = 1, initialDelay = 1, timeUnit = TimeUnit.DAYS)
    public void payOut() {
        if (version.equals("2.1")) {
            throw new IllegalStateException(ERROR);
        }
    }
}
