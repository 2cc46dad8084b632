package dev.handover.replication.internal.elections;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Configuration;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.coordination.VersionedConfiguration;
import dev.handover.replication.internal.elections.ElectionRecord.Entry;
import dev.handover.replication.internal.elections.ElectionView.Steps;
import dev.handover.replication.protocol.internal.ElectionIds;
import dev.handover.replication.register.internal.RegisterChange;
import dev.handover.replication.register.internal.RestartRules;
import dev.handover.replication.register.internal.RestartRules.State;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** E4: the rules of disposable groups on an entry and a configuration that are stored apart. */
class ElectionViewTest {

    private static final long LEASE = TimeUnit.SECONDS.toNanos(30);
    private static final ReplicaId MEMBER = new ReplicaId(NodeId.of("a"), new UUID(1, 1));
    private static final ReplicaId OUTSIDER = new ReplicaId(NodeId.of("b"), new UUID(2, 2));
    private static final Configuration LEASED = configuration(5, MEMBER, ElectionIds.tagged(new UUID(0, 50)));
    private static final Configuration UNLEASED = configuration(5, MEMBER, new UUID(0, 51));
    private static final Configuration NEXT = configuration(99, OUTSIDER, ElectionIds.tagged(new UUID(0, 99)));
    private static final Entry PLAIN = new Entry(1, LEASE, 0, 0, 0, 0, 0);
    private static final Entry NOTICED = new Entry(2, LEASE, 7, 0, 0, 0, 0);

    private static Configuration configuration(long epoch, ReplicaId leader, UUID nonce) {
        return new Configuration(new UUID(7, 7), epoch, leader, List.of(leader), 1, 1, nonce, "test", 0, List.of(), 0);
    }

    private static ElectionView view(Entry entry, Configuration stored) {
        return new ElectionView(entry, new VersionedConfiguration(stored, 3), 0);
    }

    private static Steps steps(ElectionView view, Function<State, RegisterChange<Boolean>> rule) {
        byte[] content =
                rule.apply(State.of(view.register())).apply(view.register()).content();
        return view.towards(content, view.stored().configuration(), new UUID(3, 3));
    }

    private static Steps begin(ElectionView view) {
        return steps(view, seen -> RestartRules.begin(seen, NEXT, LEASE, null, null));
    }

    @Test
    void shouldSealTheNoticeBeforeItReplacesTheConfiguration() {
        Steps steps = begin(view(NOTICED, LEASED));

        assertThat(steps.entry()).isEqualTo(NOTICED.sealing(50));
        assertThat(steps.proposal()).isEqualTo(NEXT);
        assertThat(view(steps.entry(), NEXT).after(steps).notice()).isZero();
    }

    @Test
    void shouldLetAMemberRemoveANoticeButAnswerASealWithANewConfiguration() {
        Steps removal = steps(view(NOTICED, LEASED), seen -> RestartRules.object(MEMBER));
        Steps objection = steps(view(NOTICED.sealing(50), LEASED), seen -> RestartRules.object(MEMBER));

        assertThat(removal.entry().notice()).isZero();
        assertThat(removal.proposal()).isNull();
        assertThat(objection.entry().notice()).isEqualTo(7);
        assertThat(objection.proposal().epoch()).isEqualTo(6);
        assertThat(objection.proposal().leader()).isEqualTo(MEMBER);
    }

    @Test
    void shouldKeepTheSealOfALaterAttempt() {
        Steps own = begin(view(NOTICED, LEASED));
        Entry ofOther = NOTICED.sealing(99);

        assertThat(view(ofOther, NEXT).after(own)).isEqualTo(ofOther);
    }

    @Test
    void shouldNeitherNoticeNorReplaceALeaderWithoutALease() {
        assertThat(steps(view(PLAIN, UNLEASED), seen -> RestartRules.notice(seen, 8)))
                .isNull();
        assertThat(begin(view(NOTICED, UNLEASED))).isNull();
    }

    @Test
    void shouldCountAnElectionAsClosedOnlyInTheConfigurationThatWasClosed() {
        Entry closed = steps(view(PLAIN, LEASED), seen -> RestartRules.close(LEASED, 4))
                .entry();

        assertThat(begin(view(closed, LEASED)).proposal()).isEqualTo(NEXT);
        assertThat(begin(view(closed, configuration(6, MEMBER, new UUID(0, 60)))))
                .isNull();
    }

    @Test
    void shouldBeginTheWaitAgainOnANewConnection() {
        ElectionView before = view(NOTICED, LEASED);
        ElectionView after = new ElectionView(NOTICED, before.stored(), 1);

        assertThat(State.of(after.register()).isSameWait(State.of(before.register())))
                .isFalse();
    }
}
