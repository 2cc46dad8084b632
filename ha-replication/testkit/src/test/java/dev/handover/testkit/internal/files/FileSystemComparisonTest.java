package dev.handover.testkit.internal.files;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.internal.Environment;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystem;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Applies the same random operations to a simulated disk and to the real one, and compares all results. */
class FileSystemComparisonTest {
    private static final List<String> NAMES = List.of("a", "b", "c", "a/a", "a/b", "b/a", "b/b", "a/a/a", "a/a/b");
    private static final List<Class<?>> SPECIFIC_FAILURES =
            List.of(NoSuchFileException.class, FileAlreadyExistsException.class, DirectoryNotEmptyException.class);

    @FunctionalInterface
    private interface Operation {
        Object run() throws IOException;
    }

    /** One of the two file systems, with the same random numbers as the other. */
    private static final class Side implements AutoCloseable {
        final Path root;
        final Random random;
        final List<FileChannel> channels = new ArrayList<>();

        Side(Path root, long seed) {
            this.root = root;
            random = new Random(seed);
        }

        String step() {
            Path one = root.resolve(NAMES.get(random.nextInt(NAMES.size())));
            Path other = root.resolve(NAMES.get(random.nextInt(NAMES.size())));
            int kind = random.nextInt(channels.isEmpty() ? 14 : 22);
            boolean belowFile = Stream.of(one, other) // versions of the JDK report this with different types
                    .flatMap(
                            path -> Stream.of(path.getParent(), path.getParent().getParent()))
                    .anyMatch(Files::isRegularFile);
            String what = kind + " " + root.relativize(one) + " " + root.relativize(other) + ": ";
            try {
                return what + (kind < 14 ? onNames(kind, one, other) : onChannel(kind - 14));
            } catch (IOException e) {
                return what + (!belowFile && SPECIFIC_FAILURES.contains(e.getClass()) ? e.getClass() : "failed");
            }
        }

        private Object onNames(int kind, Path one, Path other) throws IOException {
            return switch (kind) {
                case 0, 1 -> name(Files.createDirectory(one));
                case 2 -> name(Files.write(one, bytes()));
                case 3 -> name(Files.write(one, bytes(), StandardOpenOption.APPEND));
                case 4 -> name(Files.createFile(one));
                case 5, 6 -> delete(one);
                case 7 -> name(Files.move(one, other, StandardCopyOption.ATOMIC_MOVE));
                case 8 -> name(Files.move(one, other));
                case 9 -> name(Files.copy(one, other, StandardCopyOption.REPLACE_EXISTING));
                case 10 -> name(Files.createLink(one, other));
                case 11 -> name(one.toRealPath()) + Files.isSameFile(one, other);
                case 12 -> Arrays.hashCode(Files.readAllBytes(one));
                default ->
                    channels.add(FileChannel.open(
                            one, StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.CREATE));
            };
        }

        private Object onChannel(int kind) throws IOException {
            FileChannel channel = channels.get(random.nextInt(channels.size()));
            long at = random.nextInt(20_000);
            ByteBuffer bytes = ByteBuffer.wrap(bytes());
            Object result =
                    switch (kind) {
                        case 0, 1 -> channel.write(bytes, at);
                        case 2 -> channel.write(bytes);
                        case 3 -> channel.read(bytes, at);
                        case 4 -> channel.read(bytes);
                        case 5 -> channel.position(at).position();
                        case 6 -> channel.truncate(at).size();
                        default -> "closed";
                    };
            String state = result + " " + bytes.clear().hashCode() + " " + channel.position() + " " + channel.size();
            if (kind == 7) {
                channels.remove(channel);
                channel.close();
            }
            return state;
        }

        private byte[] bytes() {
            byte[] bytes = new byte[random.nextInt(9000)];
            if (random.nextInt(3) > 0) {
                random.nextBytes(bytes);
            }
            return bytes;
        }

        private String delete(Path path) throws IOException {
            Files.delete(path);
            return "deleted";
        }

        private String name(Path path) {
            return root.relativize(path).toString();
        }

        @Override
        public void close() throws IOException {
            for (FileChannel channel : channels) {
                channel.close();
            }
        }
    }

    @Test
    void shouldAnswerLikeTheRealFileSystem(@TempDir Path directory) throws IOException {
        for (long seed = 0; seed < 40; seed++) {
            SimulatedDisk disk = new SimulatedDisk();
            Path root = Files.createDirectory(disk.mount(Environment.SYSTEM).getPath("/root"));
            try (Side real = new Side(
                            Files.createDirectory(directory.toRealPath().resolve("s" + seed)), seed);
                    Side simulated = new Side(root, seed)) {
                for (int step = 0; step < 300; step++) {
                    assertThat(simulated.step())
                            .as("seed %d, step %d", seed, step)
                            .isEqualTo(real.step());
                }
                assertThat(Trees.describe(root)).as("seed %d", seed).isEqualTo(Trees.describe(real.root));
            }
            disk.losePower(new Random(seed));
            disk.deleteRecursively("/");
            assertThat(disk.usedBytes()).as("seed %d", seed).isZero();
        }
    }

    @Test
    void shouldCalculateWithPathsLikeTheRealFileSystem() throws IOException {
        FileSystem simulated = new SimulatedDisk().mount(Environment.SYSTEM);
        List<String> texts =
                List.of("", "/", "a", "/a", "a/b", "//a/b/", "/a/b/c", "b", ".", "..", "../a", "a/../..", "/../a/./b");
        for (String one : texts) {
            for (String other : texts) {
                assertThat(calculate(simulated.getPath(one), simulated.getPath(other)))
                        .as("'%s' and '%s'", one, other)
                        .isEqualTo(calculate(Path.of(one), Path.of(other)));
            }
        }
    }

    private static List<String> calculate(Path one, Path other) throws IOException {
        List<Operation> operations = List.of(
                one::getRoot,
                one::getParent,
                one::getFileName,
                one::getNameCount,
                one::normalize,
                () -> one.subpath(0, 1),
                () -> one.subpath(1, 3),
                () -> one.resolve(other),
                () -> one.resolveSibling(other),
                () -> one.normalize().relativize(other.normalize()),
                () -> one.startsWith(other),
                () -> one.endsWith(other),
                () -> one.equals(other),
                () -> Integer.signum(one.compareTo(other)),
                () -> one.getFileSystem().getPath(one.toString(), other.toString()));
        List<String> results = new ArrayList<>();
        for (Operation operation : operations) {
            try {
                results.add(String.valueOf(operation.run()));
            } catch (IllegalArgumentException e) {
                results.add("refused");
            }
        }
        return results;
    }
}
