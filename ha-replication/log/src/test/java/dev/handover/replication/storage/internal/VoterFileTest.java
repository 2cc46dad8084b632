package dev.handover.replication.storage.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.NodeId;
import dev.handover.replication.register.internal.Ballot;
import dev.handover.replication.register.internal.Register;
import dev.handover.replication.register.internal.RegisterCodec;
import dev.handover.replication.register.internal.VoterList;
import dev.handover.replication.register.internal.VoterRecord;
import dev.handover.replication.register.internal.VoterState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class VoterFileTest {
    private static final NodeId NODE = NodeId.of("a");
    private static final int HALF = 4096;
    private static final int HEADERS = 2 * Block.SIZE;

    @TempDir
    Path directory;

    private static VoterRecord.Saved saved(String name, int version) {
        Ballot ballot = new Ballot(1, version + 1, new UUID(1, 2));
        return new VoterRecord.Saved(name, new Register(ballot, ballot.process(), version, version, new byte[version]));
    }

    private static void write(VoterFile file, VoterRecord... records) throws IOException {
        VoterState state = file.state();
        List.of(records).forEach(state::apply);
        file.write(List.of(records), state);
    }

    private Path file() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(path -> path.getFileName().toString().matches("registers-\\d+"))
                    .findAny()
                    .orElseThrow();
        }
    }

    private static List<String> content(VoterState state) {
        return state.records().stream()
                .map(record -> List.of(RegisterCodec.encode(record)))
                .map(bytes -> {
                    StringBuilder text = new StringBuilder();
                    for (byte one : bytes.get(0)) {
                        text.append((char) (one & 0xff));
                    }
                    return text.toString();
                })
                .toList();
    }

    /** Writes three times, and returns what the file then has. */
    private List<String> written() throws IOException {
        try (VoterFile file = VoterFile.open(Disk.REAL, directory, NODE, HALF)) {
            VoterList list = new VoterList(
                    new UUID(5, 6),
                    1,
                    List.of(new VoterList.Seat(NODE, file.state().voter())),
                    List.of());
            write(file, new VoterRecord.Started(3), new VoterRecord.Limit(1_000_000), new VoterRecord.Joined(list));
            write(file, saved("r/one", 0), saved("r/two", 5));
            write(file, saved("r/one", 7));
            return content(file.state());
        }
    }

    private List<String> read() throws IOException {
        try (VoterFile file = VoterFile.open(Disk.REAL, directory, NODE, HALF)) {
            return content(file.state());
        }
    }

    @Test
    void shouldHaveAfterARestartWhatWasWritten() throws IOException {
        List<String> written = written();
        assertThat(written).hasSize(5);
        assertThat(read()).isEqualTo(written);
        assertThat(read()).isEqualTo(written);
        assertThat(Files.list(directory).count()).as("the file and the lock").isEqualTo(2);
    }

    @Test
    void shouldLoseNothingByOneDamagedPlace() throws IOException {
        List<String> written = written();
        Path path = file();
        byte[] good = Files.readAllBytes(path);
        for (int at = 0; at < good.length; at++) {
            byte[] bad = good.clone();
            bad[at] ^= 0x41;
            assertThat(contentOf(bad)).as("byte " + at).isEqualTo(written);
        }
    }

    /** Null if the voter would be a new one. */
    private static List<String> contentOf(byte[] file) throws IOException {
        return contentOf(new Bytes(file, Set.of()));
    }

    private static List<String> contentOf(Disk disk) throws IOException {
        VoterState read = VoterFile.read(disk, Path.of("registers-1"), NODE);
        return read == null ? null : content(read);
    }

    @Test
    void shouldNeverVoteWithLessWhereverTheFileIsCutOff() throws IOException {
        List<String> written = written();
        Path path = file();
        byte[] good = Files.readAllBytes(path);
        int complete = HEADERS + (good.length - HEADERS) / 2;
        for (int length = 0; length < good.length; length++) {
            assertThat(contentOf(Arrays.copyOf(good, length)))
                    .as("length " + length)
                    .isEqualTo(length < complete ? null : written);
        }
    }

    @Test
    void shouldNeverVoteWithLessThanTheLastWriteWhenBothCopiesAreDamaged() throws IOException {
        List<String> written = written();
        Path path = file();
        byte[] good = Files.readAllBytes(path);
        int half = (good.length - HEADERS) / 2;
        ByteBuffer file = ByteBuffer.wrap(good);
        int last = half - 16;
        while (file.getLong(HEADERS + last + 8) != 2 * 4 + 1) { // the fourth write is one record
            last -= 8;
        }
        int end = last + 16 + file.getInt(HEADERS + last + 4);
        for (int at = 0; at < half; at++) {
            byte[] bad = good.clone();
            bad[HEADERS + at] ^= 0x41;
            bad[HEADERS + half + at] ^= 0x41;
            List<String> read = contentOf(bad);
            if (read != null && (at < last || at >= end)) { // as between two records
                assertThat(read).as("bytes " + at).isEqualTo(written);
            }
        }
    }

    @Test
    void shouldUseTheOtherHalfOfWhatTheDiskDoesNotReturn() throws IOException {
        List<String> written = written();
        byte[] good = Files.readAllBytes(file());
        int pages = good.length / Block.SIZE;
        for (int first = 0; first < pages; first++) {
            for (int second = first; second < pages; second++) {
                Set<Long> bad = Set.copyOf(List.of((long) first * Block.SIZE, (long) second * Block.SIZE));
                boolean lost = first == 0 && second == 1 || first == 2 && second == 3;
                assertThat(contentOf(new Bytes(good, bad))).as("pages " + bad).isEqualTo(lost ? null : written);
            }
        }
    }

    /** A file in memory that cannot be read at some positions. */
    private record Bytes(byte[] file, Set<Long> bad) implements Disk {
        @Override
        public ReadableFile openToRead(Path path) {
            return new ReadableFile() {
                @Override
                public long length() {
                    return file.length;
                }

                @Override
                public void read(long position, byte[] into, int at, int length) throws IOException {
                    if (bad.contains(position)) {
                        throw new IOException("simulated");
                    }
                    System.arraycopy(file, Math.toIntExact(position), into, at, length);
                }

                @Override
                public void close() {}
            };
        }

        @Override
        public WritableFile open(Path path) {
            throw new UnsupportedOperationException("only for reading");
        }

        @Override
        public void rename(Path source, Path target) {
            throw new UnsupportedOperationException("only for reading");
        }

        @Override
        public void delete(Path path) {
            throw new UnsupportedOperationException("only for reading");
        }

        @Override
        public void forceDirectory(Path where) {
            throw new UnsupportedOperationException("only for reading");
        }

        @Override
        public long usableBytes(Path where) {
            return 0;
        }
    }

    @Test
    void shouldBecomeANewVoterWhenBothCopiesAreDamaged() throws IOException {
        UUID voter;
        try (VoterFile file = VoterFile.open(Disk.REAL, directory, NODE, HALF)) {
            voter = file.state().voter();
        }
        written();
        Path path = file();
        byte[] bad = Files.readAllBytes(path);
        int half = (bad.length - HEADERS) / 2;
        bad[HEADERS + 20] ^= 1; // the first record, behind which others are valid
        bad[HEADERS + half + 20] ^= 1;
        Files.write(path, bad);
        try (VoterFile file = VoterFile.open(Disk.REAL, directory, NODE, HALF)) {
            assertThat(file.state().voter()).isNotEqualTo(voter);
            assertThat(file.state().newest()).isNull();
        }
        assertThat(directory.resolve("aside-" + path.getFileName())).exists();
    }

    @Test
    void shouldHaveAPrefixOfTheLastWriteWhereverItWasCut() throws IOException {
        written();
        Path path = file();
        byte[] all = Files.readAllBytes(path);
        int half = (all.length - HEADERS) / 2;
        int end = half;
        while (all[HEADERS + end - 1] == 0) {
            end--;
        }
        int most = 5;
        for (int cut = end; cut >= end - 90; cut--) { // zeros from there on, as on a disk that had lost its power
            byte[] bad = all.clone();
            java.util.Arrays.fill(bad, HEADERS + cut, HEADERS + half, (byte) 0);
            java.util.Arrays.fill(bad, HEADERS + half + cut, bad.length, (byte) 0);
            Files.write(path, bad);
            List<String> read = content(VoterFile.read(Disk.REAL, path, NODE));
            assertThat(read).as("cut at " + cut).hasSizeBetween(4, most);
            most = read.size();
        }
    }

    @Test
    void shouldGrowIntoAnotherFile() throws IOException {
        try (VoterFile file = VoterFile.open(Disk.REAL, directory, NODE, HALF)) {
            for (int i = 0; i < 100; i++) {
                write(file, saved("r/large", 1000 + i));
            }
            assertThat(file()).hasFileName("registers-16");
        }
        try (VoterFile file = VoterFile.open(Disk.REAL, directory, NODE, HALF)) {
            assertThat(file.state().register("r/large").version()).isEqualTo(1099);
        }
    }

    @Test
    void shouldBelongToOneProcessAndOneNode() throws IOException {
        try (VoterFile file = VoterFile.open(Disk.REAL, directory, NODE, HALF)) {
            assertThatThrownBy(() -> VoterFile.open(Disk.REAL, directory, NODE, HALF))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining(directory.toString());
            write(file, saved("r/one", 1));
        }
        Path path = file();
        assertThatThrownBy(() -> VoterFile.check(directory, NodeId.of("b")))
                .hasMessageContaining("belongs to node a, not to node b");
        assertThatThrownBy(() -> VoterFile.open(Disk.REAL, directory, NodeId.of("b"), HALF))
                .hasMessageContaining("belongs to node a, not to node b");
        assertThat(file()).isEqualTo(path);
        try (VoterFile file = VoterFile.open(Disk.REAL, directory, NODE, HALF)) {
            assertThat(file.state().register("r/one").version()).isEqualTo(1);
        }
    }
}
