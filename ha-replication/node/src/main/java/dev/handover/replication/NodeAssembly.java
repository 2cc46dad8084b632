package dev.handover.replication;

import dev.handover.NodeId;
import dev.handover.archive.ArchiveSettings;
import dev.handover.archive.ArchiveStore;
import dev.handover.archive.internal.database.DatabaseArchiveStore;
import dev.handover.continuity.internal.risk.Machine;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.internal.Environment;
import dev.handover.io.internal.IoErrors;
import dev.handover.replication.database.DatabaseStore;
import dev.handover.replication.internal.disposable.DisposableExtension;
import dev.handover.replication.internal.disposable.TemporaryHome;
import dev.handover.replication.internal.elections.ElectionRegisters;
import dev.handover.replication.internal.extensions.ArchiveExtension;
import dev.handover.replication.internal.extensions.ContinuityExtension;
import dev.handover.replication.internal.extensions.MembersWithoutStore;
import dev.handover.replication.internal.node.NodeRuntime;
import dev.handover.replication.internal.node.SharedResources;
import dev.handover.replication.internal.settings.NodeOptions;
import dev.handover.replication.internal.settings.OtherSite;
import dev.handover.replication.internal.settings.Topology;
import dev.handover.replication.register.internal.PolledRegisters;
import dev.handover.replication.storage.StorageOptions;
import dev.handover.replication.storage.internal.JournalReader;
import dev.handover.replication.storage.internal.Journals;
import dev.handover.replication.storage.internal.SegmentedLog;
import dev.handover.replication.storage.internal.StoredGroups;
import dev.handover.replication.transport.Transport;
import dev.handover.replication.voters.internal.VoterStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Builds a node from the settings of its builder: opens the store, attaches the extensions and starts the runtime. */
final class NodeAssembly {
    private final HaNode.Builder settings;

    NodeAssembly(HaNode.Builder settings) {
        this.settings = settings;
    }

    /** Returns the running node. After a failure, closes what it has opened and what the builder was given. */
    HaNode start() {
        ConfigurationStore own = null; // this node's part of a store that other nodes may continue to use
        TemporaryHome home = null;
        ArchiveSettings table = null;
        try {
            NodeId node = settings.id;
            Topology.Store kind = Topology.Store.of(
                    settings.voters != null,
                    settings.database != null,
                    settings.configurationStore != null,
                    node == null);
            if (node == null) {
                settings.options(); // before a directory is created
                home = TemporaryHome.create(settings.layout.temporaryDirectory);
                node = home.id();
            }
            own = store(node).forNode(node, settings.cluster);
            settings.layout.lacksRecords = lacksRecords(own);
            Transport wire = required("transport", settings.transport);
            if (settings.voters != null) {
                settings.voters.defaultAddress(node).ifPresent(wire::defaultAddress);
            }
            if (settings.persistence.needsTable() && home != null && own instanceof DatabaseStore opened) {
                table = DatabaseArchiveStore.settings(opened);
            }
            Path directory = home != null ? home.data() : required("dataDirectory", settings.layout.dataDirectory);
            NodeOptions checked =
                    settings.options(kind.opened(own), table, () -> Machine.kernelId(Environment.of(directory)));
            return assemble(node, own, wire, directory, home, checked);
        } catch (RuntimeException e) {
            closeWhatWasGiven(e, own, table);
            if (home != null) {
                home.close();
            }
            throw e;
        }
    }

