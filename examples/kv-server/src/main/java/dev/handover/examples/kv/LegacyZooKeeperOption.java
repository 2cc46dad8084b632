package dev.handover.examples.kv;

import dev.handover.election.zookeeper.internal.EmbeddedZooKeeper;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/** Keeps the deprecated option {@code --zookeeper embedded} working. Do not copy this class: use voters instead. */
@SuppressWarnings("deprecation") // the option is deprecated together with the server that it starts
final class LegacyZooKeeperOption {
    private static final Duration START_TIMEOUT = Duration.ofSeconds(30);

    private LegacyZooKeeperOption() {}

    /** Starts the server, passes it to the owner that will close it, and returns its address when it serves. */
    static String start(Options options, Consumer<AutoCloseable> owner)
            throws IOException, InterruptedException, TimeoutException {
        EmbeddedZooKeeper server = EmbeddedZooKeeper.builder()
                .dataDirectory(options.data().resolve("zookeeper"))
                .clientAddress("127.0.0.1", options.embeddedPort())
                .start();
        owner.accept(server);
        server.awaitServing(START_TIMEOUT);
        return server.connectString();
    }
}
