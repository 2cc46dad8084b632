package dev.handover.replication.storage.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.replication.storage.StorageOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoredGroupsTest {
    private static final NodeId NODE = NodeId.of("a");

    @TempDir
    Path directory;

    @Test
    void shouldCountOnlyGroupsThatHaveHadAConfiguration() throws IOException {
        assertThat(StoredGroups.haveHistory(directory.resolve("missing"))).isFalse();
        Path log = Files.createDirectories(directory.resolve("orders/log"));
        StateFile.create(Disk.REAL, log);
        Files.createDirectories(directory.resolve("_voter"));
        assertThat(StoredGroups.haveHistory(directory)).isFalse();

        try (StateFile file = StateFile.open(Disk.REAL, log)) {
            file.save(file.state().next(new UUID(1, 2), 1, 0));
        }
        assertThat(StoredGroups.haveHistory(directory)).isTrue();
    }

    @Test
    void shouldCountWhatCannotBeRead() throws IOException {
        Files.createDirectories(directory.resolve("orders/log"));
        assertThat(StoredGroups.haveHistory(directory)).isTrue();
    }

    @Test
    void shouldIgnoreForeignFiles() throws IOException {
        Files.createDirectories(directory.resolve("lost+found/log"));
        Files.createDirectories(directory.resolve(".snapshot/log"));
        Files.createDirectories(directory.resolve("backup/snapshots"));
        Files.createDirectories(directory.resolve("backup/lock"));
        Files.createFile(directory.resolve("backup/log"));
        Files.createFile(
                Files.createDirectories(directory.resolve("tomcat/log")).resolve("access.txt"));
        Files.createFile(directory.resolve("README"));

        new DataDirectory(Disk.REAL, directory).check();
        StoredGroups.checkOwner(directory, NODE);
        assertThat(StoredGroups.haveHistory(directory)).isFalse();
    }

    @Test
    void shouldOpenALogBesideForeignFiles() throws IOException {
        Path group = directory.resolve("orders");
        Files.createDirectories(group.resolve("new/.snapshot/hourly"));
        open(NODE).close();
        Path hidden = Files.createDirectories(group.resolve("log/snapshots/.snapshot"));
        Path fork = Files.createFile(group.resolve("log/snapshots/._1.snapshot"));

        try (SegmentedLog log = open(NODE)) {
            assertThat(log.damage()).isEmpty();
        }
        assertThat(hidden).exists();
        assertThat(fork).exists();
    }

    @Test
    void shouldRefuseTheDirectoryOfAnotherNodeAndLeaveItsLock() throws IOException {
        open(NODE).close();
        Path lock = Files.writeString(directory.resolve("orders/lock"), "1");
        NodeId other = NodeId.of("b");

        StoredGroups.checkOwner(directory, NODE);
        assertThatThrownBy(() -> StoredGroups.checkOwner(directory, other)).hasMessageContaining("on node a, not of");
        assertThatThrownBy(() -> open(other)).hasMessageContaining("on node a, not of");
        assertThat(lock).hasContent("1");
    }

    private SegmentedLog open(NodeId node) throws IOException {
        return SegmentedLog.open(
                directory.resolve("orders"), GroupId.of("orders"), node, new StorageOptions(64 << 10, 0));
    }

    @Test
    void shouldCountALogThatWasSetAside() throws IOException {
        Files.createDirectories(directory.resolve("orders/damaged-1"));
        assertThat(StoredGroups.haveHistory(directory)).isTrue();
    }
}
