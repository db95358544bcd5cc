package io.quorate.control.act.reconcile.plan;

import io.quorate.consensus.statemachine.RecoveryHistory;
import io.quorate.control.act.recovery.plan.RecoveryPolicy.RejoinMode;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.LastKnownServer;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ServerStatus;
import io.quorate.model.SettingRule;
import io.quorate.model.ThreadState;
import io.quorate.model.copy.PendingCopy;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.UnreplicatedTransactions;
import io.quorate.model.jobs.JobStep;
import io.quorate.model.jobs.WorkState;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Rejoins old primaries and lost replicas when they return, if the cluster's policy says so. An old primary that a
 * takeover failed to attach rejoins under every policy. The outcome is stored in the server's status, and a refused
 * rejoin is tried again only below a later primary that has the server's transactions. A server that an operator has made writable, repointed or downtimed is left alone.
 */
final class RejoinRules {

    private RejoinRules() {}

    /** Precedes every rejoin, because an erasure would destroy the evidence. */
    static Optional<ServerRepair> readRestart(ServerFacts facts) {
        return facts.losslessEnd()
                .filter(end -> facts.latestValidObservation()
                        .filter(end::hasUnreadRestart)
                        .isPresent())
                .map(end -> new ServerRepair.ReadRestart(facts.key(), end));
    }

    static Optional<ServerRepair> nextRepair(ServerFacts facts) {
        // A server with an unfinished copy may have lost its data but not its GTIDs, so it must not simply rejoin.
        Optional<PendingCopy> pendingCopy = facts.record().get(PendingCopy.class);
        if (pendingCopy.isPresent()) {
            return facts.isDowntimedByOperator() ? Optional.empty() : FinishCopy.nextRepair(facts, pendingCopy.get());
        }
        return facts.status()
                .flatMap(status -> recoveryAwaitingRejoin(
                                mayHaveDroppedUnloggedGtids(facts, status)
                                        ? status.with(ServerStatus.Flag.REJOIN_REFUSED, false)
                                        : status,
                                facts.state().recoveries(),
                                facts.failedPrimaryWaitPeriod(),
                                facts.now())
                        .flatMap(recovery -> facts.latestValidObservation()
                                .flatMap(observation -> nextRepair(facts, status, recovery, observation))));
    }

    /**
     * The recovery that replaced this server or failed to repoint it; empty if the server may no longer rejoin
     * automatically.
     *
     * @param rejoinPeriod the period after the recovery's end in which a server may rejoin automatically
     */
    static Optional<RecoveryRecord> recoveryAwaitingRejoin(
            ServerStatus status, RecoveryHistory history, Duration rejoinPeriod, Instant now) {
        if (!status.isLeftBehind()
                || (status.has(ServerStatus.Flag.REJOIN_REFUSED) && !hasLaterPrimary(status, history))) {
            return Optional.empty();
        }
        return history.recovery(status.recoveryUid())
                .filter(recovery -> recovery.kind().replacesPrimary()
                        && recovery.successor().isPresent())
                .filter(recovery -> recovery.ended()
                        .filter(endedAt -> now.isBefore(endedAt.plus(rejoinPeriod)))
                        .isPresent());
    }

    /**
     * Whether a refused server has restarted, and keeps every commit on disk. A GTID that it has dropped then belongs to a commit
     * that MariaDB failed to log, as on a full disk, and rolled back.
     */
    private static boolean mayHaveDroppedUnloggedGtids(ServerFacts facts, ServerStatus status) {
        Instance server = facts.reachableInstance(facts.key()).orElse(null);
        return status.has(ServerStatus.Flag.REJOIN_REFUSED)
                && server != null
                && server.version().isMariaDb()
                && SettingRule.syncsEveryCommit(server.settings())
                && facts.losslessEnd()
                        .filter(end -> end.isFollowedBy(
                                server.binaryLog().coordinates().file()))
                        .isPresent();
    }

