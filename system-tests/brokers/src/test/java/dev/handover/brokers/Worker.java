package dev.handover.brokers;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.event.HaEvent.SwitchStep;
import dev.handover.harness.Child;
import dev.handover.replication.HaNode;
import dev.handover.spring.LeaderOnly;
import dev.handover.takeover.bluegreen.BlueGreen;
import dev.handover.takeover.bluegreen.SwitchResult;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import org.springframework.amqp.rabbit.annotation.RabbitListener;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jms.annotation.JmsListener;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.listener.DefaultErrorHandler;
import org.springframework.util.backoff.FixedBackOff;

/** An instance without HTTP. It prints each message, and reads its commands from the standard input. */
@EnableAutoConfiguration
class Worker {
    private static volatile boolean fails;

    @JmsListener(destination = "shared")
    @RabbitListener(queues = "shared")
    @KafkaListener(topics = "shared", groupId = "shared")
    public void shared(String message) {
        handle(message);
    }

    @LeaderOnly("single")
    @JmsListener(destination = "single")
    @RabbitListener(queues = "single")
    @KafkaListener(topics = "single", groupId = "single")
    public void single(String message) {
        handle(message);
    }

    private static void handle(String message) {
        if (fails) {
            throw new IllegalStateException("a column is missing");
        }
        System.out.println("HANDLED " + message);
    }

    @Bean
    static DefaultErrorHandler retryForEver() {
        return new DefaultErrorHandler(new FixedBackOff(0, FixedBackOff.UNLIMITED_ATTEMPTS));
    }

    public static void main(String[] arguments) throws Exception {
        Child.endWithParent();
        ConfigurableApplicationContext context = SpringApplication.run(Worker.class, arguments);
        BlueGreen service = context.getBean(BlueGreen.class);
        String colour = service.status().colour();
        HaNode node = context.getBean(HaNode.class);
        for (GroupId group : node.groups()) {
            Await.get(node.log(group).orElseThrow().awaitInSync(Await.LIMIT));
        }
        System.out.println("STARTED");
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            if (!line.equals("switch")) {
                fails = line.equals("fail");
                System.out.println("DONE");
                continue;
            }
            SwitchResult result = service.switchTo(service.plan(colour).withTimeout(SwitchStep.BAKE, Await.LIMIT))
                    .get();
            System.out.println("SWITCHED " + result.outcome() + " to " + result.live() + ": " + result.reason());
        }
    }
}
