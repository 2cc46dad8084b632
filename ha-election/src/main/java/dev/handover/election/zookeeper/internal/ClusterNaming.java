package dev.handover.election.zookeeper.internal;

import org.jspecify.annotations.Nullable;

/** Where the name of a store's cluster comes from. It decides which other applications may share the cluster. */
public final class ClusterNaming {
    /** Whether the cluster has the application's name, which the user has not chosen for it. */
    public boolean isNamedByApplication;

    /** The namespace of the Curator client whose settings were copied; null without such a client. */
    public @Nullable String namespace;
}
