package dev.handover.ops;

import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An action and its implementation. The function receives the chosen target or null, and the user. It returns in words
 * what was done, or fails.
 */
record OpsHandler(OpsAction action, BiFunction<@Nullable String, String, CompletionStage<String>> run) {
    /** Creates a handler that does not need the user. */
    OpsHandler(OpsAction action, Function<@Nullable String, CompletionStage<String>> run) {
        this(action, (target, user) -> run.apply(target));
    }
}
