package dev.handover.replication.register.internal;

import dev.handover.NodeId;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** A message between a proposer and a voter, or between two voters. */
public sealed interface RegisterMessage {
    /** From a proposer to a voter. It is answered only in the list of voters that it names. */
    sealed interface Request extends RegisterMessage {
        /** Returns the number of the request, which the answer repeats. */
        long id();

        /** Returns the store of the list. */
        UUID store();

        /** Returns the number of the list. */
        long list();
    }

    /** From a voter to a proposer. */
    sealed interface Answer extends RegisterMessage {
        /** Returns the number of the request. */
        long id();
    }

    /**
     * Asks for a register and, with a ballot, for the promise to accept nothing of a lower one (V1).
     *
     * @param ballot {@link Ballot#NONE} only reads (V7)
     */
    record Ask(long id, UUID store, long list, String name, Ballot ballot) implements Request {}

    /**
     * Asks the voter to accept a value (V1).
     *
     * @param register the value, in the ballot of the attempt
     */
    record Write(long id, UUID store, long list, String name, Register register) implements Request {}

    /**
     * Asks for the names of registers.
     *
     * @param prefix with which the names begin
     */
    record Names(long id, UUID store, long list, String prefix) implements Request {}

    /** The names of the registers that have a value here, sorted. */
    record NamesAre(long id, List<String> names) implements Answer {}

    /** The voter has this value, and has given the promise if there was a ballot. */
    record Has(long id, Register register) implements Answer {}

    /** The voter has accepted the value and has it on its disk. */
    record Done(long id) implements Answer {}

    /**
     * The voter has promised a higher ballot.
     *
     * @param counter of the higher ballot; the next attempt needs a higher one
     */
    record No(long id, long counter) implements Answer {}

    /**
     * What a voter says of itself on each new connection, and whenever it changes.
     *
     * @param voter id of its file
     * @param boot the number of this start; starts after which it did not vote are not counted
     * @param process id of its process
     * @param setting the voters of its configuration, as a text that is equal where the settings are
     * @param fresh whether its node has no data of groups, so that there may be no registers about them elsewhere
     * @param list the newest list of voters that it knows; null if it has none
     * @param votes whether it votes in that list already
     * @param counter everything up to this counter may be promised (V3)
     * @param digest of the names and ballots of its registers (V12)
     */
    record Here(
            UUID voter,
            long boot,
            UUID process,
            String setting,
            boolean fresh,
            @Nullable VoterList list,
            boolean votes,
            long counter,
            long digest)
            implements RegisterMessage {}

    /**
     * Answer to a {@link Here} of a voter that does not vote yet (V13).
     *
     * @param boot of the {@link Here}
     * @param known whether another process has started the voter as often as this before, so that its file is an old
     *     copy
     */
    record Seen(UUID voter, long boot, boolean known) implements RegisterMessage {}

    /**
     * Asks for a part of all registers, to begin in a list (V10).
     *
     * @param list number of the list in which the sender wants to vote
     * @param after the last name that it has; empty for the first part
     */
    record Fetch(UUID store, long list, String after) implements RegisterMessage {}

    /** A register and its name. */
    record Named(String name, Register register) {}

    /**
     * A part of all registers, sorted by name.
     *
     * @param list of the {@link Fetch}
     * @param votes whether the sender votes in that list; otherwise it has closed the one before
     * @param after of the {@link Fetch}
     * @param last whether there are no more
     */
    record Part(UUID store, long list, boolean votes, String after, List<Named> registers, boolean last)
            implements RegisterMessage {}

    /** From a voter to every node: these registers have new values. */
    record Changed(List<String> names) implements RegisterMessage {}

    /**
     * The announcement of a node, which voters pass on.
     *
     * @param number grows with each announcement of the node, also after a restart
     * @param member see {@link MemberCodec}; empty if the node has left
     */
    record Announced(NodeId node, long number, byte[] member) implements RegisterMessage {}

    /** From a voter to every node: all announcements of nodes that are connected with it, or were lately. */
    record Members(List<Announced> members) implements RegisterMessage {}

    /** Asks a voter for its time. */
    record AskTime(long id) implements RegisterMessage {}

    /**
     * The answer to {@link AskTime}.
     *
     * @param millis since 1970, by the clock of the voter
     */
    record TimeIs(long id, long millis) implements RegisterMessage {}

    /** Registers that the receiver may lack: late {@link Write}s without an answer (V12). */
    record Late(UUID store, long list, List<Named> registers) implements RegisterMessage {}
}
