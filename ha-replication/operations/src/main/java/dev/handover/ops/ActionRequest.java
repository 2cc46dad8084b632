package dev.handover.ops;

import dev.handover.NodeId;
import dev.handover.ops.internal.overview.Questions;
import dev.handover.ops.internal.overview.Row;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/** An operator's request for an action. When it is forwarded, a signature proves the key without revealing it. */
record ActionRequest(String name, String subject, @Nullable String target, String user) {
    private static final String SIGNATURE = "HmacSHA256";

    static ActionRequest of(Row row) {
        return new ActionRequest(
                row.text("name"), row.text("subject"), row.has("target") ? row.text("target") : null, row.text("user"));
    }

    boolean isFor(OpsAction action) {
        return action.name().equals(name) && action.subject().equals(subject);
    }

    boolean fits(OpsAction action) {
        return isFor(action)
                && (target == null || action.targets().contains(target) || OpsBreakers.takesAnyTarget(action));
    }

    void checkConfirmation(String confirmation) {
        if (!subject.equals(confirmation)) {
            throw new IllegalArgumentException(
                    "not confirmed: the confirmation is '" + confirmation + "', not '" + subject + "'");
        }
    }

    /** Returns the question that forwards this request to that node. */
    Row signed(NodeId to, String key) {
        Row row = new Row(Questions.ACT)
                .with("name", name)
                .with("subject", subject)
                .with("target", target)
                .with("user", user)
                .with("to", to);
        try {
            Mac mac = Mac.getInstance(SIGNATURE);
            mac.init(new SecretKeySpec(bytes(key), SIGNATURE));
            return row.with("signature", HexFormat.of().formatHex(mac.doFinal(bytes(Row.encode(List.of(row))))));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java platform has " + SIGNATURE, e);
        }
    }

    static boolean isSigned(Row question, NodeId self, String key) {
        return MessageDigest.isEqual(
                bytes(of(question).signed(self, key).text("signature")), bytes(question.text("signature")));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public String toString() {
        return name + " " + subject + (target == null ? "" : " (" + target + ")");
    }
}
