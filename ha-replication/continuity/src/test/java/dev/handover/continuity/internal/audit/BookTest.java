package dev.handover.continuity.internal.audit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.FewerTries;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Repetitions;
import dev.handover.continuity.Continuity;
import dev.handover.continuity.DrillKind;
import dev.handover.continuity.DrillReport;
import dev.handover.continuity.Failure;
import dev.handover.continuity.Proof;
import dev.handover.continuity.Targets;
import dev.handover.continuity.internal.audit.Failover.Measured;
import dev.handover.coordination.RecordStore;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.From;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tag;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import net.jqwik.api.lifecycle.AddLifecycleHook;

/** What is stored is read again, and nobody changes it unseen. */
class BookTest {
    private static final Instant AT = Instant.parse("2031-05-04T10:00:00.123Z");

    @Provide
    Arbitrary<Failover> failovers() {
        Arbitrary<NodeId> nodes = Arbitraries.of("a", "b-1", "c_2.x").map(NodeId::of);
        Arbitrary<Long> numbers = Arbitraries.longs().between(0, 1L << 50);
        Arbitrary<Measured> measured = Combinators.combine(
                        numbers.injectNull(0.3), numbers.injectNull(0.3), numbers, numbers, numbers)
                .as(Measured::new);
        return Combinators.combine(
                        Arbitraries.of(Failure.class),
                        Arbitraries.of("g", "orders", "x.7").map(GroupId::of),
                        nodes,
                        nodes.injectNull(0.2),
                        Arbitraries.longs().between(2, 1L << 40),
                        Arbitraries.longs().between(0, 4_000_000_000_000L).map(Instant::ofEpochMilli),
                        measured.injectNull(0.3),
                        Arbitraries.strings().ofMaxLength(40))
                .as((failure, group, from, to, epoch, at, how, detail) ->
                        new Failover(failure, epoch % 2 == 0, group, from, to, epoch, at, how, detail, from));
    }

    private static Book book(List<Failover> failovers) {
        Book book = Book.begin(0);
        for (Failover failover : failovers) {
            book = book.with(failover);
        }
        return book;
    }

    @Property(tries = 300)
    void shouldReadWhatItWrote(@ForAll @Size(max = 20) List<@From("failovers") Failover> failovers) {
        Book read = Book.decode(book(failovers).encode());

        assertThat(read.failovers()).containsExactlyElementsOf(failovers);
        assertThat(read.export()).isEqualTo(book(failovers).export());
        assertThat(read.checkpoint()).isEqualTo(book(failovers).checkpoint());
        assertThat(failovers).noneMatch(failover -> read.lacks(failover.identity()));
        Optional<String> problem =
                Continuity.verify(read.export(), read.checkpoint().toString());
        assertThat(problem.orElse(""))
                .isEqualTo(failovers.isEmpty() ? "there are no records, so nothing is verified" : "");
    }

    /** Changes one character, one line, two lines, or the end. */
    @Property(tries = 3000)
    @Tag(Repetitions.TAG)
    @AddLifecycleHook(FewerTries.class)
    void shouldFindEveryChangeOfAnExport(
            @ForAll @Size(min = 2, max = 8) List<@From("failovers") Failover> failovers,
            @ForAll @IntRange(max = 5) int kind,
            @ForAll Random random) {
        Book book = book(failovers);
        String export = book.export();
        List<String> lines = new ArrayList<>(export.lines().toList());
        int line = random.nextInt(lines.size());
        int at = random.nextInt(export.length());
        String changed;
        switch (kind) {
            case 0 ->
                changed = export.substring(0, at)
                        + (char) (export.charAt(at) ^ 1 + random.nextInt(15))
                        + export.substring(at + 1);
            case 1 -> changed = export.substring(0, at) + export.substring(at + 1);
            case 2 -> changed = export.substring(0, at);
            case 3 -> {
                lines.remove(line);
                changed = joined(lines);
            }
            case 4 -> {
                Collections.swap(lines, line, (line + 1) % lines.size());
                changed = joined(lines);
            }
            default -> {
                lines.add(line, lines.get(random.nextInt(lines.size())));
                changed = joined(lines);
            }
        }

        assertThat(Continuity.verify(changed, book.checkpoint().toString()).isEmpty())
                .as(changed)
                .isEqualTo(records(changed).equals(records(export)));
    }

    /** Other line ends, and blanks at the end of a line, change nothing. */
    private static List<String> records(String export) {
        return export.lines().map(String::strip).toList();
    }

