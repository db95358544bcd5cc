package io.quorate.control.act.operations.plan.provision;

import io.quorate.control.act.operations.plan.CloneStep;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.Prediction;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.Replica;
import io.quorate.control.act.operations.plan.ServerSteps;
import io.quorate.control.act.operations.plan.ServerSteps.FailurePolicy;
import io.quorate.control.act.operations.plan.Stage;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.operations.plan.move.Rejoin;
import io.quorate.control.act.operations.plan.move.Rejoin.RejoinServers;
import io.quorate.control.act.operations.plan.move.RejoinChannel;
import io.quorate.control.act.operations.plan.move.RejoinChecks;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.ServerVersion;
import io.quorate.model.Verdict;
import io.quorate.model.copy.CopyOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Plans a {@link Rejoin} that first replaces all data of the rejoining server with a copy of a {@link DonorChoice donor}.
 * The successor is the rejoining server's new source. Everything that the copy and the rejoin need is checked before the
 * copy, because a copy cannot be undone.
 */
record CloneRejoin(Rejoin rejoin) {

    private static final Duration READ_ONLY_TIMEOUT = Duration.ofSeconds(5);

    /** A physical backup can be restored only to the same release series. */
    private static Verdict canRestore(ServerVersion recipient, ServerVersion donor) {
        return recipient.series().equals(donor.series())
                ? Verdict.allowed()
                : Verdict.refused(recipient + " cannot use a backup of " + donor + ", which is another release series");
    }

    /**
     * Up to MySQL 8.0.36, donor and recipient must
     * have the same version. Later versions need only the same release series.
     */
    static Verdict canClone(ServerVersion recipient, ServerVersion donor) {
        if (!recipient.isAtLeast(8, 0, 17)) {
            return Verdict.refused("cloning needs MySQL 8.0.17 or later, and the server runs " + recipient);
        }
        boolean isSameSeries = recipient.series().equals(donor.series());
        boolean isSameVersion = isSameSeries && recipient.patch() == donor.patch();
        boolean allowsPatchDifference = recipient.isAtLeast(8, 0, 37) && donor.isAtLeast(8, 0, 37);
        return isSameVersion || (isSameSeries && allowsPatchDifference)
                ? Verdict.allowed()
                : Verdict.refused(
                        recipient + " cannot clone " + donor
                                + ": MySQL 8.0.36 and older need identical versions, and newer versions need the same release series");
    }

    /** Source: MySQL manual, "Cloning Remote Data". */
    private static Verdict canAddress(InstanceKey donor) {
        return donor.host().contains(":")
                ? Verdict.refused(
                        "CLONE INSTANCE accepts no IPv6 address; give the server a host name, and discover it by that name")
                : Verdict.allowed();
    }

    /** Hooks copy the data if the server has no clone plugin. */
    PlanningResult plan(CopyOptions options, PlanContext planContext) {
        String remedy = "if its data is wrong, run stop-replica " + rejoin.server() + " and then rebuild it";
        return rejoin.checkServers(planContext, remedy)
                .check(this::checkSuccessorUpToDate)
                .plan(pair -> {
                    ServerVersion version = pair.rejoiningServer().version();
                    boolean usesHooks = !version.hasClonePlugin();
                    return new DonorChoice(
                                    new DonorRules(pair.rejoiningServer(), pair.successor(), planContext),
                                    other -> usesHooks
                                            ? canRestore(version, other.version())
                                            : canClone(version, other.version()).and(() -> canAddress(other.key())))
                            .choose(options.donor())
                            .check(donor -> checkReplicationAccountKnown(pair, planContext))
                            .plan(donor -> buildPlan(pair, donor, usesHooks, planContext));
                });
    }

    /**
     * Plans the steps that follow a finished copy. The server may already replicate, through the donor's channel. A
     * server that has been put to another use since the copy is refused.
     *
     * @param isRewound whether the server has kept its channel and its settings
     */
    PlanningResult planAttachOnly(boolean isRewound, PlanContext planContext) {
        return rejoin.checkPair(planContext.requireReachable(rejoin.server()), planContext)
                .check(servers -> checkNoReplicas(planContext))
                .check(this::checkSuccessorUpToDate)
                // A running replica can be ahead of its source's probe. The plan compares the two once it has stopped.
                .check(servers ->
                        isReceivingFromSuccessor(servers) ? Optional.empty() : RejoinChecks.checkNotAhead(servers))
                .check(servers -> isRewound ? Optional.empty() : checkReplicationAccountKnown(servers, planContext))
                .plan(servers -> isRewound
                        ? rejoin.buildPlan(servers, planContext)
                        : new PlanningResult.Ready(
                                new Plan(attachStages(
                                        servers,
                                        servers.rejoiningServer(),
                                        !RejoinChecks.isStoppedWithWaitingCommits(servers),
                                        planContext)),
                                Prediction.of(rejoin.server(), rejoin.below())));
    }

    private static boolean isReceivingFromSuccessor(RejoinServers pair) {
        return pair.rejoiningServer()
                .channel()
                .filter(channel -> channel.ioThread().isRunning()
                        && channel.source().equals(pair.successor().key()))
                .isPresent();
    }

