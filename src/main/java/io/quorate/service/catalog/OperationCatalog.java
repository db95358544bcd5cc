package io.quorate.service.catalog;

import static io.quorate.service.catalog.OperationKind.kind;
import static io.quorate.service.catalog.OperationOption.flag;
import static io.quorate.service.catalog.OperationOption.matching;
import static io.quorate.service.catalog.OperationOption.number;
import static io.quorate.service.catalog.OperationOption.seconds;
import static io.quorate.service.catalog.OperationOption.text;

import io.quorate.control.act.operations.plan.Operation;
import io.quorate.control.act.operations.plan.Step.SetSemiSync.Side;
import io.quorate.control.act.operations.plan.gtid.DisableGtid;
import io.quorate.control.act.operations.plan.gtid.EnableGtid;
import io.quorate.control.act.operations.plan.gtid.ForgetErrant;
import io.quorate.control.act.operations.plan.gtid.InjectErrant;
import io.quorate.control.act.operations.plan.gtid.RestoreHistory;
import io.quorate.control.act.operations.plan.move.Detach;
import io.quorate.control.act.operations.plan.move.MakeCoPrimary;
import io.quorate.control.act.operations.plan.move.MakeLocalSource;
import io.quorate.control.act.operations.plan.move.MakePrimary;
import io.quorate.control.act.operations.plan.move.Match;
import io.quorate.control.act.operations.plan.move.MatchReplicas;
import io.quorate.control.act.operations.plan.move.MatchReplicasUp;
import io.quorate.control.act.operations.plan.move.MatchUp;
import io.quorate.control.act.operations.plan.move.MoveBelow;
import io.quorate.control.act.operations.plan.move.MoveByGtid;
import io.quorate.control.act.operations.plan.move.MoveEquivalent;
import io.quorate.control.act.operations.plan.move.MoveReplicasByGtid;
import io.quorate.control.act.operations.plan.move.MoveReplicasUp;
import io.quorate.control.act.operations.plan.move.MoveUp;
import io.quorate.control.act.operations.plan.move.Reattach;
import io.quorate.control.act.operations.plan.move.Regroup;
import io.quorate.control.act.operations.plan.move.RegroupBinlogServers;
import io.quorate.control.act.operations.plan.move.RegroupByMatching;
import io.quorate.control.act.operations.plan.move.Rejoin;
import io.quorate.control.act.operations.plan.move.Relocate;
import io.quorate.control.act.operations.plan.move.RelocateReplicas;
import io.quorate.control.act.operations.plan.move.Rematch;
import io.quorate.control.act.operations.plan.move.Repoint;
import io.quorate.control.act.operations.plan.move.RepointReplicas;
import io.quorate.control.act.operations.plan.move.TakeSiblings;
import io.quorate.control.act.operations.plan.move.TakeSource;
import io.quorate.control.act.operations.plan.provision.AddReplica;
import io.quorate.control.act.operations.plan.provision.Rebuild;
import io.quorate.control.act.operations.plan.provision.Rewind;
import io.quorate.control.act.operations.plan.server.DelayReplication;
import io.quorate.control.act.operations.plan.server.EndQuery;
import io.quorate.control.act.operations.plan.server.FlushLogs;
import io.quorate.control.act.operations.plan.server.FlushLogsUntil;
import io.quorate.control.act.operations.plan.server.PurgeLogs;
import io.quorate.control.act.operations.plan.server.RenewAccount;
import io.quorate.control.act.operations.plan.server.ResetReplica;
import io.quorate.control.act.operations.plan.server.SetReplicationPassword;
import io.quorate.control.act.operations.plan.server.SkipQuery;
import io.quorate.control.act.operations.plan.server.StartReplica;
import io.quorate.control.act.operations.plan.server.StopReplica;
import io.quorate.control.act.operations.plan.server.StopReplicaNicely;
import io.quorate.control.act.operations.plan.server.SwitchReadOnly;
import io.quorate.control.act.operations.plan.server.SwitchSemiSync;
import io.quorate.model.InstanceKey;
import io.quorate.model.copy.CopyOptions;
import io.quorate.model.gtid.OracleGtidSet;
import io.quorate.service.Rejected;
import io.quorate.service.api.v2.ProblemCode;
import io.quorate.service.catalog.OperationKind.Result;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Lists every operation with its public names in API v1 and v2. The names are spelled out, so that renaming a Java
 * class cannot change the API.
 *
 * <p>Each entry starts with a signature such as {@code "repoint replica below?"}: the API v2 name, then the API v2
 * names of the operation's server and target. A question mark makes the target optional. The API v1 names of an entry
 * are synonyms, separated by spaces.
 */
