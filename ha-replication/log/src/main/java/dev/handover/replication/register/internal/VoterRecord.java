package dev.handover.replication.register.internal;

import java.util.UUID;

/**
 * A change of what a voter has on its disk. No answer leaves the voter before the records that it rests on are synced.
 */
public sealed interface VoterRecord {
    /** The voter has accepted a value. */
    record Saved(String name, Register register) implements VoterRecord {}

    /** The voter votes in this list. */
    record Joined(VoterList list) implements VoterRecord {}

    /** The voter has ended the list in which it voted, because this one has been chosen (V10). */
    record Closed(VoterList next) implements VoterRecord {}

    /** The voter has voted after this many starts (V13). */
    record Started(long boot) implements VoterRecord {}

    /** Another voter has voted after this many starts, the last time with this process (V13). */
    record Seen(UUID voter, long boot, UUID process) implements VoterRecord {}

    /** After a restart, everything up to this counter counts as promised (V3). */
    record Limit(long counter) implements VoterRecord {}
}
