package dev.handover.netty.internal;

import dev.handover.logging.internal.Loggers;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;

/**
 * Refuses a Netty that is too old, or a mixture of 4.1 and 4.2. A framework's dependency management may have chosen the
 * versions. Without this check, the first use of a missing method would fail with {@link NoSuchMethodError}.
 */
public final class NettyVersion {
    /** The version with which the libraries are built. */
    static final String NEEDED = "4.2.20.Final";

    /** The oldest patch release of 4.1 that works, which is that of Spring Boot 3.5.0. */
    private static final int OLDEST_PATCH = 121;

    private static final Pattern OF_4_1 = Pattern.compile("4\\.1\\.([0-9]{1,9}).*");
    private static final Logger LOG = Loggers.of(NettyVersion.class);
    private static final String VERSIONS = "META-INF/io.netty.versions.properties";
    private static final List<String> USED = List.of(
            "netty-common",
            "netty-buffer",
            "netty-resolver",
            "netty-transport",
            "netty-codec",
            "netty-codec-base",
            "netty-handler",
            "netty-transport-native-unix-common",
            "netty-transport-classes-epoll");

    private NettyVersion() {}

    /**
     * Checks the version of Netty.
     *
     * @throws IllegalStateException if Netty is older than 4.1.121, or some of its artifacts are of 4.1 and others are
     *     not; the message says how to get the right one
     */
    public static void check() {
        SortedSet<String> found = new TreeSet<>(versions().values());
        int of41 = 0;
        boolean isTooOld = false;
        for (String version : found) {
            of41 += OF_4_1.matcher(version).matches() ? 1 : 0;
            isTooOld |= isTooOld(version);
        }
        if (isTooOld || of41 > 0 && of41 < found.size()) {
            throw new IllegalStateException("Handover needs either Netty 4.2, or 4.1 from 4.1." + OLDEST_PATCH
                    + " on, and the class path has " + String.join(" and ", found)
                    + ", probably because of a framework's dependency management. Maven with spring-boot-starter-parent:"
                    + " set the property <netty.version>" + NEEDED + "</netty.version>. Maven without it: import"
                    + " io.netty:netty-bom:" + NEEDED + " in dependencyManagement, before the framework's BOM. Gradle:"
                    + " ext['netty.version'] = '" + NEEDED + "', or without Spring's plugin"
                    + " implementation(enforcedPlatform('io.netty:netty-bom:" + NEEDED + "'))");
        }
    }

    /**
     * Returns the versions of the artifacts that are used. If the class path has several of one artifact, the first one
     * counts, as for the classes.
     */
    private static Map<String, String> versions() {
        Map<String, String> versions = new HashMap<>();
        try {
            for (URL url : Collections.list(NettyVersion.class.getClassLoader().getResources(VERSIONS))) {
                Properties found = new Properties();
                try (InputStream in = url.openStream()) {
                    found.load(in);
                }
                for (String artifact : USED) {
                    String version = found.getProperty(artifact + ".version");
                    if (version != null) {
                        versions.putIfAbsent(artifact, version);
                    }
                }
            }
        } catch (IOException e) {
            LOG.debug("The version of Netty cannot be read, and is not checked", e);
        }
        return versions;
    }

    private static boolean isTooOld(String version) {
        Matcher patch = OF_4_1.matcher(version);
        return patch.matches() ? Integer.parseInt(patch.group(1)) < OLDEST_PATCH : version.matches("(3|4\\.0)\\..*");
    }
}
