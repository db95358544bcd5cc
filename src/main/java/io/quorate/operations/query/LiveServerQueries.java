package io.quorate.operations.query;

import io.quorate.model.BinlogCoordinates;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ThreadState;
import io.quorate.model.Topology;
import io.quorate.model.gtid.OracleGtidSet;
import io.quorate.mysql.BinaryLogFile;
import io.quorate.mysql.BinaryLogs;
import io.quorate.mysql.ReplicationThreads;
import io.quorate.mysql.ServerGateway;
import io.quorate.mysql.binlog.TransactionScripts;
import io.quorate.mysql.jdbc.Statements;
import io.quorate.mysql.sql.ServerException;
import io.quorate.operations.executor.ServerConnections;
import io.quorate.operations.plan.Cause;
import io.quorate.operations.plan.Checked;
import io.quorate.operations.plan.Planned.Refusal;
import io.quorate.operations.plan.RefusalCode;
import io.quorate.operations.plan.Situation;
import io.quorate.operations.plan.gtid.ErrantInLogs;
import io.quorate.operations.plan.gtid.LocateErrant;
import io.quorate.operations.run.FreshLook;
import io.quorate.operations.run.OperationServices;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Questions to servers as they are now, over lines of their own. */
public final class LiveServerQueries implements ServerQueries {

    private static final Duration PROBE_LIMIT = Duration.ofSeconds(5);

    private final OperationServices with;

    public LiveServerQueries(OperationServices with) {
        this.with = with;
    }