public final class OperationCatalog {

    private static final OperationOption<String> PATTERN = text("pattern").withDefault("");
    private static final OperationOption<Boolean> CLONED = flag("isCloned").withDefault(false);
    private static final OperationOption<Boolean> REWIND = flag("rewind").withDefault(false);
    private static final OperationOption<Boolean> ERASE = flag("erase").withDefault(false);
    private static final OperationOption<Boolean> DISCARD_ERRANT =
            flag("discardErrant").withDefault(false);
    private static final OperationOption<Integer> BANDWIDTH =
            number("bandwidth").withDefault(0);
    private static final OperationOption<String> DONOR = text("donor").withDefault("");
    private static final OperationOption<Boolean> RESTART = flag("isRestart").withDefault(false);
    private static final OperationOption<Boolean> FORCED = flag("isForced").withDefault(false);
    private static final OperationOption<Boolean> READ_ONLY = flag("readOnly");
    private static final OperationOption<Boolean> ENABLED = flag("on");
    private static final OperationOption<Duration> TIMEOUT = seconds("limit");
    private static final OperationOption<Duration> SQL_DELAY = seconds("delay");
    private static final OperationOption<Integer> LIMIT = number("limit");
    private static final OperationOption<Integer> ROTATION_COUNT = number("times");
    private static final OperationOption<String> FILE = text("file");
    private static final OperationOption<Optional<String>> OPTIONAL_FILE =
            matching("file", "text", "(?s).*", Optional::of).withDefault(Optional.empty());
    private static final OperationOption<Long> CONNECTION_ID =
            matching("connectionId", "number", "\\d{1,18}", Long::valueOf);
    private static final OperationOption<OracleGtidSet> RETAINED_GTIDS =
            matching("kept", "transactions", "(?s).*", OracleGtidSet::parse);
    private static final OperationOption<Side> SIDE = matching(
            "side", "source, replica", "source|replica", text -> text.equals("source") ? Side.SOURCE : Side.REPLICA);

