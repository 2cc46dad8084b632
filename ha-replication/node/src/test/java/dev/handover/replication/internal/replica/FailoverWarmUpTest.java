package dev.handover.replication.internal.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.Tier;
import dev.handover.internal.Environment;
import dev.handover.replication.protocol.internal.ProtocolOptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class FailoverWarmUpTest {
    private static boolean isThere(String name) {
        return Thread.getAllStackTraces().keySet().stream()
                .anyMatch(thread -> thread.getName().equals(name));
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldRehearseUntilItIsEnoughAndLeaveNoThread() throws Exception {
        FailoverWarmUp rehearsing =
                new FailoverWarmUp(Environment.SYSTEM, "rehearsal-to-the-end", ProtocolOptions.defaults());
        rehearsing.start();
        Await.until("the thread ends by itself", () -> !isThere("rehearsal-to-the-end"));
        assertThat(rehearsing.rounds()).isEqualTo(30);
        rehearsing.end(1000);
    }

    @Test
    void shouldEndAtOnceWhenItIsTold() {
        FailoverWarmUp rehearsing =
                new FailoverWarmUp(Environment.SYSTEM, "rehearsal-cut-short", ProtocolOptions.defaults());
        rehearsing.end(1000); // before the start: there is nothing to end
        FailoverWarmUp other =
                new FailoverWarmUp(Environment.SYSTEM, "rehearsal-cut-short", ProtocolOptions.defaults());
        other.start();
        other.end(5000);
        other.end(5000);
        assertThat(isThere("rehearsal-cut-short")).isFalse();
        assertThat(other.rounds()).isLessThan(30);
    }
}
