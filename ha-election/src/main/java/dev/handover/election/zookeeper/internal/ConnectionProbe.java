package dev.handover.election.zookeeper.internal;

import dev.handover.logging.internal.Loggers;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.security.GeneralSecurityException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.time.Duration;
import java.util.Collection;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.apache.zookeeper.client.ConnectStringParser;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.common.ClientX509Util;
import org.apache.zookeeper.common.X509Exception;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Finds out why there is no session although a server accepts connections. ZooKeeper's client retries for ever and
 * reports only to its log. After some time without a session, this class therefore connects to the servers itself, with
 * the client's settings, and reports in an operator's terms what is wrong with TLS, with the server's limits, or with
 * the port. It runs on one daemon thread while there is no session. No decision depends on it.
 */
public final class ConnectionProbe implements AutoCloseable {
    private static final Logger LOG = Loggers.of(ConnectionProbe.class);
    private static final int DIAL_MILLIS = 2000;
    private static final int HANDSHAKE_MILLIS = 10_000; // for each message
    private static final int ALERT_MILLIS = 500;
    private static final Duration FIRST = Duration.ofSeconds(2);
    /** Number of checks with short pauses. A server that restarts is back by then. */
    private static final int SOON = 5;

    private static final Duration NOTHING_FOUND = Duration.ofSeconds(5);
    private static final Duration AGAIN = Duration.ofSeconds(30);

    private static final String SPEAKS_TLS =
            "speaks TLS there, and this client does not: set tls(ZooKeeperTls), or dial its clientPort instead of its secureClientPort";

    private static final String NO_TLS = "does not speak TLS there: dial its secureClientPort, not its clientPort";

    /** Provides the client's settings. Called on the probe's thread; may fail while there is no client. */
    public interface Settings {
        ZKClientConfig get() throws Exception;
    }

    private final String servers;
    private final Settings settings;
    private final Duration first;
    private final Consumer<String> finding;
    /**
     * The last problem of a server without TLS. A restart can cause the same problem, so it is reported only if it is
     * found again.
     */
    private String suspected = "";

    private boolean everConnected;
    private boolean connected;
    private boolean closed;
    private @Nullable Thread thread;
    private @Nullable Socket socket;

    /**
     * Creates a probe for one client.
     *
     * @param servers {@code host:port}, separated by commas
     * @param finding called on the probe's thread with each finding that differs from the last one
     */
    public ConnectionProbe(String servers, Settings settings, Consumer<String> finding) {
        this(servers, settings, FIRST, finding);
    }

    ConnectionProbe(String servers, Settings settings, Duration first, Consumer<String> finding) {
        this.servers = servers;
        this.settings = settings;
        this.first = first;
        this.finding = finding;
    }

    /** Reports that there is no session now. */
    public synchronized void disconnected() {
        connected = false;
        if (thread == null && !closed) {
            Thread created = new Thread(this::run, "handover-zookeeper-probe");
            created.setDaemon(true);
            thread = created;
            created.start();
        }
    }

    /** Reports that there is a session now. */
    public synchronized void connected() {
        connected = true;
        everConnected = true;
        notifyAll();
    }

    /** Ends the thread and waits for it. Closing twice has no effect. */
    @Override
    public void close() {
        Uninterrupted.run(this::closeNow);
    }

