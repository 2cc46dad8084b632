package dev.handover.disposable;

import static dev.handover.disposable.Pods.STATE;
import static dev.handover.disposable.TableRows.CHUNKS;
import static dev.handover.disposable.TableRows.MARKS;
import static dev.handover.disposable.TableRows.SNAPSHOTS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.disposable.Pods.Pod;
import dev.handover.event.HaEvent;
import dev.handover.event.HaEvent.ArchiveStep;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Running instances notice damage to the table, also while they are idle, and write the state back (L8). */
class TableDamageTest {
    enum Harm {
        NONE(table -> {}),
        ALL_DELETED(table -> table.all().clear()),
        LAST_CHUNK_DELETED(table -> table.all().remove(table.last(CHUNKS))),
        CHUNK_CHANGED(table -> table.damage(table.last(CHUNKS), false)),
        SNAPSHOT_DELETED(table -> table.all().remove(table.last(SNAPSHOTS))),
        SNAPSHOT_CHANGED(table -> table.damage(table.last(SNAPSHOTS), true)),
        PARTS_DELETED(table -> table.names("~\\p{XDigit}{16}\\..*").forEach(table.all()::remove)),
        MARK_CHANGED(table -> table.damage(table.last(MARKS), true));

        @SuppressWarnings("ImmutableEnumChecker") // the lambdas have no state
        final Consumer<TableRows> change;

        Harm(Consumer<TableRows> change) {
            this.change = change;
        }
    }

    private final Pods pods = new Pods();
    private final TableRows table = new TableRows(pods);

    @AfterEach
    void end() {
        pods.close();
    }

    @ParameterizedTest
    @EnumSource
    void shouldReportAndMend(Harm harm) {
        pods.settings = builder -> builder.quickRestart(true).snapshotBytes(1 << 20);
        List<Pod> running = pods.start(1 + harm.ordinal() % 2);
        List<ArchiveStep> steps = new ArrayList<>();
        running.forEach(pod -> pod.node.events().subscribe(event -> {
            if (event instanceof HaEvent.Archive archive && archive.step() != ArchiveStep.STARTED) {
                steps.add(archive.step());
            }
        }));
        byte[] noise = new byte[300_000];
        new Random(1).nextBytes(noise);
        String large = Base64.getEncoder().encodeToString(noise);
        for (int i = 0; table.names(SNAPSHOTS).isEmpty(); i++) {
            running.get(0).put("large", large);
            running.forEach(
                    pod -> pod.call(() -> pod.node.log(STATE).orElseThrow().snapshot()));
            pods.pass(3);
            assertThat(i).isLessThan(5);
        }
        running.get(0).put("k", "last");
        pods.pass(15);
        steps.clear();

        harm.change.accept(table);
        pods.pass(45);

        assertThat(steps)
                .isEqualTo(
                        harm == Harm.NONE || harm == Harm.MARK_CHANGED
                                ? List.of()
                                : List.of(ArchiveStep.DAMAGED, ArchiveStep.CAUGHT_UP));
        pods.killAll();
        Pod next = pods.begin();
        pods.await(Duration.ofSeconds(5), "the next one serves", () -> next.serves(STATE));
        assertThat(next.get("k")).isEqualTo("last");
        assertThat(next.get("large")).isEqualTo(large);
        assertThat(pods.restarts).isEmpty();
    }
}
