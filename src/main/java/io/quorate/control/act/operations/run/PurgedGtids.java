package io.quorate.control.act.operations.run;

import io.quorate.adapters.mysql.BinaryLogFile;
import io.quorate.adapters.mysql.BinaryLogs;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.control.act.operations.executor.ServerConnections;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.model.GtidState;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.Topology;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.MariaDbGtidSet;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Determines which transactions a MariaDB server has purged. MariaDB has no {@code gtid_purged}; the equivalent is the
 * {@code Gtid_list} event of the oldest binary log. Reading that event costs two round trips, so it is done before
 * replicas are moved, not in every probe. Blocks.
 *
 * @param topology has the purged GTID sets that could be read
 * @param failures the servers whose binary logs could not be read
 */
public record PurgedGtids(Topology topology, Map<InstanceKey, ServerException> failures) {

    /** Leaves out the servers that are unreachable or do not run MariaDB. */
    public static PurgedGtids read(Topology topology, Collection<InstanceKey> sources, ServerConnections connections) {
        List<Observation> observations = new ArrayList<>();
        Map<InstanceKey, ServerException> failures = new TreeMap<>();
        for (Member member : topology.members()) {
            try {
                observations.add(
                        sources.contains(member.key())
                                ? observationWithPurgedGtids(member, connections)
                                : member.observation());
            } catch (ServerException e) {
                observations.add(member.observation());
                failures.put(member.key(), e);
            }
        }
        return new PurgedGtids(
                Topology.of(topology.name(), observations, TopologyProbe.annotations(topology)), failures);
    }

    /** Returns the topology, or throws the first failure. */
    public Topology requireAll() throws ServerException {
        if (!failures.isEmpty()) {
            throw failures.values().iterator().next();
        }
        return topology;
    }

    /** Refuses a plan that positions a replica by GTID on a source that could not be read. */
    PlanningResult check(PlanningResult.Ready ready) {
        for (Step step : ready.plan().steps()) {
            if (step instanceof Step.ChangeSource change
                    && change.position().isEmpty()
                    && failures.containsKey(change.source())) {
                return new PlanningResult.Refusal(
                        RefusalCode.UNREACHABLE,
                        "cannot tell whether " + change.source() + " has purged transactions that " + change.key()
                                + " needs: " + failures.get(change.source()).getMessage(),
                        "check that server and the privileges of the topology account, then retry");
            }
        }
        return ready;
    }

    private static Observation observationWithPurgedGtids(Member member, ServerConnections connections)
            throws ServerException {
        Instance server = member.instance().orElse(null);
        if (server == null
                || !member.isLastCheckValid()
                || !server.version().isMariaDb()
                || !server.binaryLog().canBeIntermediateSource()) {
            return member.observation();
        }
        return readPurgedGtids(connections.to(member.key()).binaryLogs())
                .map(purged -> member.observation().withInstance(withPurged(server, purged)))
                .orElse(member.observation());
    }

    private static Optional<GtidSet> readPurgedGtids(BinaryLogs logs) throws ServerException {
        List<BinaryLogFile> files = logs.list();
        return files.isEmpty()
                ? Optional.empty()
                : logs.previousGtids(files.get(0).name())
                        .map(previousGtids ->
                                previousGtids.<GtidSet>fold(oracleSet -> oracleSet, MariaDbGtidSet::position));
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
