package io.quorate.control.act.recovery.plan.readiness;

import io.quorate.base.text.ShellWord;
import io.quorate.control.act.operations.plan.EventHandover;
import io.quorate.control.act.recovery.plan.CandidateVerdict;
import io.quorate.control.act.recovery.plan.Drawback;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.control.act.recovery.plan.failover.InFlightRisk;
import io.quorate.control.act.recovery.plan.gate.Check;
import io.quorate.control.act.recovery.plan.readiness.Warning.Kind;
import io.quorate.model.DataErrors;
import io.quorate.model.IncompleteData;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.SemiSync;
import io.quorate.model.Topology;
import io.quorate.model.health.Condition;
import io.quorate.model.health.SemiSyncCluster;
import io.quorate.model.health.SemiSyncVerdict;
import io.quorate.model.health.ServerVerdict;
import io.quorate.model.nodes.NodesReport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Finds the weaknesses of a cluster that an operator should fix before a failure. */
final class ReadinessWarnings {

    /** More lag than this on the successor causes a warning, because it prolongs the write outage of a failover. */
    private static final Duration MAX_CATCH_UP = Duration.ofSeconds(3);

    private final Topology topology;
    private final List<Warning> collectedWarnings = new ArrayList<>();

    private ReadinessWarnings(Topology topology) {
        this.topology = topology;
    }

    static List<Warning> of(
            Topology topology,
            Optional<ReadinessForecast> primaryForecast,
            List<ReadinessForecast> sourceForecasts,
            ReadinessEvaluator.Rules rules,
            NodesReport nodes) {
        ReadinessWarnings warnings = new ReadinessWarnings(topology);
        topology.primary().ifPresent(primary -> warnings.checkIsolationFencing(primary, rules.isolation(), nodes));
        primaryForecast.ifPresent(readinessForecast ->
                warnings.checkScheduledEvents(readinessForecast, rules.policy().promotion()));
        primaryForecast
                .filter(readinessForecast ->
                        readinessForecast.successorForecast().successor().isPresent())
                .ifPresent(readinessForecast -> warnings.checkConfirmingReplicas(
                        readinessForecast, rules.analysis().confirmation().replicas()));
        primaryForecast.ifPresent(readinessForecast -> readinessForecast
                .successorForecast()
                .successor()
                .ifPresent(successor -> warnings.checkPrimaryFailover(readinessForecast, successor)));
        topology.primary()
                .filter(primary -> SemiSyncCluster.semiSync(primary).sourceEnabled())
                .ifPresent(primary -> warnings.checkSemiSyncFallback());
        sourceForecasts.forEach(warnings::checkIntermediateSource);
        topology.members().stream().filter(Member::isLastCheckValid).forEach(warnings::checkServer);
        rules.rewind().survey().ifPresent(survey -> warnings.checkKeys(survey.tablesWithoutKey()));
        RewindForecast.of(topology, rules)
                .ifPresent(forecast -> warnings.add(Kind.REWIND_NOT_READY, forecast.problem()));
        return warnings.collectedWarnings;
    }

    private void checkKeys(List<String> tablesWithoutKey) {
        if (!tablesWithoutKey.isEmpty()) {
            add(
                    Kind.TABLE_WITHOUT_KEY,
                    "a large update or delete can delay a failover for minutes, because a replica must search the table for"
                            + " the changed rows; add a primary key to " + RewindForecast.firstOf(tablesWithoutKey));
        }
    }

    /** False if the setting is unknown. */
    private boolean appliesSerially(InstanceKey replica) {
        return topology.instance(replica)
                .flatMap(server -> server.settings().value("replica_parallel_workers"))
                .filter(workers -> workers.equals("0") || workers.equals("1"))
                .isPresent();
    }

    private void add(Kind kind, String sentence) {
        collectedWarnings.add(new Warning(kind, sentence));
    }

    static String joinWithOr(List<InstanceKey> servers) {
        return servers.stream().map(InstanceKey::toString).collect(Collectors.joining(" or "));
    }

    private void checkIsolationFencing(Member primary, IsolationFencing fencing, NodesReport nodes) {
        fencing.problem(primary, nodes)
                .ifPresent(problem -> add(
                        Kind.NO_ISOLATION_FENCE,
                        "FenceIsolatedPrimary is on, but " + primary.key()
                                + " would stay writable in an isolated data center: " + problem));
    }

    /** Checks every server that has semi-sync, because each may become the primary. */
    private void checkSemiSyncFallback() {
        checkSemiSync(
                SemiSyncVerdict::hasShortTimeout,
                "semi-sync falls back to asynchronous after rpl_semi_sync_source_timeout, which is less than an hour");
        checkSemiSync(
                semiSync -> !semiSync.waitsWithoutReplicas(),
                "commits do not wait at all once too few replicas are connected:"
                        + " rpl_semi_sync_source_wait_no_replica is OFF");
    }

