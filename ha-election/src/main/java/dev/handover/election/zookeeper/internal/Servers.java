package dev.handover.election.zookeeper.internal;

import dev.handover.io.internal.HostNames;
import dev.handover.logging.internal.Loggers;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.util.Collection;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.apache.zookeeper.client.ConnectStringParser;
import org.apache.zookeeper.client.HostProvider;
import org.apache.zookeeper.client.StaticHostProvider;
import org.slf4j.Logger;

/**
 * ZooKeeper's list of servers, in random order. Their names are resolved again for every attempt.
 *
 * <p>ZooKeeper's client logs a stack trace for each failed attempt, up to ten a second. Therefore, after the first
 * failure, this class itself looks for a server that accepts sessions, and returns a server to the client only when it
 * has found one. This does not delay the connection, because it checks all servers every 100 to 300 ms. The pause is
 * random, so that clients do not return at the same moment (R14).
 */
public final class Servers implements HostProvider {
    private static final Logger LOG = Loggers.of(Servers.class);
    private static final long PAUSE_MILLIS = 100;
    private static final long JITTER_MILLIS = 200;
    private static final int DIAL_MILLIS = 1000;
    private static final long REFUSED_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long LONGEST_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final int REFUSALS = 3;
    /**
     * Number of session time-outs after which a session is certainly over for ZooKeeper's client. The client gives it
     * up when it has received nothing for 4/3 of the time-out.
     */
    private static final double CLIENT_TIMEOUT = 1.4;

    static final String REFUSAL = "not currently serving requests";
    static final String NOT_SERVING =
            "runs, but does not serve: it is stuck, or fewer than half of ZooKeeper's servers run";
    private static final long NOT_SERVING_MILLIS = 1000; // the server logs each question

    private final StaticHostProvider provider;
    private final boolean secure;
    private final Consumer<String> finding;
    private final long sessionNanos;
    private final Runnable refused;
    private volatile boolean closed;
    private volatile IntSupplier negotiatedMillis;
    /** Number of attempts since the last session. */
    private final AtomicInteger attempts;

    // Used only by the client's thread.
    private long attemptedNanos = System.nanoTime() - LONGEST_NANOS;
    private long lostNanos = System.nanoTime();
    private boolean hadSession;
    private boolean toldOfRefusal;
    private boolean toldOfEnd;

    /**
     * Creates the list of servers for one client.
     *
     * @param secure whether the servers use TLS; they are then not asked whether they serve
     * @param attempts number of attempts since the last session, if there was another client before
     * @param finding receives the reason why no session can be opened, whenever it changes
     * @param refused called once, on the client's thread, if servers that accept connections have refused the session
     *     repeatedly, for longer than it lasts
     */
    public Servers(
            String connectString,
            boolean secure,
            int sessionMillis,
            int attempts,
            Consumer<String> finding,
            Runnable refused) {
        sessionNanos = TimeUnit.MILLISECONDS.toNanos(sessionMillis);
        negotiatedMillis = () -> sessionMillis;
        this.secure = secure;
        this.attempts = new AtomicInteger(attempts);
        this.finding = finding;
        this.refused = refused;
        provider =
                new StaticHostProvider(new ConnectStringParser(connectString).getServerAddresses(), Servers::resolve);
    }

    /** Returns no address for an unknown host. ZooKeeper would log the exception with a stack trace each time. */
    private static InetAddress[] resolve(String host) {
        try {
            return HostNames.resolve(host);
        } catch (UnknownHostException e) {
            LOG.debug("{} cannot be resolved", host, e);
            return new InetAddress[0];
        }
    }

    @Override
    public int size() {
        return provider.size();
    }

