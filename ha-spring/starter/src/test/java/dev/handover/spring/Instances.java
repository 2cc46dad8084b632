package dev.handover.spring;

import dev.handover.replication.transport.Transport;
import dev.handover.spring.internal.HandoverActuatorAutoConfiguration;
import dev.handover.testkit.internal.memory.InMemoryNetwork;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import org.springframework.boot.Banner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;

/** Instances a, b and c of an application with voters, on a network in memory. */
final class Instances implements AutoCloseable {
    static final String ONE_VOTER = "--handover.voters=a=memory:97";
    static final String THREE_VOTERS = "--handover.voters=a=memory:97,b=memory:98,c=memory:99";
    static final List<String> NAMES = List.of("a", "b", "c");

    private final InMemoryNetwork network = new InMemoryNetwork();
    private final Map<String, ConfigurableApplicationContext> running = new ConcurrentSkipListMap<>();
    private final Path directory;

    @ImportAutoConfiguration({
        HandoverAutoConfiguration.class,
        HandoverActuatorAutoConfiguration.class,
        HandoverMethodsAutoConfiguration.class,
        HandoverSharedStateAutoConfiguration.class,
        AopAutoConfiguration.class,
        ApplicationAvailabilityAutoConfiguration.class
    })
    static class Application {}

    Instances(Path directory) {
        this.directory = directory;
    }

    /** Returns a customizer that registers these classes as beans. */
    static Consumer<GenericApplicationContext> beans(Class<?>... types) {
        return context -> List.of(types).forEach(context::registerBean);
    }

    ConfigurableApplicationContext start(String name, Consumer<GenericApplicationContext> beans, String... arguments) {
        SpringApplication application = new SpringApplication(Application.class);
        application.setWebApplicationType(WebApplicationType.NONE);
        application.setRegisterShutdownHook(false);
        application.setBannerMode(Banner.Mode.OFF);
        application.addInitializers((GenericApplicationContext context) -> {
            beans.accept(context);
            context.registerBean(Transport.class, () -> network.transportAt(name.charAt(0)));
        });
        List<String> all = new ArrayList<>(List.of(arguments));
        all.add("--handover.failure-timeout=5s"); // a busy machine must not change the leader
        all.add("--handover.command-timeout=30s");
        all.add("--handover.node-id=" + name);
        all.add("--handover.data-directory=" + directory.resolve(name));
        ConfigurableApplicationContext started = application.run(all.toArray(String[]::new));
        running.put(name, started);
        return started;
    }

    <T> T bean(String instance, Class<T> type) {
        return running.get(instance).getBean(type);
    }

    /** Stops an instance in order. */
    void stop(String name) {
        running.remove(name).close();
    }

    /** Closes the connections of an instance, as the end of its process does. */
    void kill(String name) {
        bean(name, Transport.class).close();
    }

    @Override
    public void close() {
        running.values().forEach(ConfigurableApplicationContext::close);
        network.close();
    }
}
