package dev.handover.jmh.cluster;

import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.handover.jmh.turns.Figure;
import dev.handover.jmh.turns.Results;
import dev.handover.jmh.turns.Turns;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.DoubleStream;

/** The file of the option {@code --json}. Its field names are released. */
final class ResultFile {
    private static final Map<Figure, String> MEDIANS = new TreeMap<>(Map.of(
            Figure.PER_SECOND, "ops_per_second",
            Figure.P50, "p50_us",
            Figure.P99, "p99_us",
            Figure.P999, "p999_us",
            Figure.ALLOCATED, "leader_bytes_per_op",
            Figure.SERVER_PROCESSOR, "server_cpu_us_per_op",
            Figure.CLIENT_PROCESSOR, "client_cpu_us_per_op"));

    private final Optional<Path> jsonFile;
    private final JsonObject json = new JsonObject();
    private final Set<String> misbehaved = new TreeSet<>();

    /** Creates the file if it is missing, so that a wrong path fails before the measurement. */
    ResultFile(Options options, List<String> arguments) throws IOException {
        jsonFile = options.json();
        if (jsonFile.isPresent()) {
            Path file = jsonFile.get();
            try {
                Files.createDirectories(file.toAbsolutePath().resolveSibling(""));
                Files.writeString(file, "", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
            } catch (IOException e) {
                throw new IOException("cannot write " + file + "; give --json another path", e);
            }
        }
        json.addProperty("command", "java -jar jmh/target/benchmarks.jar cluster " + String.join(" ", arguments));
        json.addProperty("java", System.getProperty("java.version"));
        json.addProperty("cores", Runtime.getRuntime().availableProcessors());
        for (String list : List.of("group_commit", "rows", "take_overs", "misbehaved")) {
            json.add(list, new JsonArray());
        }
    }

    void latencyLimits(double threeSyncsMicros, double roundTripMicros) {
        json.addProperty("three_forces_us", threeSyncsMicros);
        json.addProperty("ping_pong_us", roundTripMicros);
    }

    void diskLimit(Work work, double recordsPerSecond) {
        JsonObject row = addTo("group_commit");
        row.addProperty("window", work.window());
        row.addProperty("bytes", work.bytes());
        row.addProperty("records_per_second", recordsPerSecond);
    }

    void load(Results results, Participant system, Work work) {
        Function<Figure, DoubleStream> values = figure -> results.values(work.toString(), system.title(), figure);
        long errors = (long) values.apply(Figure.ERRORS).sum();
        boolean measured = values.apply(Figure.PER_SECOND).findAny().isPresent();
        if (errors > 0 || (!measured && (work.reads() == 0 || system.contender().reads()))) {
            misbehaved.add(system.contender().name());
        }
        if (!measured) {
            return;
        }
        JsonObject row = addTo("rows");
        row.addProperty("system", system.contender().name());
        row.addProperty("replicas", system.replicas());
        row.addProperty("window", work.window());
        row.addProperty("bytes", work.bytes());
        row.addProperty("reads", work.reads());
        MEDIANS.forEach((figure, name) -> results.median(work.toString(), system.title(), figure)
                .filter(Double::isFinite)
                .ifPresent(median -> row.addProperty(name, median)));
        values.apply(Figure.MAX).max().ifPresent(max -> row.addProperty("max_us", max));
        row.addProperty("errors", errors);
    }

    void failovers(Results results, Participant system, int kills) {
        Function<Figure, DoubleStream> values = figure -> results.values(Turns.FAILOVER, system.title(), figure);
        long rounds = values.apply(Figure.GAP).count();
        long lost = (long) values.apply(Figure.LOST).sum();
        long doubled = (long) values.apply(Figure.DOUBLED).max().orElse(0); // each audit counts all so far
        if (rounds < kills || lost > 0 || doubled > 0) {
            misbehaved.add(system.contender().name());
        }
        results.median(Turns.FAILOVER, system.title(), Figure.GAP).ifPresent(median -> {
            JsonObject row = addTo("take_overs");
            row.addProperty("system", system.contender().name());
            row.addProperty("rounds", rounds);
            row.addProperty("gap_median_ms", median);
            row.addProperty("gap_max_ms", values.apply(Figure.GAP).max().orElseThrow());
            row.addProperty("lost", lost);
            row.addProperty("doubled", doubled);
        });
    }

    private JsonObject addTo(String list) {
        JsonObject row = new JsonObject();
        json.getAsJsonArray(list).add(row);
        return row;
    }

    void write() throws IOException {
        if (jsonFile.isPresent()) {
            misbehaved.forEach(json.getAsJsonArray("misbehaved")::add);
            Files.writeString(
                    jsonFile.get(),
                    new GsonBuilder().setPrettyPrinting().create().toJson(json) + "\n");
        }
    }
}