    private void checkSemiSync(Predicate<SemiSync> isUnsafe, String problem) {
        List<String> servers = topology.members().stream()
                .filter(server -> SemiSyncCluster.semiSync(server).isAvailable()
                        && isUnsafe.test(SemiSyncCluster.semiSync(server)))
                .map(server -> server.key().toString())
                .toList();
        if (!servers.isEmpty()) {
            add(Kind.IMPATIENT_SEMI_SYNC, problem + " on " + String.join(", ", servers));
        }
    }

    private ServerVerdict verdict(Member server) {
        return ServerVerdict.of(server, topology).withPrimary(topology.primary().orElse(server));
    }

    private void checkServer(Member member) {
        InstanceKey key = member.key();
        member.instance().ifPresent(instance -> {
            List<String> missingPrivileges = instance.impairments().missingPrivileges();
            if (!missingPrivileges.isEmpty()) {
                add(
                        Kind.MISSING_PRIVILEGE,
                        "the topology account lacks " + String.join(", ", missingPrivileges) + " on " + key);
            }
            if (member.isWritableReplica()) {
                add(
                        Kind.WRITABLE_REPLICA,
                        "replica " + key + " accepts writes; run: quorate-client set-read-only " + ShellWord.of(key));
            }
            if (member.depth() == 0 && !instance.binaryLog().filter().isEmpty()) {
                add(
                        Kind.INCOMPLETE_DATA,
                        "no replica has the rows that " + key + " leaves out of its binary log: "
                                + instance.binaryLog().filter());
            }
        });
        topology.primary()
                .filter(primary -> !primary.key().equals(key))
                .flatMap(primary -> IncompleteData.describeMissingRows(member, primary, topology))
                .ifPresent(cause -> add(Kind.INCOMPLETE_DATA, "the data of " + key + " may be incomplete: " + cause));
        DataErrors.describe(member, key.toString())
                .ifPresent(error -> add(Kind.INCOMPLETE_DATA, error + "; " + Condition.DATA_ERROR.remedy()));
    }

    private void checkCandidates(SuccessorForecast successorForecast, InstanceKey successor) {
        successorForecast.candidates().stream()
                .filter(CandidateVerdict::isChosen)
                .forEach(chosenVerdict -> {
                    if (chosenVerdict.drawbacks().contains(Drawback.MINOR_FLAW)
                            || chosenVerdict.drawbacks().contains(Drawback.FILTERED)
                            || chosenVerdict.drawbacks().contains(Drawback.DATA_ERROR)
                            || chosenVerdict.drawbacks().contains(Drawback.DOWNTIMED)) {
                        add(Kind.LAST_RESORT, "as a last resort, " + chosenVerdict.describe());
                    }
                    // A server in offline_mode also counts as BLOCKED but gets a warning of its own, so look for a real
                    // lock.
                    ServerVerdict verdict = verdict(topology.member(successor).orElseThrow());
                    boolean isLocked = verdict.has(Condition.APPLIER_BLOCKED) || verdict.has(Condition.LOCK_HELD);
                    if (isLocked && chosenVerdict.drawbacks().contains(Drawback.BLOCKED)) {
                        add(Kind.SLOW_PROMOTION, "the promotion would wait for a lock; " + chosenVerdict.describe());
                    }
                });
        successorForecast.candidates().stream()
                .filter(verdict -> !verdict.isChosen()
                        && !verdict.isIneligible()
                        && verdict.drawbacks().contains(Drawback.DOWNTIMED))
                .forEach(
                        verdict -> add(
                                Kind.DOWNTIMED_REPLICA,
                                verdict.key()
                                        + " is downtimed, so it is promoted only as a last resort; to exclude it, give it the promotion rule must_not"));
        InFlightRisk inFlight = successorForecast.inFlightRisk();
        if (!inFlight.alternativeSuccessors().isEmpty()) {
            add(
                    Kind.ALTERNATIVE_SUCCESSOR,
                    joinWithOr(inFlight.alternativeSuccessors()) + " may be promoted instead, if " + successor
                            + " lacks the last transactions");
        }
        inFlight.donorsWithErrantTransactions()
                .forEach(donor -> add(
                        Kind.ERRANT_DONOR,
                        "if " + successor + " has to catch up from " + donor
                                + ", it also gets the errant transactions of that replica"));
    }

    private void checkScheduledEvents(ReadinessForecast readinessForecast, RecoveryPolicy.Promotion promotion) {
        Optional<Instance> successor = readinessForecast
                .successorForecast()
                .successor()
                .flatMap(topology::member)
                .flatMap(Member::instance);
        topology.instance(readinessForecast.server())
                .flatMap(oldPrimary -> successor.map(newPrimary -> new EventHandover(
                        oldPrimary, newPrimary, promotion.movesScheduledEvents() && promotion.appliesMySqlPromotion())))
                .flatMap(EventHandover::warning)
                .ifPresent(sentence -> add(Kind.SCHEDULED_EVENTS, sentence));
    }