    @Override
    public CompletionStage<Optional<Instance>> probe(InstanceKey key) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try (ServerGateway gateway = with.gateways().forLooking(key, PROBE_LIMIT)) {
                        return Optional.of(gateway.probe());
                    } catch (ServerException unreachable) {
                        return Optional.empty();
                    }
                },
                with.operationIo());
    }

    @Override
    public CompletionStage<Checked<List<String>>> errantLogs(InstanceKey key) {
        LocateErrant question = new LocateErrant(key);
        return ask(key, question::looksAt, (lines, situation) -> {
            Checked<OracleGtidSet> wanted = question.wanted(situation);
            return wanted.value()
                    .map(set -> CompletableFuture.supplyAsync(
                            () -> search(lines.to(key).binaryLogs(), key, set), with.operationIo()))
                    .orElseGet(() -> CompletableFuture.completedFuture(wanted.map(set -> List.of())));
        });
    }

    private static Checked<List<String>> search(BinaryLogs logs, InstanceKey key, OracleGtidSet wanted) {
        try {
            List<ErrantInLogs.LogStart> starts = new ArrayList<>();
            for (BinaryLogFile file : logs.list()) {
                Optional<OracleGtidSet> previous =
                        logs.previousGtids(file.name()).flatMap(set -> set.fold(Optional::of, m -> Optional.empty()));
                previous.ifPresent(set -> starts.add(new ErrantInLogs.LogStart(file.name(), set)));
            }
            return Checked.of(ErrantInLogs.locate(starts, wanted));
        } catch (ServerException e) {
            return Checked.refused(
                    RefusalCode.UNREACHABLE, "The binary logs of " + key + " cannot be searched: " + e.getMessage());
        }
    }

    @Override
    public CompletionStage<Checked<Scripts>> transactions(
            InstanceKey key, OracleGtidSet wanted, Optional<BinlogCoordinates> from, int most) {
        ServerConnections lines = new ServerConnections(with.gateways());
        return CompletableFuture.supplyAsync(
                        () -> {
                            BinaryLogs logs = lines.to(key).binaryLogs();
                            return from.map(Checked::of)
                                    .orElseGet(() -> begin(logs, key, wanted))
                                    .then(place -> read(logs, key, wanted, place, most));
                        },
                        with.operationIo())
                .whenComplete((answer, failure) -> lines.close());
    }

    private static Checked<BinlogCoordinates> begin(BinaryLogs logs, InstanceKey key, OracleGtidSet wanted) {
        return search(logs, key, wanted)
                .then(files -> files.isEmpty()
                        ? Checked.refused(
                                RefusalCode.PURGED,
                                "the binary logs of " + key + " do not hold " + wanted.toLine() + " any more")
                        : Checked.of(BinlogCoordinates.binary(files.get(0), 4)));
    }

    private static Checked<Scripts> read(
            BinaryLogs logs, InstanceKey key, OracleGtidSet wanted, BinlogCoordinates from, int most) {
        TransactionScripts scripts = new TransactionScripts(wanted, from.file(), most);
        try {
            logs.replay(from, scripts::take);
            return Checked.of(new Scripts(scripts.found(), scripts.next()));
        } catch (ServerException e) {
            return Checked.refused(
                    RefusalCode.UNREACHABLE,
                    "The binary logs of " + key + " cannot be read over the replication protocol: " + e.getMessage());
        }
    }

    @Override
    public CompletionStage<Checked<List<String>>> restartStatements(InstanceKey key, String statement) {
        return ask(
                key,
                known -> List.of(key),
                (lines, situation) -> CompletableFuture.completedFuture(
                        situation.live(key).map(instance -> around(instance, statement))));
    }

    private static List<String> around(Instance instance, String statement) {
        Statements sql = Statements.of(instance.version());
        Optional<ReplicationChannel> channel = instance.channel();
        String name = channel.map(ReplicationChannel::name).orElse("");
        boolean io = channel.map(c -> c.ioThread() != ThreadState.STOPPED).orElse(false);
        boolean applies = channel.map(c -> c.sqlThread() != ThreadState.STOPPED).orElse(false);
        List<String> all = new ArrayList<>();
        if (io) {
            all.add(sql.stop(name, ReplicationThreads.IO));
        }
        if (applies) {
            all.add(sql.stop(name, ReplicationThreads.SQL));
        }
        String own = statement.strip();
        if (!own.isEmpty()) {
            all.add(own.endsWith(";") ? own.substring(0, own.length() - 1) : own);
        }
        if (applies) {
            all.add(sql.start(name, ReplicationThreads.SQL));
        }
        if (io) {
            all.add(sql.start(name, ReplicationThreads.IO));
        }
        all.replaceAll(text -> text + ";");
        return all;
    }

    @Override
    public CompletionStage<Checked<BinlogCoordinates>> awaitPosition(
            InstanceKey key, BinlogCoordinates wanted, Duration limit) {
        return with.view().clusterOf(key).isEmpty()
                ? CompletableFuture.completedFuture(Checked.refused(unknown(key)))
                : new PositionWatch(with, key, wanted, limit).run();
    }

    private static Refusal unknown(InstanceKey key) {
        return new Refusal(RefusalCode.UNKNOWN_SERVER, key + " is not known", "discover it first, or check its name")
                .because(Cause.UNKNOWN_SERVER.of(key));
    }

    private interface Answerer {
        CompletableFuture<Checked<List<String>>> answer(ServerConnections lines, Situation situation);
    }

    private CompletionStage<Checked<List<String>>> ask(
            InstanceKey key, Function<Topology, List<InstanceKey>> looksAt, Answerer answerer) {
        Optional<Topology> known = with.view().clusterOf(key);
        if (known.isEmpty()) {
            return CompletableFuture.completedFuture(Checked.refused(unknown(key)));
        }
        ServerConnections lines = new ServerConnections(with.gateways());
        return new FreshLook(lines, with.operationIo(), with.clock())
                .at(known.get(), looksAt.apply(known.get()))
                .thenCompose(fresh -> answerer.answer(
                        lines, new Situation(fresh, with.policy(), with.clock().instant())))
                .whenComplete((answer, failure) -> lines.close());
    }

    @Override
    public LogQueries logs() {
        return new LiveLogQueries(with);
    }
}