    /** A status from a backup has the recovery ID 0, and never leads to a rejoin. */
    private static boolean hasLaterPrimary(ServerStatus status, RecoveryHistory history) {
        return status.recoveryId() > 0
                && history.involving(status.primary()).stream()
                        .anyMatch(later -> later.id() > status.recoveryId()
                                && later.kind().replacesPrimary()
                                && later.successor().equals(Optional.of(status.primary())));
    }

    private static boolean hasAllOf(Member primary, Instance server) {
        return primary.instance()
                .flatMap(Instance::executedGtids)
                .flatMap(held -> server.executedGtids().map(own -> UnreplicatedTransactions.of(own, held)))
                .filter(GtidSet::isEmpty)
                .isPresent();
    }

    private static Optional<ServerRepair> nextRepair(
            ServerFacts facts, ServerStatus status, RecoveryRecord recovery, Observation observation) {
        Instant recoveryEndedAt = recovery.ended().orElseThrow();
        RejoinMode rejoinMode = facts.policy(status).lostServers().rejoinMode();
        boolean isUnfinishedTakeover = recovery.isPlanned()
                && recovery.result().orElseThrow().lostReplicas().contains(status.key());
        if (facts.areRecoveriesDisabled()
                || (rejoinMode == RejoinMode.NEVER && !isUnfinishedTakeover)
                || (recovery.isPlanned() && !isUnfinishedTakeover && isReturnedByJob(facts))
                || observation.lastChecked().filter(recoveryEndedAt::isBefore).isEmpty()) {
            return Optional.empty();
        }
        Instance server = observation.instance().orElseThrow();
        InstanceKey failedPrimary = recovery.failure().key();
        Optional<InstanceKey> source =
                server.channel().filter(ReplicationChannel::isReplicating).map(ReplicationChannel::source);
        boolean replicatesFromFailedPrimary = source.filter(
                        key -> key.equals(failedPrimary) || isRingOfFormerPrimaries(facts, status, key))
                .isPresent();
        if (source.isPresent() && !replicatesFromFailedPrimary) {
            // The server already replicates from another source. FenceRules records the rejoin.
            return Optional.empty();
        }
        Optional<Member> primary =
                facts.clusters().topologyOf(status.primary()).flatMap(cluster -> cluster.member(status.primary()));
        if (!isUnchangedSinceRecovery(status, failedPrimary, server)
                || isAnotherServer(facts, server)
                || (rejoinMode == RejoinMode.REWIND && awaitsProof(facts, status, observation, primary))
                || isStillTheSourceOf(facts, status.primary())
                // A downtime that is older than a takeover was usually begun for it.
                || (isUnfinishedTakeover
                        ? facts.hasDowntimeSince(facts.key(), recovery.startedAt())
                        : facts.isDowntimedByOperator())
                || primary.flatMap(member -> member.annotations().clusterDowntimeAt(facts.now()))
                        .filter(downtime ->
                                !isUnfinishedTakeover || downtime.begins().isAfter(recovery.startedAt()))
                        .isPresent()
                || primary.filter(RejoinRules::acceptsReplicas)
                        .filter(member -> !status.has(ServerStatus.Flag.REJOIN_REFUSED) || hasAllOf(member, server))
                        .isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new ServerRepair.RejoinServer(
                status,
                replicatesFromFailedPrimary,
                recoveryEndedAt.plus(facts.failedPrimaryWaitPeriod()),
                mayHaveDroppedUnloggedGtids(facts, status)));
    }

    /** An upgrade leaves the old primary stopped until its restart. The lock of a rejoin would stop that job. */
    private static boolean isReturnedByJob(ServerFacts facts) {
        return facts.state()
                .jobRegistry()
                .open()
                .flatMap(job -> job.clusters().stream())
                .filter(work -> work.state() == WorkState.RUNNING)
                .flatMap(work -> work.steps().stream())
                .anyMatch(step -> step.effect() == JobStep.Effect.RETURNS_SERVER
                        && step.server().equals(facts.key())
                        && step.state() != WorkState.DONE);
    }

