package dev.handover.compatibility;

import java.util.List;
import java.util.Map;

/**
 * A running node of one of two sites with voters, of any release from preview 3 on. It has shared state, and a group
 * with an outbox. Like {@link Instance}, it passes only types of the JDK.
 */
public interface SiteInstance extends AutoCloseable {

    /** Waits until both groups are in sync. */
    void awaitReady() throws Exception;

    /** Returns the states of both groups on this site, such as {@code LEADS}. */
    List<String> siteStates();

    /** Writes a number to a map, a map with a time to live and the outbox, and counts it. */
    void write(int number) throws Exception;

    /** Takes and releases a lock, and returns its token. */
    long nextToken();

    /** Returns whether a rate limit gives a permit. */
    boolean takePermit();

    void snapshot() throws Exception;

    Map<String, String> map(String name);

    long count();

    /** Returns the numbers in the group with the outbox, after a linearizable read. */
    List<Integer> applied() throws Exception;

    /** Begins to deliver the outbox into a map from the ids of messages to their numbers. */
    void deliverTo(Map<Long, Integer> delivered);

    long undelivered();

    @Override
    void close();
}
