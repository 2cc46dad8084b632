package dev.handover.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.ProjectFiles;
import dev.handover.Tier;
import dev.handover.coordination.RecordStore;
import dev.handover.guard.Guard;
import dev.handover.ops.OpsModel;
import dev.handover.replication.HaNode;
import dev.handover.replication.Simulated;
import dev.handover.replication.SimulatedTests;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Simulated
@Tag(Tier.SLOW)
class GuardCommandsTest {
    private final String voters = TestNodes.voters("a");
    private final Guard guard = Guard.named("prices").build();

    private Ran run(String command, String... words) {
        return Ran.command("", command, words, "--voters", voters);
    }

    private HaNode start() {
        HaNode node = TestNodes.voter("a", voters, SimulatedTests.directory()).start();
        OpsModel.of(node).guards(guard.registry());
        Await.until("its name", () -> run("guard list").out().contains("prices"));
        return node;
    }

    @Test
    @SuppressWarnings("try") // the node only has to run
    void shouldRunTheCommandsOfTheGuide() throws IOException {
        List<String> lines = ProjectFiles.page("guides/guards.md")
                .lines()
                .filter(line -> line.startsWith("ha-admin guard"))
                .map(line -> line.replaceAll("^ha-admin | *#.*", ""))
                .toList();
        List<String> states = List.of("switched open", "switched open", "disabled", "closed");
        assertThat(lines).hasSameSizeAs(states);
        try (HaNode node = start()) {
            for (int i = 0; i < lines.size(); i++) {
                String state = states.get(i);
                assertThat(run(lines.get(i)).code()).as(lines.get(i)).isZero();
                Await.until(state, () -> guard.status().breaker().equals(state));
            }
            assertThat(run("guard resume prices").code()).as("twice").isZero();
        }
    }

    @Test
    @SuppressWarnings("try") // the node only has to run
    void shouldShowTheUserTheEndAndWhoObeys() {
        try (HaNode node = start()) {
            assertThat(run("guard open prices --for 30m --by ada\u001b[2J").out())
                    .contains("switched open by ada");
            Await.until("it obeys", () -> run("guard list").out().contains("obeying: 1"));
            assertThat(run("guard list").out())
                    .contains("state: switched open", "by: ada", "until: 2027", "instances: 1")
                    .doesNotContain("\u001b");
            assertThat(run("guard list --json").json().toString()).contains("state=switched open", "obeying=1");
            assertThat(run("status").out())
                    .contains("warning: Breaker prices is switched open", ": guard open prices --for 30m")
                    .doesNotContain("\u001b");
        }
    }

    @Test
    @SuppressWarnings("try") // the node only has to run
    void shouldDescribeASwitchWithoutAnEnd() {
        try (HaNode node = start()) {
            assertThat(run("guard open prices --by ada").out()).contains("switched open by ada until it is resumed");
            assertThat(run("guard disable prices --by ada").out())
                    .contains("disabled by ada until it is resumed, so it lets calls pass");
            assertThat(run("guard list").out()).contains("state: disabled", "until: it is resumed");
            assertThat(run("guard list --json").json().toString()).contains("until=null");
        }
    }

    @Test
    void shouldShowTheRestOfTheStatusIfTheSwitchesAreDamaged() throws Exception {
        try (HaNode node = start()) {
            run("guard open prices --for 30m");
            RecordStore records = node.records();
            int version =
                    Await.get(records.read("breaker-switches")).orElseThrow().version();
            Await.get(records.compareAndSet("breaker-switches", version, new byte[] {'?'}));
            assertThat(run("status").out())
                    .contains("the record breaker-switches cannot be read", ": guard open prices --for 30m");
        }
    }

    @Test
    @SuppressWarnings("try") // the node only has to run
    void shouldNameTheRightNamesAndDurations() {
        try (HaNode node = start()) {
            for (String verb : List.of("open", "disable", "resume")) {
                Ran wrong = run("guard " + verb + " price");
                assertThat(wrong.code()).isEqualTo(Admin.WRONG_ARGUMENTS);
                assertThat(wrong.err()).contains("no breaker 'price'; the breakers are [prices]");
            }
            assertThat(run("guard open").err()).contains("expected one NAME");
            assertThat(run("guard open prices --for 30").err()).contains("'30'", "s, m, h or d");
            assertThat(run("guard list").out()).contains("not switched");
            assertThat(run("status").out()).doesNotContain("guard open");
        }
    }
}
