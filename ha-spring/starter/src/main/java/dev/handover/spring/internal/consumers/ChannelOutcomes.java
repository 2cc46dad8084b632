package dev.handover.spring.internal.consumers;

import dev.handover.Registration;
import dev.handover.spring.internal.methods.MessageScope;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.messaging.Message;
import org.springframework.messaging.MessageChannel;
import org.springframework.messaging.MessageHeaders;
import org.springframework.messaging.SubscribableChannel;
import org.springframework.messaging.support.ChannelInterceptor;
import org.springframework.messaging.support.InterceptableChannel;

/** Reports what becomes of the messages of a binding. Its channel converts each and calls the function. */
final class ChannelOutcomes implements ChannelInterceptor {
    private static final ThreadLocal<Deque<Call>> CALLS = ThreadLocal.withInitial(ArrayDeque::new);
    /** The headers through which a function can reject its message. */
    private static final List<String> MANUAL_ACKNOWLEDGEMENT =
            List.of("kafka_acknowledgment", "amqp_channel", "acknowledgmentCallback");

    private record Call(Deliveries.Id id, long beganNanos, boolean outerScope) {}

    private final Deliveries deliveries;

    private ChannelOutcomes(Deliveries deliveries) {
        this.deliveries = deliveries;
    }

    /** Returns whether the input is a channel to which the binder sends its messages. */
    static boolean isPushed(Object input) {
        return input instanceof SubscribableChannel && input instanceof InterceptableChannel;
    }

    static Registration watch(Object input, Deliveries deliveries) {
        InterceptableChannel channel = (InterceptableChannel) input;
        ChannelOutcomes outcomes = new ChannelOutcomes(deliveries);
        channel.addInterceptor(0, outcomes);
        return () -> channel.removeInterceptor(outcomes);
    }

    @Override
    public Message<?> preSend(Message<?> message, MessageChannel channel) {
        if (MANUAL_ACKNOWLEDGEMENT.stream().anyMatch(message.getHeaders()::containsKey)) {
            deliveries.mayHideRejections();
        }
        CALLS.get().push(new Call(id(message), System.nanoTime(), MessageScope.set(true)));
        return message;
    }

    @Override
    public void afterSendCompletion(
            Message<?> message, MessageChannel channel, boolean sent, @Nullable Exception failure) {
        Call call = CALLS.get().pop();
        MessageScope.set(call.outerScope());
        if (failure == null) {
            deliveries.succeeded(call.id(), System.nanoTime() - call.beganNanos());
        } else {
            deliveries.failed(call.id());
        }
    }

    private static Deliveries.Id id(Message<?> message) {
        MessageHeaders headers = message.getHeaders();
        if (headers.containsKey("kafka_offset")) {
            return new Deliveries.Id(Arrays.asList(
                    headers.get("kafka_receivedTopic"),
                    headers.get("kafka_receivedPartitionId"),
                    headers.get("kafka_offset")));
        }
        Object payload = message.getPayload();
        int content = payload instanceof byte[] bytes ? Arrays.hashCode(bytes) : payload.hashCode();
        boolean isRepeated = Boolean.TRUE.equals(headers.get("amqp_redelivered")) || headers.containsKey("x-death");
        return new Deliveries.Id(
                List.of(content, String.valueOf(headers.get("amqp_messageId"))),
                isRepeated ? null : System.identityHashCode(payload)); // the binder's retries keep the object
    }
}
