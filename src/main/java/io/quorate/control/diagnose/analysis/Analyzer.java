package io.quorate.control.diagnose.analysis;

import static io.quorate.control.diagnose.analysis.DiagnosisCode.*;

import io.quorate.model.Annotations;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.ProbeFailure;
import io.quorate.model.Topology;
import io.quorate.model.WallTime;
import io.quorate.model.copy.PendingCopy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Diagnoses a replication cluster. Pure: the same topology, memory and time give the same diagnoses.
 *
 * <p>Each server is evaluated as a source, from its own probes and the state of its replicas. A server in an
 * operator's maintenance is not diagnosed, but still counts as a replica of its source.
 */
public final class Analyzer {

    /** Codes that describe a server's replicas. They are suppressed if all those replicas are downtimed. */
    private static final Set<DiagnosisCode> REPLICA_CODES = EnumSet.of(
            ALL_PRIMARY_REPLICAS_NOT_REPLICATING,
            ALL_PRIMARY_REPLICAS_NOT_REPLICATING_OR_DEAD,
            PRIMARY_SINGLE_REPLICA_DEAD,
            ALL_CO_PRIMARY_REPLICAS_NOT_REPLICATING,
            DEAD_INTERMEDIATE_SOURCE_WITH_SINGLE_REPLICA,
            DEAD_INTERMEDIATE_SOURCE_WITH_SINGLE_REPLICA_FAILING_TO_CONNECT,
            DEAD_INTERMEDIATE_SOURCE_AND_REPLICAS,
            DEAD_INTERMEDIATE_SOURCE_AND_SOME_REPLICAS,
            ALL_INTERMEDIATE_SOURCE_REPLICAS_FAILING_TO_CONNECT_OR_DEAD,
            ALL_INTERMEDIATE_SOURCE_REPLICAS_NOT_REPLICATING);

    private Analyzer() {}

    /**
     * Diagnoses all servers, including downtimed and ignored ones. Servers with neither a code nor a warning are
     * omitted. The result is sorted with primaries first, then by number of replicas.
     *
     * @param memory must already include this topology ({@link AnalysisMemory#updatedWith})
     */
    public static List<Diagnosis> analyze(
            Topology topology, AnalysisSettings settings, AnalysisMemory memory, Instant now) {
        List<Diagnosis> diagnoses = new ArrayList<>();
        for (Member member : topology.members()) {
            if (member.annotations().isInOperatorMaintenanceAt(now)) {
                if (memory.blockedCommits().isBlockedLongerThan(member, Duration.ZERO)) {
                    diagnoses.add(factsOnly(
                            Facts.of(member, topology, settings, memory, now), "The server is in maintenance"));
                }
            } else if (wasProbed(member.observation())) {
                Facts facts = Facts.of(member, topology, settings, memory, now);
                if (!settings.skipsHealthyLeafServers() || needsDiagnosis(facts)) {
                    diagnose(facts)
                            .filter(Analyzer::hasFindings)
                            .or(() -> facts.writes()
                                    .writeProbeObstacle()
                                    .map(error -> factsOnly(facts, "The write probe cannot run")))
                            .or(() -> facts.history().hasRestartedIntact(topology.replicasOf(member.key()))
                                    ? Optional.of(factsOnly(facts, "The server has restarted"))
                                    : Optional.empty())
                            .ifPresent(diagnoses::add);
                } else if (facts.writes().areCommitsBlocked()) {
                    diagnoses.add(factsOnly(facts, "The server has no replicas"));
                }
            }
        }
        if (diagnoses.size() > 1) {
            diagnoses.sort(diagnosisOrder(topology.name()));
        }
        return diagnoses;
    }

    /** Diagnoses one server, even if it is healthy or in maintenance. For commands that name a server. */
    public static Diagnosis diagnoseServer(
            Member member, Topology topology, AnalysisSettings settings, AnalysisMemory memory, Instant now) {
        Facts facts = Facts.of(member, topology, settings, memory, now);
        return diagnose(facts).orElseGet(() -> healthy(facts));
    }

    /**
     * Whether at least one probe of the server has finished. A newly discovered server is not diagnosed before that.
     */
    private static boolean wasProbed(Observation observation) {
        return observation.lastChecked().isPresent();
    }

    private static boolean needsDiagnosis(Facts facts) {
        return !facts.isReachable()
                || facts.replicaCounts().count() > 0
                || (facts.wasWritableBeforeRestart() && facts.isMeantToBeWritable())
                || facts.isFailingToConnect()
                || facts.writes().isOutOfConnections()
                || facts.isWritableReplica()
                || facts.threads().isApplierBlockedBySemiSync()
                || facts.replicationGap().isPresent()
                || facts.history().isOneOfSeveralWritablePrimaries()
                || facts.threads().stallEvidence().isPresent();
    }

    private static boolean hasFindings(Diagnosis diagnosis) {
        return diagnosis.code() != NO_PROBLEM || !diagnosis.warnings().isEmpty();
    }

