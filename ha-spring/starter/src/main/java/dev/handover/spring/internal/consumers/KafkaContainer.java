package dev.handover.spring.internal.consumers;

import java.time.Duration;
import java.util.Collection;
import org.aopalliance.intercept.MethodInvocation;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.jspecify.annotations.Nullable;
import org.springframework.core.NativeDetector;
import org.springframework.kafka.listener.AbstractMessageListenerContainer;
import org.springframework.kafka.listener.BatchInterceptor;
import org.springframework.kafka.listener.RecordInterceptor;
import org.springframework.util.CollectionUtils;

/**
 * A hold stops the consumers, because a paused one keeps its partitions. If the application starts the container during
 * a hold, its consumers do not poll, so they never join the group.
 */
final class KafkaContainer extends Container {
    private static final Duration PARKING = Duration.ofMillis(200);
    private static final Fault STOPPED = Fault.error("has stopped after an error", null);
    private static final Fault NOT_JOINED = Fault.waiting("has not joined its consumer group");

    private final AbstractMessageListenerContainer<?, ?> target;
    private final boolean subscribes;
    private volatile boolean isHeld;
    private volatile boolean hasJoined;

    KafkaContainer(AbstractMessageListenerContainer<?, ?> target, Duration limit) {
        super(target, limit, target::setAutoStartup);
        this.target = target;
        subscribes = target.getContainerProperties().getTopicPartitions() == null;
        target.getContainerProperties().setStopImmediate(true); // the rest of a poll goes to the next consumer
        KafkaHooks hooks = KafkaHooks.of(target);
        hooks.addLast(new BeforePoll()); // the others are cleared after a refusal, so they must be set up
        if (!NativeDetector.inNativeImage()) { // which cannot create proxies
            hooks.aroundErrorHandler(KafkaContainer::hideRefusal);
        }
    }

    @Override
    void hold() {
        isHeld = true;
        super.hold();
    }

    @Override
    void release() {
        hasJoined = false;
        isHeld = false;
        super.release();
    }

    @Override
    @Nullable
    String keepMessages() {
        return StartOffsets.keep(target);
    }

    @Override
    @Nullable
    Fault fault() {
        if (!target.isInExpectedState()) {
            return STOPPED;
        } else if (!subscribes || hasJoined || !target.isRunning()) {
            return null;
        }
        Collection<?> assigned = target.getAssignedPartitions();
        if (!CollectionUtils.isEmpty(assigned)) {
            hasJoined = true;
        }
        return hasJoined ? null : NOT_JOINED;
    }

    private static @Nullable Object hideRefusal(MethodInvocation call) throws Throwable {
        boolean isRefusal = call.getMethod().getName().equals("handleOtherException")
                && call.getArguments()[0] instanceof PollRefused;
        return isRefusal ? null : call.proceed();
    }

    /** Returns a consumer's thread to its loop, where it notices a stop. */
    private static final class PollRefused extends RuntimeException {
        private static final long serialVersionUID = 1L;

        PollRefused() {
            super("the start is deferred, because this instance is not live or does not lead", null, false, false);
        }
    }

    private final class BeforePoll implements RecordInterceptor<Object, Object>, BatchInterceptor<Object, Object> {
        @Override
        public void setupThreadState(Consumer<?, ?> consumer) {
            if (isHeld && !Polling.until(PARKING, () -> !isHeld)) {
                throw new PollRefused();
            }
            if (subscribes && !hasJoined) { // a member may get no partition
                ConsumerGroupMetadata group = consumer.groupMetadata();
                if (group == null || group.generationId() > 0) { // a mock has none
                    hasJoined = true;
                }
            }
        }

        @Override
        public ConsumerRecord<Object, Object> intercept(
                ConsumerRecord<Object, Object> record, Consumer<Object, Object> consumer) {
            return record;
        }

        @Override
        public ConsumerRecords<Object, Object> intercept(
                ConsumerRecords<Object, Object> records, Consumer<Object, Object> consumer) {
            return records;
        }
    }
}
