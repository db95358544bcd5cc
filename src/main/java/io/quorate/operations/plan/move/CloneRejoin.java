package io.quorate.operations.plan.move;

import io.quorate.model.ClusterScope;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ReplicationChannel.Positioning;
import io.quorate.model.ServerVersion;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.UnreplicatedTransactions;
import io.quorate.operations.plan.Checked;
import io.quorate.operations.plan.CloneStep;
import io.quorate.operations.plan.Plan;
import io.quorate.operations.plan.PlanContext;
import io.quorate.operations.plan.PlanningResult;
import io.quorate.operations.plan.PlanningResult.Refusal;
import io.quorate.operations.plan.Prediction;
import io.quorate.operations.plan.RefusalCode;
import io.quorate.operations.plan.Replica;
import io.quorate.operations.plan.ServerSteps;
import io.quorate.operations.plan.ServerSteps.FailurePolicy;
import io.quorate.operations.plan.Stage;
import io.quorate.operations.plan.Step;
import io.quorate.operations.plan.move.Rejoin.RejoinServers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Plans a {@link Rejoin} that first replaces all data of the rejoining server with a copy of a {@link DonorChoice donor}.
 * The successor is the rejoining server's new source. Everything that can be checked is checked before the copy, because
 * a copy cannot be undone.
 *
 * @param options present for a {@link Provisioning}
 */
record CloneRejoin(Rejoin rejoin, Optional<CopyOptions> options) {

    private static final String RESTORE_REMEDY = "restore it from a backup";

    private static final Duration READ_ONLY_TIMEOUT = Duration.ofSeconds(5);

    /** Whether hooks copy the data, because the server has no clone plugin. */
    private boolean usesHooks(RejoinServers pair) {
        ServerVersion version = pair.rejoiningServer().version();
        return options.isPresent() && (version.isMariaDb() || !version.isAtLeast(8, 0, 17));
    }

    /** A physical backup can be restored only to the same release series. */
    private static Optional<String> seriesMismatch(ServerVersion recipient, ServerVersion donor) {
        return recipient.series().equals(donor.series())
                ? Optional.empty()
                : Optional.of(recipient + " cannot use a backup of " + donor + ", which is another release series");
    }

    private Checked<Instance> donor(RejoinServers pair, PlanContext planContext) {
        ServerVersion version = pair.rejoiningServer().version();
        return new DonorChoice(
                        pair.rejoiningServer(),
                        pair.successor(),
                        planContext,
                        other -> usesHooks(pair) ? seriesMismatch(version, other) : versionMismatch(version, other))
                .choose(options.flatMap(CopyOptions::donor));
    }

    /**
     * Returns why the versions do not allow a clone; empty if they do. Up to MySQL 8.0.36, donor and recipient must
     * have the same version. Later versions need only the same release series.
     */
    static Optional<String> versionMismatch(ServerVersion recipient, ServerVersion donor) {
        if (!recipient.isAtLeast(8, 0, 17)) {
            return Optional.of("cloning needs MySQL 8.0.17 or later, and the server runs " + recipient);
        }
        boolean isSameSeries = recipient.series().equals(donor.series());
        boolean isSameVersion = isSameSeries && recipient.patch() == donor.patch();
        boolean allowsPatchDifference = recipient.isAtLeast(8, 0, 37) && donor.isAtLeast(8, 0, 37);
        return isSameVersion || (isSameSeries && allowsPatchDifference)
                ? Optional.empty()
                : Optional.of(
                        recipient + " cannot clone " + donor
                                + ": MySQL 8.0.36 and older need identical versions, and newer versions need the same release series");
    }

    PlanningResult plan(Checked<RejoinServers> pair, PlanContext planContext) {
        return pair.check(servers -> usesHooks(servers) ? Optional.empty() : checkCloneSupported(servers))
                .check(this::checkReadOnly)
                .check(this::checkRelayLogs)
                .check(servers -> checkNoReplicas(planContext))
                .check(servers -> checkSingleSource(servers, planContext))
                .check(this::checkSuccessorUpToDate)
                .plan(servers -> donor(servers, planContext)
                        .check(donor -> checkReplicationAccountKnown(servers, planContext))
                        .plan(donor -> buildPlan(servers, donor, planContext)));
    }