    private static Comparator<Diagnosis> diagnosisOrder(String clusterName) {
        return Comparator.<Diagnosis>comparingInt(d -> d.facts().isPrimary() ? 0 : 1)
                .thenComparingInt(d -> d.key().toString().equals(clusterName) ? 0 : 1)
                .thenComparingInt(d -> -d.facts().replicaCounts().count())
                .thenComparing(Diagnosis::key);
    }

    private static Optional<Diagnosis> diagnose(Facts facts) {
        Optional<Rule> rule = Rules.TABLE.firstMatch(facts);
        Set<StructureWarning> warnings = StructureRules.matchingWarnings(facts);
        if (rule.isEmpty() && warnings.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(rule.isPresent() ? diagnosis(rule.get(), warnings, facts) : warningsOnly(warnings, facts));
    }

    private static Diagnosis diagnosis(Rule rule, Set<StructureWarning> warnings, Facts facts) {
        DiagnosisCode code = rule.code();
        boolean isLeftToOperation = isLeftToOperation(facts);
        Actionability actionability = isLeftToOperation
                ? Actionability.none("An operation is changing the server")
                : ActionabilityRules.evaluate(code, facts);
        boolean isDowntimed = facts.member().isDowntimedAt(facts.now());
        boolean areReplicasDowntimed =
                REPLICA_CODES.contains(code) && facts.replicaCounts().areAllDowntimed();
        boolean isIgnored = facts.settings().ignoresHost(facts.key().host());
        boolean isSuppressed = isDowntimed || areReplicasDowntimed || isIgnored || isLeftToOperation;
        return new Diagnosis(
                code,
                warnings,
                facts,
                rule.describe().apply(facts),
                evidence(facts),
                isDowntimed,
                areReplicasDowntimed,
                isIgnored,
                actionability,
                isSuppressed ? List.of() : EmergencyActions.of(code, facts, actionability));
    }

    /**
     * The state of a locked server may be an intermediate state of the operation, so only the loss of a primary justifies
     * an action. The recipient of a copy has no source and restarts, but is no primary, even after its copy has failed.
     */
    private static boolean isLeftToOperation(Facts facts) {
        Annotations annotations = facts.member().annotations();
        boolean looksLikePrimary = facts.isPrimary() || facts.isCoPrimary();
        if (looksLikePrimary && annotations.record().has(PendingCopy.class)) {
            return true;
        }
        boolean isLostPrimary = looksLikePrimary
                && !facts.isReachable()
                && facts.replicaCounts().count() > 0;
        return annotations
                        .maintenance()
                        .filter(lock -> lock.isActiveAt(facts.now()) && lock.isLock())
                        .isPresent()
                && !isLostPrimary;
    }

    private static Diagnosis warningsOnly(Set<StructureWarning> warnings, Facts facts) {
        return noProblem(warnings, facts, "No failure, but the topology has structure warnings");
    }

    private static Diagnosis healthy(Facts facts) {
        return noProblem(Set.of(), facts, "Nothing is wrong");
    }

    /** Gives the findings the facts of a server that has no diagnosis. No API lists an ignored entry. */
    private static Diagnosis factsOnly(Facts facts, String reason) {
        return new Diagnosis(
                NO_PROBLEM,
                Set.of(),
                facts,
                reason,
                List.of(),
                facts.member().isDowntimedAt(facts.now()),
                /* areReplicasDowntimed= */ false,
                /* isIgnored= */ true,
                Actionability.none(reason),
                List.of());
    }

    private static Diagnosis noProblem(Set<StructureWarning> warnings, Facts facts, String description) {
        return new Diagnosis(
                NO_PROBLEM,
                warnings,
                facts,
                description,
                List.of(),
                facts.member().isDowntimedAt(facts.now()),
                false,
                facts.settings().ignoresHost(facts.key().host()),
                Actionability.none("No failure"),
                List.of());
    }

    private static List<Evidence> evidence(Facts facts) {
        List<Evidence> evidence = new ArrayList<>();
        evidence.add(probeEvidence(facts));
        facts.threads().stallEvidence().ifPresent(evidence::add);
        facts.writes().writeFailures().map(WriteFailures::evidence).ifPresent(evidence::add);
        facts.replicaReports().forEach(replicaReport -> evidence.add(replicaReport.evidence(facts.key())));
        return evidence;
    }

    private static Evidence probeEvidence(Facts facts) {
        Observation observation = facts.member().observation();
        Instant at = observation.lastChecked().orElse(facts.now());
        if (facts.isReachable()) {
            return new Evidence(facts.key(), observation.lastSeen().orElse(at), "is reachable");
        }
        String since = WallTime.text(facts.failingSince().orElse(at));
        String reason = facts.failure().map(ProbeFailure::message).orElse("a probe is still running");
        String attempts = facts.failedAttempts() == 1 ? "1 attempt" : facts.failedAttempts() + " attempts in a row";
        return new Evidence(facts.key(), at, "unreachable since " + since + " (" + attempts + " failed): " + reason);
    }
}
