package io.quorate.operations.run;

import io.quorate.model.GtidState;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.Topology;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.MariaDbGtidSet;
import io.quorate.mysql.BinaryLogFile;
import io.quorate.mysql.BinaryLogs;
import io.quorate.mysql.sql.ServerException;
import io.quorate.operations.executor.ServerConnections;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * Determines which transactions a MariaDB server has purged. MariaDB has no {@code gtid_purged}; the equivalent is the
 * {@code Gtid_list} event of the oldest binary log. Reading that event costs two round trips, so it is done before
 * replicas are moved, not in every probe. Blocks.
 */
public final class PurgedGtids {

    private PurgedGtids() {}

    /**
     * Returns a copy of the topology in which the given servers have their purged GTID sets filled in. Servers that are
     * unreachable or do not run MariaDB are unchanged.
     */
    public static Topology addTo(Topology topology, Collection<InstanceKey> sources, ServerConnections connections) {
        List<Observation> observations = topology.members().stream()
                .map(member -> sources.contains(member.key())
                        ? observationWithPurgedGtids(member, connections)
                        : member.observation())
                .toList();
        return Topology.of(topology.name(), observations, TopologyProbe.annotations(topology));
    }

    private static Observation observationWithPurgedGtids(Member member, ServerConnections connections) {
        return member.instance()
                .filter(server -> member.isLastCheckValid()
                        && server.version().isMariaDb()
                        && server.binaryLog().canBeIntermediateSource())
                .flatMap(server -> readPurgedGtids(connections.to(member.key()).binaryLogs())
                        .map(purged -> member.observation().withInstance(withPurged(server, purged))))
                .orElse(member.observation());
    }

    private static Optional<GtidSet> readPurgedGtids(BinaryLogs logs) {
        try {
            List<BinaryLogFile> files = logs.list();
            return files.isEmpty()
                    ? Optional.empty()
                    : logs.previousGtids(files.get(0).name())
                            .map(previousGtids ->
                                    previousGtids.<GtidSet>fold(oracleSet -> oracleSet, MariaDbGtidSet::position));
        } catch (ServerException e) {
            // The move proceeds without this check. If the new source then rejects a running replica, the rollback
            // returns the replica to its former source.
            return Optional.empty();
        }
    }

    private static Instance withPurged(Instance server, GtidSet purged) {
        GtidState gtid = server.gtid();
        return server.withGtid(new GtidState(
                gtid.mode(),
                gtid.executed(),
                Optional.of(purged),
                gtid.errant(),
                gtid.binlogStart(),
                gtid.binlogState()));
    }
}