    public static final List<OperationKind> ALL = List.of(
            kind(
                            "relocate replica below",
                            "Moves a replica below another server, by any safe method",
                            args -> new Relocate(args.key(), args.target()))
                    .withV1Command("relocate relocate-below", "Instance %s relocated below %s"),
            kind(
                            "rejoin server below",
                            "Makes a former primary that is back online replicate from its successor",
                            OperationCatalog::rejoin,
                            CLONED,
                            REWIND,
                            DISCARD_ERRANT)
                    .destructiveIf(List.of(CLONED, REWIND))
                    .withV1Command("rejoin", "Instance %s rejoined below %s")
                    .withV1Command("rejoin/", "Instance %s rejoined"),
            kind(
                            "add-replica server below",
                            "Fills a new server with a copy of a donor and makes it a replica",
                            args -> new AddReplica(args.key(), args.target(), copyOptions(args)),
                            ERASE,
                            DISCARD_ERRANT,
                            BANDWIDTH,
                            DONOR)
                    .destructive()
                    .withV1Command("add-replica", "Instance %s added as a replica of %s"),
            kind(
                            "rebuild server below",
                            "Replaces a server's data with a copy of a donor and makes it replicate again",
                            args -> new Rebuild(args.key(), args.target(), copyOptions(args)),
                            ERASE,
                            DISCARD_ERRANT,
                            BANDWIDTH,
                            DONOR)
                    .destructive()
                    .withV1Command("rebuild", "Instance %s rebuilt below %s")
                    .withV1Command("rebuild/", "Instance %s rebuilt"),
            kind(
                            "move-by-gtid replica below",
                            "Moves a replica below another server by GTID",
                            args -> new MoveByGtid(args.key(), args.target()))
                    .withV1Command("move-below-gtid move-gtid", "Instance %s moved below %s by GTID"),
            kind(
                            "move-below replica sibling",
                            "Moves a replica below its sibling by binlog coordinates",
                            args -> new MoveBelow(args.key(), args.target()))
                    .withV1Command("move-below", "Instance %s moved below %s"),
            kind(
                            "move-equivalent replica below",
                            "Moves a stopped replica using recorded equivalent coordinates",
                            args -> new MoveEquivalent(args.key(), args.target()))
                    .withV1Command("move-equivalent", "Instance %s moved below %s by equivalent coordinates"),
            kind("move-up replica", "Moves a replica up one level", args -> new MoveUp(args.key()))
                    .withV1Command("move-up", "Instance %s moved up"),
            kind(
                            "repoint replica below?",
                            "Points a replica at a source with identical binary logs",
                            args -> new Repoint(args.key(), args.optionalTarget()))
                    .withV1Command("repoint", "Instance %s repointed at %s")
                    .withV1Command("repoint/", "Instance %s repointed at its master"),
            kind("detach replica", "Reversibly invalidates a replica's source host", args -> new Detach(args.key()))
                    .withV1Command(
                            "detach-replica detach-slave detach-replica-master-host detach-slave-master-host",
                            "Instance %s detached from its master"),
            kind("reattach replica", "Undoes a detach", args -> new Reattach(args.key()))
                    .withV1Command(
                            "reattach-replica reattach-slave reattach-replica-master-host reattach-slave-master-host",
                            "Instance %s reattached to its master"),
            kind(
                            "relocate-replicas source below",
                            "Moves a server's replicas below another server, by any safe method",
                            args -> new RelocateReplicas(args.key(), args.target(), args.get(PATTERN)),
                            PATTERN)
                    .withV1Command(
                            "relocate-replicas relocate-slaves",
                            Result.MOVED,
                            "Relocated %3$d replicas of %s below %s"),
            kind(
                            "move-replicas-by-gtid source below",
                            "Moves a server's replicas below another server by GTID",
                            args -> new MoveReplicasByGtid(args.key(), args.target(), args.get(PATTERN)),
                            PATTERN)
                    .withV1Command(
                            "move-replicas-gtid move-slaves-gtid",
                            Result.NEW_SOURCE,
                            "Moved %3$d replicas of %s below %s by GTID"),
            kind(
                            "move-replicas-up source",
                            "Moves a server's replicas up one level",
                            args -> new MoveReplicasUp(args.key(), args.get(PATTERN)),
                            PATTERN)
                    .withV1Command("move-up-replicas move-up-slaves", Result.MOVED, "Moved up %3$d replicas of %s"),
            kind(
                            "repoint-replicas source below",
                            "Points a server's replicas at a source with identical binary logs",
                            args -> new RepointReplicas(args.key(), args.target(), args.get(PATTERN)),
                            PATTERN)
                    .withV1Command(
                            "repoint-replicas repoint-slaves repoint-replicas/ repoint-slaves/",
                            Result.MOVED,
                            "Repointed %3$d replicas of %s"),
            kind("take-siblings replica", "Moves a replica's siblings below it", args -> new TakeSiblings(args.key()))
                    .withV1Command("take-siblings enslave-siblings", "Took %3$d siblings of %s"),
            kind(
                            "take-source replica",
                            "Swaps a replica with its intermediate source",
                            args -> new TakeSource(args.key()))
                    .withV1Command("take-master enslave-master", "Instance %s took its master"),
            kind(
                            "make-co-primary replica",
                            "Makes the primary replicate from one of its replicas",
                            args -> new MakeCoPrimary(args.key()))
                    .withV1Command("make-co-master", "Instance %s is co-master of its master now"),
            kind(
                            "make-local-source replica",
                            "Replaces an intermediate source with one of its replicas",
                            args -> new MakeLocalSource(args.key()))
                    .withV1Command("make-local-master", "Instance %s is a local master now"),
            kind(
                            "make-primary replica",
                            "Promotes a replica of a dead primary without running a recovery",
                            args -> new MakePrimary(args.key()))
                    .withV1Command("make-master", "Instance %s is the master now"),
            kind("regroup source", "Moves a server's replicas below the best of them", args -> new Regroup(args.key()))
                    .withV1Command(
                            "regroup-replicas regroup-slaves regroup-replicas-gtid regroup-slaves-gtid",
                            Result.PROMOTED,
                            "promoted; moved %3$d replicas of %s below it"),
            kind(
                            "regroup-binlog-servers source",
                            "Moves a server's binlog servers below the most advanced one",
                            args -> new RegroupBinlogServers(args.key()))
                    .withV1Command(
                            "regroup-replicas-bls regroup-slaves-bls",
                            Result.PROMOTED,
                            "promoted; moved %3$d replicas of %s below it"),
            kind(
                            "regroup-by-matching source",
                            "Moves a server's replicas below the best of them by Pseudo-GTID",
                            args -> new RegroupByMatching(args.key()))
                    .withV1Command(
                            "regroup-replicas-pgtid regroup-slaves-pgtid",
                            Result.PROMOTED,
                            "promoted; moved %3$d replicas of %s below it"),
            kind(
                            "match replica below",
                            "Moves a replica below another server by Pseudo-GTID",
                            args -> new Match(args.key(), args.target()))
                    .withV1Command("match match-below", "Instance %s matched below %s"),
            kind("match-up replica", "Moves a replica up one level by Pseudo-GTID", args -> new MatchUp(args.key()))
                    .withV1Command("match-up", "Instance %s matched up"),
            kind(
                            "rematch replica",
                            "Recomputes a replica's coordinates by Pseudo-GTID",
                            args -> new Rematch(args.key()))
                    .withV1Command("rematch", "Instance %s matched below its master anew"),
            kind(
                            "match-replicas source below",
                            "Moves a server's replicas below another server by Pseudo-GTID",
                            args -> new MatchReplicas(args.key(), args.target(), args.get(PATTERN)),
                            PATTERN)
                    .withV1Command(
                            "match-replicas match-slaves", Result.NEW_SOURCE, "Matched %3$d replicas of %s below %s"),
            kind(
                            "match-replicas-up source",
                            "Moves a server's replicas up one level by Pseudo-GTID",
                            args -> new MatchReplicasUp(args.key(), args.get(PATTERN)),
                            PATTERN)
                    .withV1Command(
                            "match-up-replicas match-up-slaves", Result.NEW_SOURCE, "Matched up %3$d replicas of %s"),
            kind(
                            "start-replica key",
                            "Starts both replication threads and checks that they run",
                            args -> new StartReplica(args.key(), args.get(RESTART)),
                            RESTART)
                    .withV1Command("start-replica start-slave", "Replica started: %s", Map.of("isRestart", "false"))
                    .withV1Command(
                            "restart-replica restart-slave", "Replica restarted: %s", Map.of("isRestart", "true")),
            kind("stop-replica key", "Stops both replication threads", args -> new StopReplica(args.key()))
                    .withV1Command("stop-replica stop-slave", "Replica stopped: %s"),
            kind(
                            "stop-replica-nicely key",
                            "Stops a replica after it has applied its relay logs",
                            args -> new StopReplicaNicely(args.key(), args.get(TIMEOUT)),
                            TIMEOUT)
                    .withV1Command("stop-replica-nice stop-slave-nice", "Replica stopped nicely: %s"),
            kind("reset-replica key", "Removes a server's replication settings", args -> new ResetReplica(args.key()))
                    .withV1Command("reset-replica reset-slave", "Replica reset on %s"),
            kind(
                            "skip-query key",
                            "Skips the transaction that stopped the SQL thread",
                            args -> new SkipQuery(args.key()))
                    .withV1Command("skip-query", "Query skipped on %s"),
            kind(
                            "delay-replication key",
                            "Sets the replication delay",
                            args -> new DelayReplication(args.key(), args.get(SQL_DELAY)),
                            SQL_DELAY)
                    .withV1Command("delay-replication/:seconds", Result.DELAY, "Replication delayed: %s"),
            kind("renew-account key", "Sets the replication credentials again", args -> new RenewAccount(args.key()))
                    .withV1Command("change-master-credentials", "Replication credentials renewed on %s"),
            kind(
                            "set-replication-password replica below?",
                            "Stores the configured replication password in a running channel",
                            args -> new SetReplicationPassword(args.key(), args.optionalTarget(), args.get(FORCED)),
                            FORCED)
                    .withV1Command("set-replication-password", "Replication password set on %s for its source %s")
                    .withV1Command("set-replication-password/", "Replication password set on %s"),
            kind("enable-gtid key", "Enables GTID auto-positioning", args -> new EnableGtid(args.key()))
                    .withV1Command("enable-gtid", "Enabled GTID on %s"),
            kind("disable-gtid key", "Disables GTID auto-positioning", args -> new DisableGtid(args.key()))
                    .withV1Command("disable-gtid", "Disabled GTID on %s"),
            kind(
                            "forget-errant key",
                            "Removes errant GTIDs from a replica, deleting its binary logs",
                            args -> new ForgetErrant(args.key(), args.get(DISCARD_ERRANT)),
                            DISCARD_ERRANT)
                    .destructive()
                    .withV1Command("gtid-errant-reset-master", "Removed errant GTID on %s and issued RESET MASTER"),
            kind(
                            "restore-history key",
                            "Resumes an interrupted errant GTID reset",
                            args -> new RestoreHistory(args.key(), args.get(RETAINED_GTIDS)),
                            RETAINED_GTIDS)
                    .destructive(),
            kind(
                            "inject-errant key",
                            "Commits errant GTIDs as empty transactions on the primary",
                            args -> new InjectErrant(args.key(), args.get(LIMIT)),
                            LIMIT)
                    .withV1Command(
                            "gtid-errant-inject-empty",
                            "Have injected the errant transactions of %s as empty ones on its master"),
            kind(
                            "switch-read-only key",
                            "Makes a server read-only or writable",
                            args -> new SwitchReadOnly(args.key(), args.get(READ_ONLY)),
                            READ_ONLY)
                    .withV1Command("set-read-only", "Server set as read-only: %s", Map.of("readOnly", "true"))
                    .withV1Command("set-writeable", "Server set as writeable: %s", Map.of("readOnly", "false")),
            kind(
                            "switch-semi-sync key",
                            "Enables or disables the source or replica side of semi-sync",
                            args -> new SwitchSemiSync(args.key(), args.get(SIDE), args.get(ENABLED)),
                            SIDE,
                            ENABLED)
                    .withV1Command(
                            "enable-semi-sync-master enable-semi-sync-source",
                            "semi-sync master enabled on %s",
                            Map.of("side", "source", "on", "true"))
                    .withV1Command(
                            "disable-semi-sync-master disable-semi-sync-source",
                            "semi-sync master disabled on %s",
                            Map.of("side", "source", "on", "false"))
                    .withV1Command(
                            "enable-semi-sync-replica",
                            "semi-sync replica enabled on %s",
                            Map.of("side", "replica", "on", "true"))
                    .withV1Command(
                            "disable-semi-sync-replica",
                            "semi-sync replica disabled on %s",
                            Map.of("side", "replica", "on", "false")),
            kind(
                            "flush-logs key",
                            "Rotates the binary log",
                            args -> new FlushLogs(args.key(), args.get(ROTATION_COUNT)),
                            ROTATION_COUNT)
                    .withV1Command("flush-binary-logs", "Binary logs flushed on: %s", Map.of("times", "1")),
            kind(
                            "flush-logs-until key",
                            "Rotates the binary log until the given file is current",
                            args -> new FlushLogsUntil(args.key(), args.get(FILE)),
                            FILE)
                    .withV1Command("flush-binary-logs/:logFile", "Binary logs flushed on: %s"),
            kind(
                            "purge-logs key",
                            "Deletes the binary logs before a file",
                            args -> new PurgeLogs(args.key(), args.get(OPTIONAL_FILE), args.get(FORCED)),
                            OPTIONAL_FILE,
                            FORCED)
                    .withV1Command("purge-binary-logs/:logFile", "Binary logs purged on: %s"),
            kind(
                            "end-query key",
                            "Kills a connection's query",
                            args -> new EndQuery(args.key(), args.get(CONNECTION_ID)),
                            CONNECTION_ID)
                    .withV1Command("kill-query/:process", "Query killed on: %s"));

