package dev.handover.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Gets the messages of all instances, and ignores ids up to the highest that it has seen, as the manual says. */
public final class Recipient {
    private final Map<Long, String> byId = new TreeMap<>();
    private final List<String> inOrder = new ArrayList<>();
    /** Kept for the test's thread, because an outbox only logs what its sender throws. */
    private final List<String> faults = new ArrayList<>();

    private long highest;
    private int calls;

    /** Receives messages, as an {@link Outbox.Sender}. */
    public synchronized void take(List<Outbox.Message> messages) {
        calls++;
        for (Outbox.Message message : messages) {
            String text = MailMachine.text(message.payload());
            String before = byId.put(message.id(), text);
            if (before != null && !before.equals(text)) {
                faults.add("message " + message.id() + " was " + before + ", and is " + text);
            } else if (before == null && message.id() < highest) {
                faults.add("message " + message.id() + " came first after " + highest);
            }
            if (message.id() > highest) {
                highest = message.id();
                inOrder.add(text);
            }
        }
    }

    public synchronized List<String> inOrder() {
        assertThat(faults).isEmpty();
        return List.copyOf(inOrder);
    }

    synchronized int size() {
        return inOrder.size();
    }

    synchronized int calls() {
        return calls;
    }
}
