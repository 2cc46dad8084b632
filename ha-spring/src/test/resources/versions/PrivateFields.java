package everything;

import static org.assertj.core.api.Assertions.assertThat;
import static org.springframework.test.util.ReflectionTestUtils.invokeMethod;

import dev.handover.spring.internal.fields.SpringField;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.MessageListener;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import org.springframework.amqp.rabbit.listener.DirectMessageListenerContainer;
import org.springframework.cache.interceptor.SimpleKey;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.data.domain.PageRequest;
import org.springframework.data.domain.Pageable;
import org.springframework.data.domain.Sort;
import org.springframework.jms.listener.DefaultMessageListenerContainer;
import org.springframework.jms.listener.SimpleMessageListenerContainer;
import org.springframework.kafka.config.KafkaListenerEndpointRegistry;
import org.springframework.kafka.core.DefaultKafkaConsumerFactory;
import org.springframework.kafka.listener.BatchInterceptor;
import org.springframework.kafka.listener.ContainerProperties;
import org.springframework.kafka.listener.KafkaMessageListenerContainer;
import org.springframework.kafka.listener.RecordInterceptor;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

/** Checks what Handover needs of Spring's private state. It connects to nothing. */
public class PrivateFields {
    private static final Set<SpringField<?>> CHECKED = new HashSet<>();

    public static void main(String[] arguments) throws Exception {
        checkSettings();
        checkCacheKeys();
        checkRestartOfAJmsContainer();
        System.out.println("all fields were read");
    }

    private static void checkSettings() {
        check(SpringField.POOL_TERMINATION_MILLIS, new ThreadPoolTaskScheduler(), 7L,
                ThreadPoolTaskScheduler::setAwaitTerminationMillis);
        check(SpringField.TASK_TERMINATION_MILLIS, new SimpleAsyncTaskExecutor(), 7L,
                SimpleAsyncTaskExecutor::setTaskTerminationTimeout);
        check(SpringField.JMS_RECEIVE_MILLIS, new DefaultMessageListenerContainer(), 7L,
                DefaultMessageListenerContainer::setReceiveTimeout);
        check(SpringField.JMS_RECOVERS, new SimpleMessageListenerContainer(), false,
                SimpleMessageListenerContainer::setRecoverOnException);
        check(SpringField.RABBIT_SHUTDOWN_MILLIS, new DirectMessageListenerContainer(), 7L,
                DirectMessageListenerContainer::setShutdownTimeout);
        check(SpringField.KAFKA_ALWAYS_STARTS, new KafkaListenerEndpointRegistry(), false,
                KafkaListenerEndpointRegistry::setAlwaysStartAfterRefresh);
        checkKafkaContainer();
        assertThat(CHECKED).containsExactlyInAnyOrderElementsOf(SpringField.ALL);
    }

    private static void checkKafkaContainer() {
        var consumers = new DefaultKafkaConsumerFactory<String, String>(Map.of());
        var container = new KafkaMessageListenerContainer<>(consumers, new ContainerProperties("orders"));
        container.setRecordInterceptor((record, consumer) -> record);
        container.setBatchInterceptor((records, consumer) -> records);
        Map.of(SpringField.KAFKA_CONSUMER_FACTORY, DefaultKafkaConsumerFactory.class,
                SpringField.KAFKA_RECORD_INTERCEPTOR, RecordInterceptor.class,
                SpringField.KAFKA_BATCH_INTERCEPTOR, BatchInterceptor.class).forEach((field, type) -> {
            assertThat(field.read(container)).as(field.name()).containsInstanceOf(type);
            CHECKED.add(field);
        });
    }

    private static <O, T> void check(SpringField<T> field, O owner, T value, BiConsumer<O, T> setter) {
        assertThat(field.read(owner)).as(field.name()).get().isNotEqualTo(value);
        setter.accept(owner, value);
        assertThat(field.read(owner)).as(field.name()).contains(value);
        CHECKED.add(field);
    }

    /** Instances with different versions must agree on the text, or their evictions miss each other's entries. */
    private static void checkCacheKeys() throws Exception {
        assertThat(text(new SimpleKey("tea", 7L))).endsWith("SimpleKey(Object[](String:3:tea,Long:1:7,),)");
        assertThat(text(Pageable.unpaged())).isEqualTo("Unpaged(Sort(List(),),)");
        assertThat(text(PageRequest.of(2, 5))).isEqualTo("PageRequest(Integer:1:2,Integer:1:5,Sort(List(),),)");
        assertThat(text(Sort.Order.desc("id")))
                .isEqualTo("Sort$Order(Sort$Direction:4:DESC,Boolean:5:false,Sort$NullHandling:6:NATIVE,String:2:id,)");
    }

    private static String text(Object key) throws Exception {
        Object converted = invokeMethod(Class.forName("dev.handover.spring.cache.CacheKeys"), "of", key);
        String text = invokeMethod(converted, "text");
        return text.replace("org.springframework.data.domain.", "");
    }

    private static void checkRestartOfAJmsContainer() throws Exception {
        List<String> calls = new ArrayList<>();
        SimpleMessageListenerContainer container = new SimpleMessageListenerContainer();
        container.setConnectionFactory((ConnectionFactory) recording(ConnectionFactory.class, calls));
        container.setDestinationName("orders");
        container.setupMessageListener((MessageListener) message -> {});
        container.afterPropertiesSet();
        container.shutdown();
        calls.clear();

        invokeMethod(Class.forName("dev.handover.spring.internal.consumers.ClosedConsumers"), "discard", container);
        assertThat(calls).isEmpty();
        container.start();
        assertThat(calls).containsOnlyOnce("createConnection", "createConsumer");
    }

    private static Object recording(Class<?> type, List<String> calls) {
        return Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
            calls.add(method.getName());
            if (method.getName().equals("hashCode")) {
                return System.identityHashCode(proxy);
            }
            return method.getReturnType().isInterface() ? recording(method.getReturnType(), calls) : null;
        });
    }
}
