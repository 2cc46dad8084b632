package dev.handover.replication.register.internal;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.handover.Configuration;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.coordination.CasOutcome;
import dev.handover.replication.register.internal.DisposableGroup.Claim;
import dev.handover.replication.register.internal.DisposableGroup.Prefix;
import dev.handover.replication.register.internal.RestartRules.State;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RestartRulesTest {
    private static final UUID OLD = new UUID(1, 1);
    private static final UUID NEW = new UUID(2, 2);
    private static final ReplicaId A = new ReplicaId(NodeId.of("a"), new UUID(0, 1));
    private static final ReplicaId B = new ReplicaId(NodeId.of("b"), new UUID(0, 2));
    private static final ReplicaId LONG = new ReplicaId(NodeId.of("n".repeat(64)), new UUID(0, 3));

    private Register register = Register.NONE;
    private long notices;

    private static Configuration led(UUID lineage, long epoch, ReplicaId leader) {
        return new Configuration(
                lineage, epoch, leader, List.of(leader), 1, 1, new UUID(9, epoch), "test", 0, List.of(), 0);
    }

    private static Register holding(byte[] content) {
        return new Register(Register.NONE.ballot(), Register.NONE.process(), 0, 0, content);
    }

    private <T> T apply(RegisterChange<T> change) {
        RegisterChange.Decision<T> decision = change.apply(register);
        if (decision.store()) {
            register = holding(decision.content());
        }
        return decision.result();
    }

    private State state() {
        return State.of(register);
    }

    private boolean begin(State seen, long epoch) {
        return apply(RestartRules.begin(seen, led(NEW, epoch, B), 20, new Prefix(OLD, 7), new Prefix(OLD, 5)));
    }

    @BeforeEach
    void createTheGroup() {
        apply(RestartRules.join(30, 1000));
        apply(GroupRecord.compareAndSet(-1, led(OLD, 1, A)));
    }

    @Test
    void shouldBeginOnlyOnceWithTheNoticeThatWasSeen() {
        assertTrue(apply(RestartRules.notice(state(), ++notices)));
        State seen = state();

        assertTrue(begin(seen, 2));

        assertEquals(led(NEW, 2, B), state().configuration());
        assertEquals(new Prefix(OLD, 7), state().group().origin());
        assertFalse(begin(seen, 3));
    }

    @Test
    void shouldNotBeginWithAnotherNoticeThanTheOneThatAMemberRemoved() {
        RegisterChange<Boolean> notice = RestartRules.notice(state(), ++notices);
        apply(notice);
        State seen = state();
        assertFalse(apply(RestartRules.object(B)));
        assertTrue(apply(RestartRules.object(A)));
        assertFalse(begin(seen, 2));

        assertFalse(apply(notice));
        assertTrue(apply(RestartRules.notice(state(), ++notices)));

        assertFalse(begin(seen, 2));
    }

    @Test
    void shouldNotBeginAfterTheConfigurationOrTheLeaseHasChanged() {
        apply(RestartRules.notice(state(), ++notices));
        State seen = state();
        apply(GroupRecord.compareAndSet(0, led(OLD, 2, A)));
        assertNotNull(state().group().notice());
        assertFalse(begin(seen, 3));

        seen = state();
        assertFalse(apply(RestartRules.join(29, 0)));
        assertTrue(apply(RestartRules.join(31, 0)));

        assertFalse(begin(seen, 3));
    }

    @Test
    void shouldCloseOnlyTheLastConfigurationUntilTheNextOne() {
        apply(GroupRecord.compareAndSet(0, led(OLD, 2, B)));
        assertFalse(apply(RestartRules.close(led(OLD, 1, A), 9)));
        apply(GroupRecord.compareAndSet(1, led(OLD, 3, A)));
        assertFalse(apply(RestartRules.close(led(OLD, 1, A), 9))); // b may have committed more

        assertTrue(apply(RestartRules.close(led(OLD, 3, A), 9)));
        State closed = state();
        apply(GroupRecord.compareAndSet(2, led(OLD, 4, A)));

        assertEquals(9, closed.group().closedIndex());
        assertFalse(state().group().isClosed());
        assertFalse(begin(closed, 5));
    }

    @Test
    void shouldFreezeAGroupThatWasRolledBackUntilAHistoryAboveTheLostEpochBegins() {
        assertFalse(apply(RestartRules.freeze(led(OLD, 1, A), 77, 30, 0)));
        assertTrue(apply(RestartRules.freeze(led(OLD, 5, B), 77, 30, 0)));
        State seen = state();
        assertTrue(apply(RestartRules.freeze(led(OLD, 6, B), 78, 30, 0)));

        assertFalse(apply(RestartRules.object(A)));
        assertFalse(apply(RestartRules.close(led(OLD, 1, A), 9)));
        assertInstanceOf(CasOutcome.InDoubt.class, apply(GroupRecord.compareAndSet(0, led(OLD, 2, A))));
        assertFalse(begin(seen, 6));
        assertTrue(begin(seen, 7));
        assertFalse(apply(RestartRules.freeze(led(OLD, 6, B), 79, 30, 0)));
    }

    @Test
    void shouldKeepTheMostRecentClaimWhileItsNodeIsAnnounced() {
        apply(RestartRules.notice(state(), ++notices));
        State seen = state();
        Claim recent = new Claim(LONG, 1, false, 9, 9);
        Claim older = new Claim(B, 1, false, 8, 12);

        assertTrue(apply(RestartRules.claim(older, Set.of(B.node(), LONG.node()))));
        assertTrue(apply(RestartRules.claim(recent, Set.of(B.node(), LONG.node()))));
        assertFalse(apply(RestartRules.claim(older, Set.of(B.node(), LONG.node()))));
        assertTrue(apply(RestartRules.claim(older, Set.of(B.node()))));

        assertTrue(seen.isSameWait(state()));
    }

    @Test
    void shouldReadWhatItWroteAndRefuseDamageWithItsOwnException() {
        apply(RestartRules.notice(state(), ++notices));
        begin(state(), 2);
        apply(RestartRules.notice(state(), ++notices));
        apply(RestartRules.claim(new Claim(LONG, 2, true, 8, 9), Set.of()));
        byte[] whole = register.content();
        assertArrayEquals(whole, state().group().toBytes());

        Random random = new Random(1);
        int refused = 0;
        for (int i = 0; i < 5000; i++) {
            byte[] damaged =
                    Arrays.copyOf(whole, random.nextBoolean() ? whole.length : 2 + random.nextInt(whole.length));
            damaged[1 + random.nextInt(damaged.length - 1)] = (byte) random.nextInt();
            try {
                assertArrayEquals(damaged, State.of(holding(damaged)).group().toBytes());
            } catch (IllegalArgumentException e) {
                refused++;
            }
        }
        assertTrue(refused > 2000, refused + " were refused");
    }
}