    /**
     * Plans the steps that follow a finished copy. The server may already replicate, through the donor's channel. A
     * server that has been put to another use since the copy is refused.
     */
    PlanningResult planAttachOnly(PlanContext planContext) {
        return rejoin.checkPair(planContext.requireReachable(rejoin.server()), planContext)
                .check(servers -> checkNoReplicas(planContext))
                .check(this::checkSuccessorUpToDate)
                // A running replica can be ahead of its source's probe. The plan compares the two once it has stopped.
                .check(servers -> isReceivingFromSuccessor(servers)
                        ? Optional.empty()
                        : Rejoin.checkNoErrantTransactions(servers))
                .check(servers -> checkReplicationAccountKnown(servers, planContext))
                .plan(servers -> new PlanningResult.Ready(
                        new Plan(attachStages(servers, servers.rejoiningServer(), planContext)),
                        Prediction.of(rejoin.server(), rejoin.below())));
    }

    private static Optional<Refusal> checkCloneSupported(RejoinServers pair) {
        return pair.positioning() == Positioning.ORACLE_GTID
                ? Optional.empty()
                : Optional.of(new Refusal(
                        RefusalCode.CANNOT_REPLICATE,
                        pair.rejoiningServer().key() + " is "
                                + pair.rejoiningServer().version() + ", which has no clone plugin",
                        "use rebuild with a CopyProcesses hook, or " + RESTORE_REMEDY));
    }

    private static boolean isReceivingFromSuccessor(RejoinServers pair) {
        return pair.rejoiningServer()
                .channel()
                .filter(channel -> channel.ioThread().isRunning()
                        && channel.source().equals(pair.successor().key()))
                .isPresent();
    }

    /** An export reads only binary logs, so it cannot save transactions that are only in the relay logs. */
    private Optional<Refusal> checkRelayLogs(RejoinServers pair) {
        if (options.filter(given -> !given.isExportOptional()).isEmpty() || isReceivingFromSuccessor(pair)) {
            return Optional.empty();
        }
        Instance server = pair.rejoiningServer();
        return server.channel()
                .flatMap(ReplicationChannel::retrievedGtids)
                .flatMap(received -> server.gtid().executed().map(received::subtract))
                .flatMap(unapplied -> notOnSuccessor(unapplied, pair))
                .map(missing -> new Refusal(
                        RefusalCode.ERRANT_TRANSACTIONS,
                        "the relay logs of " + server.key() + " hold transactions that " + rejoin.below()
                                + " lacks, and relay logs cannot be exported: " + missing.toLine(),
                        "save them with mysqlbinlog, then repeat the command with --discard-errant"));
    }

    private static Optional<GtidSet> notOnSuccessor(GtidSet gtids, RejoinServers pair) {
        return pair.successor()
                .gtid()
                .executed()
                .map(executed -> UnreplicatedTransactions.of(gtids, executed))
                .filter(missing -> !missing.isEmpty());
    }

    /** A server that must be empty may be writable, as a new installation is. */
    private Optional<Refusal> checkReadOnly(RejoinServers pair) {
        return pair.rejoiningServer().isReadOnly()
                        || options.filter(given -> !given.mayErase()).isPresent()
                ? Optional.empty()
                : Optional.of(new Refusal(
                        RefusalCode.WRONG_STATE,
                        rejoin.server() + " is writable, and all its data would be deleted",
                        "check that it is the right server, then run set-read-only " + rejoin.server()));
    }

    private Optional<Refusal> checkNoReplicas(PlanContext planContext) {
        List<InstanceKey> replicas = planContext.replicasOf(rejoin.server()).stream()
                .map(Member::key)
                .toList();
        return replicas.isEmpty()
                ? Optional.empty()
                : Optional.of(new Refusal(
                        RefusalCode.WRONG_STATE,
                        replicas + " replicate from " + rejoin.server() + " and would lose their source",
                        "relocate them first"));
    }

