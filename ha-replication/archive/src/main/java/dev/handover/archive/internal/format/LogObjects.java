package dev.handover.archive.internal.format;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.internal.Environment;
import dev.handover.replication.protocol.internal.LogEntry;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Small log objects in memory, with the checksums and the encryption of all others. Any thread. */
public final class LogObjects {
    private LogObjects() {}

    /** The content of a log object. */
    public record Decoded(ArchiveHeader header, List<LogEntry> entries) {}

    /** Returns the object in which the configuration's leader stores these entries. It is not compressed. */
    public static InputStream encode(
            Environment environment, KeyRing keys, GroupId group, Configuration writer, EntryWriter entries) {
        ArchiveHeader header = new ArchiveHeader(
                ArchiveName.Kind.LOG,
                group,
                writer.lineage(),
                writer.leader().node(),
                entries.firstIndex(),
                entries.lastIndex(),
                writer.epoch(),
                Math.max(0, entries.lastTimestamp()),
                Math.max(0, entries.beginMillis()),
                Math.max(0, environment.currentTimeMillis()),
                keys.newest().isEmpty() ? writer.nonce() : environment.randomUuid(),
                keys.newest(),
                null,
                0);
        return new ObjectEncoder(header.encode(), entries.content(), keys, CompressionBudget.NONE);
    }

    /** Returns an object with this header, which names no key. */
    public static InputStream encode(ArchiveHeader.Encoded header, EntryWriter entries) {
        return new ObjectEncoder(header, entries.content(), KeyRing.NONE, CompressionBudget.NONE);
    }

    /** Returns the header of a damaged object; null if that is damaged, too. */
    public static @Nullable ArchiveHeader header(byte[] object) {
        try {
            return ArchiveHeader.read(new ByteArrayInputStream(object)).header();
        } catch (IOException e) {
            return null; // decode() reports it
        }
    }

    /**
     * Reads an object.
     *
     * @param place where it is stored, for messages
     * @throws dev.handover.archive.internal.format.DamagedObjectException if it does not verify
     */
    public static Decoded decode(String place, byte[] object, KeyRing keys) throws IOException {
        ArchiveName name;
        try {
            name = ArchiveHeader.read(new ByteArrayInputStream(object)).name();
        } catch (IOException | IllegalArgumentException e) {
            throw new DamagedObjectException(place, String.valueOf(e.getMessage()));
        }
        try (ObjectReader in = new ObjectReader(name, new ByteArrayInputStream(object), keys);
                EntryReader reader = new EntryReader(in)) {
            List<LogEntry> entries = new ArrayList<>();
            for (LogEntry entry = reader.next(); entry != null; entry = reader.next()) {
                entries.add(entry);
            }
            return new Decoded(in.header(), entries);
        }
    }
}
