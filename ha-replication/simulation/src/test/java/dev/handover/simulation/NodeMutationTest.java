package dev.handover.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import dev.handover.MutationFindings;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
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
import java.util.concurrent.FutureTask;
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

    /** The runs without a mutation. Several mutations share a seed, which runs only once. */
    private static final Map<String, FutureTask<String>> CONTROLS = new ConcurrentHashMap<>();

    /** The unchanged classes. Each worker has its own copy, so that two of these runs can be in progress. */
    private static final ThreadLocal<ClassLoader> ORIGINAL = ThreadLocal.withInitial(NodeMutationTest::loadAgain);

    private static List<NodeMutation> all() {
        return Stream.of(
                        SharedStateMutations.ALL,
                        SiteMutations.ALL,
                        ComparisonMutations.ALL,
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
        String workload = mutation.needs().getName();
        String found;
        try (URLClassLoader loader = loadAgain(classes)) {
            found = findings.hunt(
                    mutation.name(), seedsFor(mutation), seed -> failureOf(loader, Long.parseLong(seed), workload));
        }
        if (!found.isEmpty()) {
            long seed = Long.parseLong(found.substring("seed ".length(), found.indexOf(':')));
            FutureTask<String> control = new FutureTask<>(() -> failureOf(ORIGINAL.get(), seed, workload));
            FutureTask<String> shared =
                    CONTROLS.computeIfAbsent((hasOwnWorld(mutation) ? workload : "world") + seed, key -> control);
            shared.run();
            assertThat(shared.get()).as("without %s", mutation).isEmpty();
        }
        return found;
    }

    /** Loads all classes again, because a world takes over the loggers. Those in {@code first} hide the others. */
    private static URLClassLoader loadAgain(Path... first) {
        URL[] urls = Stream.concat(
                        Stream.of(first),
                        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                                .map(Path::of))
                .map(path -> assertDoesNotThrow(() -> path.toUri().toURL()))
                .toArray(URL[]::new);
        return new URLClassLoader(urls, ClassLoader.getPlatformClassLoader());
    }

    private static String failureOf(ClassLoader loader, long seed, String workload)
            throws ReflectiveOperationException {
        return (String) loader.loadClass(Runs.class.getName())
                .getMethod("failureOf", long.class, String.class)
                .invoke(null, seed, workload);
    }

    /** Returns whether its simulation is no {@link World}. Those take longer, and each seed has all their events. */
    private static boolean hasOwnWorld(NodeMutation mutation) {
        return mutation.needs() == JobCalendar.class
                || mutation.needs() == ReleaseStory.class
                || mutation.needs() == ServiceLife.class
                || mutation.needs() == HarmlessEvents.class;
    }

    /** Seeds are negative for a procedure that needs disposable instances. */
    private static List<String> seedsFor(NodeMutation mutation) {
        long sign = mutation.needs() == HarmlessEvents.class
                        || Procedures.needsDatabase(mutation.needs().getName())
                ? -1
                : 1;
        int ofOwnWorld = mutation.needs() == ReleaseStory.class
                ? 2 * ReleaseStory.ROUND
                : mutation.needs() == ServiceLife.class ? 200 : 10;
        return LongStream.rangeClosed(1, hasOwnWorld(mutation) ? Math.min(SEEDS, ofOwnWorld) : SEEDS)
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
