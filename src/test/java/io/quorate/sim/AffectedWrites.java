package io.quorate.sim;

import io.quorate.sim.server.SimServer;
import io.quorate.sim.server.Write;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The single writes that a fault has put beyond Quorate's reach. The checks of rows apply to all other writes. */
@NullMarked
final class AffectedWrites {

    private final Simulation sim;
    private final Set<Long> deletedWrites = new HashSet<>();

    AffectedWrites(Simulation sim) {
        this.sim = sim;
    }

    /** Deletes the server's rows, but keeps their GTIDs. */
    void deleteRows(SimServer server) {
        deletedWrites.addAll(server.rows().values());
        server.deleteRowsUnlogged();
    }

    /** Whether the write was deleted from this server, or from the server of which this one is a copy. */
    boolean wasDeletedOn(SimServer server, Write write) {
        return server.hasDeletedRows() && deletedWrites.contains(write.id());
    }

    /** Whether a restart has taken the write from the server's tables or relay log. */
    boolean wasLostBy(SimServer server, Write write) {
        return sim.faults().outages(server).stream().anyMatch(period -> period.lostWrites.contains(write));
    }

    /** Whether the server has lost the write and then restarted writable, so that Quorate had no say in its role. */
    boolean wasLostBeforeWritableRestart(SimServer server, Write write) {
        return sim.faults().outages(server).stream()
                .dropWhile(period -> !period.lostWrites.contains(write))
                .anyMatch(period -> period.restartsWritable);
    }

    /** Whether a writable restart has given one GTID to this write and to another. No probe tells the two apart. */
    boolean sharesGtid(Write write) {
        SimServer server = write.server();
        Stream<Write> rivals = wasLostBeforeWritableRestart(server, write)
                ? sim.network().writes().stream()
                : sim.faults().outages(server).stream()
                        .flatMap(period -> period.lostWrites.stream())
                        .filter(lost -> wasLostBeforeWritableRestart(server, lost));
        return rivals.anyMatch(other ->
                other != write && other.server() == server && other.gtid().equals(write.gtid()));
    }

    /** Whether this primary may lack the write through no decision of Quorate's. */
    boolean mayBeMissingOn(SimServer primary, Write write) {
        return primary.isNewAtAddress()
                || wasDeletedOn(primary, write)
                || wasLostBeforeWritableRestart(primary, write)
                || sharesGtid(write);
    }
}
