package dev.handover.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Repetitions;
import dev.handover.Role;
import dev.handover.Tier;
import dev.handover.replication.Command;
import dev.handover.replication.StateMachine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
class InMemoryClusterTest {
    /** Remembers words, and answers with their number and the time in seconds. */
    private static final class Words implements StateMachine {
        private final List<String> words = new ArrayList<>();
        private long seconds;

        @Override
        public byte[] apply(Command command) {
            words.add(new String(command.payload(), UTF_8));
            seconds = command.timestampMillis() / 1000;
            return String.valueOf(words.size()).getBytes(UTF_8);
        }

        long seconds() {
            return seconds;
        }

        List<String> words() {
            return List.copyOf(words);
        }
    }

    private InMemoryCluster<Words> cluster;

    private void start(boolean simulated) {
        cluster = simulated
                ? InMemoryCluster.simulate(Repetitions.seed(), 3, Words::new)
                : InMemoryCluster.start(3, Words::new);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private String submit(String node, String word) throws Exception {
        return new String(cluster.log(node).submit(word.getBytes(UTF_8)).get(30, TimeUnit.SECONDS), UTF_8);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldGoOnAfterAKillAndTakeTheNodeBackWithItsLog(boolean simulated) throws Exception {
        start(simulated);
        assertThat(submit("node-2", "one")).isEqualTo("1");
        assertThat(cluster.killLeader()).isEqualTo("node-1");
        assertThat(submit("node-2", "two")).isEqualTo("2");
        assertThat(cluster.leader()).isIn("node-2", "node-3");
        assertThat(cluster.nodes()).containsExactly("node-2", "node-3");

        cluster.restart("node-1");
        cluster.awaitInSync();
        cluster.transfer("node-1");
        assertThat(submit("node-1", "three")).isEqualTo("3");
        assertThat(cluster.awaitSame(Words::words)).containsExactly("one", "two", "three");
    }

    @Test
    void shouldKeepEverythingWhenAllNodesDie() throws Exception {
        start(true);
        submit("node-1", "one");
        List.of("node-1", "node-2", "node-3").forEach(cluster::kill);
        List.of("node-3", "node-2", "node-1").forEach(cluster::restart);
        assertThat(submit("node-1", "two")).isEqualTo("2");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Tag(Tier.SYSTEM)
    void shouldReplaceALeaderThatIsCutOff(boolean simulated) throws Exception {
        start(simulated);
        cluster.isolate("node-1");
        assertThat(submit("node-2", "one")).isEqualTo("1");
        CompletableFuture<byte[]> stranded = cluster.log("node-1").submit("two".getBytes(UTF_8));
        assertThat(cluster.leader()).isNotEqualTo("node-1");
        assertThat(stranded).isNotDone();
        cluster.heal();
        assertThat(stranded.get(30, TimeUnit.SECONDS)).isEqualTo("2".getBytes(UTF_8));
        cluster.awaitInSync();
        assertThat(cluster.awaitSame(Words::words)).containsExactly("one", "two");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Tag(Tier.SYSTEM)
    void shouldReplaceAPausedLeaderThatStillBelievesToLead(boolean simulated) throws Exception {
        start(simulated);
        cluster.pause("node-1");
        assertThat(submit("node-2", "one")).isEqualTo("1");
        assertThat(cluster.log("node-1").status().role()).isEqualTo(Role.LEADER);
        assertThat(cluster.leader()).isNotEqualTo("node-1");
        cluster.resume("node-1");
        assertThat(submit("node-1", "two")).isEqualTo("2");
        assertThat(cluster.read("node-1", Words::words)).containsExactly("one", "two");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldAdvanceTheTimeThatCommandsCarry(boolean simulated) throws Exception {
        start(simulated);
        submit("node-2", "one");
        long before = cluster.read("node-2", Words::seconds);
        cluster.advance(Duration.ofDays(2));
        submit("node-2", "two");
        long after = cluster.awaitSame(Words::seconds);
        assertThat(after - before).isBetween(2 * 86_400L, 2 * 86_400L + 60);
        cluster.killLeader();
        submit("node-2", "three");
        assertThat(cluster.read("node-2", Words::seconds)).isGreaterThanOrEqualTo(after);
    }

    @Test
    void shouldStopInOrder() throws Exception {
        start(true);
        cluster.stop("node-1");
        assertThat(submit("node-3", "one")).isEqualTo("1");
        cluster.restart("node-1");
        cluster.awaitInSync();
        assertThat(cluster.awaitSame(Words::words)).containsExactly("one");
    }

    @Test
    void shouldSayWhatThereIs() {
        start(true);
        assertThatThrownBy(() -> cluster.kill("node-4"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("'node-4'")
                .hasMessageContaining("node-1, node-2, node-3");
        assertThatThrownBy(() -> cluster.restart("node-1")).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> cluster.advance(Duration.ZERO)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> InMemoryCluster.start(0, Words::new)).isInstanceOf(IllegalArgumentException.class);
    }
}
