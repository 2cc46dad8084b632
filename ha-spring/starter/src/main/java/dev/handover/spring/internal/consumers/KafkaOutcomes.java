package dev.handover.spring.internal.consumers;

import dev.handover.spring.internal.consumers.Acknowledgement.Answer;
import dev.handover.spring.internal.methods.MessageScope;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.aopalliance.intercept.MethodInvocation;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.common.errors.RecordDeserializationException;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.AfterReturningAdvice;
import org.springframework.kafka.listener.BatchInterceptor;
import org.springframework.kafka.listener.BatchListenerFailedException;
import org.springframework.kafka.listener.ContainerProperties;
import org.springframework.kafka.listener.DelegatingMessageListener;
import org.springframework.kafka.listener.RecordInterceptor;
import org.springframework.kafka.listener.adapter.AsyncRepliesAware;
import org.springframework.kafka.support.Acknowledgment;

/**
 * Reports what becomes of the records of a Kafka container. The interceptors see each attempt, also at a record that
 * cannot be deserialized. The error handling sees failed polls, futures and commits, and which records are given up.
 * Only the {@code Acknowledgment} of a listener shows a {@code nack}.
 */
final class KafkaOutcomes implements RecordInterceptor<Object, Object>, BatchInterceptor<Object, Object> {
    /** Headers of an {@code ErrorHandlingDeserializer}. The class of their constants differs between versions. */
    private static final String BAD_KEY = "springDeserializerExceptionKey";

    private static final String BAD_VALUE = "springDeserializerExceptionValue";
    private static final int DEEPEST_CAUSE = 20;
    private static final ThreadLocal<@Nullable Long> BEGAN_NANOS = new ThreadLocal<>();
    /** The acknowledgements of the present call; empty if the container acknowledges. */
    private static final ThreadLocal<Map<Deliveries.Id, Acknowledgement>> MANUAL = ThreadLocal.withInitial(Map::of);

    private record Position(String topic, int partition, long offset) {}

    private final Deliveries deliveries;
    private final boolean canFailLater;

    private KafkaOutcomes(Deliveries deliveries, boolean canFailLater) {
        this.deliveries = deliveries;
        this.canFailLater = canFailLater;
    }

    static void watch(KafkaHooks hooks, Deliveries deliveries) {
        ContainerProperties properties = hooks.container().getContainerProperties();
        boolean isAsync = isAsync(properties.getMessageListener());
        KafkaOutcomes outcomes = new KafkaOutcomes(deliveries, isAsync || hooks.isTransactional());
        hooks.addFirst(outcomes);
        if (deliveries.counts()) {
            hooks.aroundErrorHandler(outcomes::handleError);
            if (!isAsync && properties.getAckMode().name().startsWith("MANUAL")) { // Spring acknowledges for a future
                hooks.aroundListener(outcomes::watchAcknowledgment);
            }
            if (hooks.isTransactional()) {
                hooks.aroundAfterRollback(outcomes::rolledBack);
            }
        }
    }

    private static boolean isAsync(@Nullable Object listener) {
        return (listener instanceof AsyncRepliesAware aware && aware.isAsyncReplies())
                || (listener instanceof DelegatingMessageListener<?> outer && isAsync(outer.getDelegate()));
    }

    private @Nullable Object watchAcknowledgment(MethodInvocation call) throws Throwable {
        @Nullable Object[] arguments = call.getArguments();
        if (arguments.length > 1 && arguments[1] instanceof Acknowledgment original) {
            Object data = Objects.requireNonNull(arguments[0]);
            Map<Deliveries.Id, Acknowledgement> batch = new LinkedHashMap<>();
            for (Object record : data instanceof Iterable<?> several ? several : List.of(data)) {
                batch.put(id(record), new Acknowledgement(deliveries, id(record)));
            }
            MANUAL.set(batch);
            arguments[1] = DeliveryAdvice.proxy(original, answering(List.copyOf(batch.values())));
        }
        return call.proceed();
    }

    /** In a batch, {@code acknowledge} can name the last handled record, and {@code nack} names the failed one. */
    private static AfterReturningAdvice answering(List<Acknowledgement> batch) {
        return (result, method, arguments, target) -> {
            int index = arguments.length > 0 && arguments[0] instanceof Integer named ? named : batch.size() - 1;
            for (int i = 0; i < batch.size(); i++) {
                if (method.getName().equals("nack")) {
                    batch.get(i).answer(i < index ? Answer.ACCEPTED : i == index ? Answer.REJECTED : Answer.POSTPONED);
                } else if (method.getName().equals("acknowledge") && i <= index) {
                    batch.get(i).answer(Answer.ACCEPTED);
                }
            }
        };
    }

    static Deliveries.Id id(Object record) {
        return new Deliveries.Id(
                record instanceof ConsumerRecord<?, ?> one
                        ? new Position(one.topic(), one.partition(), one.offset())
                        : new Object());
    }

    @Override
    public ConsumerRecord<Object, Object> intercept(
            ConsumerRecord<Object, Object> record, Consumer<Object, Object> consumer) {
        begin();
        return record;
    }

