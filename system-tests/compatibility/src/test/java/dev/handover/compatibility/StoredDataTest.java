package dev.handover.compatibility;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Tier;
import dev.handover.coordination.VersionedRecord;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** What a node and a ZooKeeper of any release left on the disk opens whole, and is written on. */
@Timeout(120)
@Tag(Tier.SYSTEM)
@Tag(Release.EACH)
class StoredDataTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @MethodSource("dev.handover.compatibility.Release#tested")
    void shouldOpenWhatWasClosed(Release release) throws Exception {
        SparseArchive.unpack(release.file("stored-closed.zip"), directory);
        try (StoredData data = new StoredData(directory)) {
            checkOpened(data);
        }
    }

    @ParameterizedTest
    @MethodSource("dev.handover.compatibility.Release#tested")
    void shouldOpenWhatWasKilled(Release release) throws Exception {
        SparseArchive.unpack(release.file("stored-killed.zip"), directory);
        assertThat(directory.resolve("a/_journal"))
                .as("the groups need their journal")
                .isDirectoryContaining("glob:**.journal");
        try (StoredData data = new StoredData(directory)) {
            checkOpened(data);
        }
    }

    private void checkOpened(StoredData data) throws Exception {
        String[] promised = Files.readString(directory.resolve("promised.txt")).split(" ");
        int written = Integer.parseInt(promised[0]);
        for (String group : data.logs.keySet()) {
            data.logs.get(group).awaitInSync(Duration.ofSeconds(60)).get(60, SECONDS);
            data.logs.get(group).submit(Numbers.command(-1)).get(60, SECONDS);
            List<Integer> applied = data.states.get(group).applied();
            int last = applied.size() - 1;
            assertThat(applied.get(last)).isEqualTo(-1);
            assertThat(last).as("numbers of %s", group).isGreaterThanOrEqualTo(written);
            assertThat(applied.subList(0, last))
                    .isEqualTo(IntStream.range(0, last).boxed().toList());
        }
        try (Stream<Path> files = Files.walk(directory)) {
            assertThat(files.map(file -> file.getFileName().toString()))
                    .as("files that were set aside")
                    .noneMatch(name -> name.contains("damaged"));
        }
        assertThat(data.node.records().read(StoredData.RECORD).get(60, SECONDS))
                .map(VersionedRecord::content)
                .contains(StoredData.CONTENT);
        assertThat(data.epoch()).as("epoch of the election").isGreaterThan(Long.parseLong(promised[1]));
    }
}