    /**
     * In a rolling upgrade, nodes write behind records of a later release: of an unknown kind, and with other fields.
     */
    @Example
    void shouldWriteBehindRecordsThatItDoesNotKnow() {
        Failover known = killed(2, Duration.ofMillis(30), 0, AT);
        Map<String, Object> more = new LinkedHashMap<>(known.fields());
        more.put("weather", "rain");
        Map<String, Object> less = new LinkedHashMap<>(known.fields());
        less.remove("observer");
        Book later = Book.begin(0)
                .with(more, null)
                .with(Map.of("failure", "flood", "at", AT.toString(), "depth", 3L), null)
                .with(less, null);

        Book read = Book.decode(later.encode()).with(killed(3, Duration.ofMillis(30), 0, AT));

        assertThat(read.export()).startsWith(later.export());
        assertThat(read.export().lines()).hasSize(4);
        assertThat(read.failovers()).hasSize(2).startsWith(known);
        assertThat(Continuity.verify(read.export(), read.checkpoint().toString()))
                .isEmpty();
        assertThat(Continuity.verify(read.export(), later.checkpoint().toString()))
                .isEmpty();
        assertThat(Proofs.table(Book.decode(read.encode()), Targets.NONE, AT)).isNotEmpty();
    }

    private static String joined(List<String> lines) {
        return lines.isEmpty() ? "" : String.join("\n", lines) + "\n";
    }

    private static Failover killed(int epoch, Duration recovery, long lost, Instant at) {
        return new Failover(
                Failure.KILLED,
                false,
                GroupId.of("g" + epoch % 500),
                NodeId.of("a"),
                NodeId.of("b"),
                epoch,
                at,
                new Measured(1L, 2L, recovery.toNanos() / 1000, 17, lost),
                "a refuses connections: its process is gone",
                NodeId.of("b"));
    }

