package dev.handover.jmh.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class OptionsTest {
    @Test
    void shouldCombineSystemsWithReplicasAndWindowsWithReads() {
        Options options = Options.parse(
                List.of("--systems handover,aeron --replicas 3,5 --windows 1,64 --reads 0,95".split(" ")));

        assertThat(options.participants())
                .extracting(Participant::title)
                .containsExactly("Handover", "Handover (5)", "Aeron Cluster", "Aeron Cluster (5)");
        assertThat(options.rows())
                .containsExactly(
                        new Work(1, 256, 0), new Work(64, 256, 0), new Work(1, 256, 95), new Work(64, 256, 95));
    }

    @Test
    void shouldTakeTheLengthTheKillsAndTheFile() {
        String line = "--systems handover --seconds 3 --slice 400 --kills 1000 --json r.json";

        Options options = Options.parse(List.of(line.split(" ")));

        assertThat(options.participants()).extracting(Participant::title).containsExactly("Handover");
        assertThat(options.schedule().rounds()).isEqualTo(8);
        assertThat(options.kills()).isEqualTo(1000);
        assertThat(options.json()).contains(Path.of("r.json"));
    }

    @Test
    void shouldNeedNoZooKeeperByDefault() {
        assertThat(Options.parse(List.of()).participants())
                .hasSize(5)
                .noneMatch(participant -> participant.contender().needsZooKeeper());
    }

    @Test
    void shouldTakeOptionsForTheJvmsOfKills() {
        assertThat(Options.parse(List.of()).killJvm()).containsExactly("-XX:TieredStopAtLevel=1");
        assertThat(Options.parse(List.of("--kill-jvm", " -Xint  -Xmx64m ")).killJvm())
                .containsExactly("-Xint", "-Xmx64m");
        assertThat(Options.parse(List.of("--kill-jvm", "")).killJvm()).isEmpty();
    }

    @Test
    void shouldNameWhatItDoesNotUnderstand() {
        assertThatThrownBy(() -> Options.parse(List.of("--systems", "etcd")))
                .hasMessageContaining("'etcd'")
                .hasMessageContaining("handover");
        assertThatThrownBy(() -> Options.parse(List.of("--systems", "handover,aeron,handover")))
                .hasMessageContaining("handover,aeron,handover names one twice");
        assertThatThrownBy(() -> Options.parse(List.of("--windows", "0"))).hasMessageContaining("--windows '0'");
        assertThatThrownBy(() -> Options.parse(List.of("--rounds", "ten"))).hasMessageContaining("'ten'");
        assertThatThrownBy(() -> Options.parse(List.of("--fast", "1"))).hasMessageContaining("--fast");
        assertThatThrownBy(() -> Options.parse(List.of("--rounds"))).hasMessageContaining("--rounds");
    }
}
