package io.quorate.control.act.operations.run;

import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.base.concurrent.Tasks;
import io.quorate.control.act.operations.executor.ServerConnections;
import io.quorate.control.act.operations.plan.ChannelStep;
import io.quorate.control.act.operations.plan.CloneStep;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.RewindStep;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.ServerGrant;
import io.quorate.model.Topology;
import io.quorate.model.gtid.GtidSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Refuses a plan that would leave a server with incomplete data. These checks need information that probes do not
 * collect, so they query the servers and block. They change nothing, so they also run in a dry run.
 */
final class DataChecks {

    private static final int MAX_TABLES_NAMED = 20;

    private final Topology topology;
    private final ServerConnections connections;
    private final Tasks tasks;

    DataChecks(Topology topology, ServerConnections connections, Tasks tasks) {
        this.topology = topology;
        this.connections = connections;
        this.tasks = tasks;
    }

    Optional<Refusal> refusal(Plan plan) {
        Map<InstanceKey, InstanceKey> donors = new HashMap<>();
        for (Step step : plan.steps()) {
            Optional<Refusal> refusal = Optional.empty();
            if (step instanceof CloneStep.ReplaceData copy) {
                donors.put(step.key(), copy.donor());
                refusal = step instanceof CloneStep.CloneInstance ? checkEngines(copy.donor()) : Optional.empty();
            } else if (step instanceof RewindStep.RestoreGtids) {
                // The server has no GTIDs to compare. It passed these checks before the rewind began.
                return Optional.empty();
            } else if (step instanceof Step.ChangeSource change
                    && change.position().isEmpty()) {
                refusal = checkSameServerId(
                        change, donors.getOrDefault(step.key(), step.key()), fetchesOwnTransactions(plan, step.key()));
            }
            if (refusal.isPresent()) {
                return refusal;
            }
        }
        return Optional.empty();
    }

    static boolean fetchesOwnTransactions(Plan plan, InstanceKey server) {
        return plan.steps().stream()
                .anyMatch(step -> step instanceof ChannelStep.StartUntilGtids
                        && step.key().equals(server));
    }

    /** Whether the server's current binary log file provably has no transaction. */
    private boolean isBinaryLogUnused(InstanceKey key) throws ServerException {
        Instance server = instance(key).orElseThrow();
        return connections
                .to(key)
                .binaryLogs()
                .previousGtids(server.binaryLog().coordinates().file())
                .flatMap(previous -> server.executedGtids().filter(previous::contains))
                .isPresent();
    }

    /**
     * Refuses if the replica would skip transactions that carry its own {@code server_id}.
     *
     * @param dataOrigin the server whose data the replica will have when it connects: the clone donor if the plan
     *     clones, otherwise the replica itself
     */
    private Optional<Refusal> checkSameServerId(
            Step.ChangeSource change, InstanceKey dataOrigin, boolean fetchesOwnTransactions) {
        Optional<Instance> replica = instance(change.key());
        Optional<Instance> source = instance(change.source());
        Optional<GtidSet> replicaExecuted = instance(dataOrigin).flatMap(Instance::executedGtids);
        if (replica.isEmpty() || source.isEmpty() || replicaExecuted.isEmpty()) {
            return Optional.empty();
        }
        try {
            if (fetchesOwnTransactions && isBinaryLogUnused(change.key())) {
                return Optional.empty();
            }
            return new SameServerIdCheck(topology, key -> connections.to(key).binaryLogs(), tasks)
                    .refusal(replica.get(), replicaExecuted.get(), source.get());
        } catch (ServerException e) {
            return Optional.of(new Refusal(
                    RefusalCode.UNREACHABLE,
                    "the binary logs of " + change.source() + " cannot be searched for transactions that "
                            + change.key() + " would skip: " + e.getMessage(),
                    "check that server and the REPLICATION SLAVE privilege of the topology account, then retry"));
        }
    }

    private Optional<Refusal> checkEngines(InstanceKey donor) {
        Optional<List<String>> tables;
        try {
            tables = connections.to(donor).cloning().tablesNotCloned();
        } catch (ServerException e) {
            return Optional.of(new Refusal(
                    RefusalCode.UNREACHABLE,
                    "the storage engines on " + donor + " cannot be read: " + e.getMessage(),
                    "check that server, then retry"));
        }
        if (tables.isEmpty()) {
            return Optional.of(new Refusal(
                    RefusalCode.WRONG_STATE,
                    "a clone copies only InnoDB tables, and the topology account cannot list all tables on " + donor,
                    ServerGrant.LIST_TABLES.advice() + " to the topology account, which gives no access to rows"));
        }
        return tables.filter(tableNames -> !tableNames.isEmpty())
                .map(tableNames -> new Refusal(
                        RefusalCode.CANNOT_REPLICATE,
                        "a clone copies only InnoDB tables, and would leave these tables of " + donor + " empty: "
                                + abbreviatedList(tableNames),
                        "convert them to InnoDB, or restore the server from a backup"));
    }

    private static String abbreviatedList(List<String> tables) {
        int omittedCount = tables.size() - MAX_TABLES_NAMED;
        return omittedCount <= 0
                ? String.join(", ", tables)
                : String.join(", ", tables.subList(0, MAX_TABLES_NAMED)) + " and " + omittedCount + " more";
    }

    private Optional<Instance> instance(InstanceKey key) {
        return topology.instance(key);
    }
}