    @Example
    void shouldNameARecordThatWasWrittenAnewWithGoodHashes() {
        Book honest = book(List.of(killed(2, Duration.ofMillis(30), 5, AT), killed(3, Duration.ofMillis(30), 0, AT)));
        Book forged = book(List.of(killed(2, Duration.ofMillis(30), 0, AT), killed(3, Duration.ofMillis(30), 0, AT)));

        assertThat(Continuity.verify(forged.export(), honest.checkpoint().toString()))
                .hasValueSatisfying(finding -> assertThat(finding).contains("record 2", "written again"));
        assertThatThrownBy(() -> Continuity.verify("", "12"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("'12' is no checkpoint");
    }

    @Example
    void shouldStayBoundedAndRememberWhatItHasDropped() {
        Book book = Book.begin(0);
        Failover handOver = new Failover(
                Failure.HAND_OVER,
                false,
                GroupId.of("first"),
                NodeId.of("a"),
                NodeId.of("b"),
                2,
                AT,
                new Measured(null, 1L, 16_000, 5, 0),
                "transfer from a/1",
                NodeId.of("b"));
        book = book.with(handOver);
        Book early = book;
        List<Failover> all = new ArrayList<>(List.of(handOver));
        for (int epoch = 2; epoch < 3000; epoch++) {
            Failover next = killed(epoch, Duration.ofMillis(30), 0, AT.plusSeconds(epoch));
            all.add(next);
            book = book.with(next);
        }
        Book last = Book.decode(book.encode());

        assertThat(last.encode().length).isLessThan(RecordStore.MAX_BYTES);
        assertThat(all).noneMatch(failover -> last.lacks(failover.identity()));
        assertThat(last.failovers().count()).isBetween(100L, 2000L);
        assertThat(last.lacks(killed(3000, Duration.ofMillis(30), 0, AT.plusSeconds(3000))
                        .identity()))
                .isTrue();
        assertThat(Proofs.table(last, Targets.NONE, AT))
                .as("the only proof of its kind stays")
                .contains(Proofs.table(early, Targets.NONE, AT).get(0));
        assertThat(Continuity.verify(last.export(), last.checkpoint().toString()))
                .isEmpty();
        assertThat(Continuity.verify(last.export(), early.checkpoint().toString()))
                .hasValueSatisfying(finding -> assertThat(finding).contains("use a later checkpoint"));
    }

    private static Proof.State stateOfKilled(Book book, Targets targets, Instant now) {
        return killed(book, targets, now).state();
    }

    private static Proof killed(Book book, Targets targets, Instant now) {
        return Proofs.table(book, targets, now).stream()
                .filter(proof -> proof.failure() == Failure.KILLED)
                .findFirst()
                .orElseThrow();
    }

    @Example
    void shouldSayWhatIsProven() {
        Targets second = Targets.NONE.with(Failure.KILLED, Duration.ofSeconds(1));
        Book good = book(List.of(killed(2, Duration.ofMillis(38), 0, AT)));
        Book slow = good.with(killed(3, Duration.ofMillis(1001), 0, AT.plusSeconds(9)));
        Book lossy = good.with(killed(3, Duration.ofMillis(8), 1, AT.plusSeconds(9)));
        Instant later = AT.plus(Duration.ofDays(91));

        assertThat(stateOfKilled(Book.begin(0), second, AT)).isEqualTo(Proof.State.UNPROVEN);
        assertThat(stateOfKilled(good, Targets.NONE, AT)).isEqualTo(Proof.State.MEASURED);
        assertThat(stateOfKilled(good, second, AT)).isEqualTo(Proof.State.PROVEN);
        assertThat(stateOfKilled(slow, second, AT)).isEqualTo(Proof.State.MISSED);
        assertThat(stateOfKilled(lossy, Targets.NONE, AT)).isEqualTo(Proof.State.MISSED);
        assertThat(stateOfKilled(good, second, later)).isEqualTo(Proof.State.TOO_OLD);
        Failover elsewhere = killed(4, Duration.ofMillis(8), 0, AT.plusSeconds(12));
        assertThat(stateOfKilled(slow.with(elsewhere), second, AT))
                .as("the slowest group of one cause")
                .isEqualTo(Proof.State.MISSED);
        Failover again = new Failover(
                elsewhere.failure(),
                elsewhere.drill(),
                killed(3, Duration.ZERO, 0, AT).group(),
                elsewhere.from(),
                elsewhere.to(),
                elsewhere.epoch(),
                elsewhere.at(),
                elsewhere.measured(),
                elsewhere.detail(),
                elsewhere.observer());
        assertThat(stateOfKilled(slow.with(again), second, AT))
                .as("the same group again: another cause")
                .isEqualTo(Proof.State.PROVEN);
        assertThat(stateOfKilled(slow.with(killed(4, Duration.ofMillis(8), 0, AT.plusSeconds(90))), second, AT))
                .isEqualTo(Proof.State.PROVEN);
    }

    @Example
    void shouldNotHideAMissedFailureBehindADrill() {
        Targets second = Targets.NONE.with(Failure.KILLED, Duration.ofSeconds(1));
        Failover slow = killed(2, Duration.ofSeconds(3), 0, AT);
        Book book = drilled(book(List.of(slow)), killed(3, Duration.ofMillis(30), 0, AT.plusSeconds(900)));
        Proof missed = killed(book, second, AT.plusSeconds(1000));
        assertThat(missed.stateInWords()).isEqualTo("missed");
        assertThat(missed.last()).isEqualTo(AT);
        assertThat(killed(book, Targets.NONE, AT.plusSeconds(1000)).stateInWords())
                .as("nothing was missed")
                .isEqualTo("measured (drill)");
        assertThat(killed(book, second, AT.plus(Duration.ofDays(90)).plusSeconds(1))
                        .stateInWords())
                .as("after a long time")
                .isEqualTo("proven (drill)");
        Book repaired = book.with(killed(4, Duration.ofMillis(30), 0, AT.plusSeconds(990)));
        assertThat(killed(repaired, second, AT.plusSeconds(1000)).stateInWords())
                .isEqualTo("proven");

        for (int i = 0; i < 1000; i++) {
            book = book.with(Map.of("event", "drills allowed", "at", AT.toString(), "note", "x".repeat(100)), null);
        }
        assertThat(book.chain().get(0).number()).as("dropped").isGreaterThan(4);
        assertThat(killed(Book.decode(book.encode()), second, AT.plusSeconds(1000)))
                .isEqualTo(missed);
    }

    /** With a drill that has caused that failover, and was passed. */
    private static Book drilled(Book book, Failover failover) {
        Map<String, Object> fields = new LinkedHashMap<>(failover.fields());
        fields.put("drill", true);
        fields.put(DrillLog.NUMBER, 1L);
        return book.with(fields, null)
                .with(
                        DrillLog.ended(
                                new DrillReport(
                                        DrillKind.EXIT,
                                        failover.group(),
                                        1,
                                        AT,
                                        DrillReport.Outcome.PASSED,
                                        null,
                                        null,
                                        null,
                                        ""),
                                failover.observer(),
                                AT.toEpochMilli()),
                        null);
    }

    @Example
    void shouldBeginWithTheFirstNodeAlsoIfClocksDiffer() {
        Book book = Book.begin(AT.toEpochMilli());
        Failover early = killed(2, Duration.ofMillis(30), 0, AT.minusSeconds(59));

        assertThat(book.since()).isEqualTo(AT);
        assertThat(Book.decode(book.encode()).since()).isEqualTo(AT);
        assertThat(book.lacks(early.identity())).isTrue();
        assertThat(book.lacks(
                        killed(2, Duration.ofMillis(30), 0, AT.minusSeconds(61)).identity()))
                .isFalse();
        assertThat(book.with(early).since()).isEqualTo(early.at());
        assertThat(book.with(killed(2, Duration.ofMillis(30), 0, AT.plusSeconds(9)))
                        .since())
                .isEqualTo(AT);
    }

    @Example
    void shouldRefuseATargetThatNobodyCanMeet() {
        assertThatThrownBy(() -> Targets.NONE.with(Failure.SILENT, Duration.ZERO))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("silent is PT0S");
    }
}
