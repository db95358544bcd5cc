package io.quorate.control.act.operations.query;

import io.quorate.adapters.mysql.BinaryLogs;
import io.quorate.adapters.mysql.ReplicationThreads;
import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.binlog.ExportSelection;
import io.quorate.adapters.mysql.binlog.TransactionScriptCollector;
import io.quorate.adapters.mysql.jdbc.Statements;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.control.act.operations.executor.ServerConnections;
import io.quorate.control.act.operations.plan.Cause;
import io.quorate.control.act.operations.plan.Checked;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.gtid.LocateErrantGtids;
import io.quorate.control.act.operations.run.ErrantExport;
import io.quorate.control.act.operations.run.ErrantExport.ScriptPosition;
import io.quorate.control.act.operations.run.OperationServices;
import io.quorate.control.act.operations.run.TopologyProbe;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ThreadState;
import io.quorate.model.Topology;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.OracleGtidSet;
import java.io.IOException;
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
    public CompletionStage<Checked<List<String>>> logsWithErrantTransactions(InstanceKey key) {
        LocateErrantGtids query = new LocateErrantGtids(key);
        return probeAndQuery(key, query::serversToProbe, (connections, planContext) -> {
            Checked<OracleGtidSet> errantGtids = query.errantGtids(planContext);
            return errantGtids.then(
                    set -> findFilesContaining(connections.to(key).binaryLogs(), key, set));
        });
    }

    private static Checked<List<String>> findFilesContaining(BinaryLogs logs, InstanceKey key, OracleGtidSet gtids) {
        try {
            return Checked.of(new ErrantExport(key, logs).filesContaining(gtids));
        } catch (ServerException e) {
            return Checked.refused(
                    RefusalCode.UNREACHABLE, "The binary logs of " + key + " cannot be searched: " + e.getMessage());
        }
    }

    @Override
    public CompletionStage<Checked<ScriptPage>> transactions(
            InstanceKey key, GtidSet gtids, GtidSet elsewhere, Optional<ScriptPosition> from, int maxCount) {
        ServerConnections connections = new ServerConnections(services.gateways());
        return CompletableFuture.supplyAsync(
                        () -> readPage(connections.to(key).binaryLogs(), key, gtids, elsewhere, from, maxCount),
                        executor)
                .whenComplete((result, failure) -> connections.close());
    }

    private static Checked<ScriptPage> readPage(
            BinaryLogs logs,
            InstanceKey key,
            GtidSet gtids,
            GtidSet elsewhere,
            Optional<ScriptPosition> from,
            int maxCount) {
        try {
            ScriptPosition start = from.isPresent() ? from.get() : new ErrantExport(key, logs).locate(gtids, elsewhere);
            TransactionScriptCollector collector = new TransactionScriptCollector(
                    ExportSelection.of(gtids, elsewhere), start.coordinates().file(), maxCount);
            logs.replay(start.coordinates(), collector::accept);
            if (from.isEmpty() && collector.scripts().isEmpty()) {
                return Checked.refused(
                        RefusalCode.PURGED, "the binary logs of " + key + " no longer contain " + gtids.toLine());
            }
            Optional<ScriptPosition> next = collector.nextPageStart().map(at -> new ScriptPosition(at, start.total()));
            return Checked.of(new ScriptPage(collector.scripts(), start.total(), next));
        } catch (ServerException | IOException e) {
            return Checked.refused(
                    RefusalCode.UNREACHABLE,
                    "The binary logs of " + key + " cannot be read over the replication protocol: " + e.getMessage());
        }
    }

    @Override
    public CompletionStage<Checked<List<String>>> restartStatements(InstanceKey key, String statement) {
        return probeAndQuery(
                key,
                knownTopology -> List.of(key),
                (connections, planContext) ->
                        planContext.requireReachable(key).map(instance -> wrapInRestart(instance, statement)));
    }

    private static List<String> wrapInRestart(Instance instance, String statement) {
        Statements sql = Statements.of(instance.version());
        Optional<ReplicationChannel> channel = instance.channel();
        String channelName = channel.map(ReplicationChannel::name).orElse("");
        boolean isIoRunning =
                channel.map(c -> c.ioThread() != ThreadState.STOPPED).orElse(false);
        boolean isSqlRunning =
                channel.map(c -> c.sqlThread() != ThreadState.STOPPED).orElse(false);
        List<String> statements = new ArrayList<>();
        if (isIoRunning) {
            statements.add(sql.stop(channelName, ReplicationThreads.IO));
        }
        if (isSqlRunning) {
            statements.add(sql.stop(channelName, ReplicationThreads.SQL));
        }
        String userStatement = statement.strip();
        if (!userStatement.isEmpty()) {
            statements.add(
                    userStatement.endsWith(";")
                            ? userStatement.substring(0, userStatement.length() - 1)
                            : userStatement);
        }
        if (isSqlRunning) {
            statements.add(sql.start(channelName, ReplicationThreads.SQL));
        }
        if (isIoRunning) {
            statements.add(sql.start(channelName, ReplicationThreads.IO));
        }
        statements.replaceAll(text -> text + ";");
        return statements;
    }

    @Override
    public CompletionStage<Checked<BinlogCoordinates>> awaitPosition(
            InstanceKey key, BinlogCoordinates target, Duration timeout) {
        return services.view().clusterOf(key).isEmpty()
                ? CompletableFuture.completedFuture(Checked.refused(unknownServerRefusal(key)))
                : new PositionWatch(services, executor, key, target, timeout).run();
    }

    private static Refusal unknownServerRefusal(InstanceKey key) {
        return new Refusal(RefusalCode.UNKNOWN_SERVER, key + " is not known", "discover it first, or check its name")
                .because(Cause.UNKNOWN_SERVER.of(key));
    }

    private interface ProbedQuery {
        Checked<List<String>> run(ServerConnections connections, PlanContext planContext);
    }

    private CompletionStage<Checked<List<String>>> probeAndQuery(
            InstanceKey key, Function<Topology, List<InstanceKey>> serversToProbe, ProbedQuery query) {
        Optional<Topology> knownTopology = services.view().clusterOf(key);
        if (knownTopology.isEmpty()) {
            return CompletableFuture.completedFuture(Checked.refused(unknownServerRefusal(key)));
        }
        return CompletableFuture.supplyAsync(
                () -> {
                    try (ServerConnections connections = new ServerConnections(services.gateways())) {
                        Topology probedTopology = new TopologyProbe(connections, services.tasks())
                                .refresh(knownTopology.get(), serversToProbe.apply(knownTopology.get()));
                        return query.run(
                                connections,
                                new PlanContext(
                                        probedTopology,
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
