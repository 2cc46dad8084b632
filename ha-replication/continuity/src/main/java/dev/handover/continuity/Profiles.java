package dev.handover.continuity;

import dev.handover.Expiring;
import dev.handover.Registration;
import dev.handover.continuity.internal.profile.Contributions;
import dev.handover.continuity.internal.profile.ProfileSource;
import dev.handover.continuity.internal.risk.ClusterFacts;
import dev.handover.continuity.internal.risk.RiskRules;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The profiles that the nodes of a cluster publish about themselves, and the way to add to that of this node.
 *
 * <pre>{@code
 * Continuity.of(node).profiles().expiring(() -> List.of(new Expiry("licence", end, "order another one")));
 * }</pre>
 *
 * <p>A node calls the suppliers every ten seconds, one at a time, on a thread that serves no command. They should
 * return at once. If one throws, the exception is logged and its last result stays in use. The profile is written to
 * the configuration store when it differs from the stored one, so results should not change more often than they must.
 * A profile has at most 128 KiB; the largest parts are left out of a larger one, with a warning. Any thread may call
 * the methods.
 *
 * <p>A profile is the record {@code profile-NODE}, and contains no passwords or keys. An unchanged one is written once
 * an hour. A risk of one node can take half a minute to appear on another. The risks of a node that does not run are
 * not shown.
 */
public final class Profiles {

    private record Found(ClusterFacts facts, List<Proof> proofs, List<Risk> risks) {}

    private final ProfileSource source;
    private volatile @Nullable Found found;

    Profiles(ProfileSource source) {
        this.source = source;
    }

    /**
     * Returns the facts behind the profiles. Not for applications.
     *
     * @hidden
     */
    public ProfileSource internals() {
        return source;
    }

    /** Returns the profiles as a tool has read them. */
    static Profiles of(ClusterFacts facts) {
        return new Profiles(new ProfileSource() {
            @Override
            public ClusterFacts facts() {
                return facts;
            }

            @Override
            public Optional<ClusterFacts> knownFacts() {
                return Optional.of(facts);
            }

            @Override
            public Contributions contributions() {
                throw new UnsupportedOperationException("these are the profiles as they were read; add to a node");
            }

            @Override
            public void changed() {}
        });
    }

    /**
     * Returns the profiles of all nodes, sorted by node. Those of nodes that do not run are kept for 30 days. Nodes of
     * releases without profiles have none. A node reads them now, and waits up to 5 s; if the store does not answer,
     * it returns those that it read last.
     *
     * @throws IllegalStateException if nothing is recorded
     */
    public List<Profile> all() {
        return List.copyOf(source.facts().profiles().values());
    }

    /**
     * Returns the same as {@link #all} without waiting: this node's own profile, and those of the others as they were
     * last read. A call begins to read them again if that was more than ten seconds ago. Empty before the first read,
     * and if nothing is recorded.
     */
    public List<Profile> known() {
        return source.knownFacts()
                .map(facts -> List.copyOf(facts.profiles().values()))
                .orElse(List.of());
    }

    /**
     * Publishes a text in this node's profile, where all nodes and tools find it with {@link Profile#part}. It replaces
     * an earlier part with this name. Never publish a secret.
     *
     * @param name 1 to 64 small letters, digits, {@code -} and {@code .}
     * @param text returns the present text; an empty one is not published
     * @return removes the part
     * @throws IllegalArgumentException if the name is not valid
     */
    public Registration part(String name, Supplier<String> text) {
        return changing(source.contributions().part(name, text));
    }

    /**
     * Adds risks that only this node can see. Each subject should name the node, because the risks of all nodes are
     * shown in one list. The 50 worst ones of a node are published.
     *
     * @param risks returns the present risks
     * @return removes them
     */
    public Registration risks(Supplier<List<Risk>> risks) {
        return changing(source.contributions().risks(risks));
    }

    /**
     * Adds certificates or credentials, which become a risk 30 days before they end. An {@code OpsServer} or a
     * {@code RenewableTls} with certificates of its own can be passed, too.
     *
     * @return removes them
     */
    public Registration expiring(Expiring credentials) {
        return changing(source.contributions().expiring(credentials));
    }

    /** Lets the node call the suppliers within a second, because a result has changed. Does not block. */
    public void changed() {
        source.changed();
    }

    private Registration changing(Registration added) {
        changed();
        return () -> {
            added.close();
            changed();
        };
    }

    List<Risk> presentRisks(List<Proof> proofs) {
        return RiskRules.of(source.facts(), proofs);
    }

    /** Returns the risks without waiting. Pages and gauges ask often, so the last result is used again. */
    @SuppressWarnings("ReferenceEquality")
    Optional<List<Risk>> knownRisks(List<Proof> proofs) {
        return source.knownFacts().map(facts -> {
            Found last = found;
            if (last == null || last.facts() != facts || !last.proofs().equals(proofs)) {
                last = new Found(facts, proofs, RiskRules.of(facts, proofs));
                found = last;
            }
            return last.risks();
        });
    }
}
