package io.quorate.control.act.reconcile.plan;

import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.LostTransactions;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.RecordEntry.IntactRestart;
import io.quorate.model.RecordEntry.ReusedGtids;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.Restarts;
import io.quorate.model.ServerStatus;
import io.quorate.model.Topology;
import io.quorate.model.UncomparedGtids;
import io.quorate.model.copy.PendingCopy;
import io.quorate.model.intent.WritesIntent;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Has binary logs compared where GTIDs cannot show whether a primary's restart during its failover has lost transactions. */
final class HistoryRule {

    private HistoryRule() {}

    static Optional<ServerRepair> nextRepair(ServerFacts facts) {
        return facts.record()
                .get(UncomparedGtids.class)
                .flatMap(entry -> ofReplica(facts, entry))
                .or(() ->
                        facts.status().filter(ServerStatus::isFenced).flatMap(status -> ofFormerPrimary(facts, status)))
                .or(() -> facts.state().writesOf(facts.key()).flatMap(intent -> ofPrimaryToReopen(facts, intent)));
    }

    private static Optional<ServerRepair> ofReplica(ServerFacts facts, UncomparedGtids entry) {
        return facts.reachableInstance(facts.key())
                .flatMap(Instance::executedGtids)
                .filter(executed -> executed.contains(entry.gtids()))
                .flatMap(_ -> facts.topology().flatMap(Topology::primary))
                .filter(primary -> primary.isLastCheckValid() && !primary.key().equals(facts.key()))
                .map(primary -> new ServerRepair.CompareReplica(facts.key(), primary.key(), entry));
    }

    private static Optional<ServerRepair> ofFormerPrimary(ServerFacts facts, ServerStatus status) {
        return facts.state()
                .recoveries()
                .recovery(status.recoveryUid())
                .flatMap(recovery -> facts.state()
                        .recoveries()
                        .failoverStart(status)
                        .flatMap(failedAt -> compare(facts, recovery, failedAt, status.primary())));
    }

    /** The candidate of a failed promotion may have fetched what the primary wrote after its restart. */
    private static Optional<ServerRepair> ofPrimaryToReopen(ServerFacts facts, WritesIntent intent) {
        List<RecoveryRecord> attempts = intent.attempts();
        return attempts.isEmpty() || intent.possibleWriters().size() != 1 || intent.mayWriteWithSource()
                ? Optional.empty()
                : compare(
                        facts,
                        attempts.getLast(),
                        attempts.getFirst().startedAt(),
                        intent.possibleWriters().getFirst());
    }

    private static Optional<ServerRepair> compare(
            ServerFacts facts, RecoveryRecord recovery, Instant failedAt, InstanceKey successor) {
        Observation observation = recovery.ended()
                .flatMap(ended -> facts.probedSince(facts.key(), ended))
                .flatMap(_ -> facts.latestValidObservation())
                .orElse(null);
        if (observation == null
                || successor.equals(facts.key())
                || facts.record().has(PendingCopy.class)
                || !Restarts.mayHaveStartedAfter(observation, failedAt)) {
            return Optional.empty();
        }
        Instance server = observation.instance().orElseThrow();
        return facts.reachableInstance(successor)
                .filter(_ -> isInDoubt(facts, server))
                .flatMap(Instance::executedGtids)
                .flatMap(executed -> LostTransactions.missingAtStart(server, executed))
                .flatMap(sinceStart -> LostTransactions.reusedGtids(server, sinceStart))
                .map(shared -> new ServerRepair.CompareRestart(
                        server, successor, shared, failedAt, others(facts, recovery, successor)));
    }

    /** False also if probes have seen the loss, or an earlier restart has caused the reuse. */
    private static boolean isInDoubt(ServerFacts facts, Instance server) {
        return facts.record()
                .get(ReusedGtids.class)
                .map(entry -> entry.lostByHolder().isEmpty()
                        && entry.gtids()
                                .filter(gtids -> LostTransactions.missingAtStart(server, gtids)
                                        .equals(entry.gtids()))
                                .isPresent())
                .orElseGet(() -> server.gtid()
                        .binlogStart()
                        .filter(start -> !facts.record().entries().contains(new IntactRestart(start.id())))
                        .isPresent());
    }

    private static Set<InstanceKey> others(ServerFacts facts, RecoveryRecord recovery, InstanceKey successor) {
        Set<InstanceKey> others = new TreeSet<>();
        Stream.concat(
                        Stream.of(successor, facts.key()),
                        facts.statuses().all().stream()
                                .filter(other -> other.recoveryUid().equals(recovery.uid()))
                                .map(ServerStatus::key))
                .flatMap(server -> facts.clusters().topologyOf(server).stream())
                .flatMap(cluster -> cluster.members().stream().map(Member::key))
                .forEach(others::add);
        others.removeAll(Set.of(facts.key(), successor));
        return others;
    }
}