    private Optional<Refusal> checkNoReplicas(PlanContext planContext) {
        List<InstanceKey> replicas = planContext.replicasOf(rejoin.server()).stream()
                .map(Member::key)
                .toList();
        return replicas.isEmpty()
                ? Optional.empty()
                : Optional.of(new Refusal(
                        RefusalCode.WRONG_STATE,
                        replicas + " replicate from " + rejoin.server() + ", so it has been put to another use",
                        "relocate them first"));
    }

    /** Refuses if the successor is neither writable nor replicating, because its data may then be stale. */
    private Optional<Refusal> checkSuccessorUpToDate(RejoinServers pair) {
        Instance successor = pair.successor();
        return !successor.isReadOnly() || successor.isReplicating()
                ? Optional.empty()
                : Optional.of(new Refusal(
                        RefusalCode.WRONG_STATE,
                        successor.key() + " is neither writable nor replicating: its data may be stale",
                        "specify the primary as the target"));
    }

    /**
     * Refuses if no replication account will be available after the clone, which deletes the account stored on the
     * rejoining server.
     */
    private Optional<Refusal> checkReplicationAccountKnown(RejoinServers pair, PlanContext planContext) {
        return rejoin.replicaWithAccount(planContext).isPresent()
                        || pair.successor().replicationCredentialsAvailable()
                ? Optional.empty()
                : Optional.of(new Refusal(
                        RefusalCode.NO_SUITABLE_SERVER,
                        rejoin.below() + " has no running replica whose replication account " + rejoin.server()
                                + " could use afterwards",
                        "set ReplicationUser and ReplicationPassword, or ReplicationCredentialsQuery"));
    }

    private PlanningResult buildPlan(RejoinServers pair, Instance donor, boolean usesHooks, PlanContext planContext) {
        InstanceKey server = rejoin.server();
        List<Step> steps = new ArrayList<>();
        if (!usesHooks) {
            steps.add(new CloneStep.PrepareCloneDonor(server, donor.key()));
        }
        if (!pair.rejoiningServer().isReadOnly()) {
            steps.add(new Step.SetReadOnly(
                    server, true, /* superReadOnly= */ false, READ_ONLY_TIMEOUT, /* isForced= */ false));
        }
        Replica.of(pair.rejoiningServer()).value().map(Replica::stopStep).ifPresent(steps::add);
        rejoin.stepToStopAcknowledging(pair, planContext).ifPresent(steps::add);
        steps.add(
                usesHooks
                        ? new CloneStep.RunCopyHooks(server, donor.key())
                        : new CloneStep.CloneInstance(server, donor.key()));
        List<Stage> stages = new ArrayList<>();
        stages.add(Stage.of("Replace all data of " + server, new ServerSteps(server, FailurePolicy.ABORT, steps)));
        stages.addAll(attachStages(pair, donor, /* awaitsSource= */ true, planContext));
        return new PlanningResult.Ready(
                new Plan(stages),
                Prediction.of(server, rejoin.below()).withRisks(risks(pair, donor, usesHooks, planContext)));
    }

    private List<Stage> attachStages(
            RejoinServers pair, Instance donor, boolean awaitsSource, PlanContext planContext) {
        // After the clone, the server has the same data as the successor. The remaining stages are therefore planned
        // with
        // the successor's probed state in place of the cloned server's.
        Optional<Replica> accountSource = rejoin.replicaWithAccount(planContext);
        RejoinChannel channel =
                RejoinChannel.afterCopy(rejoin.server(), donor, pair.successor(), accountSource, planContext);
        RejoinServers afterClone = new RejoinServers(pair.successor(), pair.successor(), pair.positioning());
        return rejoin.stages(afterClone, channel, accountSource, /* isCloned= */ true, awaitsSource, planContext);
    }

    /** The risks of the copy. The erasure gate adds what the server would lose. */
    private List<String> risks(RejoinServers pair, Instance donor, boolean usesHooks, PlanContext planContext) {
        InstanceKey server = rejoin.server();
        List<String> risks = new ArrayList<>();
        risks.add("ALL DATA on " + server + " is permanently deleted");
        if (!donor.isReadOnly()) {
            risks.add("the donor " + donor.key() + " accepts writes, and the copy can slow them down");
        }
        if (donor.isReplica()
                && planContext
                        .member(donor.key())
                        .filter(member -> DonorRules.isNeverPromoted(member, planContext))
                        .isPresent()) {
            risks.add("the donor " + donor.key()
                    + " is excluded from promotion; if its data differs on purpose, exclude " + server + " too");
        }
        if (pair.rejoiningServer().semiSync().replicaActive()) {
            risks.add("it stops acknowledging commits, which then wait if too few semi-sync replicas remain");
        }
        if (!usesHooks) {
            risks.add("if mysqld has no supervisor process, start " + server + " manually after the clone");
        }
        risks.add("it restarts writable unless its configuration file sets read_only = ON, and is set read-only as"
                + " soon as it is reachable");
        risks.addAll(new RoleChanges(pair.rejoiningServer(), donor, planContext)
                .describe(rejoin.replicaWithAccount(planContext)));
        return risks;
    }
}
