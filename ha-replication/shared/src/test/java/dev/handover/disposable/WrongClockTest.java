package dev.handover.disposable;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.handover.disposable.Pods.Pod;
import dev.handover.replication.database.internal.DatabaseException;
import dev.handover.replication.database.internal.Row;
import dev.handover.replication.database.internal.StoreTable;
import dev.handover.replication.register.internal.Ballot;
import dev.handover.replication.register.internal.GroupRecord;
import dev.handover.replication.register.internal.Register;
import dev.handover.testkit.internal.memory.TestNodes;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A new instance leads before its first command has shown it the time of the log. */
class WrongClockTest {
    private static final Duration LIFE = Duration.ofSeconds(100);

    private final Pods pods = new Pods();
    private long writtenNanos;

    @AfterEach
    void end() {
        pods.close();
    }

    private void setClockOfNewPods(int hoursAhead) {
        long ahead = Duration.ofHours(hoursAhead).toMillis();
        pods.settings = builder -> TestNodes.clock(
                builder.storeLease(Duration.ofSeconds(5)),
                () -> pods.simulator.world().currentTimeMillis() + ahead);
    }

    private static boolean getsPermit(Pod pod) {
        return pod.call(() -> pod.shared.limit("mails", 1, LIFE).tryAcquire());
    }

    /** Starts an instance that writes an entry, uses up a limit, and is then idle. */
    private Pod startAndWrite(int hoursAhead) {
        setClockOfNewPods(hoursAhead);
        Pod first = pods.start(1).get(0);
        first.call(() -> first.shared.map("m").putIfAbsent("k", "v", LIFE));
        writtenNanos = pods.simulator.nowNanos();
        assertTrue(getsPermit(first));
        pods.pass(20);
        return first;
    }

    private int storedMembers() {
        try {
            Row row = pods.database.table(StoreTable.NAME, "shop").get(GroupRecord.name(Pods.STATE));
            Register register =
                    new Register(Ballot.NONE, Ballot.NONE.process(), row.stamp(), row.version(), row.content());
            return GroupRecord.configuration(register).configuration().inSync().size();
        } catch (DatabaseException e) {
            throw new AssertionError(e);
        }
    }

    private void assertEndsOnTime(Pod pod) {
        assertEquals("v", pod.get("k"));
        pods.simulator.sleep(
                LIFE.minusNanos(pods.simulator.nowNanos() - writtenNanos).minusSeconds(1));
        assertEquals("v", pod.get("k"));
        assertFalse(getsPermit(pod));
        pods.pass(2);
        assertNull(pod.get("k"));
    }

    @ParameterizedTest
    @CsvSource({"0, 1, 0", "0, -1, 0", "-1, 0, 0", "0, 1, 1"})
    void shouldContinueTheTimeOfALeaderThatIsKilledWhenItHasAdmittedIt(int first, int second, int database) {
        pods.database.shiftClock(Duration.ofHours(database));
        Pod old = startAndWrite(first);
        CompletableFuture<Boolean> killed = new CompletableFuture<>();
        pods.database.afterStatement(() -> {
            if (!killed.isDone() && storedMembers() == 2) {
                killed.complete(true);
                old.process.kill();
            }
        });
        setClockOfNewPods(second);
        assertEndsOnTime(pods.awaitServing(pods.begin(), Duration.ofSeconds(25)));
        assertTrue(killed.isDone());
    }

    @ParameterizedTest
    @CsvSource({"1, 0, true", "1, 0, false", "-1, 0, true", "0, 1, true", "0, -1, true"})
    void shouldNotRelyOnOneClockAfterAllInstancesHaveEnded(int instance, int database, boolean inOrder) {
        pods.database.shiftClock(Duration.ofHours(database));
        Pod old = startAndWrite(0);
        if (inOrder) {
            old.stop();
        } else {
            old.process.kill();
        }
        pods.pass(20);
        setClockOfNewPods(instance);
        assertEndsOnTime(pods.awaitServing(pods.begin(), Duration.ofSeconds(25)));
    }
}
