package io.quorate.control.act.operations.plan.gtid;

import io.quorate.control.act.operations.plan.Cause;
import io.quorate.control.act.operations.plan.Checked;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Topology;
import io.quorate.model.gtid.ErrantGtids;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.GtidSource;
import io.quorate.model.gtid.Lineage;
import io.quorate.model.gtid.OracleGtidSet;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * A server and its errant transactions, according to fresh probes of the server and its source. The set is never empty.
 */
public record ErrantTransactions(Instance instance, OracleGtidSet errant) {

    /** The server and its source. */
    static List<InstanceKey> serversToProbe(Topology knownTopology, InstanceKey key) {
        List<InstanceKey> keys = new ArrayList<>(List.of(key));
        knownTopology.sourceOf(key).map(Member::key).ifPresent(keys::add);
        return keys;
    }

    /** Refuses if the server has no errant transactions, or if they cannot be determined. */
    static Checked<ErrantTransactions> of(PlanContext planContext, InstanceKey key) {
        return planContext
                .requireReachable(key)
                .then(ErrantTransactions::requireMySqlGtids)
                .then(instance -> of(planContext, instance));
    }

    private static Checked<Instance> requireMySqlGtids(Instance instance) {
        if (instance.gtid().supportsOracleGtid()) {
            return Checked.of(instance);
        }
        return Checked.refused(Refusal.of(
                        RefusalCode.NO_GTID,
                        instance.key()
                                + (instance.version().isMariaDb()
                                        ? " is a MariaDB server; errant transactions are located and repaired only on MySQL"
                                        : " does not use GTIDs (gtid_mode is '"
                                                + instance.gtid().mode() + "')"))
                .because(List.of(Cause.NO_ERRANT_GTIDS.of(instance.key()), Cause.NO_MYSQL_GTID.of(instance.key()))));
    }

    private static Checked<ErrantTransactions> of(PlanContext planContext, Instance instance) {
        Optional<InstanceKey> sourceKey = instance.upstream();
        if (sourceKey.isEmpty()) {
            return Checked.refused(Refusal.of(
                            RefusalCode.NOT_A_REPLICA,
                            instance.key() + " has no source to compare with for errant transactions")
                    .because(Cause.NO_ERRANT_GTIDS.of(instance.key())));
        }
        return planContext
                .requireReachable(sourceKey.get())
                .then(source -> of(planContext.topology(), instance, source));
    }

    private static Checked<ErrantTransactions> of(Topology topology, Instance instance, Instance source) {
        Optional<GtidSet> replicaExecuted = instance.executedGtids();
        Optional<GtidSet> sourceExecuted = source.executedGtids();
        Optional<OracleGtidSet> errant = replicaExecuted.isEmpty() || sourceExecuted.isEmpty()
                ? Optional.empty()
                : ErrantGtids.confirmed(
                                replicaExecuted.get(),
                                sourceExecuted.get(),
                                ancestorUuids(topology, instance),
                                memberUuids(topology),
                                instance.gtid().errant())
                        .flatMap(set -> set.fold(Optional::of, mariaDb -> Optional.empty()));
        if (errant.isEmpty()) {
            return Checked.refused(
                    RefusalCode.NO_GTID,
                    "Cannot check " + instance.key() + " for errant transactions: its executed GTID set or that of "
                            + source.key() + " is unknown");
        }
        return errant.get().isEmpty()
                ? Checked.refused(Refusal.of(
                                RefusalCode.WRONG_STATE,
                                instance.key() + " has no errant transactions: "
                                        + (replicaExecuted.get().isEmpty()
                                                ? "it has executed none"
                                                : source.key() + " has all of "
                                                        + replicaExecuted.get().toLine()))
                        .because(Cause.NO_ERRANT_GTIDS.of(instance.key())))
                : Checked.of(new ErrantTransactions(instance, errant.get()));
    }

    /**
     * Returns the UUIDs of the server's ancestors and of its replication group. Transactions with these UUIDs never
     * count as errant: the server and its source are probed at different times, so the server can appear to be ahead of
     * its source.
     */
    private static Lineage ancestorUuids(Topology topology, Instance instance) {
        List<UUID> uuids = new ArrayList<>();
        Set<InstanceKey> visited = new HashSet<>();
        Optional<Member> current = topology.sourceOf(instance.key());
        while (current.isPresent() && visited.add(current.get().key())) {
            current.get()
                    .instance()
                    .flatMap(i -> GtidSource.parseUuid(i.serverUuid()))
                    .ifPresent(uuids::add);
            current = topology.sourceOf(current.get().key());
        }
        instance.group().flatMap(g -> GtidSource.parseUuid(g.groupName())).ifPresent(uuids::add);
        return Lineage.none().withUuids(uuids);
    }

    private static Lineage memberUuids(Topology topology) {
        return Lineage.none()
                .withUuids(topology.members().stream()
                        .flatMap(member -> member.instance().stream())
                        .flatMap(instance -> GtidSource.parseUuid(instance.serverUuid()).stream())
                        .toList());
    }

    InstanceKey key() {
        return instance.key();
    }
}
