package optional;

import dev.handover.spring.Guarded;
import dev.handover.spring.LeaderOnly;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Profile;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/** An application with a job, and in the profile {@code guarded} with a guard that is never called. */
@SpringBootApplication
@EnableScheduling
public class OptionalGuard {
    @Component
    @Profile("guarded")
    static class Stock {
        @Guarded(value = "stock", idempotent = true)
        public void ask() {}
    }

    @LeaderOnly("billing")
    @Scheduled(cron = "* * * * * *")
    public void bill() {
        System.out.println("the job runs");
    }

    public static void main(String[] arguments) {
        SpringApplication.run(OptionalGuard.class, arguments);
    }
}
