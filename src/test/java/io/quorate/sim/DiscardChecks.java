package io.quorate.sim;

import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.UnreplicatedTransactions;
import io.quorate.sim.server.Erasure;
import io.quorate.sim.server.SimServer;
import io.quorate.sim.server.Statement;
import io.quorate.sim.server.Write;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Checks {@link Invariant#DISCARDED_GTID_UNUSED} whenever Quorate makes a server writable, without reading Quorate's records. */
final class DiscardChecks implements Erasure.Listener {

    private final Simulation sim;
    private final Set<Write> discarded = new LinkedHashSet<>();

    DiscardChecks(Simulation sim) {
        this.sim = sim;
        sim.network().watchErasures(this);
        sim.watchStatements(this::checkPromotion);
    }

    @Override
    public void beforeErasure(Erasure erasure) {
        SimServer server = erasure.server();
        note(server, sim.network().writes().stream().filter(server::hasRowOf).toList());
    }

    @Override
    public void beforeRewindsReset(SimServer server, List<Write> writes) {
        note(server, writes);
    }

    private void note(SimServer server, List<Write> writes) {
        List<SimServer> primaries = sim.servers().stream()
                .filter(other -> other != server && other.isWritable())
                .toList();
        writes.stream()
                .filter(write -> write.server() == server && !primaries.isEmpty())
                .filter(write -> write.gtid()
                        .filter(gtid -> server.executed().contains(gtid))
                        .filter(gtid -> primaries.stream()
                                .noneMatch(primary -> UnreplicatedTransactions.of(gtid, primary.executed())
                                        .isEmpty()))
                        .isPresent())
                .forEach(discarded::add);
    }

    private void checkPromotion(Statement statement) {
        SimServer server = statement.server();
        // A server that loses the end of its binary log frees GTIDs without any erasure.
        if (statement.kind() != Statement.Kind.MAKE_WRITABLE
                || discarded.isEmpty()
                || sim.faults().hasLostData(server)) {
            return;
        }
        for (Write write : discarded) {
            if (write.server() == server && isFree(write.gtid().orElseThrow(), server.executed())) {
                sim.fail(new InvariantViolation(
                        Invariant.DISCARDED_GTID_UNUSED,
                        server + " was made writable, and would issue the GTID of the discarded " + write + " again"));
            }
        }
    }

    /** The count of a MariaDB set is its last sequence number, because the model has one domain. */
    private static boolean isFree(GtidSet gtid, GtidSet executed) {
        return gtid.fold(mySql -> !executed.contains(mySql), mariaDb -> executed.count() < mariaDb.count());
    }
}
