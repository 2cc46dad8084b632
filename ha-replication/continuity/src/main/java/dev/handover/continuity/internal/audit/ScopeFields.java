package dev.handover.continuity.internal.audit;

import dev.handover.GroupId;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/** The fields that say in which cluster, and with which releases and settings, a record was written. */
public final class ScopeFields {

    /** Field of a record with the name of the nodes' cluster. */
    public static final String CLUSTER = "cluster";

    private static final String POM = "/META-INF/maven/dev.handover/ha-replication-continuity/pom.properties";

    private ScopeFields() {}

    /** Adds the cluster, and the releases and settings with which the record is written. */
    public static void add(EvidenceScope scope, Map<String, @Nullable Object> fields, GroupId group) {
        fields.put(CLUSTER, scope.cluster());
        fields.put("release", release());
        String version = scope.application().apply(group);
        fields.put("application", version.isEmpty() ? null : version);
        fields.put("settings", scope.settings());
    }

    /** Returns the release of Handover; null if its classes are not in its jar. */
    public static @Nullable String release() {
        return Release.NUMBER;
    }

    private static final class Release {
        static final @Nullable String NUMBER = read();

        private static @Nullable String read() {
            try (InputStream in = EvidenceScope.class.getResourceAsStream(POM)) {
                if (in == null) {
                    return null;
                }
                Properties properties = new Properties();
                properties.load(in);
                return properties.getProperty("version");
            } catch (IOException e) {
                return null; // the release is unknown, as without the file
            }
        }
    }
}
