package dev.handover.continuity;

import dev.handover.NodeId;
import dev.handover.continuity.internal.budget.BurnRates;
import dev.handover.continuity.internal.support.BackgroundWriter;
import dev.handover.continuity.internal.support.RecordText;
import dev.handover.evidence.internal.FlatJson;
import dev.handover.internal.Environment;
import dev.handover.io.internal.IoErrors;
import dev.handover.io.internal.WholeFile;
import dev.handover.logging.internal.Loggers;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Saves the counts of a node's error budgets across restarts, in the file {@code _budgets} of its data directory, with
 * a line for each budget. Any thread.
 */
final class BudgetFile {
    private static final Logger LOG = Loggers.of(BudgetFile.class);
    private static final String FORMAT = "format=1";
    private static final String BUDGET = "budget";
    private static final long MAX_BYTES = 16 << 20;

    private final NodeId self;
    private final Path directory;
    private final Path file;
    private final BackgroundWriter writer;

    BudgetFile(Environment environment, NodeId self, Path directory) {

        this.self = self;
        this.directory = directory;
        writer = new BackgroundWriter(environment, "handover-" + self + "-budgets");
        file = directory.resolve("_budgets"); // no group has such a name
    }

    /** Returns the saved counts of a budget, or empty ones. A file that cannot be read is logged. */
    BurnRates read(String name, double allowed, long minute) {
        try {
            for (String line : lines()) {
                Map<String, @Nullable Object> fields = FlatJson.read(line);
                if (name.equals(fields.get(BUDGET))) {
                    BurnRates saved = BurnRates.read(allowed, fields);
                    saved.moveTo(minute);
                    return saved;
                }
            }
        } catch (IOException | IllegalArgumentException e) {
            String why = RecordText.shortened(IoErrors.reason(e));
            LOG.warn("[{}] {} cannot be read, so the error budget '{}' begins again: {}", self, file, name, why);
        }
        return new BurnRates(allowed, minute);
    }

    private List<String> lines() throws IOException {
        if (!Files.exists(file)) {
            return List.of();
        }
        List<String> all = Files.size(file) > MAX_BYTES ? List.of() : Files.readAllLines(file);
        if (all.isEmpty() || !all.get(0).equals(FORMAT)) {
            throw new IllegalArgumentException("it does not begin with '" + FORMAT + "', or is larger than 16 MiB");
        }
        return all.subList(1, all.size());
    }

    /** Saves the budgets without waiting for the disk. Does nothing while an earlier write continues. */
    void save(Collection<ErrorBudget> budgets) {
        writer.tryStart(() -> write(budgets));
    }

    /** Saves the budgets, and waits at most four seconds for the disk. */
    void close(Collection<ErrorBudget> budgets) {
        writer.finish(() -> write(budgets));
    }

    private void write(Collection<ErrorBudget> budgets) {
        try {
            StringBuilder text = new StringBuilder(FORMAT).append('\n');
            for (ErrorBudget budget : budgets) {
                Map<String, @Nullable Object> fields = new LinkedHashMap<>();
                fields.put(BUDGET, budget.name());
                budget.write(fields);
                text.append(FlatJson.write(fields)).append('\n');
            }
            if (Files.isDirectory(directory)) { // a node with logs in memory has no directory
                WholeFile.replace(file, text.toString().getBytes(StandardCharsets.UTF_8));
            }
        } catch (IOException e) {
            LOG.warn("[{}] cannot save the error budgets in {}: {}", self, file, IoErrors.reason(e));
        }
    }
}
