package dev.handover.io.internal;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads small text files as editors and shells save them: in UTF-8 or UTF-16, and with byte order marks. */
public final class TextFiles {
    private static final String MARK = "\ufeff";
    private static final char NO_CHARACTER = '\ufffd';

    private TextFiles() {}

    /**
     * Returns the text of a file in which every character matters, such as a password.
     *
     * @throws IOException if it cannot be read, or has another encoding; the message names the file
     */
    public static String read(Path file) throws IOException {
        String text = decode(Files.readAllBytes(file));
        if (text.indexOf(NO_CHARACTER) >= 0 || text.indexOf(0) >= 0) {
            throw new IOException(file + " is not text in UTF-8; save it with that encoding");
        }
        return text;
    }

    /** Returns the text without byte order marks, of which joined files have several. Malformed bytes are replaced. */
    public static String decode(byte[] content) {
        Charset charset = isUtf16(content) ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8;
        return new String(content, charset).replace(MARK, "");
    }

    /** Returns whether the content begins with a byte order mark of UTF-16. */
    public static boolean isUtf16(byte[] content) {
        int begin = content.length < 2 ? 0 : (content[0] & 0xff) << 8 | content[1] & 0xff;
        return begin == 0xfeff || begin == 0xfffe;
    }
}
