package io.quorate.control.act.recovery.plan.converge;

import io.quorate.control.act.operations.plan.BinlogStep;
import io.quorate.control.act.operations.plan.ChannelStep;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.recovery.plan.RecoveryPolicy.RejoinMode;
import io.quorate.control.act.recovery.plan.converge.NextAction.Adopt;
import io.quorate.control.act.recovery.plan.converge.NextAction.Done;
import io.quorate.control.act.recovery.plan.converge.NextAction.NeedsOperator;
import io.quorate.control.act.recovery.plan.converge.NextAction.RejoinBelow;
import io.quorate.control.act.recovery.plan.converge.NextAction.Run;
import io.quorate.control.act.recovery.plan.converge.NextAction.Wait;
import io.quorate.control.act.recovery.plan.takeover.TakeoverSteps;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.LostTransactions;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ReplicationChannel.Positioning;
import io.quorate.model.ThreadState;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.UnreplicatedTransactions;
import io.quorate.model.health.SemiSyncVerdict;
import io.quorate.model.intent.ServerIntent;
import io.quorate.model.intent.ServerIntent.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Gives a source to a server that has none: the old primary of a takeover, or a candidate whose replication was reset. */
final class Attachment {

    private final ConvergenceInput input;
    private final Instance server;
    private final ServerIntent entry;
    private final InstanceKey key;
    private final InstanceKey wanted;

    Attachment(ConvergenceInput input) {
        this.input = input;
        this.server = input.server();
        this.entry = input.entry();
        this.key = input.key();
        this.wanted = input.wantedSource();
    }

    NextAction next() {
        if (entry.role() == Role.REPLICA || isTargetResetByHand()) {
            return new Adopt("its replication was reset");
        }
        if (server.upstream().filter(source -> !source.equals(wanted)).isPresent() && !input.isInRecovery()) {
            return new Adopt("it was moved below " + server.upstream().get());
        }
        if (!server.isReadOnly()) {
            return input.isInRecovery() || input.others().isFenced(key)
                    ? new Wait("it is writable")
                    : new Adopt("it was made writable");
        }
        if (input.others().isFenced(wanted)) {
            return new Wait(wanted + " is fenced");
        }
        return entry.role() == Role.PRIMARY ? attachOldPrimary() : attachCandidate();
    }

    /** A takeover resets its target only once that server is writable, and only a restart makes it read-only again. */
    private boolean isTargetResetByHand() {
        return entry.role() == Role.CANDIDATE
                && !entry.isOfFailover()
                && !(server.isReadOnly() && input.others().hasRestartedSinceRecovery(server));
    }

    private NextAction attachOldPrimary() {
        if (SemiSyncVerdict.blocksApplier(server) && server.semiSync().sourceClients() == 0) {
            // A restart has brought the setting back, and STOP REPLICA would wait for the applier.
            return Run.first(new Step.SetSemiSync(key, Step.SetSemiSync.Side.SOURCE, false));
        }
        // Attaching it again would discard its relay logs, which may hold the only copy of a commit that it
        // acknowledged.
        if (!server.semiSync().sourceEnabled()
                && server.channel()
                        .filter(channel -> channel.source().equals(wanted) && channel.ioThread() != ThreadState.STOPPED)
                        .isPresent()) {
            return new Done();
        }
        Optional<ServerIntent.Channel> channel = gtidChannel();
        if (channel.isEmpty()) {
            return new NeedsOperator(
                    "without GTIDs its position in the binary log of " + wanted + " is unknown; attach it manually");
        }
        if (!input.isInRecovery()) {
            return entry.threads().io() ? rejoin() : new NeedsOperator("it is to stay stopped; attach it manually");
        }
        Optional<Instance> target = input.others().probe(wanted);
        if (input.others().hasRestartedSinceRecovery(server)
                && target.filter(this::lacksWritesOfServer).isPresent()) {
            return new NeedsOperator("it has restarted, and has transactions that " + wanted + " lacks");
        }
        List<Step> steps = new ArrayList<>(
                List.of(new Step.StopReplication(key, channel.get().name(), Step.Threads.BOTH)));
        if (!hasAccount(server)
                && target.filter(instance -> !instance.isReplica()).isEmpty()) {
            accountStep(channel.get()).ifPresent(steps::add);
        }
        steps.addAll(changeSource(channel.get()));
        steps.addAll(demotionSteps(target));
        // A takeover between incompatible servers was allowed on condition that the old primary stays stopped.
        return target.filter(source -> !input.policy().compatibility().canReplicateFrom(server, source))
                        .isPresent()
                ? Run.of(steps, /* isLast= */ true)
                : new ThreadStart(input).after(steps, channel.get().name(), wanted);
    }

