package dev.handover.election.zookeeper.internal;

import dev.handover.logging.internal.Loggers;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Asks a server for its status without TLS, and says in an operator's terms why it opens no session. The question is
 * the four-letter word {@code srvr}. A server that does not tell its status says so in its answer.
 */
public final class StatusAnswer {
    /** The problem of a server that closes a connection before it reads anything. */
    static final String CLOSES_AT_ONCE = "accepts connections and closes them at once: there are too many connections"
            + " from this host's address, or a proxy there has no running server behind it. The server's log says"
            + " 'Too many connections' in the first case: raise its maxClientCnxns (60 by default), or let the instances"
            + " of one host share a client";

    private static final Logger LOG = Loggers.of(StatusAnswer.class);
    private static final byte[] QUESTION = "srvr".getBytes(StandardCharsets.US_ASCII);
    private static final int BYTES = 512;
    private static final int SHOWN = 40;

    private StatusAnswer() {}

    /**
     * Returns the first part of the answer; empty if the connection was closed without one.
     *
     * @throws SocketTimeoutException if nothing has come within the socket's time-out
     */
    static String of(Socket connected) throws IOException {
        byte[] answer = new byte[BYTES];
        int length = 0;
        try {
            connected.getOutputStream().write(QUESTION);
            InputStream in = connected.getInputStream();
            for (int more = in.read(answer); more > 0; more = in.read(answer, length, BYTES - length)) {
                length += more;
            }
        } catch (SocketTimeoutException e) {
            if (length == 0) {
                throw e;
            }
            LOG.trace("the server keeps the connection open after its answer", e);
        } catch (SocketException e) {
            LOG.trace("the server has closed the connection before it read the question", e);
        }
        return new String(answer, 0, length, StandardCharsets.ISO_8859_1);
    }

    /**
     * Returns whether a connection could not be made because the server has accepted it and closed it already. This
     * happens when this thread looks for the connection too late, on a busy machine for example.
     */
    public static boolean isClosedAtOnce(IOException failure) {
        String message = String.valueOf(failure.getMessage());
        return failure instanceof SocketException
                && (message.contains("Broken pipe") || message.contains("Connection reset"));
    }

    /** Returns whether a ZooKeeper server has given this answer. */
    static boolean isOfZooKeeper(String answer) {
        return answer.startsWith("Zookeeper version")
                || answer.contains("is not in the whitelist")
                || answer.contains(Servers.REFUSAL);
    }

    /** Returns what keeps that server from opening sessions; null if nothing does. */
    public static @Nullable String problemOf(Socket connected) throws IOException {
        String answer;
        try {
            answer = of(connected);
        } catch (SocketTimeoutException e) {
            return "accepts connections and does not answer: it is stuck, or this is not its clientPort (2181)."
                    + " The ports 2888 and 3888 are for servers among themselves";
        }
        if (answer.isEmpty()) {
            return CLOSES_AT_ONCE;
        } else if (answer.contains(Servers.REFUSAL)) {
            return Servers.NOT_SERVING;
        } else if (answer.contains("Mode: read-only")) {
            return "only reads: it has lost the other servers. Start them, or mend the network between them";
        } else if (isOfZooKeeper(answer)) {
            return null;
        }
        String shown = answer.lines().findFirst().orElse("").replaceAll("[^\\x20-\\x7e]", "?");
        return "is no ZooKeeper server: it answers '" + shown.substring(0, Math.min(SHOWN, shown.length()))
                + "'. Name the server's clientPort (2181)";
    }
}
