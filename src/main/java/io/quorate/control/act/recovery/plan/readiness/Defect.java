package io.quorate.control.act.recovery.plan.readiness;

import io.quorate.base.text.ShellWord;
import io.quorate.control.act.recovery.plan.CandidateVerdict;
import io.quorate.control.diagnose.analysis.Severity;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Topology;
import io.quorate.model.health.Condition;
import io.quorate.model.health.ServerVerdict;
import io.quorate.model.health.Use;
import java.util.List;
import java.util.Optional;

/** A problem that makes a cluster with a reachable primary "not ready", even if nothing would block a failover. */
public record Defect(String sentence, String remedy) {

    public static Optional<Defect> of(ReadinessEvaluator.ClusterSnapshot snapshot, ReadinessForecast primaryForecast) {
        Topology topology = snapshot.topology();
        return topology.reachableInstance(primaryForecast.server())
                .flatMap(primary -> ofCriticalDiagnosis(primary, snapshot)
                        .or(() -> ofPrimary(primary))
                        .or(() -> LoginDefects.ofNodes(topology, snapshot.now()))
                        .or(() -> primaryForecast
                                .successorForecast()
                                .successor()
                                .flatMap(successor ->
                                        ofSuccessor(successor, primaryForecast.successorForecast(), snapshot))));
    }

    private static Optional<Defect> ofCriticalDiagnosis(Instance primary, ReadinessEvaluator.ClusterSnapshot snapshot) {
        return snapshot.diagnoses().stream()
                .filter(diagnosis -> diagnosis.key().equals(primary.key())
                        && diagnosis.code().severity() == Severity.CRITICAL)
                .findFirst()
                .map(diagnosis -> new Defect(ReplicaHealth.describe(diagnosis), diagnosisRemedy(snapshot)));
    }

    private static Optional<Defect> ofPrimary(Instance primary) {
        InstanceKey key = primary.key();
        if (primary.isReadOnly()) {
            return Optional.of(new Defect(
                    "the cluster accepts no writes: its primary " + key + " is read-only",
                    "if it has all the data and is not fenced, run: quorate-client set-writeable "
                            + ShellWord.of(key)));
        }
        if (!primary.binaryLog().isEnabled()) {
            return Optional.of(new Defect(
                    "the primary " + key + " has no binary log, so its replicas receive nothing",
                    "restart " + key + " with log_bin, and rebuild its replicas"));
        }
        if (primary.settings().keepsBinlogInEngine()) {
            return Optional.of(new Defect(
                    "the primary " + key + " has binlog_storage_engine set, which Quorate does not support",
                    "restart the cluster's servers without binlog_storage_engine"));
        }
        return ofClientRejection(primary, "clients cannot write to the primary " + key);
    }

    private static Optional<Defect> ofSuccessor(
            InstanceKey successor, SuccessorForecast successorForecast, ReadinessEvaluator.ClusterSnapshot snapshot) {
        return snapshot.topology()
                .instance(successor)
                .flatMap(server ->
                        ofClientRejection(server, successor + " would be promoted, but clients could not write to it"))
                .or(() -> LoginDefects.ofReplicas(successor, snapshot.topology()))
                .or(() -> ofProxies(successor, snapshot.topology()))
                .or(() -> ReplicaHealth.findLastingStall(successor, snapshot)
                        .map(diagnosis -> new Defect(
                                "the expected successor " + ReplicaHealth.describe(diagnosis)
                                        + describeAlternatives(successorForecast, snapshot),
                                diagnosisRemedy(snapshot))));
    }

    private static Optional<Defect> ofProxies(InstanceKey successor, Topology topology) {
        return topology.member(successor).stream()
                .flatMap(member -> ServerVerdict.of(member, topology).reasons(Use.FAILOVER).stream())
                .filter(reason -> reason.condition() == Condition.UNREACHED_BY_PROXY)
                .findFirst()
                .map(reason -> new Defect(
                        successor + " would be promoted, but " + reason.text(),
                        reason.condition().remedy()));
    }

    private static String describeAlternatives(
            SuccessorForecast successorForecast, ReadinessEvaluator.ClusterSnapshot snapshot) {
        List<InstanceKey> healthyCandidates = successorForecast.candidates().stream()
                .filter(verdict -> !verdict.isIneligible())
                .map(CandidateVerdict::key)
                .filter(key -> ReplicaHealth.findLastingStall(key, snapshot).isEmpty())
                .toList();
        return healthyCandidates.isEmpty()
                ? ""
                : "; a failover may promote " + ReadinessWarnings.joinWithOr(healthyCandidates) + " instead";
    }

    private static Optional<Defect> ofClientRejection(Instance server, String effect) {
        return server.settings()
                .settingThatRejectsWrites()
                .map(name -> new Defect(effect + ": " + name + " is ON", "set " + name + " to OFF on " + server.key()));
    }

    private static String diagnosisRemedy(ReadinessEvaluator.ClusterSnapshot snapshot) {
        return "see the diagnosis: quorate-client why "
                + ShellWord.of(snapshot.topology().name());
    }
}
