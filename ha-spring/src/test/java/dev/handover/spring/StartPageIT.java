package dev.handover.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.FreePort;
import dev.handover.Tier;
import dev.handover.harness.Child;
import dev.handover.harness.Program;
import dev.handover.replication.ReplicatedLog;
import dev.handover.spring.internal.lifecycle.TestContextMark;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.web.server.context.WebServerApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.test.context.TestContextManager;

/** The manual's Spring examples for voters and for tests. Only addresses and directories are replaced. */
@Timeout(300)
@Tag(Tier.EXTENDED)
class StartPageIT {
    private static final Duration START = Duration.ofSeconds(120);
    private static final String SURROUNDINGS =
            """
            package page;

            import static java.nio.charset.StandardCharsets.UTF_8;

            import dev.handover.replication.*;
            import dev.handover.spring.*;
            import java.util.*;
            import java.util.concurrent.CompletableFuture;
            import org.junit.jupiter.api.Test;
            import org.springframework.beans.factory.annotation.Autowired;
            import org.springframework.boot.SpringApplication;
            import org.springframework.boot.autoconfigure.SpringBootApplication;
            import org.springframework.boot.test.context.SpringBootTest;
            import org.springframework.scheduling.annotation.*;
            import org.springframework.stereotype.Component;
            import org.springframework.web.bind.annotation.*;

            """;
    private static final String APPLICATION =
            """
            @SpringBootApplication
            @EnableScheduling
            public class Application {
                public static void main(String[] arguments) {
                    SpringApplication.run(Application.class, arguments);
                }
            }

            """;

    @TempDir
    Path directory;

    private final Map<String, ConfigurableApplicationContext> instances = new TreeMap<>();
    private final List<Child> processes = new ArrayList<>();

    private ClassLoader before;
    private URLClassLoader loader;

    @BeforeEach
    void compile() throws Exception {
        Path classes = PageSource.compile(
                directory,
                "Application.java",
                SURROUNDINGS
                        + APPLICATION
                        + PageSource.block("java", "@Component\nclass Billing")
                        + PageSource.block("java", "@Component\n@HandoverGroup(\"orders\")\nclass OrderBook"));
        PageSource.compile(
                directory,
                "OrdersTest.java",
                SURROUNDINGS + PageSource.block("java", "@SpringBootTest\n@HandoverTest"));
        Files.writeString(
                classes.resolve("application.properties"),
                PageSource.block("properties", "handover.voters=self") + "spring.datasource.url=jdbc:h2:mem:page\n");
        before = Thread.currentThread().getContextClassLoader();
        loader = new URLClassLoader(new URL[] {classes.toUri().toURL()}, before);
        Thread.currentThread().setContextClassLoader(loader);
    }

    @AfterEach
    void end() throws Exception {
        processes.forEach(Child::close);
        instances.values().forEach(ConfigurableApplicationContext::close);
        Thread.currentThread().setContextClassLoader(before);
        loader.close();
    }

    private ConfigurableApplicationContext start(String name, String... arguments) throws Exception {
        SpringApplication application = new SpringApplication(loader.loadClass("page.Application"));
        application.setRegisterShutdownHook(false);
        application.addInitializers(context -> {
            if (arguments.length == 0) { // in a directory of its own
                context.getBeanFactory().registerSingleton(TestContextMark.BEAN, new TestContextMark(false));
            }
        });
        List<String> all = new ArrayList<>(List.of(arguments));
        all.add("--server.port=0");
        ConfigurableApplicationContext started = application.run(all.toArray(String[]::new));
        instances.put(name, started);
        return started;
    }

    /** Runs a line of the page in a shell, and returns what it prints. */
    private String shell(String line) {
        return Program.bash(line).errorsTo(directory.resolve("shell.log")).succeed();
    }