    private OperationCatalog() {}

    private static Operation rejoin(OperationKind.Arguments args) {
        if (args.get(CLONED) && args.get(REWIND)) {
            throw new IllegalArgumentException("a rejoin can clone or rewind, but not both");
        }
        if (args.get(DISCARD_ERRANT) && args.get(REWIND)) {
            throw new IllegalArgumentException("a rewind always exports; only a clone can discard errant transactions");
        }
        if (args.get(REWIND)) {
            return new Rewind(args.key(), args.target(), /* isAutomatic= */ false);
        }
        return args.get(CLONED)
                ? new Rebuild(
                        args.key(),
                        args.target(),
                        new CopyOptions(
                                /* mayErase= */ true,
                                args.get(DISCARD_ERRANT),
                                0,
                                Optional.empty(),
                                /* isAutomatic= */ false))
                : new Rejoin(args.key(), args.target());
    }

    private static CopyOptions copyOptions(OperationKind.Arguments args) {
        Optional<InstanceKey> donor = Optional.of(args.get(DONOR))
                .filter(text -> !text.isEmpty())
                .map(text -> InstanceKey.parse(text)
                        .orElseThrow(
                                () -> new IllegalArgumentException("the donor '" + text + "' is not HOST[:PORT]")));
        return new CopyOptions(
                args.get(ERASE), args.get(DISCARD_ERRANT), args.get(BANDWIDTH), donor, /* isAutomatic= */ false);
    }

    public static OperationKind named(String name) {
        return ALL.stream()
                .filter(kind -> kind.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new Rejected(
                        ProblemCode.INVALID_BODY,
                        "there is no operation '" + name + "'",
                        "GET /api/v2/operations lists the available operations."));
    }
}