    @Override
    public InetSocketAddress next(long spinDelay) {
        if (spinDelay == 0) {
            return provider.next(0); // not for a connection, but for a question to another server
        }
        if (attempts.get() == 0) {
            return attempt(provider.next(0));
        }
        long failedNanos = System.nanoTime();
        String told = "";
        while (!closed) {
            if (isSessionOver(failedNanos)) {
                return provider.next(0);
            }
            String trouble = "";
            long askedNanos = System.nanoTime();
            for (int left = isTimeToTry() ? provider.size() : 0; left > 0 && !closed; left--) {
                InetSocketAddress server = provider.next(0);
                String found = probeServer(server);
                if (found.isEmpty()) {
                    return attempt(server);
                }
                trouble = server.getHostString() + ":" + server.getPort() + " " + found;
            }
            if (!trouble.isEmpty() && !trouble.equals(told)) {
                told = trouble;
                finding.accept(trouble);
            }
            // A paused server has used up the interval. It answers the next question as soon as it continues.
            long askedMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - askedNanos);
            pause(
                    trouble.endsWith(NOT_SERVING)
                            ? Math.max(0, NOT_SERVING_MILLIS - askedMillis)
                            : PAUSE_MILLIS + ThreadLocalRandom.current().nextLong(JITTER_MILLIS));
        }
        pause(PAUSE_MILLIS); // lets the client notice first that it is being closed, so that it does not log this
        throw new IllegalStateException("the ZooKeeper client is closed");
    }

    private InetSocketAddress attempt(InetSocketAddress server) {
        long now = System.nanoTime();
        int count = attempts.incrementAndGet();
        if (count == 1) {
            lostNanos = now;
        }
        attemptedNanos = now;
        if (count > REFUSALS && hadSession && !toldOfRefusal && now - lostNanos > sessionNanos) {
            toldOfRefusal = true;
            refused.run();
        }
        return server;
    }

    /**
     * Returns whether the session has certainly ended since the last attempt. The client has to notice this itself, at
     * its next attempt, because only then does it notify its watchers.
     *
     * @param failedNanos when the last attempt ended. Its beginning would be too early: the client counts a TCP
     *     connection as a sign of life, and a paused server still accepts one
     */
    private boolean isSessionOver(long failedNanos) {
        long idle = System.nanoTime() - failedNanos;
        if (!hadSession || toldOfEnd || idle <= CLIENT_TIMEOUT * negotiatedMillis.getAsInt() * 1_000_000L) {
            return false;
        }
        toldOfEnd = true;
        return true;
    }

    /**
     * Returns whether the next attempt is due. Servers that accept connections and refuse sessions are tried less and
     * less often.
     */
    private boolean isTimeToTry() {
        int count = attempts.get();
        long pause = count < 2 ? 0 : Math.min(LONGEST_NANOS, REFUSED_NANOS << Math.min(10, count - 2));
        return System.nanoTime() - attemptedNanos >= pause;
    }

    /** Returns why the server accepts no sessions; empty if it seems to accept them. */
    private String probeServer(InetSocketAddress server) {
        if (server.isUnresolved()) {
            return "is no known host: check the name in the connect string";
        }
        try (Socket socket = new Socket()) {
            socket.connect(server, DIAL_MILLIS);
            return secure || isServing(socket) ? "" : NOT_SERVING;
        } catch (IOException e) {
            LOG.trace("{} cannot be reached", server, e);
            return problemOf(e);
        }
    }

    /**
     * Returns the problem that a failed dial shows; empty if the server has accepted the connection and closed it.
     * {@link ConnectionProbe} reports that once with its remedy, which a finding from here would replace.
     */
    public static String problemOf(IOException failure) {
        return StatusAnswer.isClosedAtOnce(failure) ? "" : "cannot be reached (" + failure.getMessage() + ")";
    }

    /** Asks the server for its status. Every server tells it by default, and one that does not still answers. */
    private static boolean isServing(Socket socket) throws IOException {
        socket.setSoTimeout(DIAL_MILLIS);
        try {
            return !StatusAnswer.of(socket).contains(REFUSAL);
        } catch (SocketTimeoutException e) {
            LOG.trace("{} does not answer", socket, e);
            return false;
        }
    }

    private static void pause(long millis) {
        try {
            Thread.sleep(millis);
        } catch (InterruptedException e) {
            LOG.trace("ZooKeeper's client does not interrupt its thread", e);
        }
    }

    /** Returns the number of attempts since the last session. */
    public int attempts() {
        return attempts.get();
    }

    /** Sets the source of the session time-out on which client and server have agreed. */
    void negotiated(IntSupplier millis) {
        negotiatedMillis = millis;
    }

    /** Ends the search for servers, because the client is about to be closed. */
    public void close() {
        closed = true;
    }

    @Override
    public void onConnected() {
        attempts.set(0);
        hadSession = true;
        toldOfEnd = false;
        provider.onConnected();
    }

    @Override
    public boolean updateServerList(Collection<InetSocketAddress> serverAddresses, InetSocketAddress currentHost) {
        return provider.updateServerList(serverAddresses, currentHost);
    }
}