    private ConfigurationStore store(NodeId node) {
        if (settings.database != null) {
            return new DatabaseStore(settings.database, settings.cluster);
        } else if (settings.voters == null) {
            return Objects.requireNonNull(settings.configurationStore);
        }
        Path directory = required("dataDirectory", settings.layout.dataDirectory);
        try {
            return VoterStore.prepare(node, settings.voters, directory, false);
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "node " + node + " cannot open the voter's file in " + directory + ": " + IoErrors.reason(e), e);
        }
    }

    private HaNode assemble(
            NodeId node,
            ConfigurationStore store,
            Transport wire,
            Path directory,
            @Nullable TemporaryHome home,
            NodeOptions checked) {
        OtherSite other = checked.topology().otherSite();
        if (other != null) {
            other.check(
                    node,
                    settings.voters == null
                            ? Set.of()
                            : settings.voters.addresses().keySet());
        }
        NodeRuntime runtime = runtime(node, store, wire, directory, home == null, checked);
        ContinuityExtension continuity = new ContinuityExtension(runtime, directory, settings.evidenceKey);
        runtime.attach(continuity);
        ArchiveExtension further =
                attach(runtime, directory, checked.persistence().further());
        ArchiveExtension archived =
                attach(runtime, directory, checked.persistence().primary());
        PolledRegisters rows = store instanceof PolledRegisters.Holder polled ? polled.registers() : null;
        PolledRegisters leased = checked.hasElectionRecord()
                ? new ElectionRegisters(runtime.environment(), store, runtime::replica)
                : home != null ? rows : null;
        if (rows != null || leased != null) {
            runtime.attach(new MembersWithoutStore(Objects.requireNonNullElse(rows, leased)));
        }
        if (leased != null) {
            runtime.attach(new DisposableExtension(runtime, leased, archived, home));
        }
        run(runtime);
        HaNode started = new HaNode(runtime, continuity, further != null ? further : archived);
        continuity.observe(started, settings.drills, settings.hooks.exit, settings.storage.reserveBytes());
        return started;
    }

    private static boolean lacksRecords(ConfigurationStore store) {
        try {
            store.records();
            return false;
        } catch (UnsupportedOperationException e) {
            return true;
        }
    }

    private NodeRuntime runtime(
            NodeId node,
            ConfigurationStore store,
            Transport wire,
            Path directory,
            boolean durable,
            NodeOptions checked) {
        StorageOptions onDisk = settings.storage;
        JournalReader reader = new JournalReader();
        NodeRuntime.LogStores inFiles = durable
                ? (place, group, self, listener) -> SegmentedLog.open(place, group, self, onDisk, reader, listener)
                : (place, group, self, listener) ->
                        SegmentedLog.openTemporary(place, group, self, onDisk, reader, listener);
        NodeRuntime.LogStores logs = settings.hooks.logStores == null ? inFiles : settings.hooks.logStores;
        Journals together = Objects.requireNonNullElseGet(
                settings.hooks.journals,
                () -> durable ? new Journals(directory, onDisk) : Journals.temporary(directory, onDisk));
        if (settings.hooks.logStores == null) {
            try {
                together.checkDirectory();
                StoredGroups.checkOwner(directory, node);
            } catch (IOException e) {
                throw new UncheckedIOException(
                        "node " + node + " cannot start with this data directory: " + IoErrors.reason(e), e);
            }
        }
        NodeRuntime runtime = new NodeRuntime(node, checked, wire, store, directory, logs, together);
        runtime.wallClock(settings.hooks.wallClock);
        runtime.answerObserver(settings.hooks.answerObserver);
        return runtime;
    }

    private void run(NodeRuntime runtime) {
        try {
            runtime.start();
            if (settings.closesOnShutdown) {
                runtime.shutdown().closeOnShutdown();
            }
        } catch (IOException e) {
            runtime.shutdown().close();
            String reason = IoErrors.reason(e);
            String known = "node " + runtime.self() + " cannot listen";
            throw new UncheckedIOException(reason.startsWith(known) ? reason : known + ": " + reason, e);
        } catch (RuntimeException e) {
            runtime.shutdown().close();
            throw e;
        }
    }

    private static @Nullable ArchiveExtension attach(
            NodeRuntime runtime, Path directory, @Nullable ArchiveSettings archive) {
        if (archive == null) {
            return null;
        }
        ArchiveExtension extension = new ArchiveExtension(runtime, directory, archive);
        runtime.attach(extension);
        return extension;
    }

    private static <T> T required(String name, @Nullable T value) {
        if (value == null) {
            throw new IllegalArgumentException(name + " is not set; call HaNode.Builder." + name);
        }
        return value;
    }

    private void closeWhatWasGiven(
            RuntimeException cause, @Nullable ConfigurationStore store, @Nullable ArchiveSettings table) {
        Path directory = settings.layout.dataDirectory != null
                ? settings.layout.dataDirectory
                : settings.layout.temporaryDirectory;
        Environment environment =
                directory == null ? Environment.ofHolder(settings.transport) : Environment.of(directory);
        ArchiveStore archived = settings.persistence.archive == null ? null : settings.persistence.archive.store();
        ArchiveStore opened = table == null ? null : table.store();
        for (AutoCloseable given : new @Nullable AutoCloseable[] {settings.transport, store, archived, opened}) {
            if (given != null && !SharedResources.of(environment).isUsed(given)) {
                try {
                    given.close();
                } catch (Exception e) {
                    cause.addSuppressed(e);
                }
            }
        }
    }
}