    private boolean lacksWritesOfServer(Instance target) {
        return server.executedGtids()
                .map(executed -> UnreplicatedTransactions.writtenBy(executed, server.serverUuid(), server.serverId()))
                .flatMap(own -> target.executedGtids().map(held -> !held.contains(own)))
                .orElse(false);
    }

    private List<Step> demotionSteps(Optional<Instance> target) {
        if (input.policy().durability().isManaged()) {
            return TakeoverSteps.managedDemotionSteps(server, input.isRecordedAcknowledger());
        }
        // A target that does not answer has inherited semi-sync, and its commits may need this server.
        return target.map(source -> TakeoverSteps.semiSyncDemotionSteps(server, source))
                .orElseGet(() -> server.semiSync().sourceEnabled()
                        ? TakeoverSteps.managedDemotionSteps(server, /* acknowledges= */ true)
                        : List.of());
    }

    private NextAction attachCandidate() {
        if (!entry.isRollback()
                && !hasTakenNoWrites()
                && input.policy().lostServers().rejoinMode() == RejoinMode.NEVER) {
            return new NeedsOperator("it has taken writes as a candidate, and the policy lets no server rejoin");
        }
        Optional<ServerIntent.Channel> channel = gtidChannel();
        if (channel.isEmpty()) {
            return new NeedsOperator(
                    "its replication was reset, and without GTIDs its position on " + wanted + " is not known");
        }
        // A rejoin would refuse a server that has only the errant transactions with which it replicated before.
        boolean keepsErrant = entry.isRollback() && input.isWritable(wanted) && hasOnlyOldErrantTransactions();
        if (!keepsErrant && !returnsToClosedPrimary()) {
            return rejoin();
        }
        Optional<Step> account = hasAccount(server) ? Optional.empty() : accountStep(channel.get());
        if (account.isEmpty() && !hasAccount(server)) {
            return new Wait("no replication account is known; set ReplicationUser and ReplicationPassword");
        }
        List<Step> steps = new ArrayList<>(new CandidateSettings(input).restoreSteps());
        if (!server.channels().isEmpty()) {
            steps.add(new Step.StopReplication(key, channel.get().name(), Step.Threads.BOTH));
        }
        account.ifPresent(steps::add);
        // MariaDB's binlog position may be an errant GTID, and the reset has kept its position as a replica.
        steps.addAll(keepsErrant ? List.of(sourceStep(channel.get())) : changeSource(channel.get()));
        return new ThreadStart(input).after(steps, channel.get().name(), wanted);
    }

    /**
     * A candidate that has taken no writes returns even to a dead primary, so that the next failover can count on it. It
     * also returns to one that has restarted read-only with all its transactions, which is reopened only if it has a replica.
     * An intermediate source is never writable; it only has to replicate, and to have those transactions.
     */
    private boolean returnsToClosedPrimary() {
        if (!entry.isRollback() || !hasTakenNoWrites()) {
            return false;
        }
        Instance primary = input.others().probe(wanted).orElse(null);
        if (primary == null) {
            return true;
        }
        return primary.isReadOnly()
                && primary.channel()
                        .map(ReplicationChannel::isReplicating)
                        .orElseGet(() -> input.others().hasRestartedSinceRecovery(primary))
                && server.executedGtids()
                        .filter(executed -> LostTransactions.missingAtStart(primary, executed)
                                .isEmpty())
                        .flatMap(executed ->
                                primary.executedGtids().map(held -> UnreplicatedTransactions.of(executed, held)))
                        .filter(GtidSet::isEmpty)
                        .isPresent();
    }

