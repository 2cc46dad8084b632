package dev.handover.testkit.internal.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.internal.Environment;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystem;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SimulatedDiskTest {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    private final SimulatedDisk disk = new SimulatedDisk();
    private long nanos;
    private Runnable afterSleep = () -> {};
    /** Has only clocks, which advance when it sleeps. */
    private final Environment environment = (Environment) Proxy.newProxyInstance(
            getClass().getClassLoader(), new Class<?>[] {Environment.class}, (proxy, method, arguments) -> {
                if (method.getName().equals("sleep")) {
                    nanos += (Long) arguments[0];
                    afterSleep.run();
                }
                return method.getName().equals("currentTimeMillis") ? TimeUnit.NANOSECONDS.toMillis(nanos) : nanos;
            });

    private final FileSystem view = disk.mount(environment);
    private final Path file = view.getPath("/file");

    private static FileChannel open(Path path) throws IOException {
        return FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.CREATE);
    }

    private static ByteBuffer filled(int length, char value) {
        return ByteBuffer.wrap(String.valueOf(value).repeat(length).getBytes(StandardCharsets.US_ASCII));
    }

    private static void sync(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path)) {
            channel.force(true);
        }
    }

    @FunctionalInterface
    private interface Scenario {
        void run(SimulatedDisk disk, Path root) throws IOException;
    }

    /** Returns all that 200 power losses have left of a scenario: the files with their runs of equal characters. */
    private Set<String> outcomes(Scenario scenario) throws IOException {
        Set<String> outcomes = new TreeSet<>();
        for (int seed = 0; seed < 200; seed++) {
            SimulatedDisk own = new SimulatedDisk();
            Path root = own.mount(environment).getPath("/");
            scenario.run(own, root);
            own.losePower(new SplittableRandom(seed));
            List<String> left = new ArrayList<>();
            try (Stream<Path> all = Files.walk(root)) {
                for (Path path : all.filter(Files::isRegularFile).toList()) {
                    left.add(path + "=" + runs(Files.readString(path)));
                }
            }
            outcomes.add(String.join(" ", left));
        }
        return outcomes;
    }

    private static String runs(String text) {
        StringBuilder runs = new StringBuilder();
        for (int i = 0; i < text.length(); i++) {
            if (i == 0 || text.charAt(i) != text.charAt(i - 1)) {
                runs.append(text.charAt(i));
            }
        }
        return runs.toString();
    }

    @Test
    void shouldLoseAnySectorsThatAreNotSyncedAndNoOthers() throws IOException {
        Set<String> outcomes = outcomes((own, root) -> {
            try (FileChannel channel = open(root.resolve("f"))) {
                channel.write(filled(512, 's'));
                channel.write(filled(1024, 'o'));
                channel.force(false);
                sync(root);
                channel.write(filled(1024, 'n'), 512);
            }
        });

        assertThat(outcomes)
                .contains("/f=so", "/f=sn", "/f=son", "/f=sno", "/f=snon")
                .allMatch(outcome -> outcome.matches("/f=s[on]+"));
    }

    @Test
    void shouldKeepChangesOfNamesUpToSomeMoment() throws IOException {
        Set<String> outcomes = outcomes((own, root) -> {
            sync(Files.writeString(root.resolve("f"), "o"));
            sync(root);
            sync(Files.writeString(root.resolve("f.new"), "n"));
            Files.move(root.resolve("f.new"), root.resolve("f"), StandardCopyOption.ATOMIC_MOVE);
        });

        assertThat(outcomes).containsExactlyInAnyOrder("/f=o", "/f=o /f.new=n", "/f=n");
    }

    @Test
    void shouldSyncTheNamesInADirectoryAndThoseThatLeadToItOnly() throws IOException {
        Set<String> outcomes = outcomes((own, root) -> {
            Path synced = Files.createDirectories(root.resolve("a/b"));
            sync(Files.writeString(Files.createDirectory(root.resolve("c")).resolve("g"), "g"));
            sync(Files.writeString(synced.resolve("f"), "f"));
            sync(synced);
        });

        assertThat(outcomes).containsExactlyInAnyOrder("/a/b/f=f", "/a/b/f=f /c/g=g");
    }

    @Test
    void shouldNotLoseAFileThatWasMovedIntoANewDirectory() throws IOException {
        Set<String> outcomes = outcomes((own, root) -> {
            Path from = Files.createDirectory(root.resolve("from"));
            sync(Files.writeString(from.resolve("f"), "f"));
            Files.move(
                    from.resolve("f"), Files.createDirectory(root.resolve("to")).resolve("f"));
            sync(from);
        });

        assertThat(outcomes).containsExactly("/to/f=f");
    }

    @Test
    void shouldNotRepairAFailedSyncByAnotherOne() throws IOException {
        Set<String> outcomes = outcomes((own, root) -> {
            try (FileChannel channel = open(root.resolve("f"))) {
                channel.write(filled(8192, 'o'));
                channel.force(false);
                sync(root);
                channel.write(filled(8192, 'n'), 0);
                own.failSyncs(true);
                assertThatIOException().isThrownBy(() -> channel.force(false)).withMessage("Input/output error");
                own.failSyncs(false);
                channel.write(filled(4096, 'a'), 0);
                channel.force(false);
            }
        });

        assertThat(outcomes).contains("/f=ao", "/f=an").allMatch(outcome -> outcome.matches("/f=a[on]+"));
    }

    @Test
    void shouldEndAProcessBetweenTwoChanges() throws IOException {
        FileChannel channel = open(file);
        FileChannel other = open(disk.mount(environment).getPath("/file"));
        channel.write(filled(1, 'a'));
        assertThat(channel.tryLock()).isNotNull();
        assertThat(other.tryLock()).isNull();
        assertThatThrownBy(() -> open(file).tryLock()).isInstanceOf(OverlappingFileLockException.class);

        disk.beforeChange(() -> assertThatCode(view::close).doesNotThrowAnyException());

        assertThatIOException().isThrownBy(() -> channel.write(filled(1, 'b')));
        assertThatIOException().isThrownBy(channel::size);
        assertThatIOException().isThrownBy(() -> Files.delete(file));
        assertThat(other.tryLock()).isNotNull();
        assertThat(Files.readString(disk.mount(environment).getPath("/file"))).isEqualTo("a");
    }

    @Test
    void shouldCountWrittenZerosAndOpenFilesButNoHoles() throws IOException {
        disk.capacity(3 * 4096);
        try (FileChannel channel = open(file)) {
            channel.write(ByteBuffer.allocate(2 * 4096));
            channel.write(filled(1, 'a'), 1L << 30);
            assertThat(Files.getFileStore(file).getUsableSpace()).isZero();
            assertThatIOException()
                    .isThrownBy(() -> channel.write(filled(1, 'a')))
                    .withMessage("No space left on device");
            assertThat(channel.write(filled(4096, 'a'), 100)).isEqualTo(4096);
            disk.deleteRecursively("/file");
            assertThat(disk.usedBytes()).isEqualTo(3 * 4096);
        }
        assertThat(disk.usedBytes()).isZero();
    }

    @Test
    void shouldWaitInASyncUntilTheStallEnds() throws IOException {
        sync(Files.createFile(file));
        assertThat(nanos).isZero();
        disk.syncTime(1000);
        sync(file);
        assertThat(nanos).isEqualTo(1000);

        disk.syncTime(Long.MAX_VALUE);
        afterSleep = () -> disk.syncTime(nanos > 5 * SECOND ? 0 : Long.MAX_VALUE);
        sync(file);

        assertThat(nanos).isEqualTo(5 * SECOND + 1000);
    }

    @Test
    void shouldCloseAChannelButNoStreamOnAnInterrupt() throws IOException {
        FileChannel channel = open(Files.writeString(file, "a"));
        Thread.currentThread().interrupt();
        try {
            assertThat(Files.readString(file)).isEqualTo("a");
            assertThatThrownBy(channel::size).isInstanceOf(ClosedByInterruptException.class);
        } finally {
            assertThat(Thread.interrupted()).isTrue();
        }
    }

    @Test
    void shouldKeepNumbersAndTimesInACopyThatChangesIndependently() throws IOException {
        nanos = 7 * SECOND;
        Files.write(file, Arrays.copyOf(new byte[] {1, 2, 3}, 100_000));
        Files.createLink(view.getPath("/link"), file);
        SimulatedDisk copy = disk.copy();
        Path copied = copy.mount(environment).getPath("/file");

        assertThat(disk.flipBit(new Random(1), path -> path.equals("/other"))).isFalse();
        assertThat(disk.flipBit(new Random(1), path -> path.equals("/file"))).isTrue();

        assertThat(Files.mismatch(file, copied)).isBetween(0L, 2L);
        assertThat(Files.readAttributes(copied, "unix:*")).isEqualTo(Files.readAttributes(file, "unix:*"));
        assertThat(Files.getLastModifiedTime(copied).toMillis()).isEqualTo(7000);
        assertThat(Files.isSameFile(copied, copied.resolveSibling("link"))).isTrue();
        assertThat(copy.usedBytes()).isEqualTo(disk.usedBytes());
    }

    @Test
    void shouldListInOrderAndMoveToAnotherDisk() throws IOException {
        for (String name : List.of("left-2", "log", "left-1")) {
            Files.writeString(view.getPath(name), name);
        }
        try (DirectoryStream<Path> left = Files.newDirectoryStream(view.getPath("/"), "left-[0-9]*")) {
            assertThat(left).map(Path::toString).containsExactly("/left-1", "/left-2");
        }

        Path moved = Files.move(
                view.getPath("log"), new SimulatedDisk().mount(environment).getPath("/a b"));

        assertThat(Files.readString(moved)).isEqualTo("log");
        assertThat(moved.getFileSystem().provider().getPath(moved.toUri())).isEqualTo(moved);
        assertThat(Environment.of(moved) == environment).isTrue();
    }
}
