package dev.handover.ops;

import dev.handover.internal.Environment;
import dev.handover.leadership.Pausable;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The actions with which operators pause an election. All operators share one pause. */
final class OpsPauses {
    private static final String OWNER = "operator";
    private static final String SHORT = "10m";
    private static final Map<String, Duration> TIMES =
            Map.of(SHORT, Duration.ofMinutes(10), "1h", Duration.ofHours(1), "8h", Duration.ofHours(8));
    private static final List<String> NAMES = TIMES.entrySet().stream()
            .sorted(Map.Entry.comparingByValue())
            .map(Map.Entry::getKey)
            .toList();

    private OpsPauses() {}

    static List<OpsHandler> of(Environment environment, String name, Pausable source) {
        OpsHandler pause = new OpsHandler(
                new OpsAction(
                        "pause", name, NAMES, "leaves the election without a leader for this time; 10m by default"),
                target -> pause(source, target, environment.now()));
        OpsHandler resume = new OpsHandler(
                new OpsAction("resume", name, List.of(), "ends the operators' pause"),
                target -> source.resume(OWNER).thenApply(done -> "the pause has ended"));
        return source.paused().isEmpty() ? List.of(pause) : List.of(pause, resume);
    }

    private static CompletionStage<String> pause(Pausable source, @Nullable String target, Instant now) {
        Instant end =
                now.plus(Objects.requireNonNull(TIMES.get(target == null ? SHORT : target), "one of the targets"));
        return source.pause(OWNER, "requested by an operator", end)
                .thenApply(done -> "there is no leader until " + end);
    }
}
