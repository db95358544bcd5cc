package io.quorate.control.act.operations.run;

import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.consensus.statemachine.RecoveryHistory;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.control.act.gate.erase.Erasure;
import io.quorate.control.act.gate.erase.ErasureFacts;
import io.quorate.control.act.gate.erase.ErasureFacts.Failure;
import io.quorate.control.act.gate.erase.UniqueTransactions;
import io.quorate.control.act.operations.executor.ServerConnections;
import io.quorate.control.act.operations.plan.Checked;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.move.Compatibility;
import io.quorate.control.act.operations.plan.provision.Provisioning;
import io.quorate.model.ClusterScope;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.LosslessEnd;
import io.quorate.model.Member;
import io.quorate.model.ServerStatus;
import io.quorate.model.Topology;
import io.quorate.model.copy.PendingCopy;
import io.quorate.model.rewind.Reversibility;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * Reads the facts for the erasure gate from the servers and the replicated state. Blocks.
 *
 * @param contextOf wraps a topology that has just been probed
 */
record ErasureReader(
        Erasure erasure,
        OperationServices services,
        ServerConnections connections,
        Function<Topology, PlanContext> contextOf) {

    /** @param earlier the operation's previous reading, if there is one */
    Checked<ErasureFacts> read(Optional<ErasureFacts> earlier) {
        List<InstanceKey> servers = new ArrayList<>(erasure.operation().namedServers());
        failedPrimary().ifPresent(servers::add);
        Topology known = Compatibility.merge(ClusterScope.clustersOf(servers, services.view()::clusterOf));
        Optional<InstanceKey> source = erasure.copy()
                .map(Provisioning::below)
                .or(() -> known.sourceOf(erasure.server()).map(Member::key).filter(key -> !erasure.isPurge()));
        PlanContext context = contextOf.apply(probe(known, source));
        return context.requireReachable(erasure.server())
                .then(server -> source.map(key -> context.requireReachable(key).map(Optional::of))
                        .orElseGet(() -> Checked.of(Optional.empty()))
                        .then(sourceServer -> query(context, server, sourceServer, earlier)));
    }

    /** The primary whose failover has left the server behind, if an automatic rewind needs the evidence about it. */
    private Optional<InstanceKey> failedPrimary() {
        return services.log()
                .state()
                .serverStatuses()
                .of(erasure.server())
                .map(ServerStatus::failed)
                .filter(key -> erasure.needsProofOfFailure()
                        && !key.equals(erasure.server())
                        && services.view().clusterOf(key).isPresent());
    }

    /** A replica is probed before its source, so that a transaction that has just been replicated does not look errant. */
    private Topology probe(Topology known, Optional<InstanceKey> source) {
        TopologyProbe probe = new TopologyProbe(connections, services.tasks());
        Topology topology = probe.refresh(known, List.of(erasure.server()));
        if (source.isEmpty()) {
            return topology;
        }
        Set<InstanceKey> others = new TreeSet<>();
        topology.instance(erasure.server()).ifPresent(server -> others.addAll(server.replicas()));
        topology.replicasOf(erasure.server()).forEach(replica -> others.add(replica.key()));
        if (erasure.donor().isPresent()) {
            others.add(erasure.donor().get());
            topology.replicasOf(erasure.donor().get()).forEach(replica -> others.add(replica.key()));
        }
        failedPrimary().ifPresent(others::add);
        others.removeAll(List.of(erasure.server(), source.get()));
        return probe.refresh(probe.refresh(topology, others), List.of(source.get()));
    }

    private Checked<ErasureFacts> query(
            PlanContext context, Instance server, Optional<Instance> source, Optional<ErasureFacts> earlier) {
        ServerGateway gateway = connections.to(erasure.server());
        try {
            Optional<Failure> failure =
                    erasure.needsProofOfFailure() ? failure(server, source.orElseThrow(), earlier) : Optional.empty();
            ErasureFacts facts = new ErasureFacts(
                    context,
                    server,
                    source,
                    erasure.copy().isPresent() ? gateway.cloning().userDatabases() : Optional.empty(),
                    erasure.isPurge() ? List.of() : gateway.binaryLogs().dumpThreadHosts(),
                    recipients(),
                    failure,
                    source.isPresent() && new LostBinlogTail(connections).isHeldBy(server, source.get()),
                    ErrantExport.canWriteIn(services.exportDirectory().get()),
                    Optional.empty());
            return Checked.of(
                    erasure.isOrReplacesRewind() && earlier.isEmpty() ? withReversibility(facts, gateway) : facts);
        } catch (ServerException e) {
            return Checked.refused(new Refusal(
                    e.failure().isUnreachable() ? RefusalCode.UNREACHABLE : RefusalCode.WRONG_STATE,
                    "what " + erasure.server() + " holds cannot be read: " + e.getMessage(),
                    "check that server and the privileges of the topology account, then retry"));
        }
    }

    private ErasureFacts withReversibility(ErasureFacts facts, ServerGateway gateway) throws ServerException {
        if (UniqueTransactions.of(facts)
                .filter(unique -> !unique.isEmpty() && !unique.hasDiverged())
                .isEmpty()) {
            return facts;
        }
        Optional<LosslessEnd> end = facts.context().member(erasure.server()).flatMap(LosslessEnd::of);
        Reversibility reversibility = gateway.rewinding()
                .assess(
                        facts.server().executedGtids().orElseThrow(),
                        facts.source().flatMap(Instance::executedGtids).orElseThrow(),
                        end.flatMap(record -> record.failure().replicatedUpTo()));
        return facts.with(new ErasureFacts.RewindFacts(
                reversibility, services.log().state().serverStatuses().replicasLeftWith(erasure.server())));
    }

    private List<InstanceKey> recipients() {
        ReplicatedState state = services.log().state();
        return state.taggedServers().stream()
                .filter(server -> state.recordOf(server)
                        .get(PendingCopy.class)
                        .filter(copy -> copy.isTransferring() && copy.donor().equals(erasure.server()))
                        .isPresent())
                .toList();
    }

    /** The history is compared only once, because that can be slow. The permit shows that the server is the same later. */
    private Optional<Failure> failure(Instance server, Instance source, Optional<ErasureFacts> earlier)
            throws ServerException {
        Optional<Failure> earlierFailure = earlier.flatMap(ErasureFacts::failure);
        boolean sharesHistory = earlierFailure.isPresent()
                ? earlierFailure.get().sharesHistory()
                : new SharedHistory(connections).existsBetween(server, source);
        RecoveryHistory history = services.log().state().recoveries();
        return history.serverStatuses()
                .of(erasure.server())
                .filter(status -> status.isLeftBehind() && status.primary().equals(source.key()))
                .flatMap(status -> history.recovery(status.recoveryUid()))
                .map(recovery -> new Failure(
                        recovery,
                        Optional.ofNullable(
                                services.log().state().fleet().lastKnown().get(erasure.server())),
                        sharesHistory));
    }
}
