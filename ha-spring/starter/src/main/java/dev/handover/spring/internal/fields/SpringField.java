package dev.handover.spring.internal.fields;

import dev.handover.logging.internal.Loggers;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * A setting of Spring that has no public getter in some supported version. Such fields are never written, and {@code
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
    private static final String SET_GRACE_PERIOD = "Set handover.job-grace-period to the time that jobs need at a stop";
    private static final String KAFKA_CONTAINER = "org.springframework.kafka.listener.AbstractMessageListenerContainer";
    private static final String EXEMPT_LISTENER =
            "A switch does not see the messages of Kafka listeners. Use a version of Spring that Handover supports";

    public static final SpringField<Long> POOL_TERMINATION_MILLIS = new SpringField<>(
            "org.springframework.scheduling.concurrent.ExecutorConfigurationSupport",
            "awaitTerminationMillis",
            Long.class,
            SET_GRACE_PERIOD);
    public static final SpringField<Long> TASK_TERMINATION_MILLIS = new SpringField<>(
            "org.springframework.core.task.SimpleAsyncTaskExecutor",
            "taskTerminationTimeout",
            Long.class,
            SET_GRACE_PERIOD);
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
    public static final SpringField<Object> KAFKA_RECORD_INTERCEPTOR =
            new SpringField<>(KAFKA_CONTAINER, "recordInterceptor", Object.class, EXEMPT_LISTENER);
    public static final SpringField<Object> KAFKA_BATCH_INTERCEPTOR =
            new SpringField<>(KAFKA_CONTAINER, "batchInterceptor", Object.class, EXEMPT_LISTENER);
    public static final SpringField<Object> KAFKA_CONSUMER_FACTORY = new SpringField<>(
            KAFKA_CONTAINER, "consumerFactory", Object.class, "Set auto.offset.reset to earliest for new listeners");

    public static final List<SpringField<?>> ALL = List.of(
            POOL_TERMINATION_MILLIS,
            TASK_TERMINATION_MILLIS,
            JMS_RECEIVE_MILLIS,
            JMS_RECOVERS,
            RABBIT_SHUTDOWN_MILLIS,
            KAFKA_ALWAYS_STARTS,
            KAFKA_RECORD_INTERCEPTOR,
            KAFKA_BATCH_INTERCEPTOR,
            KAFKA_CONSUMER_FACTORY);

    /** Returns the value in an instance of the owner. Warns and returns nothing if it cannot be read. */
    public Optional<T> read(Object target) {
        Field field = find(target.getClass());
        Object value = field != null && field.trySetAccessible() ? ReflectionUtils.getField(field, target) : null;
        if (type.isInstance(value)) {
            return Optional.of(type.cast(value));
        }
        warn();
        return Optional.empty();
    }

    /** Passes on a value that may be null. Warns instead if it cannot be read. */
    public void ifReadable(Object target, Consumer<@Nullable T> action) {
        Field field = find(target.getClass());
        if (field != null && field.trySetAccessible()) {
            action.accept(type.cast(ReflectionUtils.getField(field, target)));
        } else {
            warn();
        }
    }

    private void warn() {
        LOG.warn("Handover cannot read {} of {} in this version of Spring. {}", name, owner, remedy);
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
