package dev.handover.spring.internal.cache;

import dev.handover.replication.HaNode;
import dev.handover.replication.internal.colours.ColourClaims;
import dev.handover.replication.internal.colours.ColourClaims.Rejection;
import dev.handover.spring.cache.SharedCacheManager;
import dev.handover.spring.internal.cacheaccess.CacheAccess;
import dev.handover.spring.internal.properties.HandoverProperties;
import dev.handover.takeover.bluegreen.BlueGreen;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.springframework.beans.factory.ListableBeanFactory;

/**
 * Removes what a version has cached when it is rolled back, or left by going back. Entries do not name their version,
 * so all go. The rejected instances stop storing values and clear the caches themselves. They may be dead or run an
 * older Handover, so the others clear the caches, too: at once, and again after the last requests of that version.
 */
final class RejectedVersions {
    /** For requests that began just before the load balancer moved on. */
    private static final Duration LAST_REQUESTS = Duration.ofSeconds(10);

    private final ColourClaims services;
    private final List<CacheAccess> managers;
    private final Duration delay;
    /** Guarded by this. */
    private final Set<UUID> seen = new HashSet<>();

    private RejectedVersions(ColourClaims services, ListableBeanFactory beans) {
        this.services = services;
        managers = beans.getBeansOfType(SharedCacheManager.class).values().stream()
                .map(SharedCacheManager::internals)
                .toList();
        HandoverProperties properties =
                beans.getBeanProvider(HandoverProperties.class).getIfUnique();
        delay = properties == null
                ? LAST_REQUESTS
                : LAST_REQUESTS.plus(properties.blueGreen().balancerDelay());
    }

    static void watch(ListableBeanFactory beans) {
        if (!beans.getBeansOfType(BlueGreen.class).isEmpty()) {
            for (HaNode node : beans.getBeansOfType(HaNode.class).values()) {
                ColourClaims services = node.internals().colours();
                RejectedVersions versions = new RejectedVersions(services, beans);
                services.onChange(() -> node.events().execute(versions::changed));
                versions.changed();
            }
        }
    }

    private synchronized void changed() {
        List<Rejection> all = services.rejections();
        managers.forEach(manager -> manager.setRejected(all.stream().anyMatch(Rejection::ofThisInstance)));
        for (Rejection one : all) {
            UUID rejection = one.switchId();
            if (rejection == null || !seen.add(rejection)) {
                continue;
            }
            for (CacheAccess manager : managers) {
                manager.clearOnce("switch " + rejection + " has rejected a version", Duration.ZERO);
                manager.clearOnce(
                        "the version that switch " + rejection + " has rejected gets no more requests", delay);
            }
        }
    }
}
