package dev.handover.spring.internal.actuator;

import dev.handover.spring.internal.actuator.HealthReport.Status;
import dev.handover.spring.internal.bluegreen.ReadinessGroup;
import dev.handover.spring.internal.bluegreen.Traffic;
import dev.handover.takeover.bluegreen.BlueGreen;
import dev.handover.takeover.bluegreen.SwitchStatus;
import java.util.Objects;
import java.util.function.Supplier;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.ReadinessState;

/** The health group {@code traffic}: UP if this instance is ready, and has the live colour or none. */
public final class TrafficHealth implements Supplier<HealthReport> {
    private final ListableBeanFactory beans;
    private final ReadinessGroup readiness;

    public TrafficHealth(ListableBeanFactory beans) {
        this.beans = beans;
        readiness = new ReadinessGroup(beans);
    }

    @Override
    public HealthReport get() {
        ApplicationAvailability availability =
                beans.getBeanProvider(ApplicationAvailability.class).getIfUnique();
        if (availability != null && availability.getReadinessState() != ReadinessState.ACCEPTING_TRAFFIC) {
            return HealthReport.of(Status.OUT_OF_SERVICE).with("reason", "the application is not ready");
        }
        String problem = readiness.problem().orElse(null);
        if (problem != null) {
            return HealthReport.of(Status.OUT_OF_SERVICE).with("reason", problem);
        }
        Traffic traffic = beans.getBeanProvider(Traffic.class).getIfAvailable();
        if (traffic == null) {
            boolean live = beans.getBeanProvider(BlueGreen.class).stream().allMatch(BlueGreen::isLive);
            return HealthReport.of(live ? Status.UP : Status.OUT_OF_SERVICE);
        }
        SwitchStatus status =
                beans.getBean("handoverBlueGreen", BlueGreen.class).status();
        return HealthReport.of(traffic.isWanted() ? Status.UP : Status.OUT_OF_SERVICE)
                .with("colour", status.colour())
                .with("live", Objects.toString(status.live(), ""))
                .with("step", Objects.toString(status.step(), ""))
                .with("reason", status.reason())
                .with(
                        "wayBack",
                        status.wayBack().isOpen()
                                ? "open"
                                : "closed: " + status.wayBack().obstacle());
    }
}