    private NextAction rejoin() {
        return input.isWritable(wanted) ? new RejoinBelow(wanted) : new Wait(wanted + " is unreachable or read-only");
    }

    private boolean hasTakenNoWrites() {
        return server.semiSync().waitingCommits() == 0
                && server.executedGtids()
                        .map(executed ->
                                UnreplicatedTransactions.writtenBy(executed, server.serverUuid(), server.serverId()))
                        .filter(own -> own.isEmpty()
                                || input.intent()
                                        .required()
                                        .filter(required -> UnreplicatedTransactions.of(own, required.set())
                                                .isEmpty())
                                        .isPresent())
                        .isPresent();
    }

    private boolean hasOnlyOldErrantTransactions() {
        GtidSet errant = entry.previous()
                .flatMap(ServerIntent.Previous::errantGtids)
                .map(GtidSet::parse)
                .orElse(null);
        GtidSet executed = server.executedGtids().orElse(null);
        GtidSet ofSource =
                input.others().probe(wanted).flatMap(Instance::executedGtids).orElse(null);
        if (errant == null
                || executed == null
                || ofSource == null
                || server.semiSync().waitingCommits() > 0) {
            return false;
        }
        return UnreplicatedTransactions.of(executed, ofSource.union(errant)).isEmpty();
    }

    private Optional<ServerIntent.Channel> gtidChannel() {
        Positioning ofMySql =
                server.gtid().supportsOracleGtid() ? Positioning.ORACLE_GTID : Positioning.FILE_AND_POSITION;
        Positioning supported = server.version().isMariaDb() ? Positioning.MARIADB_GTID : ofMySql;
        // A failover uses GTIDs wherever the servers have them, and a takeover only if its target did.
        return entry.channel()
                .filter(channel -> !entry.isOfFailover())
                .or(() -> Optional.of(new ServerIntent.Channel(
                        entry.channel().map(ServerIntent.Channel::name).orElse(""), supported)))
                .filter(channel -> channel.positioning() != Positioning.FILE_AND_POSITION);
    }

    private List<Step> changeSource(ServerIntent.Channel channel) {
        Step change = sourceStep(channel);
        return channel.positioning() == Positioning.MARIADB_GTID
                ? List.of(new BinlogStep.SetSlavePosFromBinlog(key), change)
                : List.of(change);
    }

    private Step sourceStep(ServerIntent.Channel channel) {
        return Step.ChangeSource.byGtid(key, channel.name(), wanted, channel.positioning());
    }

    private Optional<Step> accountStep(ServerIntent.Channel channel) {
        return Stream.concat(input.others().formerReplicas().stream(), server.replicas().stream())
                .filter(other -> !other.equals(key))
                .flatMap(other -> input.others().probe(other).stream())
                .filter(other -> other.replicationCredentialsAvailable()
                        && other.channel().isPresent())
                .findFirst()
                .<Step>map(other -> new Step.CopyAccount(
                        key,
                        channel.name(),
                        other.key(),
                        other.channel().orElseThrow().name()))
                .or(() -> Optional.of(new ChannelStep.RenewAccount(key, channel.name(), lacksTls()))
                        .filter(step -> server.replicationCredentialsAvailable()));
    }

    /** A new MariaDB channel requires TLS. The source does not answer, and is taken to be configured like this server. */
    private boolean lacksTls() {
        return server.settings()
                .value("have_ssl")
                .filter(value -> !value.equals("YES"))
                .isPresent();
    }

    static boolean hasAccount(Instance server) {
        return server.channels().stream().anyMatch(channel -> !channel.user().isEmpty());
    }
}