    private Optional<Refusal> checkSingleSource(RejoinServers pair, PlanContext planContext) {
        boolean hasOtherSources = ClusterScope.isMultiSource(pair.rejoiningServer())
                || planContext
                        .member(rejoin.server())
                        .filter(member -> !member.observation().otherChannels().isEmpty())
                        .isPresent();
        return hasOtherSources
                ? Optional.of(new Refusal(
                        RefusalCode.WRONG_STATE,
                        rejoin.server()
                                + " replicates from several sources, and a clone would erase the other sources' data",
                        "remove its other channels first, or " + RESTORE_REMEDY))
                : Optional.empty();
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
                        "set ReplicationCredentialsQuery"));
    }

    private PlanningResult buildPlan(RejoinServers pair, Instance donor, PlanContext planContext) {
        InstanceKey server = rejoin.server();
        List<Step> steps = new ArrayList<>();
        if (!usesHooks(pair)) {
            steps.add(new CloneStep.PrepareCloneDonor(server, donor.key()));
        }
        if (!pair.rejoiningServer().isReadOnly()) {
            steps.add(new Step.SetReadOnly(
                    server, true, /* superReadOnly= */ false, READ_ONLY_TIMEOUT, /* isForced= */ false));
        }
        Replica.of(pair.rejoiningServer()).value().map(Replica::stopStep).ifPresent(steps::add);
        steps.add(
                usesHooks(pair)
                        ? new CloneStep.RunCopyHooks(server, donor.key())
                        : new CloneStep.CloneInstance(server, donor.key()));
        List<Stage> stages = new ArrayList<>();
        stages.add(Stage.of("Replace all data of " + server, new ServerSteps(server, FailurePolicy.ABORT, steps)));
        stages.addAll(attachStages(pair, donor, planContext));
        return new PlanningResult.Ready(
                new Plan(stages), Prediction.of(server, rejoin.below()).withRisks(risks(pair, donor)));
    }

    private List<Stage> attachStages(RejoinServers pair, Instance donor, PlanContext planContext) {
        // After the clone, the server has the donor's channel and the same credentials as the successor. The remaining
        // stages are therefore planned with the successor's probed state in place of the cloned server's.
        Optional<Replica> accountSource = rejoin.replicaWithAccount(planContext);
        String channel = Replica.of(donor)
                .value()
                .or(() -> accountSource)
                .map(replica -> replica.channel().name())
                .orElse("");
        RejoinServers afterClone = new RejoinServers(pair.successor(), pair.successor(), pair.positioning());
        return rejoin.stages(afterClone, channel, accountSource, planContext);
    }

    private List<String> risks(RejoinServers pair, Instance donor) {
        InstanceKey server = rejoin.server();
        List<String> risks = new ArrayList<>();
        risks.add("ALL DATA on " + server + " is permanently deleted");
        Optional<GtidSet> serverExecuted = pair.rejoiningServer().gtid().executed();
        Optional<GtidSet> successorExecuted = pair.successor().gtid().executed();
        if (options.isPresent()) {
            risks.addAll(provisioningRisks(pair, donor, options.get()));
        } else if (serverExecuted.isPresent() && successorExecuted.isPresent()) {
            GtidSet errant = UnreplicatedTransactions.of(serverExecuted.get(), successorExecuted.get());
            risks.add(
                    errant.isEmpty()
                            ? "it has no errant transactions; rejoin without --clone may be enough"
                            : "no other server has its transactions " + errant.toLine() + "; export-transactions "
                                    + server + " saves them");
        }
        if (!usesHooks(pair)) {
            risks.add("if mysqld has no supervisor process, start " + server + " manually after the clone");
        }
        risks.add("it restarts writable unless its configuration file sets read_only = ON, and is set read-only as"
                + " soon as it is reachable");
        return risks;
    }

    private static List<String> provisioningRisks(RejoinServers pair, Instance donor, CopyOptions options) {
        List<String> risks = new ArrayList<>();
        if (options.mayErase()) {
            pair.rejoiningServer()
                    .gtid()
                    .executed()
                    .flatMap(executed -> notOnSuccessor(executed, pair))
                    .ifPresent(errant -> risks.add("its errant transactions " + errant.toLine()
                            + " are first exported to ErrantTransactionsDirectory on the leader"
                            + (options.isExportOptional() ? ", and are LOST if that fails" : "")));
        } else {
            risks.add("it has no databases; its accounts are replaced by the donor's");
        }
        if (!donor.isReadOnly()) {
            risks.add("the donor " + donor.key() + " accepts writes, and the copy can slow them down");
        }
        if (pair.rejoiningServer().semiSync().replicaActive()) {
            risks.add("it stops acknowledging commits, which then wait if too few semi-sync replicas remain");
        }
        return risks;
    }
}
