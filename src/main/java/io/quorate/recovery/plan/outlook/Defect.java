package io.quorate.recovery.plan.outlook;

import io.quorate.analysis.Diagnosis;
import io.quorate.analysis.Severity;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Topology;
import io.quorate.recovery.plan.CandidateVerdict;
import io.quorate.text.ShellWord;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Why a cluster with a reachable primary is not ready, even if a failover would pass every gate. */
public record Defect(String sentence, String remedy) {

    static Optional<Defect> of(Outlooks.Scene scene, Outlook head) {
        Topology topology = scene.topology();
        return topology.member(head.server())
                .filter(Member::isLastCheckValid)
                .flatMap(Member::instance)
                .flatMap(primary -> diagnosed(primary, scene)
                        .or(() -> ofPrimary(primary))
                        .or(() -> head.succession()
                                .successor()
                                .flatMap(successor -> ofSuccessor(successor, head.succession(), scene))));
    }

    private static Optional<Defect> diagnosed(Instance primary, Outlooks.Scene scene) {
        return scene.diagnoses().stream()
                .filter(diagnosis -> diagnosis.key().equals(primary.key())
                        && diagnosis.code().severity() == Severity.CRITICAL)
                .findFirst()
                .map(diagnosis -> new Defect(ReplicaHealth.describe(diagnosis), why(scene)));
    }

    private static Optional<Defect> ofPrimary(Instance primary) {
        InstanceKey key = primary.key();
        if (primary.isReadOnly()) {
            return Optional.of(new Defect(
                    "the cluster accepts no writes: its primary " + key + " is read-only",
                    "if it has all the data and is not fenced: quorate-client set-writeable " + ShellWord.of(key)));
        }
        if (!primary.binaryLog().isEnabled()) {
            return Optional.of(new Defect(
                    "the primary " + key + " has no binary log, so its replicas receive nothing",
                    "restart " + key + " with log_bin, and rebuild its replicas"));
        }
        return closed(primary, "clients cannot write to the primary " + key);
    }

    private static Optional<Defect> ofSuccessor(InstanceKey successor, Succession succession, Outlooks.Scene scene) {
        return scene.topology()
                .member(successor)
                .flatMap(Member::instance)
                .flatMap(server -> closed(server, successor + " would be promoted, but clients could not write to it"))
                .or(() -> ReplicaHealth.stalled(successor, scene.diagnoses())
                        .map(diagnosis -> new Defect(
                                "the expected successor " + ReplicaHealth.describe(diagnosis)
                                        + alternatives(succession, scene.diagnoses()),
                                why(scene))));
    }

    private static String alternatives(Succession succession, List<Diagnosis> diagnoses) {
        List<InstanceKey> healthy = succession.candidates().stream()
                .filter(verdict -> !verdict.isBarred())
                .map(CandidateVerdict::key)
                .filter(key -> ReplicaHealth.stalled(key, diagnoses).isEmpty())
                .toList();
        return healthy.isEmpty() ? "" : "; a failover may promote " + Warnings.names(healthy) + " instead";
    }

    private static Optional<Defect> closed(Instance server, String effect) {
        return Stream.of("offline_mode", "transaction_read_only")
                .filter(server.settings()::isOn)
                .findFirst()
                .map(name -> new Defect(effect + ": " + name + " is ON", "set " + name + " to OFF on " + server.key()));
    }

    private static String why(Outlooks.Scene scene) {
        return "see the diagnosis: quorate-client why "
                + ShellWord.of(scene.topology().name());
    }
}