    @Override
    public ConsumerRecords<Object, Object> intercept(
            ConsumerRecords<Object, Object> records, Consumer<Object, Object> consumer) {
        begin();
        return records;
    }

    private static void begin() {
        MessageScope.set(true);
        MANUAL.remove();
        BEGAN_NANOS.set(System.nanoTime());
    }

    /** Returns the duration of the call; 0 if there was none. */
    private static long end() {
        Long began = BEGAN_NANOS.get();
        BEGAN_NANOS.set(null);
        MessageScope.set(false);
        return began == null ? 0 : System.nanoTime() - began;
    }

    /** A batch that the application's interceptor skips has no other end. */
    @Override
    public void clearThreadState(Consumer<?, ?> consumer) {
        end();
    }

    @Override
    public void success(ConsumerRecord<Object, Object> record, Consumer<Object, Object> consumer) {
        returned(record, end());
    }

    @Override
    public void success(ConsumerRecords<Object, Object> records, Consumer<Object, Object> consumer) {
        long nanos = end() / Math.max(1, records.count());
        records.forEach(record -> returned(record, nanos));
    }

    private void returned(ConsumerRecord<?, ?> record, long nanos) {
        Acknowledgement manual = MANUAL.get().get(id(record));
        if ((record.value() == null && record.headers().lastHeader(BAD_VALUE) != null)
                || (record.key() == null && record.headers().lastHeader(BAD_KEY) != null)) { // only in a batch
            deliveries.failed(id(record));
            deliveries.givenUp(id(record));
        } else if (manual != null && !manual.returned(nanos)) {
            return;
        } else if (canFailLater) {
            deliveries.accepted(id(record), nanos);
        } else {
            deliveries.succeeded(id(record), nanos);
        }
    }

    @Override
    public void failure(ConsumerRecord<Object, Object> record, Exception exception, Consumer<Object, Object> consumer) {
        end();
        deliveries.failed(id(record));
    }

    /** If the listener names the record that has failed, those before it are done, and those after it come again. */
    @Override
    public void failure(
            ConsumerRecords<Object, Object> records, Exception exception, Consumer<Object, Object> consumer) {
        long nanos = end();
        MANUAL.remove(); // the error handler commits the records before the failed one
        List<ConsumerRecord<?, ?>> all = new ArrayList<>();
        records.forEach(all::add);
        List<Deliveries.Id> ids = all.stream().map(KafkaOutcomes::id).toList();
        BatchListenerFailedException named = cause(exception, BatchListenerFailedException.class);
        ConsumerRecord<?, ?> culprit = named == null ? null : named.getRecord();
        int index = culprit != null ? ids.indexOf(id(culprit)) : named == null ? -1 : named.getIndex();
        if (index < 0 || index >= all.size()) {
            ids.forEach(deliveries::failed);
        } else {
            all.subList(0, index).forEach(record -> returned(record, nanos / (index + 1)));
            deliveries.failed(ids.get(index));
        }
    }

    private @Nullable Object handleError(MethodInvocation call) throws Throwable {
        @Nullable Object[] arguments = call.getArguments();
        Deliveries.Id id =
                switch (call.getMethod().getName()) {
                    case "handleOne" -> id(Objects.requireNonNull(arguments[1]));
                    case "handleRemaining" -> first(arguments[1]);
                    case "handleOtherException" -> failedPoll((Throwable) arguments[0]);
                    default -> null;
                };
        if (id == null) {
            return call.proceed();
        }
        deliveries.failedLater(id);
        Object result = call.proceed(); // throws, or returns false, if the record is retried
        if (!Boolean.FALSE.equals(result)) {
            deliveries.givenUp(id);
        }
        return result;
    }

    private Deliveries.@Nullable Id failedPoll(@Nullable Throwable failure) {
        RecordDeserializationException unreadable = cause(failure, RecordDeserializationException.class);
        if (unreadable == null) {
            return null;
        }
        Deliveries.Id id = new Deliveries.Id(new Position(
                unreadable.topicPartition().topic(), unreadable.topicPartition().partition(), unreadable.offset()));
        deliveries.failed(id);
        return id;
    }

    private @Nullable Object rolledBack(MethodInvocation call) throws Throwable {
        String method = call.getMethod().getName();
        Deliveries.Id first = method.equals("process") ? first(call.getArguments()[0]) : null;
        if (first != null) {
            deliveries.failedLater(first);
        } else if (method.equals("processBatch") && call.getArguments()[0] instanceof ConsumerRecords<?, ?> batch) {
            batch.forEach(record -> deliveries.failedLater(id(record)));
        }
        return call.proceed();
    }

    private static Deliveries.@Nullable Id first(@Nullable Object records) {
        return records instanceof List<?> list && !list.isEmpty() ? id(list.get(0)) : null;
    }

    private static <T> @Nullable T cause(@Nullable Throwable failure, Class<T> type) {
        Throwable cause = failure;
        for (int depth = 0; cause != null && depth < DEEPEST_CAUSE; depth++) {
            if (type.isInstance(cause)) {
                return type.cast(cause);
            }
            cause = cause.getCause();
        }
        return null;
    }
}
