package dev.handover.spring.internal.lifecycle;

import dev.handover.Registration;
import dev.handover.internal.Timers;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.HaNode;
import dev.handover.replication.SiteStatus;
import dev.handover.spring.internal.properties.HandoverProperties;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;

/** Asks for a restart when this site has given way to the other one, because its replicas follow only after that. */
public final class SiteLiveness implements ApplicationListener<HandoverLifecycle.Joined>, DisposableBean {
    private static final Logger LOG = Loggers.of(SiteLiveness.class);

    private final ApplicationContext context;
    private final ObjectProvider<HaNode> node;
    private final boolean hasOtherSite;
    private @Nullable Registration looks;

    public SiteLiveness(ApplicationContext context, ObjectProvider<HaNode> node, HandoverProperties properties) {
        this.context = context;
        this.node = node;
        hasOtherSite = properties.otherSite() != null;
    }

    @Override
    public synchronized void onApplicationEvent(HandoverLifecycle.Joined event) {
        HaNode own = node.getIfUnique(); // a node of the application may have another site without the property
        if (looks == null
                && own != null
                && (hasOtherSite || statuses(own).findAny().isPresent())) {
            looks = Timers.SHARED.every(1, TimeUnit.SECONDS, () -> failIfSiteHasLeft(own));
        }
    }

    private static Stream<SiteStatus> statuses(HaNode node) {
        return node.groups().stream().flatMap(group -> node.siteStatus(group).stream());
    }

    private void failIfSiteHasLeft(HaNode own) {
        if (statuses(own).anyMatch(status -> status.state() == SiteStatus.State.LEFT)) {
            destroy();
            LOG.warn("This site has given way to the other one. Liveness is BROKEN: restart this instance");
            AvailabilityChangeEvent.publish(context, this, LivenessState.BROKEN);
        }
    }

    @Override
    public synchronized void destroy() {
        if (looks != null) {
            looks.close();
        }
    }
}
