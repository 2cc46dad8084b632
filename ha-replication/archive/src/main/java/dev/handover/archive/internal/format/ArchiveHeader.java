package dev.handover.archive.internal.format;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.archive.internal.format.ArchiveName.Kind;
import dev.handover.replication.protocol.internal.SnapshotPosition;
import dev.handover.replication.storage.internal.SnapshotInfo;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.UUID;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The beginning of every object, which is never encrypted:
 *
 * <pre>
 *  0  "HAarchiv"
 *  8  u8 format 1, u8 kind (1 snapshot, 2 log, 3 manifest), u8 cipher (0 none, 1 AES-256-GCM), u8 0
 * 12  u32 length of the description
 * 16  description: the components of this record in their order; strings as in {@link DataOutputStream#writeUTF}. A
 *     later release may add to its end
 *  .  u32 CRC32C of all bytes before it
 * </pre>
 *
 * @param node node that wrote the object
 * @param first see {@link ArchiveName}, as for the next three
 * @param beginMillis log time of the first entry in a log object; otherwise the same as {@code timeMillis}
 * @param createdAtMillis wall clock of that node, in milliseconds since 1970
 * @param nonce random, so that no two objects have the same header, and therefore the same key
 * @param keyId name of the key that the content is encrypted with; empty if it is not encrypted
 * @param snapshot metadata of the snapshot, without its configuration, in a {@link Kind#SNAPSHOT}; otherwise null
 * @param generation ranks objects with the same content, see {@link Duplicates}. It is written only if it is above 0
 */
public record ArchiveHeader(
        Kind kind,
        GroupId group,
        UUID lineage,
        NodeId node,
        long first,
        long last,
        long epoch,
        long timeMillis,
        long beginMillis,
        long createdAtMillis,
        UUID nonce,
        String keyId,
        @Nullable SnapshotInfo snapshot,
        int generation) {
    static final int FORMAT = 1;
    private static final byte[] MAGIC = "HAarchiv".getBytes(StandardCharsets.US_ASCII);
    private static final int MAX = 64 << 10;

    public ArchiveHeader {
        if ((kind == Kind.SNAPSHOT) != (snapshot != null)) {
            throw new IllegalArgumentException("a header of kind " + kind + " with " + snapshot);
        }
    }

    /** Returns the header for the same content, encrypted again with another key. */
    ArchiveHeader renewed(NodeId newNode, UUID newNonce, String newKeyId, int newGeneration) {
        return new ArchiveHeader(
                kind,
                group,
                lineage,
                newNode,
                first,
                last,
                epoch,
                timeMillis,
                beginMillis,
                createdAtMillis,
                newNonce,
                newKeyId,
                snapshot,
                newGeneration);
    }

    /** A header as it is in an object. */
    public record Encoded(ArchiveHeader header, byte[] bytes, int checksum) {
        /** Returns the name of the object. It is derived from the header, so an object has only one name. */
        public ArchiveName name() {
            return new ArchiveName(
                    header.group,
                    header.lineage,
                    header.kind,
                    header.first,
                    header.last,
                    header.epoch,
                    header.timeMillis,
                    HexFormat.of().formatHex(sha256(bytes), 0, 8));
        }
    }

    public Encoded encode() {
        ByteArrayOutputStream description = new ByteArrayOutputStream();
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        try {
            describe(new DataOutputStream(description));
            DataOutputStream out = new DataOutputStream(all);
            out.write(MAGIC);
            out.write(new byte[] {FORMAT, (byte) (kind.ordinal() + 1), (byte) (keyId.isEmpty() ? 0 : 1), 0});
            out.writeInt(description.size());
            description.writeTo(out);
            int checksum = crc(all.toByteArray());
            out.writeInt(checksum);
            return new Encoded(this, all.toByteArray(), checksum);
        } catch (IOException e) {
            throw new UncheckedIOException(e); // cannot happen with an array
        }
    }

    private void describe(DataOutputStream out) throws IOException {
        out.writeUTF(group.value());
        write(lineage, out);
        out.writeUTF(node.value());
        out.writeLong(first);
        out.writeLong(last);
        out.writeLong(epoch);
        out.writeLong(timeMillis);
        out.writeLong(createdAtMillis);
        write(nonce, out);
        out.writeUTF(keyId);
        if (snapshot != null) {
            write(snapshot.id(), out);
            out.writeLong(snapshot.position().epoch());
            out.writeLong(snapshot.position().timestamp());
            out.writeInt(snapshot.featureLevel());
            out.writeLong(snapshot.createdAtMillis());
            out.writeLong(snapshot.bytes());
            out.writeInt(snapshot.contentChecksum());
        }
        out.writeLong(beginMillis);
        if (generation > 0) {
            out.writeInt(generation);
        }
    }

    /**
     * Reads a header.
     *
     * @throws IOException if there is none, it does not verify, or a later release wrote it; the message does not name
     *     the object
     */
    static Encoded read(InputStream in) throws IOException {
        byte[] begin = in.readNBytes(16);
        if (begin.length < 16) {
            throw new IOException("it ends after " + begin.length + " bytes, within its header");
        }
        for (int i = 0; i < MAGIC.length; i++) {
            if (begin[i] != MAGIC[i]) {
                throw new IOException("it is no object of an archive: it does not begin with HAarchiv");
            }
        }
        DataInputStream fixed = new DataInputStream(new ByteArrayInputStream(begin, MAGIC.length, 8));
        int format = fixed.readUnsignedByte();
        int kind = fixed.readUnsignedByte();
        int cipher = fixed.readUnsignedByte();
        fixed.readByte();
        int length = fixed.readInt();
        if (format > FORMAT) {
            throw new IOException("it has format " + format + ", and this release reads up to " + FORMAT
                    + ": a later release wrote it, or byte 8 was changed. Use the later release");
        }
        if (length < 0 || length > MAX) {
            throw new IOException("its header does not verify: it is said to have " + length + " bytes");
        }
        byte[] rest = in.readNBytes(length + Integer.BYTES);
        if (rest.length < length + Integer.BYTES) {
            throw new IOException("it ends after " + (begin.length + rest.length) + " bytes, within its header");
        }
        byte[] all = new byte[begin.length + rest.length];
        System.arraycopy(begin, 0, all, 0, begin.length);
        System.arraycopy(rest, 0, all, begin.length, rest.length);
        CRC32C crc = new CRC32C();
        crc.update(all, 0, all.length - Integer.BYTES);
        DataInputStream end = new DataInputStream(new ByteArrayInputStream(rest, length, Integer.BYTES));
        int checksum = end.readInt();
        if (checksum != (int) crc.getValue() || kind < 1 || kind > Kind.values().length || cipher > 1) {
            throw new IOException("its header does not verify");
        }
        ArchiveHeader header;
        try {
            header = described(Kind.values()[kind - 1], new DataInputStream(new ByteArrayInputStream(rest, 0, length)));
        } catch (IllegalArgumentException e) {
            throw new IOException("its header contradicts itself: " + e.getMessage(), e);
        }
        if (header.keyId.isEmpty() != (cipher == 0)) {
            throw new IOException("its header contradicts itself: cipher " + cipher + ", key '" + header.keyId + "'");
        }
        return new Encoded(header, all, checksum);
    }

    private static ArchiveHeader described(Kind kind, DataInputStream in) throws IOException {
        GroupId group = GroupId.of(in.readUTF());
        UUID lineage = uuid(in);
        NodeId node = NodeId.of(in.readUTF());
        long first = in.readLong();
        long last = in.readLong();
        long epoch = in.readLong();
        long timeMillis = in.readLong();
        long createdAtMillis = in.readLong();
        UUID nonce = uuid(in);
        String keyId = in.readUTF();
        SnapshotInfo snapshot = null;
        if (kind == Kind.SNAPSHOT) {
            snapshot = new SnapshotInfo(
                    uuid(in),
                    new SnapshotPosition(first, in.readLong(), in.readLong()),
                    lineage,
                    null,
                    in.readInt(),
                    in.readLong(),
                    in.readLong(),
                    in.readInt());
        }
        // The header ends before the generation in preview-2/stored-history.zip.
        long beginMillis = in.available() == 0 ? timeMillis : in.readLong();
        int generation = in.available() == 0 ? 0 : in.readInt();
        return new ArchiveHeader(
                kind,
                group,
                lineage,
                node,
                first,
                last,
                epoch,
                timeMillis,
                beginMillis,
                createdAtMillis,
                nonce,
                keyId,
                snapshot,
                generation);
    }

    private static void write(UUID id, DataOutputStream out) throws IOException {
        out.writeLong(id.getMostSignificantBits());
        out.writeLong(id.getLeastSignificantBits());
    }

    private static UUID uuid(DataInputStream in) throws IOException {
        return new UUID(in.readLong(), in.readLong());
    }

    private static int crc(byte[] bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        return (int) crc.getValue();
    }

    private static byte[] sha256(byte[] bytes) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(bytes);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java runtime has SHA-256", e);
        }
    }
}
