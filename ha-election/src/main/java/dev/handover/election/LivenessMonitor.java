package dev.handover.election;

import dev.handover.logging.internal.Loggers;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Watches the leader's {@link LivenessPort}. The leader's process counts as dead when a connection on which it had sent
 * its id was closed, and its port then refused several connections in a row. A host that does not answer, or a
 * connection that was never established, is no evidence.
 */
final class LivenessMonitor implements AutoCloseable {
    private static final Logger LOG = Loggers.of(LivenessMonitor.class);
    private static final int REFUSALS = 3;
    private static final long BETWEEN_MILLIS = 2;
    private static final long AGAIN_MILLIS = 250;
    private static final int DOUBLINGS = 8;
    /** After a connection that has lasted longer than this, the next one is opened at once. */
    private static final long SHORT_NANOS = TimeUnit.SECONDS.toNanos(1);
    /**
     * Number of refusals in a row before a warning. With {@link #AGAIN_MILLIS} between them, they take longer than the
     * session of a leader that has just died.
     */
    private static final int REFUSALS_TO_EXPLAIN = 80;

    private static final int CONNECT_MILLIS = 1000;
    private static final int HELLO_MILLIS = 10_000;

    private final String name;
    private final Consumer<Records.LeaderNode> gone;
    private final @Nullable Supplier<SSLContext> tls;
    private @Nullable Watch current;
    private boolean ended;

    LivenessMonitor(String name, @Nullable Supplier<SSLContext> tls, Consumer<Records.LeaderNode> gone) {
        this.name = name;
        this.tls = tls;
        this.gone = gone;
    }

    /** Watches this leader; null for none. An existing watch of the same leader continues. */
    synchronized void watch(Records.@Nullable LeaderNode leader) {
        Watch before = current;
        boolean wanted = !ended && leader != null && !leader.address().isEmpty();
        if (before != null && wanted && before.leader.equals(leader)) {
            return;
        }
        if (before != null) {
            before.close();
            current = null;
        }
        if (wanted && leader != null) {
            Watch watch = new Watch(leader);
            current = watch;
            Thread thread = new Thread(watch, name);
            thread.setDaemon(true);
            thread.start();
        }
    }

    /** Ends the watch and prevents further ones, because the election's thread may still be processing a read. */
    @Override
    public synchronized void close() {
        ended = true;
        watch(null);
    }

    private final class Watch implements Runnable {
        private final Records.LeaderNode leader;
        private @Nullable Socket socket;
        private boolean closed;
        private boolean said;
        /**
         * The address at which the leader's process was reached. A later lookup of its name could take long, or find
         * another host.
         */
        private @Nullable InetSocketAddress reached;

        Watch(Records.LeaderNode leader) {
            this.leader = leader;
        }

        @Override
        public void run() {
            boolean known = false;
            int refusals = 0;
            int shortLives = 0; // longer and longer pauses if the peer hangs up at once, as a proxy may do
            while (!isClosed()) {
                long dialledNanos = System.nanoTime();
                try {
                    if (read()) {
                        known = true;
                        refusals = 0;
                    }
                } catch (ConnectException e) {
                    refusals++;
                    if (!known && refusals == REFUSALS_TO_EXPLAIN) {
                        cannotWatch(
                                "no process listens there. Have the leader announce an address by which this host reaches it");
                    }
                    if (known && refusals == REFUSALS) {
                        LOG.info(
                                "{}: the process of leader {} is gone: its connection was closed and {} refused {} times",
                                name,
                                leader.name(),
                                leader.address(),
                                REFUSALS);
                        gone.accept(leader);
                        return;
                    }
                } catch (IOException e) {
                    refusals = 0;
                    noEvidence(e);
                } catch (RuntimeException | Error e) { // thrown by the application's TLS, or for an invalid address
                    refusals = 0;
                    noEvidence(new IOException("this process's own TLS cannot be used: " + e, e));
                }
                shortLives = refusals > 0 || System.nanoTime() - dialledNanos > SHORT_NANOS ? 0 : shortLives + 1;
                pause(!known ? AGAIN_MILLIS : BETWEEN_MILLIS << Math.min(shortLives, DOUBLINGS));
            }
        }

        private void noEvidence(IOException e) {
            if (e instanceof UnknownHostException) {
                cannotWatch("this machine does not know the host " + host()
                        + ". Correct its name server or /etc/hosts, or have " + leader.name()
                        + " announce an address that all candidates know");
            } else if (tls != null || e instanceof SocketTimeoutException || e instanceof EOFException) {
                cannotWatch((e instanceof EOFException ? "it hangs up before it says who it is" : e.getMessage())
                        + "; TLS is for all candidates or for none, with certificates of authorities that they trust");
            }
            LOG.debug("{}: no evidence about {}", name, leader.name(), e);
        }

        private void cannotWatch(String why) {
            if (!said && !isClosed()) {
                said = true;
                LOG.warn(
                        "{}: leader {} cannot be watched at {}: {}. Until then only the end of its session tells that it is gone",
                        name,
                        leader.name(),
                        leader.address(),
                        why);
            }
        }

        private String host() {
            return leader.address().substring(0, leader.address().lastIndexOf(':'));
        }

        private InetSocketAddress address() {
            InetSocketAddress known = reached;
            int port =
                    Integer.parseInt(leader.address().substring(leader.address().lastIndexOf(':') + 1));
            return known == null ? new InetSocketAddress(host(), port) : known;
        }

        /** Connects, and reads until the connection ends. Returns whether the leader's process had answered. */
        private boolean read() throws IOException {
            try (Socket dialled = new Socket()) {
                open(dialled);
                InetSocketAddress address = address();
                dialled.connect(address, CONNECT_MILLIS);
                dialled.setSoTimeout(HELLO_MILLIS);
                DataInputStream in = new DataInputStream(secured(dialled).getInputStream());
                UUID answered = new UUID(in.readLong(), in.readLong());
                if (!answered.equals(leader.instance())) {
                    pause(AGAIN_MILLIS);
                    return false;
                }
                reached = address;
                dialled.setSoTimeout(0);
                try {
                    while (in.read() >= 0) {
                        LOG.trace("{}: the port says more than it should", name);
                    }
                } catch (IOException e) {
                    LOG.debug("{}: the connection to {} is lost", name, leader.name(), e);
                }
                return true;
            }
        }

        /**
         * Returns the connection, with TLS if that is configured. Data that is received with TLS comes from a certified
         * peer. The end of a connection can be caused by any host on the way, with and without TLS.
         */
        private Socket secured(Socket dialled) throws IOException {
            if (tls == null) {
                return dialled;
            }
            SSLSocket secured =
                    (SSLSocket) LivenessTls.ask(tls).getSocketFactory().createSocket(dialled, null, 0, true);
            secured.setEnabledProtocols(new String[] {"TLSv1.3", "TLSv1.2"});
            secured.startHandshake();
            return secured;
        }

        private synchronized void open(Socket dialled) throws IOException {
            if (closed) {
                throw new IOException("no longer watched");
            }
            socket = dialled;
        }

        private synchronized boolean isClosed() {
            return closed;
        }

        private synchronized void pause(long millis) {
            try {
                long end = System.nanoTime() + millis * 1_000_000;
                for (long left = millis; !closed && left > 0; left = (end - System.nanoTime()) / 1_000_000) {
                    wait(left);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                closed = true;
            }
        }

        synchronized void close() {
            closed = true;
            notifyAll();
            Socket open = socket;
            if (open != null) {
                try {
                    open.close();
                } catch (IOException e) {
                    LOG.debug("{}: cannot close", name, e);
                }
            }
        }
    }
}
