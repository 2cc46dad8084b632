package dev.handover.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.event.HaEvent.SwitchStep;
import dev.handover.ops.OpsVerdict;
import dev.handover.ops.OpsVerdict.State;
import dev.handover.takeover.bluegreen.BlueGreen;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Nothing fails in these lives. So no verdict may be one at which {@code ha-admin status} stops a pipeline. */
class OrdinaryVerdictTest {
    private final Shop shop = new Shop(1);
    private final Set<String> alarms = new TreeSet<>();

    @AfterEach
    void close() {
        shop.close();
    }

    private void watch(int seconds) {
        for (int second = 0; second < seconds; second++) {
            shop.watch(1);
            for (String name : shop.names()) {
                OpsVerdict verdict = shop.verdict(name);
                if (verdict.state().compareTo(State.CRITICAL) <= 0) {
                    alarms.add(name + ": " + verdict.headline());
                }
            }
        }
    }

    private void assertEndsAs(State state) {
        assertThat(alarms).isEmpty();
        shop.names().forEach(name -> assertThat(shop.verdict(name).state())
                .as(shop.verdict(name).headline())
                .isEqualTo(state));
    }

    @ParameterizedTest
    @NullSource
    @ValueSource(strings = "blue")
    void shouldLeaveOneInstanceHealthyAlsoWhenItIsReplaced(String colour) {
        shop.start("a", colour);
        shop.watch(15);
        watch(20);
        shop.start("b", colour);
        watch(10);
        shop.stop("a");
        watch(20);

        assertEndsAs(State.HEALTHY);
    }

    @ParameterizedTest
    @NullSource
    @ValueSource(strings = "blue")
    void shouldRaiseNoAlarmInARollingUpdate(String colour) {
        List.of("a", "b").forEach(name -> shop.start(name, colour));
        shop.watch(15);
        for (String old : shop.names()) {
            shop.stop(old);
            watch(8);
            shop.start(old + "2", colour);
            watch(10);
        }

        assertEndsAs(State.HEALTHY);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldRaiseNoAlarmInOrAfterASwitchWithOneInstanceOfEachColour(boolean isAborted) {
        shop.start("a", "blue");
        shop.start("b", "green");
        shop.watch(15);
        BlueGreen blue = shop.colours.get("a");
        blue.begin(blue.plan("green").withBakeTime(Duration.ofSeconds(10)));
        watch(5);
        if (isAborted) {
            blue.abort("enough");
        }
        watch(50);

        assertThat(blue.status().step()).isEqualTo(isAborted ? SwitchStep.ROLLED_BACK : SwitchStep.COMMITTED);
        assertEndsAs(isAborted ? State.WARNING : State.HEALTHY);
        shop.stop(isAborted ? "b" : "a");
        watch(15);
        assertEndsAs(State.HEALTHY);
    }
}
