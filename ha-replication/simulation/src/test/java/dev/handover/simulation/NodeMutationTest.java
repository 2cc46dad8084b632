package dev.handover.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import dev.handover.MutationFindings;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The simulation of whole nodes finds fixes that are taken back. {@code -Dnodes.mutation=PREFIX} chooses some. */
class NodeMutationTest {

    private static final long SEEDS = Long.getLong("nodes.mutation.seeds", 1000);

    /** The failures of months without a mutation, by their seeds. */
    private static final Map<Long, String> CALENDARS = new ConcurrentHashMap<>();

    private static List<NodeMutation> all() {
        return Stream.of(
                        SharedStateMutations.ALL,
                        SiteMutations.ALL,
                        OperatorMutations.ALL,
                        DisposableMutations.ALL,
                        JobMutations.ALL)
                .flatMap(List::stream)
                .toList();
    }

    @Test
    void shouldFitTheCode() {
        assertAll(all().stream()
                .map(mutation -> () -> assertThat(mutation.apply()).isNotEmpty()));
    }

    @Test
    @Tag("mutation")
    @Timeout(3600)
    void shouldFindEveryMutation(@TempDir Path directory) throws Exception {
        MutationFindings findings =
                MutationFindings.of(all().stream().map(NodeMutation::name).toList());
        Map<NodeMutation, Future<String>> hunts = new LinkedHashMap<>();
        List<NodeMutation> survivors = new ArrayList<>();
        ExecutorService workers = Executors.newFixedThreadPool(2);
        try {
            for (NodeMutation mutation : all()) {
                if (mutation.name().startsWith(System.getProperty("nodes.mutation", ""))) {
                    hunts.put(
                            mutation,
                            workers.submit(() -> hunt(mutation, findings, directory.resolve(mutation.name()))));
                }
            }
            for (Map.Entry<NodeMutation, Future<String>> hunt : hunts.entrySet()) {
                String found = hunt.getValue().get();
                System.out.printf("MUTATION %-28s %s%n", hunt.getKey(), found.isEmpty() ? "NOT FOUND" : found);
                if (found.isEmpty()) {
                    survivors.add(hunt.getKey());
                }
            }
        } finally {
            workers.shutdownNow();
        }

        assertThat(hunts).isNotEmpty();
        assertThat(survivors).as("not found in %d seeds", SEEDS).isEmpty();
    }

    /** Returns the first failure of a seed that passes without the mutation; empty if there is none. */
    private static String hunt(NodeMutation mutation, MutationFindings findings, Path classes) throws Exception {
        compile(mutation, Files.createDirectories(classes));
        List<URL> urls = new ArrayList<>(List.of(classes.toUri().toURL()));
        for (String element : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            urls.add(Path.of(element).toUri().toURL());
        }
        String found;
        // Everything is loaded again, because a world takes over the loggers.
        try (URLClassLoader loader =
                new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            Method failureOf = loader.loadClass(Runs.class.getName()).getMethod("failureOf", long.class, String.class);
            found = findings.hunt(mutation.name(), seedsFor(mutation), seed -> (String) failureOf.invoke(
                    null, Long.parseLong(seed), mutation.needs().getName()));
        }
        if (!found.isEmpty()) {
            long seed = Long.parseLong(found.substring("seed ".length(), found.indexOf(':')));
            if (mutation.needs() == JobCalendar.class) {
                assertThat(CALENDARS.computeIfAbsent(seed, JobCalendar::failureOf))
                        .as("without %s", mutation)
                        .isEmpty();
                return found;
            }
            synchronized (Runs.class) {
                assertThat(Runs.run(seed).failure())
                        .as("seed %d without %s", seed, mutation)
                        .isNull();
            }
        }
        return found;
    }

    /** Seeds are negative for a procedure that needs disposable instances. */
    private static List<String> seedsFor(NodeMutation mutation) {
        long sign = Procedures.needsDatabase(mutation.needs().getName()) ? -1 : 1;
        return LongStream.rangeClosed(1, mutation.needs() == JobCalendar.class ? Math.min(SEEDS, 10) : SEEDS)
                .mapToObj(number -> String.valueOf(sign * number))
                .toList();
    }

    private static void compile(NodeMutation mutation, Path classes) throws IOException {
        List<String> arguments = new ArrayList<>(List.of("-d", classes.toString(), "-proc:none", "-encoding", "UTF-8"));
        arguments.addAll(List.of("-cp", System.getProperty("java.class.path")));
        for (Map.Entry<Path, String> source : mutation.apply().entrySet()) {
            Path copy = classes.resolve(source.getKey().getFileName());
            arguments.add(Files.writeString(copy, source.getValue()).toString());
        }
        ByteArrayOutputStream messages = new ByteArrayOutputStream();
        int status =
                ToolProvider.getSystemJavaCompiler().run(null, messages, messages, arguments.toArray(String[]::new));
        assertThat(status)
                .as("%s: %s", mutation, messages.toString(StandardCharsets.UTF_8))
                .isZero();
    }
}
