package dev.handover.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.ProjectFiles;
import dev.handover.Repetitions;
import dev.handover.Tier;
import dev.handover.replication.storage.StorageOptions;
import dev.handover.shared.SharedMap;
import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Each row of the manual's tables of losses has a procedure that checks it, and that {@link WholeNodesTest} runs. The
 * rows of nodes with disks are tried with up to 200 MB here, and those of disposable instances in
 * {@code LargeStateIT}.
 */
class LossesTest {
    enum Row {
        SOME_KILLED("one or two of three in-sync instances die, even the leader | nothing", KilledMembers::new),
        ALL_STOPPED("all instances shut down gracefully | nothing", Scaling::new),
        LAST_KILLED("the last of several | nothing", LoneInstance::new),
        ALL_KILLED("of each other | nothing | about 2 s of writes", KilledMembers::new),
        ARCHIVE_AWAY("archive table is away | nothing | up to 30 s", StuckArchive::new),
        CUT_OFF("and new ones have it | nothing | up to 30 s", CutOffInstances::new),
        DISK_LOST("even with its disk | nothing", BadDisk::new),
        DISKS_KEPT("keep their disks | nothing", FullRestart::new),
        DISKS_OF_MOST_LOST("with their disks | perhaps the last writes", LostVoters::new),
        DISKS_OF_ALL_LOST("archive.md) | about 2 s of writes", ArchiveRestore::new),
        DISKS_OF_SITE_LOST("takes over | what was not copied yet", SiteTakeOver::new);

        private final String text;
        private final Supplier<Procedure> procedure;

        Row(String text, Supplier<Procedure> procedure) {
            this.text = text;
            this.procedure = procedure;
        }
    }

    @Test
    void shouldHaveAProcedureForEachRow() throws IOException {
        List<String> rows = Stream.of(ProjectFiles.page("start/guarantees.md").split("\n\n"))
                .filter(block -> block.startsWith("| if this happens"))
                .flatMap(table -> table.lines().skip(2))
                .toList();

        assertThat(rows).zipSatisfy(List.of(Row.values()), (line, row) -> assertThat(line)
                .contains(row.text));
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.MATCH_ALL, names = "DISK.*")
    @Tag(Tier.LONG)
    @Timeout(1800)
    void shouldHoldWithALargeState(Row row) {
        World world = new World(1, new WithLargeState(row.procedure.get()), Plan::smallest);

        Runs.Result result = Runs.run(1, world);

        assertThat(result.failure()).as(() -> "see " + result.write()).isNull();
    }

    private record WithLargeState(Procedure procedure) implements Procedure {
        private static final int DOCUMENTS = 10 * Integer.getInteger("losses.megabytes", Repetitions.of(20, 200));
        private static final String DOCUMENT = "d".repeat(100_000);

        @Override
        public void prepare(World world) {
            world.groups.add(Instance.SHARED);
            procedure.prepare(world);
            world.sites.forEach(site -> site.settings.add(builder -> builder.storage(new StorageOptions(4 << 20, 0))));
        }

        @Override
        public void run(World world) {
            world.awaitInSync();
            for (int i = 0; i < DOCUMENTS; i++) {
                documents(world).put("d" + i, DOCUMENT);
            }
            world.sleep(Outages.ARCHIVE_RECOVERY_MILLIS);
            procedure.run(world);
            world.awaitInSync();
            for (int i = 0; i < DOCUMENTS; i++) {
                assertThat(DOCUMENT.equals(documents(world).get("d" + i)))
                        .as("document %d", i)
                        .isTrue();
            }
        }

        private static SharedMap<String, String> documents(World world) {
            return world.leadingSite().running().get(0).shared.map("documents");
        }
    }
}
