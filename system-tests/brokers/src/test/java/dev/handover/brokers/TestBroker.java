package dev.handover.brokers;

import java.util.List;

/** A real broker on the loopback interface. */
interface TestBroker {
    /** Returns the auto-configuration of its library. */
    Class<?> configuration();

    /** Returns the properties with which an application connects, and gets failed messages again. */
    List<String> properties();

    void create(String queue);

    /** Returns when the broker has the message. */
    void send(String queue, String message);

    void stop() throws Exception;
}