    private void closeNow() {
        Thread running;
        synchronized (this) {
            closed = true;
            notifyAll();
            running = thread;
            Socket dialling = socket;
            if (dialling != null) {
                try {
                    dialling.close();
                } catch (IOException e) {
                    LOG.debug("cannot close a connection to ZooKeeper", e);
                }
            }
        }
        if (running != null && running != Thread.currentThread()) {
            try {
                running.join(DIAL_MILLIS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private void run() {
        String last = "";
        Duration pause = first;
        for (int looks = 1; pause(pause); looks++) {
            String found = probe();
            pause = found != null ? AGAIN : looks < SOON ? first : NOTHING_FOUND;
            if (found != null && !found.equals(last) && isWanted()) {
                last = found;
                LOG.warn("There is no session with ZooKeeper at {}: {}", servers, found);
                finding.accept(found);
            }
        }
    }

    /** Waits before the next check. Returns false if no further check is needed; the thread then ends. */
    private synchronized boolean pause(Duration time) {
        long end = System.nanoTime() + time.toNanos();
        try {
            for (long left = time.toMillis();
                    !connected && !closed && left > 0;
                    left = (end - System.nanoTime()) / 1_000_000) {
                wait(left);
            }
        } catch (InterruptedException e) {
            closed = true; // an interrupt asks for the thread's end
        }
        if (connected || closed) {
            thread = null;
            return false;
        }
        return true;
    }

    private synchronized boolean isWanted() {
        return !connected && !closed;
    }

    private @Nullable String probe() {
        try {
            ZKClientConfig config = settings.get();
            boolean secure = config.getBoolean(ZKClientConfig.SECURE_CLIENT);
            boolean perhapsTls;
            synchronized (this) {
                perhapsTls = secure || !everConnected;
            }
            Collection<InetSocketAddress> addresses = new ConnectStringParser(servers).getServerAddresses();
            for (InetSocketAddress server : addresses) {
                String found = perhapsTls && isWanted() ? probe(server, secure ? config : null) : null;
                if (found != null) {
                    return named(server, found);
                }
            }
            return secure ? null : lastingProblem(addresses);
        } catch (X509Exception e) {
            return "this client's own TLS settings cannot be used: " + rootOf(e).getMessage();
        } catch (Exception e) {
            LOG.debug("nothing is found out about ZooKeeper at {}", servers, e);
            return null;
        }
    }

    private static String named(InetSocketAddress server, String found) {
        return server.getHostString() + ":" + server.getPort() + " " + found;
    }

    /**
     * Returns the problem of servers without TLS; null if one of them seems to work, or if the last check did not find
     * the same problem.
     */
    private @Nullable String lastingProblem(Collection<InetSocketAddress> addresses) {
        String found = "";
        for (InetSocketAddress server : addresses) {
            try {
                String problem = isWanted() ? problemOf(server) : null;
                if (problem == null) {
                    suspected = "";
                    return null;
                }
                found = found.isEmpty() ? named(server, problem) : found;
            } catch (IOException e) {
                LOG.debug("{} says nothing", server, e);
            }
        }
        boolean lasting = !found.isEmpty() && found.equals(suspected);
        suspected = found;
        return lasting ? found : null;
    }

    private @Nullable String problemOf(InetSocketAddress server) throws IOException {
        try (Socket dialled = open(server)) {
            dialled.setSoTimeout(DIAL_MILLIS);
            return StatusAnswer.problemOf(dialled);
        } catch (IOException e) {
            if (StatusAnswer.isClosedAtOnce(e)) {
                return StatusAnswer.CLOSES_AT_ONCE;
            }
            throw e;
        }
    }

    private Socket open(InetSocketAddress server) throws IOException {
        Socket dialled = new Socket();
        synchronized (this) {
            socket = dialled;
        }
        try {
            dialled.setSoTimeout(HANDSHAKE_MILLIS);
            dialled.connect(new InetSocketAddress(server.getHostString(), server.getPort()), DIAL_MILLIS);
            return dialled;
        } catch (IOException | RuntimeException e) {
            dialled.close();
            throw e;
        }
    }

    /**
     * Returns why a connection with TLS ended without an answer. A server without TLS answers a question in plain text.
     */
    private String whyClosed(InetSocketAddress server) {
        try (Socket dialled = open(server)) {
            dialled.setSoTimeout(DIAL_MILLIS);
            return StatusAnswer.of(dialled).isEmpty() ? StatusAnswer.CLOSES_AT_ONCE : NO_TLS;
        } catch (IOException e) {
            LOG.debug("{} says nothing", server, e);
            return StatusAnswer.isClosedAtOnce(e) ? StatusAnswer.CLOSES_AT_ONCE : NO_TLS;
        }
    }

    /** Returns the problem of this server; null if there is none, or if no process accepts connections there. */
    private @Nullable String probe(InetSocketAddress server, @Nullable ZKClientConfig config)
            throws X509Exception, GeneralSecurityException {
        SSLContext context;
        boolean checkHost = false;
        if (config == null) {
            context = SSLContext.getDefault();
        } else {
            try (ClientX509Util util = new ClientX509Util()) {
                context = util.createSSLContext(config);
                checkHost = config.getBoolean(util.getSslHostnameVerificationEnabledProperty(), true);
            }
        }
        try (Socket dialled = open(server)) {
            SSLSocket secured = (SSLSocket)
                    context.getSocketFactory().createSocket(dialled, server.getHostString(), server.getPort(), true);
            if (checkHost) {
                SSLParameters parameters = secured.getSSLParameters();
                parameters.setEndpointIdentificationAlgorithm("HTTPS");
                secured.setSSLParameters(parameters);
            }
            try {
                secured.startHandshake();
                return config == null ? SPEAKS_TLS : afterHandshake(secured);
            } catch (SSLException e) {
                if (config == null) {
                    return isFromTls(e) ? SPEAKS_TLS : null;
                }
                String explained = explain(e);
                return explained.equals(NO_TLS) ? whyClosed(server) : explained;
            }
        } catch (IOException e) {
            LOG.debug("{} says nothing", server, e);
            return config != null && StatusAnswer.isClosedAtOnce(e) ? whyClosed(server) : null;
        } finally {
            synchronized (this) {
                socket = null;
            }
        }
    }

    /**
     * Returns a problem that appears only after the handshake. With TLS 1.3, a server refuses the client's certificate
     * only then.
     */
    private static @Nullable String afterHandshake(SSLSocket secured) throws IOException {
        secured.setSoTimeout(ALERT_MILLIS);
        try {
            int ignored = secured.getInputStream().read();
            LOG.trace("a server speaks first: {}", ignored);
            return null;
        } catch (SocketTimeoutException e) {
            LOG.trace("the server waits for the client, as it should", e);
            return null;
        } catch (SSLException e) {
            return explain(e);
        }
    }

    private static boolean isFromTls(SSLException failure) {
        return rootOf(failure) instanceof CertPathBuilderException || isAlert(failure);
    }

    private static boolean isAlert(SSLException failure) {
        return String.valueOf(failure.getMessage()).contains("fatal alert");
    }

    static String explain(SSLException failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof CertPathBuilderException) {
                return "shows a certificate of no authority in the trust store: add that authority's certificate (keytool -importcert -alias ca -file ca.crt -keystore FILE)";
            }
            if (cause instanceof CertificateExpiredException) {
                return "shows a certificate that has expired (" + cause.getMessage() + "): renew it there";
            }
            if (cause instanceof CertificateNotYetValidException) {
                return "shows a certificate that is not valid yet (" + cause.getMessage() + "): do the clocks agree?";
            }
            if (cause.getCause() == null && cause instanceof CertificateException) {
                return "shows a certificate that is not accepted (" + cause.getMessage()
                        + "): it must name the host in the connect string";
            }
        }
        String text = String.valueOf(failure.getMessage());
        if (isAlert(failure)) {
            return "does not accept this client's certificate, or misses it (" + text
                    + "): set ZooKeeperTls.key with one of an authority in the server's trust store";
        }
        if (text.contains("Unsupported or unrecognized SSL message")
                || failure instanceof SSLHandshakeException && failure.getCause() instanceof EOFException) {
            return NO_TLS;
        }
        return "does not agree on TLS: " + text;
    }

    public static Throwable rootOf(Throwable failure) {
        Throwable root = failure;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        return root;
    }
}
