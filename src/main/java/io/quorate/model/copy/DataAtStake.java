package io.quorate.model.copy;

import io.quorate.model.Instance;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.UnreplicatedTransactions;

/**
 * What a rewind or a copy takes from a server. Unlike an {@link ErasePermit}, it stays the same while the server replicates.
 *
 * @param identity the server's ID and UUID
 * @param ownGtids the transactions that the server has written itself
 * @param errantGtids the transactions that its future source lacks
 * @param hasDiverged whether that source may have other transactions under some of the server's GTIDs
 */
public record DataAtStake(String identity, GtidSet ownGtids, GtidSet errantGtids, boolean hasDiverged) {

    public static DataAtStake of(Instance server, GtidSet executed, GtidSet errantGtids, boolean hasDiverged) {
        return new DataAtStake(
                server.serverId() + "/" + server.serverUuid(),
                UnreplicatedTransactions.writtenBy(executed, server.serverUuid(), server.serverId()),
                errantGtids,
                hasDiverged);
    }

    /** Whether someone who has given this data up has given the other up too. */
    public boolean includes(DataAtStake other) {
        return identity.equals(other.identity)
                && includes(ownGtids, other.ownGtids)
                && includes(errantGtids, other.errantGtids)
                && (hasDiverged || !other.hasDiverged);
    }

    private static boolean includes(GtidSet whole, GtidSet part) {
        return part.isEmpty()
                || (!whole.isEmpty() && UnreplicatedTransactions.of(part, whole).isEmpty());
    }
}
