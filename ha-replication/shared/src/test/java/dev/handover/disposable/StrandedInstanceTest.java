package dev.handover.disposable;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.handover.Tier;
import dev.handover.disposable.Fleet.Instance;
import dev.handover.disposable.Fleet.Kind;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** An instance that has never reached the live members of an election gives way to later ones, on each store (D14). */
@Tag(Tier.SLOW)
class StrandedInstanceTest {
    private Fleet fleet;
    private List<Instance> staging;

    @AfterEach
    void close() {
        fleet.close();
    }

    private void begin(Kind kind, int instances) {
        fleet = new Fleet(kind, Long.getLong("seed", 1));
        staging = fleet.start(instances);
    }

    /** Cuts the host with this number off from all others, also from later ones. */
    private void isolate(int host) {
        for (int other = 0; other < 50; other++) {
            if (other != host) {
                fleet.network.cutOneWay("pod-" + host, "pod-" + other);
                fleet.network.cutOneWay("pod-" + other, "pod-" + host);
            }
        }
    }

    private Instance startLaptop(int seconds) {
        isolate(fleet.all.size());
        Instance laptop = fleet.start();
        fleet.pass(seconds);
        return laptop;
    }

    private void assertNoLeaderFor(int seconds) {
        for (int passed = 0; passed < seconds; passed++) {
            fleet.pass(1);
            assertThat(fleet.working()).as("after %d s", passed + 1).isEmpty();
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldGiveWayAfterAnOrderlyStop(Kind kind) {
        begin(kind, 1);
        Instance laptop = startLaptop(5);
        staging.forEach(Instance::stop);
        assertNoLeaderFor(55);
        assertThat(laptop.status().leaderless()).contains("gives way to instances that start later");

        assertThat(fleet.start()).isSameAs(fleet.leaderWithin(1));
    }

    @ParameterizedTest
    @EnumSource
    void shouldGiveWayAfterAKill(Kind kind) {
        begin(kind, 2);
        startLaptop(20);
        staging.forEach(Instance::kill);
        assertNoLeaderFor(55);

        assertThat(fleet.start()).isSameAs(fleet.leaderWithin(40));
    }

    @ParameterizedTest
    @EnumSource
    void shouldContinueIfNoOtherStartsAndThenNeverGiveWay(Kind kind) {
        begin(kind, 1);
        List<Instance> stranded = List.of(startLaptop(0), startLaptop(10));
        staging.forEach(Instance::stop);

        Instance leader = fleet.leaderWithin(65);
        assertThat(stranded).contains(leader);
        long epoch = leader.working.epoch();
        fleet.start();
        fleet.pass(70);
        assertThat(leader.working.epoch()).isEqualTo(epoch);
    }

    @Test
    void shouldNotWaitForEverForNewcomersThatAreKilledAtOnce() {
        begin(Kind.DATABASE, 2);
        Instance laptop = startLaptop(20);
        staging.forEach(Instance::kill);
        int seconds = 0;
        for (; laptop.working == null && seconds < 700; seconds += 30) {
            Instance newcomer = fleet.start();
            fleet.pass(1);
            newcomer.kill();
            fleet.pass(29);
        }

        assertThat(seconds).isBetween(600, 660);
    }

    @Test
    void shouldNotHoldBackAnInstanceThatHasReachedAMember() {
        begin(Kind.DATABASE, 2);
        Instance leader = fleet.leaderWithin(1);
        isolate(fleet.all.indexOf(leader));
        fleet.pass(30);
        fleet.leaderWithin(1).stop();

        fleet.leaderWithin(3);
    }

    @ParameterizedTest
    @EnumSource
    void shouldNotHoldBackAStrandedInstanceAfterThePartitionHasHealed(Kind kind) {
        begin(kind, 1);
        List<Runnable> repairs =
                List.of(fleet.network.cutOneWay("pod-0", "pod-1"), fleet.network.cutOneWay("pod-1", "pod-0"));
        Instance late = fleet.start();
        fleet.pass(30);
        repairs.forEach(Runnable::run);
        fleet.awaitInSync(late);
        staging.forEach(Instance::stop);

        assertThat(fleet.leaderWithin(3)).isSameAs(late);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 20, 60, 200, 1000, 3500})
    void shouldNotHoldBackAnInstanceThatStartsDuringAStop(int millis) {
        begin(Kind.DATABASE, 2);
        staging.forEach(old -> old.begin(old.node::close));
        fleet.pass(Duration.ofMillis(millis));
        Instance next = fleet.start();

        fleet.await(Duration.ofSeconds(5), "the next instance leads", () -> next.working != null);
    }

    @Test
    void shouldNotHoldBackAnInstanceThatHasOnlyMetDeadMembers() {
        begin(Kind.DATABASE, 2);
        staging.forEach(Instance::kill);
        startLaptop(0);

        fleet.leaderWithin(40);
    }

    @ParameterizedTest
    @EnumSource(names = {"DATABASE", "OTHER_STORE_WITH_DISKS"})
    void shouldWarnOnBothSides(Kind kind) {
        Logger log = (Logger) LoggerFactory.getLogger("dev.handover.replication");
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        log.addAppender(lines);
        try {
            begin(kind, 2);
            startLaptop(45);
        } finally {
            log.detachAppender(lines);
        }

        List<String> warnings = lines.list.stream()
                .filter(line -> line.getLevel() == Level.WARN)
                .map(ILoggingEvent::getFormattedMessage)
                .filter(line -> line.contains("has never reached") && line.contains("handover.cluster"))
                .toList();
        assertThat(warnings)
                .filteredOn(line -> line.contains("advertises pod-2:7101"))
                .singleElement()
                .asString()
                .contains("at pod-0:7101", "at pod-1:7101", "gives way");
        assertThat(warnings).filteredOn(line -> line.contains("at pod-2:7101")).hasSize(2);
        assertThat(warnings).hasSize(3);
    }
}
