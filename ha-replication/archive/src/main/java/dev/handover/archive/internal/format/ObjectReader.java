package dev.handover.archive.internal.format;

import dev.handover.io.internal.IoErrors;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;

/**
 * The content of an object, verified while it is read. The object is known to be complete only when a read has returned
 * -1. Exceptions name the object, the byte and what is wrong. Not thread-safe.
 */
public final class ObjectReader extends InputStream {
    private final String name;
    private final InputStream in;
    private final ArchiveHeader.Encoded header;
    private final KeyRing keys;
    private final Inflater inflater = new Inflater();
    private BlockCodec codec;
    private ByteBuffer ready = ByteBuffer.allocate(0);
    private long number;
    private long position;
    private String keyProblem = "";
    private boolean ended;
    private boolean closed;

    /**
     * Reads the header and compares it with the name.
     *
     * @param in an object's bytes; closed with this stream, also if this constructor fails
     * @throws DamagedObjectException if the header does not verify or does not belong to that name
     */
    public ObjectReader(ArchiveName name, InputStream in, KeyRing keys) throws IOException {
        this.name = name.toString();
        this.in = in;
        this.keys = keys;
        try {
            header = readHeader(name);
        } catch (IOException | RuntimeException e) {
            try {
                in.close();
            } catch (IOException again) {
                e.addSuppressed(again);
            }
            inflater.end();
            throw e;
        }
        position = header.bytes().length;
        codec = new BlockCodec(header.checksum(), null);
    }

    private ArchiveHeader.Encoded readHeader(ArchiveName expected) throws IOException {
        ArchiveHeader.Encoded read;
        try {
            read = ArchiveHeader.read(new Connection());
        } catch (ConnectionLostException e) {
            throw e;
        } catch (IOException e) {
            throw new DamagedObjectException(name, e.getMessage() == null ? e.toString() : e.getMessage());
        }
        if (!read.name().equals(expected)) {
            throw new DamagedObjectException(name, "it is another object, whose name is " + read.name());
        }
        return read;
    }

    public ArchiveHeader header() {
        return header.header();
    }

    /**
     * Reads the rest and checks that nothing of it was changed or is missing. This needs no key. It does not detect
     * deliberate changes with recalculated checksums; decrypting the content does.
     */
    public void verifyRest() throws IOException {
        while (!ended) {
            readBlock(false);
        }
        ready = ByteBuffer.allocate(0);
    }

    /** Does the same as {@link #verifyRest}, for the first block only. */
    public void verifyFirst() throws IOException {
        if (number == 0) {
            readBlock(false);
        }
    }

    /**
     * Returns why the keys do not decrypt the object; empty if they do. Known after {@link #verifyFirst} or
     * {@link #verifyRest}.
     */
    public String keyProblem() {
        return keyProblem;
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] bytes, int from, int length) throws IOException {
        if (length == 0) {
            return 0;
        }
        while (!ready.hasRemaining()) {
            if (ended) {
                return -1;
            }
            readBlock(true);
        }
        int count = Math.min(length, ready.remaining());
        ready.get(bytes, from, count);
        return count;
    }

    private void readBlock(boolean wanted) throws IOException {
        String keyId = header().keyId();
        if (wanted && number == 0 && !keyId.isEmpty()) {
            if (!keys.has(keyId)) {
                throw new IOException(keys.missing(name, keyId));
            }
            codec = new BlockCodec(header.checksum(), keys.derive(keyId, header.bytes()));
        }
        long begin = position;
        int word = ByteBuffer.wrap(fully(Integer.BYTES)).getInt();
        int length = word & BlockCodec.LENGTH;
        if (length > BlockCodec.MAX + BlockCodec.TAG) {
            throw damaged(begin, "its length does not verify");
        }
        byte[] content = fully(length);
        int checksum = ByteBuffer.wrap(fully(Integer.BYTES)).getInt();
        if (checksum != codec.checksum(number, word, content, length)) {
            throw damaged(begin, "it does not verify");
        }
        if (wanted) {
            ready = plain(begin, word, content);
        } else if (number == 0 && !keyId.isEmpty()) {
            keyProblem = tryKey(keyId, word, content);
        }
        number++;
        if ((word & BlockCodec.LAST) != 0) {
            if (new Connection().read() >= 0) {
                throw new DamagedObjectException(
                        name, "something follows its last block, from byte " + position + " on");
            }
            ended = true;
        }
    }

    private String tryKey(String keyId, int word, byte[] content) {
        if (!keys.has(keyId)) {
            return name + " is encrypted with the key '" + keyId + "', which this node does not have";
        }
        try {
            new BlockCodec(header.checksum(), keys.derive(keyId, header.bytes()))
                    .open(0, word, content, content.length);
            return "";
        } catch (GeneralSecurityException e) {
            return name + " is encrypted with another key '" + keyId + "' than this node has";
        }
    }

    private ByteBuffer plain(long begin, int word, byte[] content) throws IOException {
        byte[] opened = content;
        if (!header().keyId().isEmpty()) {
            try {
                opened = codec.open(number, word, content, content.length);
            } catch (GeneralSecurityException e) {
                throw damaged(
                        begin,
                        "the key '" + header().keyId()
                                + "' does not decrypt it: either that is another key, or the object was changed on purpose");
            }
        }
        if ((word & BlockCodec.DEFLATED) == 0) {
            return ByteBuffer.wrap(opened);
        }
        byte[] inflated = new byte[BlockCodec.MAX + 1]; // the inflater needs the extra byte to reach its end
        inflater.reset();
        inflater.setInput(opened);
        try {
            int length = inflater.inflate(inflated);
            if (inflater.finished()) {
                return ByteBuffer.wrap(inflated, 0, length);
            }
        } catch (DataFormatException e) {
            throw damaged(begin, "it cannot be inflated: " + e.getMessage());
        }
        throw damaged(begin, "it cannot be inflated");
    }

    private byte[] fully(int length) throws IOException {
        byte[] bytes = new Connection().readNBytes(length);
        position += bytes.length;
        if (bytes.length < length) {
            throw new DamagedObjectException(
                    name,
                    "it ends after " + position
                            + " bytes, before its last block: it was cut off, or not all of it came");
        }
        return bytes;
    }

    private DamagedObjectException damaged(long begin, String what) {
        return new DamagedObjectException(name, "block " + number + " at byte " + begin + ": " + what);
    }

    @Override
    public void close() throws IOException {
        if (!closed) {
            closed = true;
            inflater.end();
            in.close();
        }
    }

    /** Thrown if the store failed. This says nothing about the object. */
    private static final class ConnectionLostException extends IOException {
        private static final long serialVersionUID = 1;

        ConnectionLostException(String message, IOException cause) {
            super(message, cause);
        }
    }

    /** The object's bytes. It distinguishes failures of the store from damage. */
    private final class Connection extends InputStream {
        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] bytes, int from, int length) throws IOException {
            try {
                return in.read(bytes, from, length);
            } catch (DamagedObjectException e) { // the store lacks a part
                throw e;
            } catch (IOException e) {
                throw new ConnectionLostException(
                        "reading " + name + " from the archive failed behind byte " + position + ": "
                                + IoErrors.reason(e) + ". Try again",
                        e);
            }
        }
    }
}
