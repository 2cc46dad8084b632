package dev.handover.election.zookeeper.internal;

import dev.handover.logging.internal.Loggers;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.zookeeper.server.quorum.QuorumPeer.ServerState;
import org.slf4j.Logger;

/**
 * Asks the members of an ensemble for their current votes, with ZooKeeper's election protocol. A member answers at once
 * if the question does not come from a voter. Used by one thread. Each question takes at most one and a half seconds.
 */
final class Ballots implements AutoCloseable {
    private static final Logger LOG = Loggers.of(Ballots.class);
    private static final int CONNECT_MILLIS = 500;
    private static final int ANSWER_MILLIS = 1000;
    private static final int VOTE_BYTES = 40;
    private static final int LONGEST_ANSWER_BYTES = 512 * 1024; // ZooKeeper's own limit
    private static final long FIRST_ASKING_ID =
            1L << 32; // a server keeps only connections from greater ids than its own

    private final Collection<EnsembleMember> members;
    private final Map<Integer, Socket> connections = new HashMap<>();

    Ballots(Collection<EnsembleMember> members) {
        this.members = members;
    }

    /** Returns the votes of the members that answer, by their ids. */
    Map<Integer, EnsembleVote> ask() {
        Map<Integer, EnsembleVote> answers = new HashMap<>();
        for (EnsembleMember member : members) {
            try {
                answers.put(member.id(), ask(member));
            } catch (IOException e) {
                LOG.debug("{} does not tell its vote", member, e);
                disconnect(member.id());
            }
        }
        return answers;
    }

    @Override
    public void close() {
        members.forEach(member -> disconnect(member.id()));
    }

    private EnsembleVote ask(EnsembleMember member) throws IOException {
        Socket connection = connections.get(member.id());
        if (connection == null) {
            connection = connect(member);
        }
        ByteBuffer question = ByteBuffer.allocate(Integer.BYTES + VOTE_BYTES)
                .putInt(VOTE_BYTES)
                .putInt(ServerState.LOOKING.ordinal())
                .putLong(0) // vote for no member
                .putLong(-1) // no transaction known
                .putLong(0)
                .putLong(-1);
        connection.getOutputStream().write(question.array());
        DataInputStream answer = new DataInputStream(connection.getInputStream());
        int length = answer.readInt();
        if (length < VOTE_BYTES || length > LONGEST_ANSWER_BYTES) {
            throw new IOException("an answer of " + length + " bytes is no vote");
        }
        ByteBuffer vote = ByteBuffer.wrap(answer.readNBytes(length));
        int state = vote.remaining() < length ? -1 : vote.getInt();
        if (state < 0 || state >= ServerState.values().length) {
            throw new IOException("the answer is incomplete, or of an unknown state: " + state);
        }
        return new EnsembleVote(
                ServerState.values()[state], vote.getLong(), vote.getLong(), vote.getLong(), vote.getLong());
    }

    private Socket connect(EnsembleMember member) throws IOException {
        Socket connection = new Socket();
        connections.put(member.id(), connection);
        InetSocketAddress address = member.electionAddress();
        connection.setTcpNoDelay(true);
        connection.setSoTimeout(ANSWER_MILLIS);
        connection.connect(new InetSocketAddress(address.getHostString(), address.getPort()), CONNECT_MILLIS);
        // Use a new id each time, because the server first repeats its last answer to an id that it knows.
        new DataOutputStream(connection.getOutputStream())
                .writeLong(FIRST_ASKING_ID + ThreadLocalRandom.current().nextLong(FIRST_ASKING_ID));
        return connection;
    }

    private void disconnect(int member) {
        Socket connection = connections.remove(member);
        if (connection != null) {
            try {
                connection.close();
            } catch (IOException e) {
                LOG.debug("cannot close the connection to member {}", member, e);
            }
        }
    }
}
