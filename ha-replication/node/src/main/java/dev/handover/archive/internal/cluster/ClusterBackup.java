package dev.handover.archive.internal.cluster;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * A copy of a cluster's records. It has all of them, also the application's, except those that describe running
 * processes or the store itself.
 *
 * <pre>
 * i64  time, i32 number of records
 * each: UTF name, i64 time of its last change, i32 length, content
 * </pre>
 *
 * @param at when it was made, by the database's clock, or else by the node's
 * @param records by their names; one is the {@code history}
 */
public record ClusterBackup(ClusterHistory history, Instant at, SortedMap<String, Value> records) {
    /** Positions of replicas, reports of nodes, requests that wait for an answer, leases and credentials. */
    private static final Pattern OF_PROCESSES = Pattern.compile(
            "(committed:|stopped:|clock-|profile-|recover:|site:"
                    + "|blue-green-request:|blue-green:[^:]+:).*|commit-question|elections|restart-waits|secret|tool-keys|curator-namespace|recovered");

    /**
     * The value of a record.
     *
     * @param writtenMillis when it was stored, by the database's clock. With other stores, when it was first read
     * @param content never modified
     */
    public record Value(long writtenMillis, byte[] content) {}

    /** Returns whether backups have this record. */
    public static boolean includes(String record) {
        return !OF_PROCESSES.matcher(record).matches();
    }

    /** @throws IOException if the history is missing or cannot be read */
    public static ClusterBackup of(Instant at, SortedMap<String, Value> records) throws IOException {
        Value history = records.get(ClusterHistory.RECORD);
        if (history == null) {
            throw new IOException("the record " + ClusterHistory.RECORD + " is missing");
        }
        return new ClusterBackup(ClusterHistory.decode(history.content), at, records);
    }

    public BackupNotes notes() throws IOException {
        Value notes = records.get(BackupNotes.RECORD);
        return notes == null ? BackupNotes.NONE : BackupNotes.decode(notes.content);
    }

    byte[] encode() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeLong(at.toEpochMilli());
        out.writeInt(records.size());
        for (Map.Entry<String, Value> record : records.entrySet()) {
            out.writeUTF(record.getKey());
            out.writeLong(record.getValue().writtenMillis);
            out.writeInt(record.getValue().content.length);
            out.write(record.getValue().content);
        }
        return bytes.toByteArray();
    }

    /** @param verified a stream that fails instead of giving wrong bytes */
    static ClusterBackup decode(InputStream verified) throws IOException {
        DataInputStream in = new DataInputStream(verified);
        Instant at = Instant.ofEpochMilli(in.readLong());
        SortedMap<String, Value> records = new TreeMap<>();
        for (int left = in.readInt(); left > 0; left--) {
            String name = in.readUTF();
            long writtenMillis = in.readLong();
            byte[] content = new byte[in.readInt()];
            in.readFully(content);
            records.put(name, new Value(writtenMillis, content));
        }
        return of(at, records);
    }
}
