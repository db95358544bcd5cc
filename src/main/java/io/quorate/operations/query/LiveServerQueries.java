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
import io.quorate.mysql.binlog.TransactionScriptCollector;
import io.quorate.mysql.jdbc.Statements;
import io.quorate.mysql.sql.ServerException;
import io.quorate.operations.executor.ServerConnections;
import io.quorate.operations.plan.Cause;
import io.quorate.operations.plan.Checked;
import io.quorate.operations.plan.PlanContext;
import io.quorate.operations.plan.PlanningResult.Refusal;
import io.quorate.operations.plan.RefusalCode;
import io.quorate.operations.plan.gtid.GtidLogLocator;
import io.quorate.operations.plan.gtid.LocateErrantGtids;
import io.quorate.operations.run.OperationServices;
import io.quorate.operations.run.TopologyProbe;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;

/** Runs each query against the live servers on dedicated connections. */
public final class LiveServerQueries implements ServerQueries {

    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(5);

    private final OperationServices services;
    private final Executor executor;

    /** @param executor runs the queries, and limits how many run at once */
    public LiveServerQueries(OperationServices services, Executor executor) {
        this.executor = executor;
        this.services = services;
    }

    @Override
    public CompletionStage<Optional<Instance>> probe(InstanceKey key) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try (ServerGateway gateway = services.gateways().withTimeout(key, PROBE_TIMEOUT)) {
                        return Optional.of(gateway.probe());
                    } catch (ServerException unreachable) {
                        return Optional.empty();
                    }
                },
                executor);
    }

    @Override
    public CompletionStage<Checked<List<String>>> errantLogs(InstanceKey key) {
        LocateErrantGtids query = new LocateErrantGtids(key);
        return probeAndQuery(key, query::serversToProbe, (connections, planContext) -> {
            Checked<OracleGtidSet> wanted = query.errantGtids(planContext);
            return wanted.then(set -> search(connections.to(key).binaryLogs(), key, set));
        });
    }

    private static Checked<List<String>> search(BinaryLogs logs, InstanceKey key, OracleGtidSet wanted) {
        try {
            List<GtidLogLocator.LogStart> starts = new ArrayList<>();
            for (BinaryLogFile file : logs.list()) {
                Optional<OracleGtidSet> previous =
                        logs.previousGtids(file.name()).flatMap(set -> set.fold(Optional::of, m -> Optional.empty()));
                previous.ifPresent(set -> starts.add(new GtidLogLocator.LogStart(file.name(), set)));
            }
            return Checked.of(GtidLogLocator.locate(starts, wanted));
        } catch (ServerException e) {
            return Checked.refused(
                    RefusalCode.UNREACHABLE, "The binary logs of " + key + " cannot be searched: " + e.getMessage());
        }
    }

    @Override
    public CompletionStage<Checked<Scripts>> transactions(
            InstanceKey key, OracleGtidSet wanted, Optional<BinlogCoordinates> from, int maxCount) {
        ServerConnections connections = new ServerConnections(services.gateways());
        return CompletableFuture.supplyAsync(
                        () -> {
                            BinaryLogs logs = connections.to(key).binaryLogs();
                            return from.map(Checked::of)
                                    .orElseGet(() -> findStart(logs, key, wanted))
                                    .then(start -> read(logs, key, wanted, start, maxCount));
                        },
                        executor)
                .whenComplete((answer, failure) -> connections.close());
    }

    private static Checked<BinlogCoordinates> findStart(BinaryLogs logs, InstanceKey key, OracleGtidSet wanted) {
        return search(logs, key, wanted)
                .then(files -> files.isEmpty()
                        ? Checked.refused(
                                RefusalCode.PURGED,
                                "the binary logs of " + key + " no longer contain " + wanted.toLine())
                        : Checked.of(BinlogCoordinates.binary(files.get(0), 4)));
    }

    private static Checked<Scripts> read(
            BinaryLogs logs, InstanceKey key, OracleGtidSet wanted, BinlogCoordinates from, int maxCount) {
        TransactionScriptCollector scripts = new TransactionScriptCollector(wanted, from.file(), maxCount);
        try {
            logs.replay(from, scripts::accept);
            return Checked.of(new Scripts(scripts.found(), scripts.next()));
        } catch (ServerException e) {
            return Checked.refused(
                    RefusalCode.UNREACHABLE,
                    "The binary logs of " + key + " cannot be read over the replication protocol: " + e.getMessage());
        }
    }

    @Override
    public CompletionStage<Checked<List<String>>> restartStatements(InstanceKey key, String statement) {
        return probeAndQuery(
                key,
                known -> List.of(key),
                (connections, planContext) ->
                        planContext.requireReachable(key).map(instance -> wrapInRestart(instance, statement)));
    }

    private static List<String> wrapInRestart(Instance instance, String statement) {
        Statements sql = Statements.of(instance.version());
        Optional<ReplicationChannel> channel = instance.channel();
        String name = channel.map(ReplicationChannel::name).orElse("");
        boolean isIoRunning =
                channel.map(c -> c.ioThread() != ThreadState.STOPPED).orElse(false);
        boolean isSqlRunning =
                channel.map(c -> c.sqlThread() != ThreadState.STOPPED).orElse(false);
        List<String> all = new ArrayList<>();
        if (isIoRunning) {
            all.add(sql.stop(name, ReplicationThreads.IO));
        }
        if (isSqlRunning) {
            all.add(sql.stop(name, ReplicationThreads.SQL));
        }
        String userStatement = statement.strip();
        if (!userStatement.isEmpty()) {
            all.add(
                    userStatement.endsWith(";")
                            ? userStatement.substring(0, userStatement.length() - 1)
                            : userStatement);
        }
        if (isSqlRunning) {
            all.add(sql.start(name, ReplicationThreads.SQL));
        }
        if (isIoRunning) {
            all.add(sql.start(name, ReplicationThreads.IO));
        }
        all.replaceAll(text -> text + ";");
        return all;
    }

    @Override
    public CompletionStage<Checked<BinlogCoordinates>> awaitPosition(
            InstanceKey key, BinlogCoordinates wanted, Duration timeout) {
        return services.view().clusterOf(key).isEmpty()
                ? CompletableFuture.completedFuture(Checked.refused(unknown(key)))
                : new PositionWatch(services, executor, key, wanted, timeout).run();
    }

    private static Refusal unknown(InstanceKey key) {
        return new Refusal(RefusalCode.UNKNOWN_SERVER, key + " is not known", "discover it first, or check its name")
                .because(Cause.UNKNOWN_SERVER.of(key));
    }

    private interface ProbedQuery {
        Checked<List<String>> answer(ServerConnections connections, PlanContext planContext);
    }

    private CompletionStage<Checked<List<String>>> probeAndQuery(
            InstanceKey key, Function<Topology, List<InstanceKey>> serversToProbe, ProbedQuery query) {
        Optional<Topology> known = services.view().clusterOf(key);
        if (known.isEmpty()) {
            return CompletableFuture.completedFuture(Checked.refused(unknown(key)));
        }
        return CompletableFuture.supplyAsync(
                () -> {
                    try (ServerConnections connections = new ServerConnections(services.gateways())) {
                        Topology fresh = new TopologyProbe(connections, services.tasks())
                                .refresh(known.get(), serversToProbe.apply(known.get()));
                        return query.answer(
                                connections,
                                new PlanContext(
                                        fresh,
                                        services.policy(),
                                        services.tasks().instant()));
                    }
                },
                executor);
    }

    @Override
    public LogQueries logs() {
        return new LiveLogQueries(services, executor);
    }
}
