package dev.handover.brokers;

import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.mockingDetails;
import static org.mockito.Mockito.when;

import dev.handover.Await;
import dev.handover.Registration;
import dev.handover.leadership.Leadership;
import dev.handover.leadership.LeadershipSource;
import dev.handover.spring.HandoverMethodsAutoConfiguration;
import dev.handover.takeover.bluegreen.BlueGreen;
import dev.handover.takeover.bluegreen.TrafficMonitor;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.springframework.boot.activemq.autoconfigure.ActiveMQAutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** An application in this process, whose colour and leadership the test decides. */
final class Instance implements LeadershipSource {
    final TrafficMonitor traffic = mock(TrafficMonitor.class);
    final List<String> handled = new CopyOnWriteArrayList<>();
    final CountDownLatch began = new CountDownLatch(1);
    final CountDownLatch mayFinish = new CountDownLatch(1);
    volatile boolean isLive;
    volatile boolean leads;
    private final AtomicInteger looks = new AtomicInteger();

    ApplicationContextRunner plain(TestBroker broker, String queue) {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        HandoverMethodsAutoConfiguration.class,
                        ActiveMQAutoConfiguration.class,
                        broker.configuration()))
                .withPropertyValues(broker.properties().toArray(String[]::new))
                .withPropertyValues("queue=" + queue)
                .withBean("payments", Instance.class, () -> this);
    }

    ApplicationContextRunner coloured(TestBroker broker, String queue) {
        BlueGreen service = mock(BlueGreen.class);
        when(service.isLive()).thenAnswer(call -> {
            looks.incrementAndGet();
            return isLive;
        });
        return plain(broker, queue)
                .withBean(BlueGreen.class, () -> service)
                .withBean(TrafficMonitor.class, () -> traffic);
    }

    /** Changes the colour, and waits until the only container has followed. */
    void setLive(boolean value) {
        isLive = value;
        awaitLooks(2);
    }

    void awaitLooks(int count) {
        int before = looks.get();
        Await.until("the gate has looked at the colour", () -> looks.get() >= before + count);
    }

    void handle(String message) {
        if (message.equals("slow")) {
            began.countDown();
            Await.open("the message may finish", mayFinish);
        }
        handled.add(message);
    }

    /** Returns how many messages were reported to the switch as succeeded and as failed. */
    List<Long> counted() {
        Map<Object, Long> byFailure = mockingDetails(traffic).getInvocations().stream()
                .filter(call -> call.getMethod().getName().equals("record"))
                .collect(Collectors.groupingBy(call -> call.getArgument(2), Collectors.counting()));
        return List.of(byFailure.getOrDefault(false, 0L), byFailure.getOrDefault(true, 0L));
    }

    boolean isUnjudged() {
        return mockingDetails(traffic).getInvocations().stream()
                .anyMatch(call -> call.getMethod().getName().equals("declareUnjudgedListener"));
    }

    void awaitCounted(long succeeded, long failed) {
        Await.value("the messages are counted", this::counted, List.of(succeeded, failed)::equals);
    }

    void awaitHandled(String... messages) {
        Await.until(() -> List.of(messages) + " are in " + handled, () -> handled.containsAll(List.of(messages)));
    }

    @Override
    public Leadership current() {
        return leads ? new Leadership.Leading(1, () -> leads) : new Leadership.Following("other", 1);
    }

    @Override
    public Registration listen(Consumer<? super Leadership> listener) {
        throw new UnsupportedOperationException("listeners ask for the leadership");
    }
}
