package dev.handover.spring.internal.fields;

import dev.handover.logging.Loggers;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * A setting of Spring that has a public setter and no public getter. Such fields are never written, and {@code
 * SpringBootVersionsIT} reads each with every supported version.
 *
 * @param <T> the type of the value
 * @param owner the name of the declaring class, whose library may be absent
 * @param name the name of the field
 * @param type the type of the value, boxed
 * @param remedy what the user can do if the field cannot be read
 */
public record SpringField<T>(String owner, String name, Class<T> type, String remedy) {
    private static final Logger LOG = Loggers.of(SpringField.class);
    private static final String SET_DRAIN_TIMEOUT = "Set handover.drain-timeout to the time that jobs need at a stop";

    public static final SpringField<Long> POOL_TERMINATION_MILLIS = new SpringField<>(
            "org.springframework.scheduling.concurrent.ExecutorConfigurationSupport",
            "awaitTerminationMillis",
            Long.class,
            SET_DRAIN_TIMEOUT);
    public static final SpringField<Long> TASK_TERMINATION_MILLIS = new SpringField<>(
            "org.springframework.core.task.SimpleAsyncTaskExecutor",
            "taskTerminationTimeout",
            Long.class,
            SET_DRAIN_TIMEOUT);
    public static final SpringField<Long> JMS_RECEIVE_MILLIS = new SpringField<>(
            "org.springframework.jms.listener.AbstractPollingMessageListenerContainer",
            "receiveTimeout",
            Long.class,
            "Keep it between 1 ms and 1 s, because each stop of the listener waits for it");
    public static final SpringField<Boolean> JMS_RECOVERS = new SpringField<>(
            "org.springframework.jms.listener.SimpleMessageListenerContainer",
            "recoverOnException",
            Boolean.class,
            "It is set to true. To control the recovery, use a DefaultMessageListenerContainer");
    public static final SpringField<Long> RABBIT_SHUTDOWN_MILLIS = new SpringField<>(
            "org.springframework.amqp.rabbit.listener.AbstractMessageListenerContainer",
            "shutdownTimeout",
            Long.class,
            "Set it to the time that the listener needs for a message");
    public static final SpringField<Boolean> KAFKA_ALWAYS_STARTS = new SpringField<>(
            "org.springframework.kafka.config.KafkaListenerEndpointRegistry",
            "alwaysStartAfterRefresh",
            Boolean.class,
            "Set autoStartup on containers that you register later, or start them yourself");

    public static final List<SpringField<?>> ALL = List.of(
            POOL_TERMINATION_MILLIS,
            TASK_TERMINATION_MILLIS,
            JMS_RECEIVE_MILLIS,
            JMS_RECOVERS,
            RABBIT_SHUTDOWN_MILLIS,
            KAFKA_ALWAYS_STARTS);

    /** Returns the value in an instance of the owner. Warns and returns nothing if it cannot be read. */
    public Optional<T> read(Object target) {
        Field field = find(target.getClass());
        Object value = field != null && field.trySetAccessible() ? ReflectionUtils.getField(field, target) : null;
        if (type.isInstance(value)) {
            return Optional.of(type.cast(value));
        }
        LOG.warn("Handover cannot read {} of {} in this version of Spring. {}", name, owner, remedy);
        return Optional.empty();
    }

    /** Ignores a field of the same name in a subclass. */
    private @Nullable Field find(Class<?> subclass) {
        Class<?> declaring = subclass;
        while (declaring != null && !declaring.getName().equals(owner)) {
            declaring = declaring.getSuperclass();
        }
        return declaring == null ? null : ReflectionUtils.findField(declaring, name);
    }

    /**
     * Returns the fields that hold the content of one of Spring's cache keys, such as a {@code SimpleKey}. Warns and
     * returns none unless all can be read.
     */
    public static List<Field> ofCacheKey(Class<?> key) {
        List<Field> fields = new ArrayList<>();
        ReflectionUtils.doWithFields(
                key, fields::add, field -> (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0);
        if (fields.isEmpty() || !fields.stream().allMatch(Field::trySetAccessible)) {
            LOG.warn(
                    "Handover cannot read the cache key {} in this version of Spring, so evictions can miss the entries"
                            + " of other versions. Use a record, or name the key, as in @Cacheable(key = \"#id\")",
                    key.getName());
            return List.of();
        }
        return List.copyOf(fields);
    }

    /** Keeps the settings readable in a native image. */
    public static final class Hints implements RuntimeHintsRegistrar {
        /** Called by Spring. */
        public Hints() {}

        @Override
        public void registerHints(RuntimeHints hints, @Nullable ClassLoader loader) {
            for (SpringField<?> setting : ALL) {
                if (ClassUtils.isPresent(setting.owner, loader)) {
                    Field field = setting.find(ClassUtils.resolveClassName(setting.owner, loader));
                    if (field != null) {
                        hints.reflection().registerField(field);
                    }
                }
            }
        }
    }
}
