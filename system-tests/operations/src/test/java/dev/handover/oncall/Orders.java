package dev.handover.oncall;

import dev.handover.harness.Child;
import dev.handover.spring.Guarded;
import dev.handover.spring.LeaderOnly;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.web.SecurityFilterChain;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** The application of the README, as a process that can be killed. Its job prints the time of each run. */
@EnableAutoConfiguration
@EnableScheduling
@RestController
class Orders {
    static final String RUN = "billing at ";
    static final String GUARD = "stockOfTheWarehouse";

    public static void main(String[] arguments) {
        Child.endWithParent();
        SpringApplication.run(Orders.class, arguments);
    }

    @Bean
    static SecurityFilterChain customers(HttpSecurity http) throws Exception {
        return http.build();
    }

    @LeaderOnly("billing")
    @Scheduled(fixedDelay = 200)
    public void bill() {
        System.out.println(RUN + System.currentTimeMillis());
    }

    @Guarded(GUARD)
    @GetMapping("/stock")
    public String stock() {
        return "7";
    }
}
