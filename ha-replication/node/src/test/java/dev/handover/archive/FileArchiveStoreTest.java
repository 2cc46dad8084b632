package dev.handover.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.handover.Tier;
import dev.handover.archive.internal.store.BlockedException;
import dev.handover.archive.internal.store.FileArchiveStore;
import dev.handover.harness.Program;
import dev.handover.testkit.ArchiveStoreCheck;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class FileArchiveStoreTest {
    @TempDir
    Path directory;

    private static ByteArrayInputStream bytes(int length) {
        return new ByteArrayInputStream(new byte[length]);
    }

    @Test
    void shouldDoWhatAnArchiveNeeds() throws IOException {
        try (ArchiveStore store = ArchiveStores.open("file:" + directory)) {
            ArchiveStoreCheck.of(store).objects(50).largestBytes(5 << 20).run();
            assertThat(store.putIfAbsent("a/b", bytes(1))).isTrue();
            assertThat(store.putIfAbsent("a/b", bytes(2))).isFalse();
            assertThat(store.list("", "").items()).containsExactly(new ArchiveStore.Item("a/b", 1));
        }
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "it has no POSIX permissions")
    void shouldKeepOtherUsersOutOfItsOwnFolders() throws IOException {
        String history = "/" + UUID.randomUUID();
        for (String folder : List.of("retired" + history + "/log", "shared" + history + "/log", "uploads" + history)) {
            Files.createDirectories(directory.resolve(folder));
        }
        for (String name : List.of("", "retired", "uploads")) {
            Files.setAttribute(directory.resolve(name), "unix:mode", 02775);
        }
        Files.setAttribute(directory.resolve("shared"), "unix:mode", 0777);

        ArchiveStores.open("file:" + directory).putIfAbsent("orders" + history + "/log/1", bytes(1));

        assertThat(List.of(mode("orders"), mode(".incoming"))).allMatch(mode -> mode.endsWith("0"));
        assertThat(mode("retired")).isEqualTo("2770");
        assertThat(mode("shared")).as("hosts without a common group write it").isEqualTo("777");
        assertThat(List.of(mode(""), mode("uploads"))).containsOnly("2775");
    }

    private String mode(String name) throws IOException {
        return Integer.toOctalString((Integer) Files.getAttribute(directory.resolve(name), "unix:mode") & 07777);
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldLetAnotherUserOfItsGroupWriteInFoldersThatItCannotClose() throws IOException {
        Files.setAttribute(directory, "unix:mode", 02775);
        ArchiveStores.open("file:" + directory).putIfAbsent("orders/log/1", bytes(1));
        Program.bash("chown -R 4711 . && chmod -R g+w . && chmod o+rx orders")
                .in(directory)
                .succeed();

        String log = Program.java(SecondUser.class)
                .with(directory.toString())
                .under(List.of("setpriv", "--bounding-set=-dac_override,-fowner", "--inh-caps=-dac_override,-fowner"))
                .succeed();

        assertThat(directory.resolve("orders/log/3")).exists();
        assertThat(log).containsOnlyOnce("chmod o=");
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldWarnOnceOfAFolderThatAllUsersMayWrite() throws IOException {
        Program writer = Program.java(SecondUser.class).with(directory.toString());
        Files.setAttribute(Files.createDirectory(directory.resolve("orders")), "unix:mode", 0777);

        assertThat(writer.succeed()).containsOnlyOnce("may read and change " + directory.resolve("orders"));
    }

    /** Stores objects in the archive in this directory. */
    static final class SecondUser {
        private SecondUser() {}

        public static void main(String[] arguments) throws IOException {
            ArchiveStore store = ArchiveStores.open("file:" + arguments[0]);
            store.putIfAbsent("orders/log/2", bytes(1));
            store.putIfAbsent("orders/log/3", bytes(1));
        }
    }

    @Test
    void shouldPassTheCheckInMemory() throws IOException {
        ArchiveStoreCheck.of(new MemoryStore()).run();
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldLeaveNothingOnAFullDisk() throws Exception {
        String mount = directory.toString();
        Program.of("mount", "-t", "tmpfs", "-o", "size=1m", "none", mount).succeed();
        try {
            ArchiveStore store = ArchiveStores.open("file://" + directory);
            assertThatThrownBy(() -> store.putIfAbsent("a/large", bytes(2 << 20)))
                    .isInstanceOf(IOException.class);
            assertThat(store.list("", "").items()).isEmpty();
            try (Stream<Path> left = Files.walk(directory)) {
                assertThat(left.filter(Files::isRegularFile)).containsExactly(directory.resolve(".handover-archive"));
            }
            assertThat(store.putIfAbsent("a/small", bytes(100_000))).isTrue();
        } finally {
            Program.of("umount", mount).succeed();
        }
    }

    /** As a mounted bucket, or with a part of the archive on another volume. */
    @Test
    @Tag(Tier.SYSTEM)
    void shouldNameTheRemedyWhereFilesCannotBeRenamed(@TempDir Path root) throws Exception {
        Path group = Files.createDirectory(root.resolve("orders"));
        Program.of("mount", "-t", "tmpfs", "-o", "size=1m", "none", group.toString())
                .succeed();
        try (FileArchiveStore store = FileArchiveStore.open(root)) {
            assertThatThrownBy(() -> store.putIfAbsent("orders/a", bytes(9)))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("can neither link nor rename files")
                    .hasMessageContaining("s3://bucket/prefix");
            assertThat(group).isEmptyDirectory();
            assertThat(root.resolve(".incoming")).isEmptyDirectory();
        } finally {
            Program.of("umount", group.toString()).succeed();
        }
    }

    /** Also root cannot write there. */
    @Test
    @Tag(Tier.SYSTEM)
    void shouldBeBlockedByAReadOnlyVolume(@TempDir Path root) throws Exception {
        Program.of("mount", "-t", "tmpfs", "-o", "ro,size=1m", "none", root.toString())
                .succeed();
        try (FileArchiveStore store = FileArchiveStore.open(root)) {
            assertThatThrownBy(() -> store.putIfAbsent("a", bytes(9)))
                    .isInstanceOf(BlockedException.class)
                    .hasMessageContaining("for reading and writing");
        } finally {
            Program.of("umount", root.toString()).succeed();
        }
    }

    /** As a node does it, whose volume is away for some time, also at its start. */
    @Test
    void shouldNotTakeAnotherDirectoryForTheArchive() throws IOException {
        Path data = Files.createDirectory(directory.resolve("data"));
        Path mounted = Files.createDirectory(directory.resolve("mounted"));
        Path away = directory.resolve("away");
        FileArchiveStore opened = FileArchiveStore.open(mounted);
        ArchiveStore store = opened.rememberedIn(data);
        store.putIfAbsent("a/b", bytes(1));
        Files.move(mounted, away);
        for (ArchiveStore one : List.of(store, opened.rememberedIn(data))) {
            assertThatThrownBy(() -> one.list("", "")).hasMessageContaining("mounted does not exist");
            assertThatThrownBy(() -> one.putIfAbsent("a/c", bytes(1))).hasMessageContaining("mount its volume");
            assertThat(mounted).doesNotExist();
            Files.createDirectory(mounted); // as the mount point is when the volume is gone
            assertThatThrownBy(() -> one.putIfAbsent("a/c", bytes(1))).hasMessageContaining("Mount its volume");
            assertThatThrownBy(() -> one.get("a/b")).hasMessageContaining("has no file .handover-archive");
            assertThat(mounted).isEmptyDirectory();
            Files.delete(mounted);
        }
        ArchiveStore restarted = opened.rememberedIn(data);
        assertThatThrownBy(() -> restarted.list("", "")).isInstanceOf(BlockedException.class);
        Files.move(away, mounted);
        for (ArchiveStore one : List.of(store, restarted)) {
            assertThat(one.list("", "").items()).hasSize(1);
        }
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldBeginAnewInAnotherDirectoryWhenAnOperatorWantsIt() throws Exception {
        Path data = Files.createDirectory(directory.resolve("data"));
        Path mounted = Files.createDirectory(directory.resolve("mounted"));
        ArchiveStore store = FileArchiveStore.open(mounted).rememberedIn(data);
        store.putIfAbsent("a/b", bytes(1));
        Files.move(mounted, directory.resolve("away"));
        Files.createDirectory(mounted);
        String empty = problem(store);
        Program.of("sh", "-c", empty.substring(empty.indexOf("run: ") + 5)).succeed();
        assertThat(store.putIfAbsent("a/c", bytes(1))).isTrue();

        Files.delete(mounted.resolve(".handover-archive"));
        FileArchiveStore.open(mounted).putIfAbsent("a/d", bytes(1)); // by a node that knows nothing
        String other = problem(store);
        assertThat(other).contains("has another id");
        Files.delete(Path.of(other.substring(other.indexOf("delete ") + 7)));
        assertThat(store.putIfAbsent("a/e", bytes(1))).isTrue();
    }

    private static String problem(ArchiveStore store) {
        return String.valueOf(catchThrowable(() -> store.list("", "")).getMessage());
    }

    @Test
    void shouldMarkAnExistingArchiveWhenSomethingIsStored() throws IOException {
        Path marker = directory.resolve(".handover-archive");
        ArchiveStore store = FileArchiveStore.open(directory);
        store.putIfAbsent("a/b", bytes(1));
        Files.delete(marker); // as earlier releases left it
        ArchiveStore reader = FileArchiveStore.open(directory);
        assertThat(reader.list("", "").items()).hasSize(1);
        assertThat(marker).doesNotExist();
        reader.putIfAbsent("a/c", bytes(1));
        assertThat(marker).isNotEmptyFile();
        assertThat(reader.list("", "").items()).hasSize(2);
        assertThatThrownBy(() -> reader.delete(".handover-archive")).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void shouldSayWhatIsWrongWithALocation() {
        assertThatThrownBy(() -> ArchiveStores.open("/mnt/backup"))
                .hasMessageContaining("'/mnt/backup' begins with none of [file, s3]")
                .hasMessageContaining("write file:/mnt/backup");
        assertThatThrownBy(() -> ArchiveStores.open("file:")).hasMessageContaining("names no directory");
        assertThatThrownBy(() -> ArchiveStores.open("file://host/share")).hasMessageContaining("names no directory");
        assertThatThrownBy(() -> ArchiveStores.open("s3:///prefix")).hasMessageContaining("names no bucket");
        assertThatThrownBy(() -> ArchiveStores.open("s3://bucket/prefix?regoin=x"))
                .hasMessageContaining("has the option 'regoin=x'");
    }

    @Test
    void shouldRefuseNamesOutsideTheDirectory() throws IOException {
        ArchiveStore store = ArchiveStores.open("file:" + directory);
        for (String name : new String[] {"../a", "", "a/../..", ".incoming/a"}) {
            assertThatThrownBy(() -> store.putIfAbsent(name, bytes(1))).isInstanceOf(IllegalArgumentException.class);
        }
    }
}
