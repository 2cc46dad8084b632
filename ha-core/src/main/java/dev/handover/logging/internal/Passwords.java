package dev.handover.logging.internal;

import java.util.List;
import java.util.regex.Pattern;

/**
 * Masks credentials in error texts. Drivers and clients quote their URLs and settings in exceptions, and Handover
 * stores such texts and shows them without a login. A credential is recognized only by what precedes it.
 *
 * <p>Mask a text before it is shortened, because a cut can remove the {@code @} that ends a password.
 */
public final class Passwords {
    private static final String MASK = "***";

    private static final String PASSWORD = "(?:pass(?:word|wd|phrase)\\d?|pwd)";
    private static final String NAME = "(?:" + PASSWORD + "|\\bpass|secret|token|credentials?|signature|\\bsig"
            + "|(?:api|access|account|secret|private)[-_.]?key)";

    /** Epochs are called tokens, too. */
    private static final String NO_FENCING_TOKEN = "(?!token=\\d++(?!\\w))";

    /** A quoted value may lack its end, if the text was cut. */
    private static final String QUOTED = "(?:\"(?:[^\"\\\\]++|\\\\.)*+\"?|'(?:[^']++|'')*+'?|\\{(?:[^}]++|}})*+}?)";

    /** The first group of each stays, and the rest is replaced. */
    private static final List<Pattern> RULES = List.of(
            // scheme://user:password@host, where the password may have an @ or a slash, and is no port
            rule("(//[^\\s/:\\[]{0,128}+:)", "(?!\\d{1,5}[/?#;,\"'])(?:[^\\s/]{1,512}|\\S{1,512}?)(?=@)"),
            rule("(jdbc:oracle:\\w++:[^\\s/@]{1,128}+/)", "\\S{1,512}(?=@)"),
            // a parameter, a property, or a component of a record
            rule("(" + NO_FENCING_TOKEN + NAME + "(?: = |=))", "(?:" + QUOTED + "|[^\\s&;])[^\\s&;]*+"),
            // JSON
            rule("(" + NAME + "[\"'] ?: ?)", QUOTED),
            // YAML and headers; MySQL says whether there was a password
            rule(
                    "((?:" + PASSWORD + "|api-?key|[-_]secret|[-_]token): ?)",
                    "(?!(?:yes|no)\\))(?:" + QUOTED + "|\\S++)"),
            rule("(authorization[\"']? ?[:=] ?[\\[\"']{0,2}(?:basic|bearer|token) )", "[\\w.~+/=-]++"),
            rule("(\\bbearer )", "[\\w.~+/=-]{20,}+"),
            // SQL and command lines
            rule("((?:" + PASSWORD + "|identified by) )", "(?=['\"])" + QUOTED),
            rule("(--" + PASSWORD + " )", "\\S++"));

    private Passwords() {}

    private static Pattern rule(String before, String credential) {
        return Pattern.compile(before + "(?!" + Pattern.quote(MASK) + ")" + credential, Pattern.CASE_INSENSITIVE);
    }

    /** Returns the text with {@code ***} in place of each credential. Masking it again changes nothing. */
    public static String masked(String text) {
        if (text.indexOf(' ') < 0 && text.indexOf('=') < 0 && text.indexOf(':') < 0) {
            return text;
        }
        String rest = text;
        for (Pattern rule : RULES) {
            rest = rule.matcher(rest).replaceAll("$1" + MASK);
        }
        return rest;
    }
}
