package dev.handover.shared.internal.inspection;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/**
 * Asks for one page of a shared state, or for a removal.
 *
 * @param map empty if the subject has none
 * @param prefix with which the names begin. For {@link Subject#VALUE} and {@link Subject#REMOVAL}, the whole key
 * @param after the last name of the previous page; null for the first page
 * @param limit maximum number of items, up to {@link #MAX_ITEMS}
 * @param offset first byte of a {@link Subject#VALUE}
 * @param local whether the node reads its own copy as it is, without a leader
 */
public record Question(
        Subject subject, String map, String prefix, @Nullable String after, int limit, int offset, boolean local) {
    /** Maximum number of items of a page. */
    public static final int MAX_ITEMS = 10_000;

    /** What is read or done. Later releases can add cases at the end. */
    public enum Subject {
        MAPS,
        /** The entries of a map, with the beginning of each value. */
        ENTRIES,
        /** As much of one value as fits into an answer. */
        VALUE,
        COUNTERS,
        LOCKS,
        /** Removes one entry. */
        REMOVAL,
        /** Removes all entries of a map. */
        CLEARING
    }

    /** Checks the numbers. */
    public Question {
        if (limit < 1 || limit > MAX_ITEMS || offset < 0) {
            throw new IllegalArgumentException(
                    "limit " + limit + " is not in 1.." + MAX_ITEMS + ", or offset " + offset + " is negative");
        }
    }

    /** Returns the question as one line of text. */
    public String encode() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeByte(subject.ordinal());
            out.writeUTF(map);
            out.writeUTF(prefix);
            out.writeBoolean(after != null);
            if (after != null) {
                out.writeUTF(after);
            }
            out.writeInt(limit);
            out.writeInt(offset);
            out.writeBoolean(local);
        } catch (IOException e) {
            throw new IllegalArgumentException("a name or key is longer than 65,535 bytes in UTF-8", e);
        }
        return Base64.getEncoder().encodeToString(bytes.toByteArray());
    }

    /**
     * Reverses {@link #encode}.
     *
     * @throws IllegalArgumentException if this release cannot read the text
     */
    public static Question decode(String text) {
        try (DataInputStream in =
                new DataInputStream(new ByteArrayInputStream(Base64.getDecoder().decode(text)))) {
            int subject = in.readUnsignedByte();
            if (subject >= Subject.values().length) {
                throw new IOException("unknown subject " + subject);
            }
            return new Question(
                    Subject.values()[subject],
                    in.readUTF(),
                    in.readUTF(),
                    in.readBoolean() ? in.readUTF() : null,
                    in.readInt(),
                    in.readInt(),
                    in.readBoolean());
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "the question cannot be read (" + e + "); use the ha-admin of this node's release", e);
        }
    }
}
