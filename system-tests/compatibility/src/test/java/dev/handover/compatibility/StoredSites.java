package dev.handover.compatibility;

import dev.handover.Await;
import dev.handover.FreePort;
import dev.handover.admin.AdminMain;
import dev.handover.harness.Program;
import dev.handover.netty.internal.Inquiry;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;

/**
 * Two sites with voters, shared state and an outbox, with all their data in one directory. {@code record} runs it with
 * the classes of a release, and {@link StoredSitesTest} opens what is left with those of today.
 */
final class StoredSites implements AutoCloseable {

    static final List<String> FIRST = List.of("a1", "a2", "a3");
    static final List<String> SECOND = List.of("b1");
    static final List<String> ALL = List.of("b1", "a1", "a2", "a3");

    /** The numbers below this one are delivered, and the others wait in the outbox. */
    static final int DELIVERED = 10;

    static final int WRITTEN = 40;

    /** The file with the last token of the lock, and the id of the last delivered message. */
    static final String PROMISED = "promised.txt";

    /** Has the arguments of the constructor of {@link SiteNode}. */
    interface Starter {
        SiteInstance start(String name, int port, String voters, String otherSite, boolean second, Path directory)
                throws Exception;
    }

    private final Path directory;
    private final Map<String, Integer> ports = new LinkedHashMap<>();
    private final Map<String, SiteInstance> running = new LinkedHashMap<>();

    StoredSites(Path directory) {
        this.directory = directory;
        ALL.forEach(name -> ports.put(name, FreePort.next()));
    }

    SiteInstance node(String name) {
        return running.get(name);
    }

    void startAll(Starter starter) throws Exception {
        for (String name : ALL) {
            start(name, starter);
        }
        awaitReady();
    }

    void restart(String name, Starter starter) throws Exception {
        restartWithoutWaiting(name, starter);
        awaitReady();
    }

    void restartWithoutWaiting(String name, Starter starter) throws Exception {
        running.remove(name).close();
        start(name, starter);
    }

    private void start(String name, Starter starter) throws Exception {
        boolean second = SECOND.contains(name);
        String own = voters(second ? SECOND : FIRST);
        String other = voters(second ? FIRST : SECOND);
        running.put(name, starter.start(name, ports.get(name), own, other, second, directory.resolve(name)));
    }

    private void awaitReady() throws Exception {
        for (SiteInstance node : running.values()) {
            node.awaitReady();
        }
    }

    /** Returns whether a node answers a process that has no key. */
    boolean answersStrangers(String name) throws IOException {
        InetSocketAddress address = new InetSocketAddress("127.0.0.1", ports.get(name));
        return Inquiry.ask(address, null, false, Await.LIMIT).kind() == Inquiry.Kind.DIRECTIONS;
    }

    private String voters(List<String> site) {
        return site.stream().map(name -> name + "=127.0.0.1:" + ports.get(name)).collect(Collectors.joining(","));
    }

    /** Returns what the {@code ha-admin} on the class path prints of a site. */
    String status(List<String> site) {
        return Program.java(AdminMain.class)
                .with("status", "--voters", voters(site))
                .run()
                .output();
    }

    /** Switches with the {@code ha-admin} on the class path. A switch that is refused has changed nothing. */
    void switchSites(List<String> from, List<String> to) throws Exception {
        Await.value(
                "ha-admin switches",
                () -> Program.java(AdminMain.class)
                        .with("site", "switch", "--voters", voters(from))
                        .run(),
                result -> result.exitCode() == 0);
        awaitState(to, "LEADS");
        awaitState(from, "FOLLOWS");
        awaitReady();
    }

    void awaitState(List<String> site, String state) {
        for (String name : site) {
            Await.value(name + " " + state, node(name)::siteStates, List.of(state, state)::equals);
        }
    }

    void write(String name, int from, int to) throws Exception {
        for (int number = from; number < to; number++) {
            node(name).write(number);
        }
    }

    /** Delivers the outbox of a site until it is empty, and returns the numbers by the ids of their messages. */
    ConcurrentSkipListMap<Long, Integer> deliver(List<String> site) throws Exception {
        ConcurrentSkipListMap<Long, Integer> delivered = new ConcurrentSkipListMap<>();
        site.forEach(name -> node(name).deliverTo(delivered));
        for (String name : site) {
            node(name).applied(); // its backlog is now current
            Await.until("the outbox of " + name + " is empty", () -> node(name).undelivered() == 0);
        }
        return delivered;
    }

    @Override
    public void close() {
        running.values().forEach(SiteInstance::close);
        running.clear();
    }

    /** Argument: an empty directory. Leaves snapshots, later entries, and the second site as the one that leads. */
    public static void main(String[] arguments) throws Exception {
        Path directory = Path.of(arguments[0]);
        StoredSites sites = new StoredSites(directory);
        sites.startAll(SiteNode::new);
        sites.write("a1", 0, DELIVERED);
        long lastId = sites.deliver(FIRST).lastKey();
        sites.close();

        sites.startAll(SiteNode::new); // without delivery
        sites.write("a2", DELIVERED, 2 * DELIVERED);
        sites.node("a2").nextToken();
        Await.until("a permit", sites.node("a2")::takePermit);
        for (String name : ALL) {
            sites.node(name).applied();
            sites.node(name).count();
            sites.node(name).snapshot();
        }
        sites.write("a3", 2 * DELIVERED, 3 * DELIVERED);
        sites.switchSites(FIRST, SECOND);
        sites.write("b1", 3 * DELIVERED, WRITTEN);
        Await.until("a permit", sites.node("b1")::takePermit);
        Files.writeString(directory.resolve(PROMISED), sites.node("b1").nextToken() + " " + lastId);
        sites.close();
    }
}
