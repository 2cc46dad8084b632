package dev.handover.spring.internal.consumers;

import dev.handover.spring.internal.fields.SpringField;
import java.util.Objects;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.support.DelegatingIntroductionInterceptor;
import org.springframework.beans.BeanWrapper;
import org.springframework.beans.PropertyAccessorFactory;
import org.springframework.kafka.listener.AbstractMessageListenerContainer;
import org.springframework.kafka.listener.AfterRollbackProcessor;
import org.springframework.kafka.listener.BatchInterceptor;
import org.springframework.kafka.listener.CommonErrorHandler;
import org.springframework.kafka.listener.CompositeBatchInterceptor;
import org.springframework.kafka.listener.CompositeRecordInterceptor;
import org.springframework.kafka.listener.ContainerProperties;
import org.springframework.kafka.listener.DefaultErrorHandler;
import org.springframework.kafka.listener.DelegatingMessageListener;
import org.springframework.kafka.listener.RecordInterceptor;

/** Adds hooks to a Kafka container, and keeps those of the application. */
@SuppressWarnings("unchecked") // no hook depends on the types of keys and values
record KafkaHooks(AbstractMessageListenerContainer<Object, Object> container) {
    static KafkaHooks of(AbstractMessageListenerContainer<?, ?> container) {
        return new KafkaHooks((AbstractMessageListenerContainer<Object, Object>) container);
    }

    /** Puts an interceptor before the present ones. Does nothing unless these can be read. */
    <T extends RecordInterceptor<Object, Object> & BatchInterceptor<Object, Object>> void addFirst(T own) {
        add(own, true);
    }

    <T extends RecordInterceptor<Object, Object> & BatchInterceptor<Object, Object>> void addLast(T own) {
        add(own, false);
    }

    private <T extends RecordInterceptor<Object, Object> & BatchInterceptor<Object, Object>> void add(
            T own, boolean isFirst) {
        SpringField.KAFKA_RECORD_INTERCEPTOR.ifReadable(container, present -> {
            var other = (RecordInterceptor<Object, Object>) present;
            container.setRecordInterceptor(
                    other == null
                            ? own
                            : new CompositeRecordInterceptor<>(isFirst ? own : other, isFirst ? other : own));
        });
        SpringField.KAFKA_BATCH_INTERCEPTOR.ifReadable(container, present -> {
            var other = (BatchInterceptor<Object, Object>) present;
            container.setBatchInterceptor(
                    other == null
                            ? own
                            : new CompositeBatchInterceptor<>(isFirst ? own : other, isFirst ? other : own));
        });
    }

    /** Surrounds the error handler that the container would use, if any. */
    void aroundErrorHandler(MethodInterceptor advice) {
        CommonErrorHandler handler = container.getCommonErrorHandler();
        if (handler != null || !isTransactional()) {
            container.setCommonErrorHandler((CommonErrorHandler)
                    DeliveryAdvice.proxy(handler == null ? new DefaultErrorHandler() : handler, advice));
        }
    }

    void aroundAfterRollback(MethodInterceptor advice) {
        container.setAfterRollbackProcessor((AfterRollbackProcessor<Object, Object>)
                DeliveryAdvice.proxy(container.getAfterRollbackProcessor(), advice));
    }

    /** Surrounds the listener. The container must still find it as the delegate, or it observes each record twice. */
    void aroundListener(MethodInterceptor advice) {
        ContainerProperties properties = container.getContainerProperties();
        Object listener = Objects.requireNonNull(properties.getMessageListener());
        if (properties.getAdviceChain().length > 0) { // a new listener would get the chain a second time
            ((Advised) listener).addAdvice(0, advice);
        } else {
            DelegatingMessageListener<Object> delegating = () -> listener;
            properties.setMessageListener(
                    DeliveryAdvice.proxy(listener, new DelegatingIntroductionInterceptor(delegating), advice));
        }
    }

    /** Asks by name, because the second property is marked for removal. */
    boolean isTransactional() {
        BeanWrapper properties = PropertyAccessorFactory.forBeanPropertyAccess(container.getContainerProperties());
        return Stream.of("kafkaAwareTransactionManager", "transactionManager")
                .anyMatch(name -> properties.isReadableProperty(name) && properties.getPropertyValue(name) != null);
    }
}