    /**
     * The gate would refuse the rewind for good, although the server's former replicas may be about to rejoin, or the evidence
     * about its commits may be about to be recorded.
     */
    private static boolean awaitsProof(
            ServerFacts facts, ServerStatus status, Observation observation, Optional<Member> primary) {
        boolean awaitsEvidence = status.failed().equals(status.key())
                ? facts.losslessEnd()
                        .filter(end -> end.awaitsEvidence(observation, status))
                        .isPresent()
                : awaitsEvidenceOn(facts, status.failed());
        return (awaitsEvidence
                        || !facts.statuses().replicasLeftWith(facts.key()).isEmpty())
                && primary.filter(member ->
                                hasAllOf(member, observation.instance().orElseThrow()))
                        .isEmpty();
    }

    /** A replica may have fetched the failed primary's waiting commits, and then needs the same proof. */
    private static boolean awaitsEvidenceOn(ServerFacts facts, InstanceKey failedPrimary) {
        Optional<Observation> returned =
                Optional.ofNullable(facts.observations().get(failedPrimary)).filter(Observation::isLastCheckValid);
        return facts.state()
                .metadata()
                .losslessEndOf(failedPrimary)
                .flatMap(end -> facts.statuses()
                        .of(failedPrimary)
                        .flatMap(status -> returned.map(observation -> end.awaitsEvidence(observation, status))))
                .orElse(false);
    }

    /** Both servers of a takeover can fail before its target has left the old primary. They return as each other's source. */
    private static boolean isRingOfFormerPrimaries(ServerFacts facts, ServerStatus status, InstanceKey source) {
        return status.role() == ServerStatus.Role.PRIMARY
                && status.isFenced()
                && facts.statuses()
                        .of(source)
                        .filter(ServerStatus::isLeftBehind)
                        .isPresent()
                && facts.reachableInstance(source).flatMap(Instance::upstream).equals(Optional.of(status.key()));
    }

    /** The rejoin would be refused for good, although the target of the takeover is about to leave this server. */
    private static boolean isStillTheSourceOf(ServerFacts facts, InstanceKey primary) {
        return facts.reachableInstance(primary).flatMap(Instance::upstream).equals(Optional.of(facts.key()))
                && facts.state().recoveries().involving(primary).stream()
                        .anyMatch(recovery ->
                                recovery.isPlanned() && recovery.successor().equals(Optional.of(primary)));
    }

    /** A former primary that was restored with all its recorded transactions may be attached, though never erased. */
    private static boolean isAnotherServer(ServerFacts facts, Instance server) {
        LastKnownServer recorded = facts.state().fleet().lastKnown().get(facts.key());
        return recorded != null && recorded.isReplacedBy(server);
    }

    /**
     * Whether the server is still as the recovery left it: an old primary is read-only, and a lost replica still has
     * the failed primary as its source. A replica that is stopped below the current primary counts too: an interrupted rejoin
     * leaves it so, whereas an operator who moves a replica also starts it.
     */
    private static boolean isUnchangedSinceRecovery(ServerStatus status, InstanceKey failedPrimary, Instance server) {
        return status.failed().equals(status.key())
                ? server.isReadOnly()
                : server.channel()
                        .filter(channel -> channel.source().reattached().equals(failedPrimary)
                                || (channel.source().equals(status.primary())
                                        && channel.ioThread() == ThreadState.STOPPED
                                        && channel.sqlThread() == ThreadState.STOPPED))
                        .isPresent();
    }

    /**
     * Whether servers may rejoin below this primary. A read-only primary does not qualify, because an operator may have
     * promoted yet another server without Quorate.
     */
    private static boolean acceptsReplicas(Member primary) {
        return primary.isLastCheckValid()
                && primary.instance().filter(server -> !server.isReadOnly()).isPresent();
    }
}
