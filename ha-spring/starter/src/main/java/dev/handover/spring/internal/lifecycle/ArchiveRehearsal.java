package dev.handover.spring.internal.lifecycle;

import dev.handover.archive.ArchiveSettings;
import dev.handover.archive.RestoreRefusedException;
import dev.handover.archive.rehearsal.Rehearsal;
import dev.handover.archive.rehearsal.RehearsalReport;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.io.internal.IoErrors;
import dev.handover.logging.internal.Loggers;
import dev.handover.spring.internal.properties.InvalidPropertyException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ApplicationContext;

/**
 * Restores the groups from their archive when the application is ready, instead of joining them. It then ends the
 * application, with exit code 0 if all groups can be restored and 1 otherwise. Used with
 * {@code handover.archive.rehearse=true}.
 */
public final class ArchiveRehearsal {
    private static final Logger LOG = Loggers.of(ArchiveRehearsal.class);

    private final ApplicationContext context;
    private final Supplier<List<ManagedLog>> logs;
    private final Supplier<Optional<ArchiveSettings>> settings;
    private final Supplier<@Nullable ConfigurationStore> live;
    private IntConsumer exit = System::exit;

    public ArchiveRehearsal(
            ApplicationContext context,
            Supplier<List<ManagedLog>> logs,
            Supplier<Optional<ArchiveSettings>> settings,
            Supplier<@Nullable ConfigurationStore> live) {
        this.context = context;
        this.logs = logs;
        this.settings = settings;
        this.live = live;
    }

    /** Replaces the end of the process, for tests. */
    public void onExit(IntConsumer value) {
        exit = value;
    }

    void run() {
        ArchiveSettings archive = settings.get()
                .orElseThrow(() -> new InvalidPropertyException(
                        "handover.archive.rehearse",
                        "is true, and there is no archive",
                        "Set handover.archive.store, or define a bean of type ArchiveStore."));
        List<ManagedLog> all = logs.get();
        boolean good = !all.isEmpty();
        ConfigurationStore asked = good ? live.get() : null;
        for (ManagedLog log : all) {
            good &= restores(archive, log, asked);
        }
        int code = good ? 0 : 1;
        exit.accept(SpringApplication.exit(context, () -> code));
    }

    private boolean restores(ArchiveSettings archive, ManagedLog log, @Nullable ConfigurationStore asked) {
        try {
            Rehearsal rehearsal = Rehearsal.of(archive.store(), log.group(), log::stateMachine)
                    .keys(archive.keys())
                    .withoutComparison(); // a comparison needs two state machines, and there is only one
            if (asked != null) {
                rehearsal.live(asked);
            }
            RehearsalReport report = rehearsal.run();
            LOG.info("Rehearsal: {}", report);
            return true;
        } catch (RestoreRefusedException e) {
            return failed(log, String.valueOf(e.getMessage()));
        } catch (IOException e) {
            return failed(log, IoErrors.reason(e));
        }
    }

    private static boolean failed(ManagedLog log, String reason) {
        LOG.error("Group {} cannot be restored from its archive: {}", log.group(), reason);
        return false;
    }
}
