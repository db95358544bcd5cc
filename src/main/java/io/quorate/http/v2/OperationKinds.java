package io.quorate.http.v2;

import io.quorate.api.v2.ProblemCode;
import io.quorate.operations.plan.gtid.DisableGtid;
import io.quorate.operations.plan.gtid.EnableGtid;
import io.quorate.operations.plan.gtid.ForgetErrant;
import io.quorate.operations.plan.gtid.InjectErrant;
import io.quorate.operations.plan.gtid.RestoreHistory;
import io.quorate.operations.plan.move.Detach;
import io.quorate.operations.plan.move.MakeCoPrimary;
import io.quorate.operations.plan.move.MakeLocalSource;
import io.quorate.operations.plan.move.MakePrimary;
import io.quorate.operations.plan.move.Match;
import io.quorate.operations.plan.move.MatchReplicas;
import io.quorate.operations.plan.move.MatchReplicasUp;
import io.quorate.operations.plan.move.MatchUp;
import io.quorate.operations.plan.move.MoveBelow;
import io.quorate.operations.plan.move.MoveByGtid;
import io.quorate.operations.plan.move.MoveEquivalent;
import io.quorate.operations.plan.move.MoveReplicasByGtid;
import io.quorate.operations.plan.move.MoveReplicasUp;
import io.quorate.operations.plan.move.MoveUp;
import io.quorate.operations.plan.move.Reattach;
import io.quorate.operations.plan.move.Regroup;
import io.quorate.operations.plan.move.RegroupBinlogServers;
import io.quorate.operations.plan.move.RegroupByMatching;
import io.quorate.operations.plan.move.Rejoin;
import io.quorate.operations.plan.move.Relocate;
import io.quorate.operations.plan.move.RelocateReplicas;
import io.quorate.operations.plan.move.Rematch;
import io.quorate.operations.plan.move.Repoint;
import io.quorate.operations.plan.move.RepointReplicas;
import io.quorate.operations.plan.move.TakeSiblings;
import io.quorate.operations.plan.move.TakeSource;
import io.quorate.operations.plan.server.DelayReplication;
import io.quorate.operations.plan.server.EndQuery;
import io.quorate.operations.plan.server.FlushLogs;
import io.quorate.operations.plan.server.FlushLogsUntil;
import io.quorate.operations.plan.server.PurgeLogs;
import io.quorate.operations.plan.server.RenewAccount;
import io.quorate.operations.plan.server.ResetReplica;
import io.quorate.operations.plan.server.SkipQuery;
import io.quorate.operations.plan.server.StartReplica;
import io.quorate.operations.plan.server.StopReplica;
import io.quorate.operations.plan.server.StopReplicaNicely;
import io.quorate.operations.plan.server.SwitchReadOnly;
import io.quorate.operations.plan.server.SwitchSemiSync;
import io.quorate.service.Rejected;
import java.util.List;

/** All kinds of operations that can be asked for. */
public final class OperationKinds {

    public static final List<OperationKind> ALL = List.of(
            new OperationKind(Relocate.class, "Places a replica below another server, in whatever way is safe"),
            new OperationKind(Rejoin.class, "Lets a former primary that has come back replicate from its successor"),
            new OperationKind(MoveByGtid.class, "Places a replica below another server by global transaction ids"),
            new OperationKind(MoveBelow.class, "Places a replica below its sibling by positions"),
            new OperationKind(
                    MoveEquivalent.class,
                    "Places a replica that stands still where moves have shown two logs to be alike"),
            new OperationKind(MoveUp.class, "Places a replica beside its source"),
            new OperationKind(Repoint.class, "Points a replica at a source that has the same history"),
            new OperationKind(Detach.class, "Makes the name of a replica's source unusable until it is reattached"),
            new OperationKind(MakeLocalSource.class, "Lets a replica take over from the intermediate source above it"),
            new OperationKind(
                    MakePrimary.class, "Makes one replica of a dead primary the new one, with nothing around it"),
            new OperationKind(
                    MoveReplicasByGtid.class,
                    "Places the replicas of a server below another by global transaction ids"),
            new OperationKind(MoveReplicasUp.class, "Places the replicas of a server beside it"),
            new OperationKind(Reattach.class, "Undoes a detach"),
            new OperationKind(Regroup.class, "Picks the best of a server's replicas and places the others below it"),
            new OperationKind(
                    RelocateReplicas.class,
                    "Places the replicas of a server below another, in whatever way is safe for each"),
            new OperationKind(
                    RepointReplicas.class, "Points the replicas of a server at a source that has the same history"),
            new OperationKind(TakeSiblings.class, "Places all siblings of a replica below it"),
            new OperationKind(TakeSource.class, "Swaps a replica with its source, an intermediate one"),
            new OperationKind(StartReplica.class, "Starts both threads of a replica and sees them run"),
            new OperationKind(StopReplica.class, "Stops both threads of a replica"),
            new OperationKind(StopReplicaNicely.class, "Stops a replica once it has executed all that it has read"),
            new OperationKind(ResetReplica.class, "Makes a server forget its source"),
            new OperationKind(SkipQuery.class, "Skips the transaction that a replica cannot execute"),
            new OperationKind(DelayReplication.class, "Has a replica stay behind its source by a time"),
            new OperationKind(SwitchReadOnly.class, "Makes a server read-only, or writable"),
            new OperationKind(SwitchSemiSync.class, "Switches one side of semi-synchronous replication"),
            new OperationKind(FlushLogs.class, "Begins new binary logs"),
            new OperationKind(FlushLogsUntil.class, "Begins new binary logs until a server writes to that file"),
            new OperationKind(PurgeLogs.class, "Deletes the binary logs before a file"),
            new OperationKind(EndQuery.class, "Ends the query of a connection"),
            new OperationKind(EnableGtid.class, "Has a replica go by global transaction ids"),
            new OperationKind(MakeCoPrimary.class, "Lets the primary replicate from one of its replicas"),
            new OperationKind(
                    RegroupBinlogServers.class,
                    "Places the binlog servers below a server under the one that got furthest"),
            new OperationKind(Match.class, "Places a replica below another server by matching their logs"),
            new OperationKind(MatchUp.class, "Places a replica beside its source by matching their logs"),
            new OperationKind(Rematch.class, "Finds a replica's place in its source's log anew, by matching logs"),
            new OperationKind(
                    MatchReplicas.class, "Places the replicas of a server below another by matching their logs"),
            new OperationKind(
                    MatchReplicasUp.class, "Places the replicas of a server beside it by matching their logs"),
            new OperationKind(
                    RegroupByMatching.class,
                    "Picks the best of a server's replicas and places the others below it by matching their logs"),
            new OperationKind(DisableGtid.class, "Has a replica go by positions"),
            new OperationKind(ForgetErrant.class, "Has a replica forget errant transactions, deleting its binary logs"),
            new OperationKind(RestoreHistory.class, "Carries the forgetting of errant transactions on that broke off"),
            new OperationKind(RenewAccount.class, "Gives a replica its account for replication anew"),
            new OperationKind(InjectErrant.class, "Commits errant transactions as empty ones on the primary"));

    private OperationKinds() {}

    public static OperationKind named(String name) {
        return ALL.stream()
                .filter(kind -> kind.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new Rejected(
                        ProblemCode.INVALID_BODY,
                        "there is no operation '" + name + "'",
                        "GET /api/v2/operations lists them."));
    }
}
