package dev.handover.ops;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;

/**
 * The operations page: one HTML file that loads nothing from other hosts. A server of the page must send
 * {@link #CONTENT_SECURITY_POLICY} with it, and answer these paths, relative to the page:
 *
 * <ul>
 *   <li>{@code status.json}: {@link OpsSnapshot#toJson}.
 *   <li>{@code dependencies.json} and {@code dependencies.mmd}, to which the page links: {@link OpsModel#dependencies}.
 *   <li>{@code events}: the same JSON as server-sent events. Without them, the page requests {@code status.json} every
 *       two seconds.
 *   <li>{@code POST actions/NAME}: a form with {@code subject}, {@code target} and {@code confirm}, and the header
 *       {@code Authorization: Bearer} with the operator's token. The response is text with a header {@value #OUTCOME}:
 *       {@code done}, {@code refused} or {@code unknown}. The page shows <i>done</i> only if that header does, because
 *       a login page or a proxy can also answer with status 200.
 * </ul>
 *
 * <p>With {@code <meta name="handover-actions" content="json">} in its head, the page asks for no token. It posts the
 * same values as JSON to {@code NAME}, with the browser's own credentials and, if there is a cookie {@code XSRF-TOKEN},
 * with the header {@code X-XSRF-TOKEN}. The response is then a JSON object with the text in {@code done},
 * {@code refused}, {@code failed} or {@code unknown}.
 */
public final class OpsPage {
    /** Name of the page on the class path. */
    public static final String RESOURCE = "/dev/handover/ops/page.html";

    /** Header of the response to an action that contains the outcome. */
    public static final String OUTCOME = "Handover-Outcome";

    private static final String HTML = load();

    /** Allows only what is in the page: no foreign script, no frame around it, no request to another host. */
    public static final String CONTENT_SECURITY_POLICY = "default-src 'none'; connect-src 'self'; script-src '"
            + hash("script") + "'; style-src '" + hash("style")
            + "'; img-src data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

    private OpsPage() {}

    /** Returns the page, to be sent as {@code text/html; charset=utf-8}. */
    public static String html() {
        return HTML;
    }

    private static String load() {
        try (InputStream in = OpsPage.class.getResourceAsStream(RESOURCE)) {
            if (in == null) {
                throw new IllegalStateException(RESOURCE + " is missing in this jar");
            }
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String hash(String element) {
        String begin = "<" + element + ">";
        int from = HTML.indexOf(begin) + begin.length();
        String content = HTML.substring(from, HTML.indexOf("</" + element + ">", from));
        try {
            byte[] digest = MessageDigest.getInstance("SHA-256").digest(content.getBytes(StandardCharsets.UTF_8));
            return "sha256-" + Base64.getEncoder().encodeToString(digest);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }
}
