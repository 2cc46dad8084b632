package dev.handover.continuity.internal.audit;

import dev.handover.GroupId;
import dev.handover.continuity.EvidenceKey;
import dev.handover.continuity.Targets;
import dev.handover.evidence.internal.HashedRecord;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What a node writes about itself into its records. Internal, for {@code HaNode}.
 *
 * @param cluster name of the nodes' cluster
 * @param settingsDigest returns the digest of the node's settings; called when a record is written
 * @param application returns the release of a group's state machine; empty if it has none
 * @param key signs the records; null for none
 * @param targets what the application promises
 */
public record EvidenceScope(
        String cluster,
        Supplier<String> settingsDigest,
        Function<GroupId, String> application,
        @Nullable EvidenceKey key,
        Targets targets) {

    private static final int DIGEST_CHARACTERS = 32;

    /** Creates a scope whose digest of the settings is known. */
    public EvidenceScope(
            String cluster,
            String settings,
            Function<GroupId, String> application,
            @Nullable EvidenceKey key,
            Targets targets) {
        this(cluster, () -> settings, application, key, targets);
    }

    /** Returns the digest of the node's settings. */
    public String settings() {
        return settingsDigest.get();
    }

    /** Returns a scope without settings, releases and a key, for nodes that have no description. */
    public static EvidenceScope of(String cluster) {
        return new EvidenceScope(cluster, "", group -> "", null, Targets.NONE);
    }

    /** Returns the digest of settings: 32 hexadecimal digits, which differ when a setting does. */
    public static String digest(String settings) {
        return HexFormat.of()
                .formatHex(HashedRecord.sha256(settings.getBytes(StandardCharsets.UTF_8)))
                .substring(0, DIGEST_CHARACTERS);
    }
}
