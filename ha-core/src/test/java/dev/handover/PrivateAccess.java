package dev.handover;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClasses;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** Finds code that bypasses Java's access checks, or defines classes. */
final class PrivateAccess {
    private static final Pattern BYPASS = Pattern.compile(
            "\\.(setAccessible|trySetAccessible|makeAccessible|accessibleConstructor|privateLookupIn|defineClass"
                    + "|defineHiddenClass|forDirectFieldAccess)\\(|\\.DirectFieldAccess|^sun\\.misc\\.Unsafe");

    private static final Set<String> ALLOWED = Set.of(
            // These read fields of libraries, and are tested with each supported version.
            "dev.handover.election.zookeeper.internal.CuratorSettings",
            "dev.handover.spring.internal.fields.SpringField",
            // These handle the application's own keys, values, exceptions and methods.
            "dev.handover.guard.ClientErrors",
            "dev.handover.spring.cache.CacheKeys",
            "dev.handover.spring.cache.StoredHashes",
            "dev.handover.spring.internal.cachetypes.ValueTypes",
            "dev.handover.spring.internal.methods.KotlinFlows",
            "dev.handover.spring.internal.scheduling.LeaderOnlyScheduling",
            "dev.handover.spring.jackson.KotlinClasses",
            "dev.handover.spring.jackson.ValueShapes");

    private PrivateAccess() {}

    static List<String> usesIn(JavaClasses classes) {
        return classes.stream()
                .filter(type -> !type.getName().startsWith("dev.handover.jmh."))
                .filter(type -> !ALLOWED.contains(type.getName().split("\\$", 2)[0]))
                .flatMap(type -> type.getAccessesFromSelf().stream())
                .filter(use -> BYPASS.matcher(use.getTarget().getFullName()).find())
                .map(JavaAccess::getDescription)
                .toList();
    }
}
