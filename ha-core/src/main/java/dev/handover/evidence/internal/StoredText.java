package dev.handover.evidence.internal;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;

/**
 * Reads ASCII text from files that other programs have stored in another form: in UTF-16, with a byte order mark,
 * compressed, or as a mail. Characters outside of ASCII may be lost.
 */
public final class StoredText {
    private static final int GZIP = 0x1f8b;
    private static final int ZIP = 0x504b; // PK
    private static final int MAX_BYTES = 512 << 20;
    private static final Pattern QUOTED = Pattern.compile("=(?:([0-9A-Fa-f]{2})|[ \\t]*\\r?\\n)");

    private StoredText() {}

    /**
     * Reads a file, which may be a log that was compressed with gzip.
     *
     * @throws IOException if it cannot be read, or is compressed in another way
     */
    public static String read(Path file) throws IOException {
        byte[] content = Files.readAllBytes(file);
        int begin = content.length < 2 ? 0 : (content[0] & 0xff) << 8 | content[1] & 0xff;
        if (begin == ZIP) {
            throw new IOException(
                    file + " is a ZIP file, or a document of a word processor; give the text file itself");
        } else if (begin == GZIP) {
            try (InputStream in = new GZIPInputStream(new ByteArrayInputStream(content))) {
                content = in.readNBytes(MAX_BYTES);
                if (in.read() >= 0) {
                    throw new IOException(file + " has more than " + (MAX_BYTES >> 20) + " MiB when it is unpacked;"
                            + " take the lines with 'checkpoint' out of it");
                }
            }
        }
        return decoded(content);
    }

    /**
     * Decodes text without its zero bytes, which turns UTF-16 into ASCII. This also works for files that contain both,
     * because programs have appended to them.
     */
    static String decoded(byte[] content) {
        byte[] kept = new byte[content.length];
        int length = 0;
        for (byte each : content) {
            if (each != 0) {
                kept[length++] = each;
            }
        }
        return new String(kept, 0, length, StandardCharsets.UTF_8);
    }

    /** Undoes the quoted-printable encoding of mails. */
    static String unquoted(String text) {
        return QUOTED.matcher(text)
                .replaceAll(quoted -> quoted.group(1) == null
                        ? ""
                        : Matcher.quoteReplacement(String.valueOf((char) Integer.parseInt(quoted.group(1), 16))));
    }
}
