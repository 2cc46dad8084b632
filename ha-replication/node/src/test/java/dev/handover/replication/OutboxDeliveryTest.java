package dev.handover.replication;

import static dev.handover.replication.InSimulation.sleep;
import static dev.handover.replication.MailMachine.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.TestEnvironment;
import dev.handover.internal.Environment;
import dev.handover.replication.internal.outbox.OutboxDelivery;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** An order of events that nodes produce only by chance. */
@Simulated
@Timeout(120)
class OutboxDeliveryTest {
    private final Outbox outbox = new Outbox();
    private final Latch emptied = new Latch();

    private final class Link implements OutboxDelivery.Link {
        @Override
        public Environment environment() {
            return TestEnvironment.current();
        }

        @Override
        public String label() {
            return "[g a]";
        }

        @Override
        public GroupId group() {
            return GroupId.of("emptied");
        }

        /** The first time, an acknowledgement of all messages is applied meanwhile. */
        @Override
        public boolean confirmsLeadership() {
            if (!emptied.isOpen()) {
                acknowledge(Long.MAX_VALUE);
                emptied.open();
            }
            return true;
        }

        @Override
        public void acknowledge(long upTo) {
            outbox.internals().state().delivered(upTo);
        }
    }

    @Test
    void shouldRepeatNothingAfterARoundThatFoundNoMessages() throws Exception {
        Recipient recipient = new Recipient();
        OutboxDelivery delivery = outbox.internals();
        delivery.state().release(outbox.add(bytes("first")));
        outbox.deliver(recipient::take);
        delivery.connect(new Link());
        delivery.leads(true);
        emptied.pass();
        sleep(Duration.ofMillis(1)); // the round ends
        delivery.leads(false); // there is no call to interrupt
        delivery.leads(true);

        delivery.state().release(outbox.add(bytes("second")));
        delivery.onMessagesChanged();
        Await.until("it is acknowledged", () -> outbox.backlog().messages() == 0);
        assertThat(recipient.calls()).isEqualTo(1);
        delivery.disconnect();
    }
}
