package dev.handover.spring;

import dev.handover.Tier;
import dev.handover.harness.Child;
import dev.handover.harness.Program;
import dev.handover.harness.SecuredZooKeeper;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A job runs with the properties of "TLS and a login" in docs/operations/zookeeper-security.md. */
@Timeout(300)
@Tag(Tier.EXTENDED)
class SecuredZooKeeperPageIT {
    private static final String APPLICATION =
            """
            package page;

            import org.springframework.scheduling.annotation.*;

            @org.springframework.boot.autoconfigure.SpringBootApplication
            @EnableScheduling
            public class Application {
                public static void main(String[] arguments) {
                    org.springframework.boot.SpringApplication.run(Application.class, arguments);
                }

                @dev.handover.spring.LeaderOnly("billing")
                @Scheduled(fixedDelay = 1000)
                public void bill() {
                    System.out.println("the job runs");
                }
            }
            """;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldRunAJob(boolean usesSasl, @TempDir Path directory) throws Exception {
        Path classes = PageSource.compile(directory, "Application.java", APPLICATION);
        try (SecuredZooKeeper zooKeeper = new SecuredZooKeeper(directory)) {
            String properties = zooKeeper.block("spring.ssl.bundle");
            if (usesSasl) {
                properties = properties.replaceAll("handover.zookeeper.(username|password)=.*\n", "")
                        + SecuredZooKeeper.setting("handover.zookeeper.acl=sasl");
            }
            Files.writeString(classes.resolve("application.properties"), properties);
            Program program = PageSource.application(directory)
                    .with("--spring.main.web-application-type=none", "--handover.transport.host=127.0.0.1");

            try (Child instance = (usesSasl ? zooKeeper.withSasl(program) : zooKeeper.inside(program)).start()) {
                instance.awaitLine("the job runs");
            }
        }
    }
}