    @Test
    void shouldTakeAnOrderWithOneProperty() throws Exception {
        ConfigurableApplicationContext context = start("one");
        int port = ((WebServerApplicationContext) context).getWebServer().getPort();
        String order = PageSource.lines("    $ curl ").get(0);
        assertThat(shell("curl -s " + order.replace(":8080", ":" + port)))
                .isEqualTo("order" + PageSource.lines("    order").get(0) + "\n");
    }

    @Test
    void shouldGoOnWithTwoOfThreeInstances() throws Exception {
        int[] ports = {FreePort.next(), FreePort.next(), FreePort.next()};
        for (int i = 1; i <= 3; i++) {
            String properties = PageSource.block("properties", "handover.voters=orders-1")
                    .replace("node-id=orders-1", "node-id=orders-" + i)
                    .replace("/var/lib/orders", directory.resolve("data-" + i).toString());
            for (int j = 1; j <= 3; j++) {
                properties = properties.replace("10.0.0." + j + ":7101", "127.0.0.1:" + ports[j - 1]);
            }
            start("orders-" + i, properties.lines().map(line -> "--" + line).toArray(String[]::new));
        }
        for (ConfigurableApplicationContext instance : instances.values()) {
            Memory.inSync(instance.getBean(ReplicatedLog.class));
        }
        ReplicatedLog any = instances.get("orders-1").getBean(ReplicatedLog.class);
        String leader = String.valueOf(any.status().leader());
        assertThat(place(any)).isEqualTo("1");
        instances.remove(leader).close();
        for (ConfigurableApplicationContext other : instances.values()) {
            place(other.getBean(ReplicatedLog.class));
        }
        assertThat(place(instances.values().iterator().next().getBean(ReplicatedLog.class)))
                .isEqualTo("4");
    }

    private static String place(ReplicatedLog log) throws Exception {
        return new String(log.submit("tea".getBytes(UTF_8)).get(30, SECONDS), UTF_8);
    }

    @Test
    void shouldRunSeveralInstancesOnOneHost() throws Exception {
        List<String> commands = PageSource.lines("    java -jar orders.jar ");
        String voter = String.valueOf(FreePort.next());
        int one = FreePort.next();
        int two = FreePort.next();
        Child first = run(commands.get(0).replace("7101", voter) + " --server.port=" + one);
        Await.until(START, () -> "one has begun the group: " + first, () -> answers(one, "health/leader"));
        Child second = run(commands.get(1).replace("7101", voter).replace("8081", String.valueOf(two)));
        Await.until(
                START,
                () -> "one leads, and two is in sync: " + first + "\n" + second,
                () -> answers(one, "health/leader") && answers(two, "health/in-sync"));
        String transfer = PageSource.lines("$ curl -H ").get(0);
        assertThat(shell("curl -s -H " + transfer.replace(":8080", ":" + one)))
                .startsWith("{\"done\":\"two leads epoch ");
        assertThat(directory.resolve("handover-data/two")).isDirectory();
    }

    private Child run(String arguments) {
        Child application = PageSource.application(directory)
                .with(
                        "--management.endpoints.web.exposure.include=health,handover",
                        "--management.endpoint.handover.access=unrestricted")
                .with(arguments.strip().split(" +"))
                .in(directory)
                .start();
        processes.add(application);
        return application;
    }

    private static boolean answers(int port, String path) throws Exception {
        return Await.get(Downstream.ask(port, "/actuator/" + path)
                .handle((response, failure) -> failure == null && response.statusCode() == 200));
    }

    @Test
    void shouldPassTheTestOfThePage() throws Exception {
        Class<?> type = loader.loadClass("page.OrdersTest");
        Constructor<?> constructor = type.getDeclaredConstructor();
        Method method = type.getDeclaredMethod("shouldSurviveItsLeader");
        constructor.setAccessible(true);
        method.setAccessible(true);
        Object test = constructor.newInstance();
        TestContextManager manager = new TestContextManager(type);
        manager.prepareTestInstance(test);
        instances.put("test", (ConfigurableApplicationContext)
                manager.getTestContext().getApplicationContext());
        method.invoke(test);
    }
}
