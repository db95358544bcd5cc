package io.quorate.control.diagnose.analysis;

import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.gtid.GtidSet;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/** What only the earlier probes of a cluster show about a server: lost transactions, a changed identity, other writable primaries. */
public record HistoryFacts(Facts facts) {

    /** The cluster's other writable primaries and co-primaries. */
    public List<InstanceKey> otherWritablePrimaries() {
        return facts.memory().sourceHistory().writablePrimaries().otherThan(facts.key());
    }

    boolean isOneOfSeveralWritablePrimaries() {
        return facts.isReachable()
                && facts.memory().sourceHistory().writablePrimaries().isOneOfSeveralWritablePrimaries(facts.key());
    }

    /**
     * Whether the server at the primary's address was reinitialized, restored or replaced, and now lacks transactions
     * that its replicas received from that address earlier.
     */
    boolean hasChangedIdentity() {
        return facts.isReachable()
                && facts.memory()
                        .sourceHistory()
                        .identities()
                        .changedPrimaries()
                        .contains(facts.key());
    }

    /**
     * Whether this replica holds transactions that the primary lost, and the cluster has since used the same GTIDs for
     * other transactions. True only until the divergence is stored as a tag on the replica. From then on,
     * {@link Facts#replicationGap()} reports the divergence from that tag.
     */
    public boolean hasDiverged() {
        return facts.memory().sourceHistory().lostTransactionTracker().hasDiverged(facts.key());
    }

    /**
     * The GTIDs that this primary lost and then assigned again to new transactions. Present only while no replica has
     * received those new transactions.
     */
    public Optional<GtidSet> reusedGtids() {
        return facts.memory().sourceHistory().lostTransactionTracker().gtidsReusedBy(facts.key());
    }

    /** The transactions that this replica holds, and that its primary has lost. */
    public Optional<GtidSet> heldLostGtids() {
        return facts.memory().sourceHistory().lostTransactionTracker().lostGtidsOn(facts.key());
    }

    /** The transactions that this primary has lost, for each replica that holds some. */
    public SortedMap<InstanceKey, GtidSet> lostByHolder() {
        return facts.memory().sourceHistory().lostTransactionTracker().lostByHolder(facts.key());
    }

    /** Whether the server has just restarted, with every transaction that these replicas of it had received. */
    public boolean hasRestartedIntact(List<Member> replicas) {
        return facts.member()
                .instance()
                .filter(server ->
                        facts.memory().sourceHistory().lostTransactionTracker().isIntact(server, replicas))
                .isPresent();
    }
}
