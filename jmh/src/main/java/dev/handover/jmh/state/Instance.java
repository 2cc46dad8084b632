package dev.handover.jmh.state;

import dev.handover.jmh.process.LiveHeap;
import dev.handover.jmh.process.ProcessStats;
import dev.handover.jmh.process.Spawned;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/** One application instance in a process of its own. It answers each line of its input, and ends with that input. */
final class Instance {
    private static final String DONE = "done";
    /** Too large to be copied by the garbage collector, and small enough for two regions of the heap. */
    private static final int BALLAST_BYTES = (2 << 20) - 1024;

    private final Store store;
    private final Callers callers;
    private final List<byte[]> ballast = new ArrayList<>();
    private @Nullable GapWriter writer;

    private Instance(Store store, Callers callers) {
        this.store = store;
        this.callers = callers;
    }

    /** Returns the arguments of {@link #main}. */
    static List<String> arguments(Product product, Place place, int threads, List<String> settings) {
        List<String> arguments = new ArrayList<>(List.of(
                (product == Product.EARLIER ? Product.DISPOSABLE : product).name(), // the name that it knows
                Integer.toString(place.self()),
                place.data().toString(),
                Integer.toString(threads)));
        arguments.add(
                String.join(",", place.ports().stream().map(String::valueOf).toList()));
        arguments.addAll(settings);
        return arguments;
    }

    /** Runs an instance. Its first answer has the processor time and the resident memory after the first put. */
    public static void main(String[] arguments) throws IOException, InterruptedException, ExecutionException {
        Thread.currentThread().setUncaughtExceptionHandler((thread, failure) -> {
            failure.printStackTrace();
            Runtime.getRuntime().halt(1); // the threads of the product would keep the process alive
        });
        List<Integer> ports = new ArrayList<>();
        for (String port : arguments[4].split(",", -1)) {
            ports.add(Integer.valueOf(port));
        }
        Place place = new Place(Integer.parseInt(arguments[1]), ports, Path.of(arguments[2]));
        List<String> settings = List.of(arguments).subList(5, arguments.length);
        Store store = Product.valueOf(arguments[0]).open(place, settings);
        GapWriter.putUntilDone(store, "first" + place.self());
        ProcessStats own = ProcessStats.ofThisProcess();
        say(own.processorMillis() + " " + own.residentMiB());

        Instance instance = new Instance(store, new Callers(store, place.self(), Integer.parseInt(arguments[3])));
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            say(instance.answer(line.split(" ")));
        }
        Runtime.getRuntime().halt(0);
    }

    private String answer(String[] words) throws IOException, InterruptedException, ExecutionException {
        return switch (words[0]) {
            case "status" -> store.leads() + " " + store.copies().text();
            case "redundant" -> Boolean.toString(store.isRedundant());
            case "counts" -> store.add(0) + " " + Objects.requireNonNullElse(store.get(Workload.HOT_KEY), "0");
            case "run" -> {
                Work work = new Work(Workload.valueOf(words[1]), Integer.parseInt(words[2]));
                yield callers.run(work, Long.parseLong(words[3]), Integer.parseInt(words[4]))
                        .text();
            }
            case "heap" -> Long.toString(LiveHeap.bytes() >> 20);
            case "gap" -> Long.toString(Objects.requireNonNull(writer).end());
            default -> {
                obey(words);
                yield DONE;
            }
        };
    }

    private void obey(String[] words) throws IOException, InterruptedException, ExecutionException {
        switch (words[0]) {
            case "fill" -> callers.forEachKey(key -> GapWriter.putUntilDone(store, key));
            case "cache" -> callers.forEachKey(store::getLocal);
            case "grow" -> growTo(Integer.parseInt(words[1]));
            case "write" -> writer = GapWriter.start(store);
            default -> throw new IllegalArgumentException("unknown command " + String.join(" ", words));
        }
    }

    /** Fills the heap until the process has the given size, or until a quarter of the heap is left. */
    private void growTo(int residentMiB) throws IOException {
        Runtime runtime = Runtime.getRuntime();
        while (ProcessStats.ofThisProcess().residentMiB() < residentMiB
                && (long) ballast.size() * BALLAST_BYTES < runtime.maxMemory() / 4 * 3) {
            ballast.add(new byte[BALLAST_BYTES]);
        }
    }

    private static void say(String line) {
        System.out.println(Spawned.MARK + line);
        System.out.flush();
    }
}
