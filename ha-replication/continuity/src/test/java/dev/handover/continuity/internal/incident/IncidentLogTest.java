package dev.handover.continuity.internal.incident;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.NodeId;
import dev.handover.Tier;
import dev.handover.continuity.Clue;
import dev.handover.continuity.Clue.Cause;
import dev.handover.continuity.Failure;
import dev.handover.continuity.Incident;
import dev.handover.continuity.Targets;
import dev.handover.continuity.Trouble;
import dev.handover.continuity.Trouble.Kind;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.StringLength;

/** What nodes tell each other is read again, also by releases that do not know all of it. */
class IncidentLogTest {
    private static final Instant AT = Instant.parse("2031-05-04T10:00:00.123Z");
    private static final NodeId A = NodeId.of("a");

    private static Incident incident(int number, String text, boolean open) {
        Instant from = AT.plusSeconds(100L * number);
        List<Trouble> troubles = new ArrayList<>();
        troubles.add(new Trouble(Kind.values()[number % 7], A, text, 3, from, open ? null : from, null, text));
        return IncidentMerge.incident("a-" + number, troubles, List.of(new Clue(Cause.DISK, A, from, A, text)));
    }

    @Property(tries = 100)
    void shouldReadWhatItWrote(
            @ForAll @StringLength(max = 50) String text,
            @ForAll @IntRange(max = 20) int size,
            @ForAll @IntRange(min = 1, max = 100_000_000) int millis) {
        List<Incident> incidents = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            incidents.add(incident(i, text, i % 2 == 0));
        }
        IncidentLog incidentLog = IncidentLog.NONE
                .withTargets(Targets.NONE.with(Failure.KILLED, Duration.ofMillis(millis)))
                .withIncidents(incidents)
                .with(new VersionSwitch(text, millis, AT, null))
                .with(new VersionSwitch(text, 0, AT, Duration.ofMillis(millis)));

        assertThat(IncidentLog.decode(incidentLog.encode())).isEqualTo(incidentLog);
    }

    @Example
    void shouldKeepWhatALaterReleaseHasAdded() {
        String later = "format=1\n"
                + "{\"line\":\"forecast\",\"rain\":true}\n"
                + "{\"line\":\"trouble\",\"incident\":\"x\",\"kind\":\"flood\",\"node\":\"a\"}\n"
                + "{\"line\":\"clue\",\"incident\":\"x\",\"cause\":\"disk\",\"node\":\"a\",\"at\":\"" + AT
                + "\",\"about\":\"a\",\"evidence\":\"wet\"}\n";

        IncidentLog incidentLog = IncidentLog.decode(later.getBytes(StandardCharsets.UTF_8));

        assertThat(incidentLog.incidents()).isEmpty();
        assertThat(new String(
                        incidentLog
                                .with(new VersionSwitch("orders", 1, AT, null))
                                .encode(),
                        StandardCharsets.UTF_8))
                .contains(later.lines().skip(1).toList());
        assertThatThrownBy(() -> IncidentLog.decode("format=2\n".getBytes(StandardCharsets.UTF_8)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("a later release wrote it");
    }

    /** An older node ends a trouble and adds a switch, in a rolling upgrade. */
    @Example
    void shouldKeepFieldsThatALaterReleaseHasAdded() {
        IncidentLog known = IncidentLog.NONE
                .withTargets(Targets.NONE.with(Failure.KILLED, Duration.ofSeconds(1)))
                .withIncidents(List.of(incident(1, "x", true)))
                .with(new VersionSwitch("orders", 1, AT, null));
        String later = new String(known.encode(), StandardCharsets.UTF_8).replace("}\n", ",\"flood\":\"PT7S\"}\n");

        IncidentLog read = IncidentLog.decode(later.getBytes(StandardCharsets.UTF_8));
        Incident open = read.incidents().get(0);
        Trouble over = IncidentMerge.ended(open.troubles().get(0), AT.plusSeconds(500));
        IncidentLog changed = read.withIncidents(
                        List.of(IncidentMerge.incident(open.id(), List.of(over), open.clues())))
                .with(new VersionSwitch("orders", 2, AT, null));

        assertThat(new String(read.encode(), StandardCharsets.UTF_8)).isEqualTo(later);
        List<String> lines =
                new String(changed.encode(), StandardCharsets.UTF_8).lines().toList();
        assertThat(lines).hasSize(6);
        assertThat(lines.subList(1, 5)).allMatch(line -> line.endsWith(",\"flood\":\"PT7S\"}"));
        assertThat(lines.get(2)).contains("\"to\":\"" + AT.plusSeconds(500) + "\"");
        assertThat(lines.get(5)).doesNotContain("flood");
    }

    @Example
    @Tag(Tier.SYSTEM)
    void shouldStayBoundedAndKeepWhatIsOpen() {
        List<Incident> incidents = new ArrayList<>();
        for (int i = 0; i < 400; i++) {
            incidents.add(incident(i, "x".repeat(200), i == 0));
        }

        byte[] stored = IncidentLog.NONE.withIncidents(incidents).encode();

        assertThat(stored.length).isLessThanOrEqualTo(96 << 10);
        List<Incident> kept = IncidentLog.decode(stored).incidents();
        assertThat(kept).hasSizeGreaterThan(50).startsWith(incidents.get(0)).endsWith(incidents.get(399));
    }
}
