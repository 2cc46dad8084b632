package dev.handover.jmh.web;

import dev.handover.jmh.process.Ports;
import dev.handover.jmh.process.ProcessStats;
import dev.handover.jmh.servers.Server;
import dev.handover.jmh.servers.ServerLog;
import dev.handover.jmh.turns.Entrant;
import dev.handover.jmh.turns.Slice;
import dev.handover.jmh.turns.Tally;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The running instances of the shop, their server, and their customers. */
final class Shops implements Entrant<Shops.Load> {
    private static final Pattern STARTED = Pattern.compile("Started Shop in (\\S+)");
    /** Unmeasured load at the beginning of a slice. */
    private static final long RAMP_MILLIS = 100;

    /** One row: a number of concurrent requests for each instance. */
    record Load(int threads) {
        @Override
        public String toString() {
            return "requests with a session, " + threads + (threads == 1 ? " thread" : " threads");
        }
    }

    private final SessionStore store;
    private final Path directory;
    private final Server server;
    private final String version;
    private final List<Integer> ports;
    private final List<Process> instances = new CopyOnWriteArrayList<>();
    private final List<Customer> customers = new CopyOnWriteArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();

    /** @param java the command that starts an instance */
    Shops(SessionStore store, int count, List<String> java, Path parent) throws IOException, InterruptedException {
        this.store = store;
        ports = Ports.choose(count);
        directory = Files.createDirectory(parent.resolve(store.profile()));
        int serverPort = Ports.choose(1).get(0);
        server = store.startServer(serverPort, directory);
        try {
            version = server.awaitReady();
            for (int port : ports) {
                List<String> command = new ArrayList<>(java);
                command.addAll(List.of("--spring.profiles.active=" + store.profile(), "--server.port=" + port));
                command.addAll(store.arguments(serverPort, directory));
                instances.add(new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(log(port).toFile())
                        .start());
            }
            for (int i = 0; i < ports.size(); i++) {
                ServerLog.await(instances.get(i), log(ports.get(i)), STARTED);
            }
        } catch (IOException | InterruptedException | RuntimeException e) {
            close();
            throw e;
        }
    }

    private Path log(int port) {
        return directory.resolve("shop-" + port + ".log");
    }

    @Override
    public String title() {
        return store.title();
    }

    String description() {
        return "**" + title() + "**: " + store.description() + " (" + version + ").";
    }

    @Override
    public List<ProcessStats> processes() {
        return Stream.concat(
                        instances.stream().map(instance -> new ProcessStats(instance.pid())),
                        server.processes().stream())
                .toList();
    }

    @Override
    public boolean supports(Load load) {
        return true;
    }

    @Override
    public Slice run(Load load, int millis) throws IOException, InterruptedException {
        int count = load.threads() * ports.size();
        while (customers.size() < count) {
            customers.add(new Customer(ports, customers.size()));
        }
        long from = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(RAMP_MILLIS);
        long until = from + TimeUnit.MILLISECONDS.toNanos(millis);
        List<Callable<Tally>> loops = new ArrayList<>();
        for (Customer customer : customers.subList(0, count)) {
            loops.add(() -> Tally.loop(customer::request, System::nanoTime, from, until));
        }
        List<Tally> each = new ArrayList<>();
        try {
            for (Future<Tally> loop : threads.invokeAll(loops)) {
                each.add(loop.get());
            }
        } catch (ExecutionException e) {
            throw new IOException("a customer has failed", e);
        }
        long errors = Tally.sum(each).errors();
        if (errors > 0) {
            throw new IOException(errors + " requests have failed, or had a wrong answer");
        }
        return Tally.slice(each, millis);
    }

    @Override
    public Slice failover() {
        throw new UnsupportedOperationException("the benchmark 'state' measures failovers");
    }

    @Override
    public void close() {
        threads.shutdownNow();
        instances.forEach(instance -> instance.destroyForcibly().onExit().join());
        server.close();
        try {
            for (Customer customer : customers) {
                customer.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
