package dev.handover.spring.internal.consumers;

import java.lang.reflect.Method;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.context.Lifecycle;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * One input of Spring Cloud Stream, with a binding for each destination. The library's public methods are called by
 * name, because each version of Spring Boot has its own release of it.
 */
final class StreamBinding implements SmartLifecycle {
    static final String SERVICE = "org.springframework.cloud.stream.binding.BindingService";
    static final String CREATED = "org.springframework.cloud.stream.binder.BindingCreatedEvent";
    private static final String BINDING = "org.springframework.cloud.stream.binder.Binding";
    private static final Fault UNBOUND = Fault.error("is not bound to its destination", null);
    /** In the binder's order of precedence. */
    private static final List<String> OFFSET_RESETS = List.of(
            "spring.cloud.stream.kafka.binder.consumer-properties.auto.offset.reset",
            "spring.cloud.stream.kafka.binder.configuration.auto.offset.reset",
            "spring.kafka.consumer.properties.auto.offset.reset",
            "spring.kafka.consumer.auto-offset-reset",
            "spring.kafka.properties.auto.offset.reset");

    private final Object properties;
    private final boolean autoStartup;
    private final Set<Lifecycle> bindings = new CopyOnWriteArraySet<>();
    private volatile int expected;
    private volatile boolean isStarted;

    /** Keeps the binder from starting the bindings. */
    StreamBinding(Object service, String name) {
        properties = Objects.requireNonNull(call(settings(service), "getConsumerProperties", name));
        autoStartup = Boolean.TRUE.equals(call(properties, "isAutoStartup"));
        setAutoStartup(false);
    }

    /**
     * Returns whether an input can be held. One without a group cannot start again, the application itself polls a
     * message source, and the state of Kafka Streams belongs to its running instance.
     */
    static boolean canBeHeld(Object service, Object input, String name) {
        return ChannelOutcomes.isPushed(input)
                && call(settings(service), "getGroup", name) instanceof String group
                && !group.isBlank();
    }

    /** Returns the name of a binding; null unless it is an input. */
    static @Nullable String inputName(Object binding) {
        return Boolean.TRUE.equals(ask(binding, "isInput")) ? (String) ask(binding, "getBindingName") : null;
    }

    /** Uses the interface, because the class of a binding is not public. */
    private static @Nullable Object ask(Object binding, String getter) {
        Class<?> type = ClassUtils.resolveClassName(BINDING, binding.getClass().getClassLoader());
        return ReflectionUtils.invokeMethod(ClassUtils.getMethod(type, getter), binding);
    }

    private static Object settings(Object service) {
        return Objects.requireNonNull(call(service, "getBindingServiceProperties"));
    }

    private static @Nullable Object call(Object target, String name, Object... arguments) {
        Class<?>[] types = Stream.of(arguments).map(Object::getClass).toArray(Class<?>[]::new);
        return ReflectionUtils.invokeMethod(ClassUtils.getMethod(target.getClass(), name, types), target, arguments);
    }

    private void setAutoStartup(boolean value) {
        Method setter = ClassUtils.getMethod(properties.getClass(), "setAutoStartup", boolean.class);
        ReflectionUtils.invokeMethod(setter, properties, value);
    }

    /** Restores the application's setting, because a restarted context binds again. */
    void unbound() {
        setAutoStartup(autoStartup);
    }

    /** Adds what the service has returned. A placeholder for a binding that it will retry cannot be started. */
    void bound(Collection<?> returned) {
        expected = returned.size();
        returned.stream()
                .filter(binding -> !binding.getClass().getSimpleName().equals("LateBinding"))
                .forEach(this::add);
    }

    synchronized void add(Object binding) {
        if (bindings.add((Lifecycle) binding) && isStarted) {
            ((Lifecycle) binding).start();
        }
    }

    /** Returns whether a new group of the binder for Kafka would skip what was sent before its start. */
    boolean startsAtLatest(Environment environment) {
        return bindings.stream()
                .flatMap(binding -> Stream.ofNullable(ask(binding, "getExtension")))
                .filter(extension -> ClassUtils.hasMethod(extension.getClass(), "getStartOffset"))
                .anyMatch(extension -> "latest".equalsIgnoreCase(startOffset(extension, environment)));
    }

    /** The settings of a binding override those of the binder and of Spring Boot. */
    private static String startOffset(Object extension, Environment environment) {
        Map<?, ?> own = (Map<?, ?>) Objects.requireNonNull(call(extension, "getConfiguration"));
        return Stream.concat(
                        Stream.of(call(extension, "getStartOffset"), own.get("auto.offset.reset")),
                        OFFSET_RESETS.stream().map(environment::getProperty))
                .filter(Objects::nonNull)
                .map(value -> value.toString().strip())
                .findFirst()
                .orElse("earliest");
    }

    @Nullable
    Fault fault() {
        return isStarted && bindings.size() < expected ? UNBOUND : null;
    }

    @Override
    public boolean isAutoStartup() {
        return autoStartup;
    }

    @Override
    public synchronized void start() {
        isStarted = true;
        bindings.forEach(Lifecycle::start);
    }

    @Override
    public synchronized void stop() {
        isStarted = false;
        bindings.forEach(Lifecycle::stop);
    }

    @Override
    public boolean isRunning() {
        return bindings.stream().anyMatch(Lifecycle::isRunning) || fault() != null;
    }
}
