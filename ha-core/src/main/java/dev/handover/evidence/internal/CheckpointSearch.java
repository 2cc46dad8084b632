package dev.handover.evidence.internal;

import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Finds checkpoints in the lines of a log, even if a log collector has stored these lines in another form: escaped in
 * JSON (also several times), as an array of bytes, with colours, or wrapped. Text that is mistaken for a checkpoint
 * does no harm, because it matches no record. It is therefore not necessary to know which form a collector uses.
 */
final class CheckpointSearch {
    /** Precedes the id of the chain in a note, or in a line of a log. */
    static final String CHAIN = "chain ";

    private static final Pattern ORIGIN = Pattern.compile(
            "handover".replaceAll("(?<=.)(?=.)", "(?:\\\\r?\\\\n[ \\\\t]*)?") + "(?=[/\\\\=#^%\\x1b\\r\\n])");
    /** Maximum length of a checkpoint, in characters. A checkpoint with a longer cluster name is not found. */
    private static final int MAX_LENGTH = 2000;

    private static final Pattern SHORT = Pattern.compile("(?<![\\w:])([0-9]{1,18}):([0-9a-f]{64})(?!\\w)");

    /**
     * Allows a line break between any two characters. The dash before the signer may have been lost in a conversion
     * between character sets.
     */
    private static final Pattern NOTE = Pattern.compile("\\A((?:[a-z]\\n?){8}/(?:[\\w.*%-]\\n?){1,800})[ \\n]"
            + "((?:[0-9]\\n?){1,18})[ \\n]((?:[A-Za-z0-9+/]\\n?){43}=)"
            + "(?:\\s{1,2}c\\n?h\\n?a\\n?i\\n?n\\s((?:[0-9a-f]\\n?){16}))?"
            + "(?:\\s{1,3}\\S{1,12}\\s{1,2}((?:[\\w.*%/-]\\n?){1,800})[ \\n]((?:[A-Za-z0-9+/]\\n?){90,100}={0,2}))?"
            + "(?![\\w+/=])");

    private static final Pattern COLOUR =
            Pattern.compile("(?:\\x1b|\\\\+(?:x1[bB]|033|e)|#033|\\^\\[)\\[[0-9;]{0,20}[A-Za-z]");
    private static final Pattern ESCAPE = Pattern.compile("\\\\+(?:u([0-9a-fA-F]{4})|([/\"nrt]))");
    private static final Pattern LINE_END = Pattern.compile("[ \\t]*\\r?\\n[ \\t]*");
    /** The array of bytes that journald stores for a message with non-printable characters. */
    private static final Pattern BYTES = Pattern.compile(
            "\\[\\s*+([0-9]{1,3}+(?:\\s*+,\\s*+[0-9]{1,3}+){80,99999}+)\\s*+]"); // possessive: no stack overflow

    private CheckpointSearch() {}

    static List<SignedCheckpoint> find(String text) {
        List<SignedCheckpoint> found = new ArrayList<>();
        for (Matcher one = SHORT.matcher(text); one.find(); ) {
            found.add(new SignedCheckpoint(
                    "", new Checkpoint(Long.parseLong(one.group(1)), one.group(2)), "", new byte[0]));
        }
        addNotes(text, found);
        for (Matcher one = BYTES.matcher(text); one.find(); ) {
            addNotes(characters(one.group(1)), found);
        }
        return found;
    }

    private static void addNotes(String text, List<SignedCheckpoint> found) {
        for (Matcher origin = ORIGIN.matcher(text); origin.find(); ) {
            int end = Math.min(text.length(), origin.start() + MAX_LENGTH);
            SignedCheckpoint note = note(text.substring(origin.start(), end));
            if (note != null) {
                found.add(note);
            }
        }
    }

    private static @Nullable SignedCheckpoint note(String part) {
        String plain = COLOUR.matcher(unescaped(part)).replaceAll("");
        SignedCheckpoint note = read(plain);
        SignedCheckpoint mailed = plain.contains("=3D") ? read(StoredText.unquoted(plain)) : null;
        boolean isMailed = mailed != null
                && (note == null || mailed.toString().length() > note.toString().length());
        return isMailed ? mailed : note;
    }

    private static @Nullable SignedCheckpoint read(String text) {
        Matcher one = NOTE.matcher(LINE_END.matcher(text).replaceAll("\n"));
        if (!one.find()) {
            return null;
        }
        String chain = whole(one.group(4));
        Checkpoint checkpoint = new Checkpoint(
                Long.parseLong(whole(one.group(2))),
                HexFormat.of().formatHex(Base64.getDecoder().decode(whole(one.group(3)))),
                chain);
        String signature = whole(one.group(6));
        return new SignedCheckpoint(whole(one.group(1)), checkpoint, whole(one.group(5)), decoded(signature));
    }

    private static String whole(@Nullable String group) {
        return group == null ? "" : group.replace("\n", "");
    }

    private static byte[] decoded(String base64) {
        try {
            return Base64.getDecoder().decode(base64);
        } catch (IllegalArgumentException e) {
            return new byte[] {0}; // counts as a signature that matches no key
        }
    }

    private static String unescaped(String text) {
        return ESCAPE.matcher(text).replaceAll(escape -> {
            String code = escape.group(1);
            String one = code == null ? escape.group(2) : String.valueOf((char) Integer.parseInt(code, 16));
            return Matcher.quoteReplacement(
                    code != null ? one : one.equals("n") ? "\n" : one.equals("r") || one.equals("t") ? " " : one);
        });
    }

    private static String characters(String numbers) {
        StringBuilder text = new StringBuilder();
        for (String number : numbers.split(",")) {
            text.append((char) Integer.parseInt(number.strip()));
        }
        return text.toString();
    }
}