    private void checkConfirmingReplicas(ReadinessForecast readinessForecast, int requiredCount) {
        int reachableCount = readinessForecast.diagnosis().facts().reachableReplicaCount();
        if (reachableCount < requiredCount) {
            add(
                    Kind.FEW_WITNESSES,
                    "only " + reachableCount + (reachableCount == 1 ? " replica of " : " replicas of ")
                            + readinessForecast.server()
                            + (reachableCount == 1 ? " answers" : " answer")
                            + ", but FailureConfirmationReplicas is "
                            + requiredCount
                            + ": a failover would still start if all reachable replicas confirmed the failure");
        }
    }

    private void checkPrimaryFailover(ReadinessForecast readinessForecast, InstanceKey successor) {
        SuccessorForecast successorForecast = readinessForecast.successorForecast();
        List<CandidateVerdict> ineligible = successorForecast.candidates().stream()
                .filter(verdict -> !verdict.isChosen() && verdict.isIneligible())
                .toList();
        if (successorForecast.candidates().size() - ineligible.size() == 1) {
            add(Kind.LAST_CANDIDATE, "no promotion candidate is left after " + successor + describeReasons(ineligible));
        }
        checkCandidates(successorForecast, successor);
        checkBinaryLogs(readinessForecast.server());
        checkDataCenter(readinessForecast.server(), successor);
        checkSemiSyncPlugin(readinessForecast.server(), successor);
        CatchUpEstimate.of(readinessForecast, topology)
                .filter(time -> time.compareTo(MAX_CATCH_UP) > 0)
                .ifPresent(time -> add(
                        Kind.SLOW_PROMOTION,
                        successor + " lags by " + time.toSeconds()
                                + " s, and writes would be unavailable until it has applied its relay logs, which can take much longer"
                                + (appliesSerially(successor)
                                        ? "; quorate prepare --parallel-apply can shorten that"
                                        : "")));
        successorForecast.losses().forEach(loss -> add(Kind.KNOWN_LOSS, loss));
        for (Map.Entry<InstanceKey, String> lostReplica :
                successorForecast.lostReplicas().entrySet()) {
            add(
                    Kind.LOST_REPLICA,
                    lostReplica.getKey() + " would not follow " + successor + ": " + lostReplica.getValue());
        }
    }

    private static String describeReasons(List<CandidateVerdict> ineligible) {
        List<String> descriptions = ineligible.stream()
                .map(verdict -> verdict.key() + ": " + String.join(", ", verdict.reasons()))
                .toList();
        return descriptions.isEmpty() ? "" : " (" + String.join("; ", descriptions) + ")";
    }

    private void checkSemiSyncPlugin(InstanceKey primary, InstanceKey successor) {
        SemiSync successorSemiSync = semiSync(successor);
        if (semiSync(primary).sourceEnabled()
                && !successorSemiSync.isAvailable()
                && !successorSemiSync.sourceEnabled()) {
            add(
                    Kind.NO_SEMI_SYNC_PLUGIN,
                    successor + " would commit without semi-sync; install the source and replica plugins there");
        }
    }

    private SemiSync semiSync(InstanceKey key) {
        return topology.instance(key).map(Instance::semiSync).orElse(SemiSync.NONE);
    }

    private void checkBinaryLogs(InstanceKey primary) {
        List<String> withoutBinlog = topology.replicasOf(primary).stream()
                .filter(replica -> verdict(replica).has(Condition.NO_BINARY_LOG)
                        || verdict(replica).has(Condition.NO_REPLICA_UPDATES))
                .map(replica -> replica.key().toString())
                .toList();
        if (!withoutBinlog.isEmpty()) {
            add(
                    Kind.NO_BINARY_LOG,
                    String.join(", ", withoutBinlog) + (withoutBinlog.size() == 1 ? " does" : " do")
                            + " not log replicated transactions: other replicas cannot catch up from there");
        }
    }

    private void checkDataCenter(InstanceKey primary, InstanceKey successor) {
        String primaryDataCenter = dataCenter(primary);
        String successorDataCenter = dataCenter(successor);
        if (!primaryDataCenter.equals(successorDataCenter)) {
            add(
                    Kind.OTHER_DATA_CENTER,
                    successor + " is in data center '" + successorDataCenter + "', " + primary + " in '"
                            + primaryDataCenter + "'");
        }
    }

    private String dataCenter(InstanceKey key) {
        return topology.member(key).map(m -> m.location().dataCenter()).orElse("");
    }

    private void checkIntermediateSource(ReadinessForecast readinessForecast) {
        Optional<Check> obstacle = readinessForecast.blockingCheck();
        if (obstacle.isPresent()) {
            add(
                    Kind.INTERMEDIATE_SOURCE,
                    "the replicas of " + readinessForecast.server() + " would get no new source: "
                            + obstacle.get().message());
        }
        for (Map.Entry<InstanceKey, String> lostReplica :
                readinessForecast.successorForecast().lostReplicas().entrySet()) {
            if (obstacle.isEmpty()) {
                add(
                        Kind.LOST_REPLICA,
                        lostReplica.getKey() + " would get no new source if " + readinessForecast.server() + " died: "
                                + lostReplica.getValue());
            }
        }
    }
}
