package dev.handover.spring.internal.consumers;

import com.rabbitmq.client.Channel;
import dev.handover.spring.internal.consumers.Acknowledgement.Answer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.amqp.core.Message;
import org.springframework.aop.AfterReturningAdvice;

/**
 * Observes the acknowledgements of a RabbitMQ listener through a proxy of its channel. A channel keeps its proxy,
 * because one acknowledgement can cover the messages of earlier calls. Any thread.
 */
final class RabbitAcknowledgements {
    private static final Map<String, Answer> ANSWERS =
            Map.of("basicAck", Answer.ACCEPTED, "basicNack", Answer.REJECTED, "basicReject", Answer.REJECTED);

    private record Watched(Object proxy, NavigableMap<Long, Acknowledgement> pendingByTag) {}

    private final Map<Channel, Watched> channels = new ConcurrentHashMap<>();

    /** Replaces the channel of a listener's call, and returns the acknowledgement of each of its messages. */
    List<Acknowledgement> expect(MethodInvocation call, Deliveries deliveries) {
        @Nullable Object[] arguments = call.getArguments();
        if (arguments.length < 2 || !(arguments[1] instanceof Channel channel)) {
            deliveries.mayHideRejections();
            return List.of();
        }
        channels.keySet().removeIf(known -> !known.isOpen());
        Watched watched = channels.computeIfAbsent(channel, RabbitAcknowledgements::watch);
        arguments[1] = watched.proxy();
        Object data = Objects.requireNonNull(arguments[0]);
        List<Acknowledgement> expected = new ArrayList<>();
        for (Object message : data instanceof List<?> several ? several : List.of(data)) {
            long tag = ((Message) message).getMessageProperties().getDeliveryTag();
            Acknowledgement one = new Acknowledgement(deliveries, RabbitBroker.id((Message) message));
            watched.pendingByTag().put(tag, one);
            watched.pendingByTag().headMap(tag - Deliveries.MAX_OPEN).clear();
            expected.add(one);
        }
        return expected;
    }

    private static Watched watch(Channel channel) {
        NavigableMap<Long, Acknowledgement> pending = new ConcurrentSkipListMap<>();
        AfterReturningAdvice advice = (result, method, arguments, target) -> {
            Answer answer = ANSWERS.get(method.getName());
            if (answer != null && arguments[0] instanceof Long tag) {
                boolean multiple = !method.getName().equals("basicReject") && Boolean.TRUE.equals(arguments[1]);
                Map<Long, Acknowledgement> answered = pending.subMap(multiple ? 0 : tag, tag + 1);
                answered.values().forEach(one -> one.answer(answer));
                answered.clear();
            }
        };
        return new Watched(DeliveryAdvice.proxy(channel, advice), pending);
    }
}
