package dev.handover.compatibility;

import dev.handover.harness.Child;
import dev.handover.shared.SharedState;
import dev.handover.spring.CatchUp;
import dev.handover.spring.LeaderOnly;
import dev.handover.spring.ScheduledRun;
import dev.handover.takeover.bluegreen.BlueGreen;
import dev.handover.takeover.bluegreen.SwitchResult;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.postgresql.ds.PGSimpleDataSource;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** A Spring application with jobs, for any release from preview 6 on. It prints each run, and answers on stdin. */
@EnableAutoConfiguration
@EnableScheduling
public class JobApplication {

    /** The jobs share a leader, so a run of one shows that the other could have run. */
    public static class Jobs {
        @LeaderOnly("jobs")
        @Scheduled(fixedDelay = 7, timeUnit = TimeUnit.DAYS)
        public void weekly() {
            System.out.println("run weekly");
        }

        @LeaderOnly("jobs")
        @CatchUp("1h")
        @Scheduled(cron = "* * * * * *", zone = "UTC")
        public void tick(ScheduledRun run) {
            long previous = run.previous() == null ? 0 : run.previous().toEpochSecond();
            System.out.println("run tick " + run.due().toEpochSecond() + " " + run.attempt() + " " + previous);
        }
    }

    @Bean
    Jobs jobs() {
        return new Jobs();
    }

    @Bean
    DataSource database(@Value("${database}") String url) {
        PGSimpleDataSource database = new PGSimpleDataSource();
        database.setURL(url);
        return database;
    }

    /** Takes the shared state as a parameter, so that the instance joins it at the start. */
    @Bean
    Orders orders(SharedState state) {
        return new Orders(state);
    }

    record Orders(SharedState state) {
        long next() {
            return state.counter("orders").add(1);
        }
    }

    public static void main(String[] arguments) throws Exception {
        Child.endWithParent();
        ApplicationContext context = SpringApplication.run(JobApplication.class, arguments);
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            System.out.println("answer " + answer(context, line.split(" ", -1)));
        }
    }

    private static Object answer(ApplicationContext context, String[] command) {
        return switch (command[0]) {
            case "library" ->
                BlueGreen.class.getProtectionDomain().getCodeSource().getLocation();
            case "order" -> context.getBean(Orders.class).next();
            case "colours" -> context.getBean(BlueGreen.class).colours();
            case "live" -> context.getBean(BlueGreen.class).status().live();
            case "switching" -> context.getBean(BlueGreen.class).status().isSwitching();
            case "switch" -> {
                BlueGreen service = context.getBean(BlueGreen.class);
                SwitchResult result = service.switchTo(service.plan(command[1])).join();
                yield result.outcome() + " " + result.live() + ": " + result.reason();
            }
            default -> throw new IllegalArgumentException(command[0]);
        };
    }
}
