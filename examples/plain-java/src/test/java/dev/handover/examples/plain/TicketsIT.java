package dev.handover.examples.plain;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.FreePort;
import dev.handover.Tier;
import dev.handover.continuity.Continuity;
import dev.handover.continuity.Failure;
import dev.handover.continuity.Proof;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.harness.Child;
import dev.handover.harness.Program;
import dev.handover.netty.NettyTransport;
import dev.handover.replication.admin.VoterClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What the README says: the leader is killed and stopped, the others go on without a failure, and it comes back. */
@Timeout(value = 240, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag(Tier.LONG)
class TicketsIT {
    private static final Pattern DREW = Pattern.compile("(\\w) drew ticket (\\d+); leader (\\w)");
    private static final Pattern STARTED = Pattern.compile("(\\w) is process (\\d+)");

    private final Map<String, Long> processes = new HashMap<>();
    private final SortedSet<Integer> drawn = new TreeSet<>();
    private int deaths;
    private Child program;

    @AfterEach
    void end() {
        program.close();
    }

    @Test
    void shouldGoOnWhenItsLeaderIsKilled(@TempDir Path directory) throws Exception {
        Path errors = directory.resolve("errors");
        String voters = "a=127.0.0.1:" + FreePort.next() + ",b=127.0.0.1:" + FreePort.next() + ",c=127.0.0.1:"
                + FreePort.next();
        program = Program.java(Tickets.class)
                .with(directory.toString(), voters)
                .errorsTo(errors)
                .start();
        Map<String, String> leaders = new HashMap<>();
        while (!(leaders.size() == 3 && Set.copyOf(leaders.values()).size() == 1)) {
            next(leaders);
        }
        String killed = leaders.get("a");
        ProcessHandle.of(processes.get(killed)).orElseThrow().destroyForcibly();
        while (deaths == 0) {
            next(leaders);
        }
        leaders.clear();
        while (leaders.size() < 3) { // the killed one is back, too
            next(leaders);
        }
        assertThat(leaders.values()).doesNotContain(killed);
        assertThat(deaths).as("who was not killed saw no failure").isEqualTo(1);

        String stopped = leaders.get(killed);
        ProcessHandle.of(processes.get(stopped)).orElseThrow().destroy();
        while (deaths == 1) {
            next(leaders);
        }
        leaders.clear();
        while (leaders.size() < 3) {
            next(leaders);
        }
        assertThat(leaders.values()).doesNotContain(stopped);
        assertThat(deaths).as("who was not stopped saw no failure").isEqualTo(2);
        // Each of three may be about to tell its last one, and the killed one has not told whatever it drew last.
        assertThat(drawn.last() - drawn.size()).as("missing of %s", drawn).isBetween(0, 4);
        try (ConfigurationStore store =
                VoterClient.connect(NettyTransport.listen("127.0.0.1", 0), "default", voters, Duration.ofSeconds(20))) {
            List<Failure> survived = List.of(Failure.HAND_OVER, Failure.KILLED);
            Await.value(survived + " are recorded", () -> measured(store), survived::equals);
        }
        shouldEndInOrder(errors);
    }

    private static List<Failure> measured(ConfigurationStore store) throws Exception {
        try {
            return Continuity.read(store.records()).get(20, TimeUnit.SECONDS).proofs().stream()
                    .filter(proof -> proof.state() == Proof.State.MEASURED)
                    .map(Proof::failure)
                    .toList();
        } catch (ExecutionException e) { // the voters are slow on a busy machine
            return List.of();
        }
    }

    /** With all its processes, and without a stack trace. */
    private void shouldEndInOrder(Path errors) throws Exception {
        List<ProcessHandle> started = program.handle().descendants().toList();
        assertThat(started).hasSizeGreaterThanOrEqualTo(3);
        program.terminate();

        assertThat(program.awaitExit()).as("that of SIGTERM").isEqualTo(143);
        for (ProcessHandle process : started) {
            Await.get(process.onExit());
        }
        assertThat(errors).content().doesNotContain("Exception");
    }

    /** Takes a line; no ticket may be drawn twice. */
    private void next(Map<String, String> leaders) {
        String line = program.nextLine();
        Matcher ticket = DREW.matcher(line);
        Matcher started = STARTED.matcher(line);
        if (ticket.matches()) {
            assertThat(drawn.add(Integer.valueOf(ticket.group(2))))
                    .as("drawn for the first time: %s", line)
                    .isTrue();
            leaders.put(ticket.group(1), ticket.group(3));
        } else if (started.matches()) {
            processes.put(started.group(1), Long.valueOf(started.group(2)));
        } else if (line.contains("has died")) {
            deaths++;
        }
    }
}
