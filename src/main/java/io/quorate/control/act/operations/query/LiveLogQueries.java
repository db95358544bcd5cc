package io.quorate.control.act.operations.query;

import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.consensus.raft.core.log.Entry;
import io.quorate.control.act.operations.executor.ServerConnections;
import io.quorate.control.act.operations.plan.Cause;
import io.quorate.control.act.operations.plan.Checked;
import io.quorate.control.act.operations.plan.Correlate;
import io.quorate.control.act.operations.plan.EquivalentCoordinates;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.Replica;
import io.quorate.control.act.operations.plan.pseudogtid.LoggedEvent;
import io.quorate.control.act.operations.plan.pseudogtid.PseudoGtidSettings;
import io.quorate.control.act.operations.pseudogtid.Correlation;
import io.quorate.control.act.operations.pseudogtid.CorrelationCache;
import io.quorate.control.act.operations.pseudogtid.CorrelationException;
import io.quorate.control.act.operations.pseudogtid.EventLog;
import io.quorate.control.act.operations.pseudogtid.LogServer;
import io.quorate.control.act.operations.pseudogtid.PseudoGtidSearch;
import io.quorate.control.act.operations.pseudogtid.RelayLogs;
import io.quorate.control.act.operations.pseudogtid.TimeLimit;
import io.quorate.control.act.operations.run.OperationServices;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.BinlogCoordinates.Kind;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.ReplicationChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/** Runs each log query on dedicated server connections. */
final class LiveLogQueries implements LogQueries {

    /** Searching large logs is slow. */
    private static final Duration SEARCH_TIMEOUT = Duration.ofMinutes(5);

    private final OperationServices services;
    private final Executor executor;

    LiveLogQueries(OperationServices services, Executor executor) {
        this.executor = executor;
        this.services = services;
    }

    private interface Search<T> {
        Checked<T> run(ServerConnections connections) throws ServerException, CorrelationException;
    }

    private <T> CompletionStage<Checked<T>> search(InstanceKey key, Search<T> search) {
        return CompletableFuture.supplyAsync(() -> runSearch(key, search), executor);
    }

    private <T> Checked<T> runSearch(InstanceKey key, Search<T> search) {
        if (services.view().clusterOf(key).isEmpty()) {
            return Checked.refused(Refusal.of(RefusalCode.UNKNOWN_SERVER, key + " is not known")
                    .because(Cause.UNKNOWN_SERVER.of(key)));
        }
        try (ServerConnections connections = new ServerConnections(services.gateways())) {
            return search.run(connections);
        } catch (ServerException e) {
            return Checked.refused(Refusal.of(RefusalCode.UNREACHABLE, String.valueOf(e.getMessage()))
                    .because(Cause.ofNetworkFailure(key, e.failure().kind())));
        } catch (CorrelationException e) {
            return Checked.refused(RefusalCode.NO_PSEUDO_GTID, e.reason());
        }
    }

    private PseudoGtidSettings settings() {
        return services.policy().pseudoGtidSettings();
    }

    private EventLog log(ServerGateway gateway, Kind kind, String channel) {
        return new EventLog(gateway.binaryLogs(), kind, channel, settings().chunkSize());
    }

    @Override
    public CompletionStage<Checked<Entry>> lastPseudoGtid(InstanceKey key) {
        if (!settings().pattern().isConfigured()) {
            return CompletableFuture.completedFuture(Checked.refused(Refusal.of(
                            RefusalCode.NO_PSEUDO_GTID,
                            "PseudoGTIDPattern is empty: Pseudo-GTID entries cannot be recognized")
                    .because(Cause.NO_PSEUDO_GTID_PATTERN.of())));
        }
        return search(key, connections -> {
            ServerGateway gateway = connections.to(key);
            Instance instance = gateway.probe();
            for (LogRange range : ranges(instance, gateway)) {
                PseudoGtidSearch search =
                        new PseudoGtidSearch(range.log(), TimeLimit.of(services.tasks(), SEARCH_TIMEOUT));
                Optional<LoggedEvent> found = search.findLast(settings().pattern(), range.end());
                if (found.isPresent()) {
                    return Checked.of(entry(found.get()));
                }
            }
            return Checked.refused(
                    Refusal.of(RefusalCode.NO_PSEUDO_GTID, "there is no Pseudo-GTID entry in the logs of " + key)
                            .because(Cause.NO_PSEUDO_GTID_ENTRY.of()));
        });
    }

    private record LogRange(EventLog log, BinlogCoordinates end) {}

    /**
     * The logs to search, in order. Without {@code log_replica_updates}, replicated events are only in the relay logs.
     */
    private List<LogRange> ranges(Instance instance, ServerGateway gateway) throws ServerException {
        List<LogRange> ranges = new ArrayList<>();
        if (!instance.isReplica() || instance.binaryLog().canBeIntermediateSource()) {
            gateway.readBinlogEnd().ifPresent(end -> ranges.add(new LogRange(log(gateway, Kind.BINARY_LOG, ""), end)));
        }
        instance.channel()
                .filter(c -> !c.relayCoordinates().isEmpty())
                .ifPresent(c -> ranges.add(new LogRange(log(gateway, Kind.RELAY_LOG, c.name()), c.relayCoordinates())));
        return ranges;
    }

    private static Entry entry(LoggedEvent event) {
        return new Entry(event.coordinates(), event.text(), Optional.empty());
    }

    @Override
    public CompletionStage<Checked<Entry>> findEventByText(InstanceKey key, String text) {
        return search(
                key,
                connections -> new PseudoGtidSearch(
                                log(connections.to(key), Kind.BINARY_LOG, ""),
                                TimeLimit.of(services.tasks(), SEARCH_TIMEOUT))
                        .findNewest(text)
                        .map(found -> Checked.of(entry(found)))
                        .orElseGet(() -> Checked.refused(
                                RefusalCode.NO_SUITABLE_SERVER,
                                "no event in the binary logs of " + key + " has the text '" + text + "'")));
    }

    @Override
    public CompletionStage<Checked<Entry>> lastExecutedEvent(InstanceKey key) {
        return search(key, connections -> {
            Checked<Replica> replica = Replica.of(connections.to(key).probe());
            if (replica.value().isEmpty()) {
                return replica.map(r -> entry(new LoggedEvent(BinlogCoordinates.NONE, "", 0, "", 0)));
            }
            RelayLogs relayLogs = relayLogs(replica.value().get(), connections);
            Optional<RelayLogs.ExecutedEvent> last = relayLogs.lastEventBefore(relayLogs.executedCoordinates());
            return last.map(e -> Checked.of(
                            new Entry(e.event().coordinates(), e.event().text(), e.next())))
                    .orElseGet(() -> Checked.refused(
                            RefusalCode.NO_SUITABLE_SERVER,
                            "the relay logs of " + key + " no longer contain any executed event"));
        });
    }

    private RelayLogs relayLogs(Replica replica, ServerConnections connections) {
        ReplicationChannel channel = replica.channel();
        return new RelayLogs(
                log(connections.to(replica.key()), Kind.RELAY_LOG, channel.name()),
                channel.relayCoordinates(),
                TimeLimit.of(services.tasks(), SEARCH_TIMEOUT));
    }

    @Override
    public CompletionStage<Checked<BinlogCoordinates>> correlate(
            InstanceKey key, InstanceKey other, Optional<BinlogCoordinates> position) {
        return search(key, connections -> {
            Correlate step = new Correlate(
                    key,
                    "",
                    other,
                    List.of(Kind.BINARY_LOG),
                    settings(),
                    services.policy().catchUpTimeout(),
                    /* isPrecheck= */ false);
            CorrelationCache correlationCache = new CorrelationCache();
            try {
                new Correlation(
                                step,
                                LogServer.of(connections.to(key)).upTo(position),
                                LogServer.of(connections.to(other)),
                                correlationCache,
                                services.tasks())
                        .run();
            } catch (CorrelationException e) {
                return Checked.refused(RefusalCode.NO_PSEUDO_GTID, e.reason());
            }
            return Checked.of(correlationCache.matchedCoordinates(key, other).orElseThrow());
        });
    }

    @Override
    public CompletionStage<Checked<List<BinlogCoordinates>>> correlateRelayLogs(
            InstanceKey key, InstanceKey other, Optional<BinlogCoordinates> position) {
        return search(key, connections -> {
            Checked<Replica> replica = Replica.of(connections.to(key).probe());
            Checked<Replica> otherReplica = Replica.of(connections.to(other).probe());
            Optional<Refusal> refusal = replica.refusal()
                    .or(otherReplica::refusal)
                    .map(found -> Refusal.of(RefusalCode.WRONG_STATE, found.message()))
                    .or(() -> checkSameSource(
                            replica.value().orElseThrow(), otherReplica.value().orElseThrow()));
            if (refusal.isPresent()) {
                return Checked.refused(refusal.get());
            }
            RelayLogs replicaLogs = relayLogs(replica.value().orElseThrow(), connections);
            RelayLogs otherLogs = relayLogs(otherReplica.value().orElseThrow(), connections);
            return Checked.of(replicaLogs.correlateWith(otherLogs, position.orElse(replicaLogs.executedCoordinates())));
        });
    }

    private static Optional<Refusal> checkSameSource(Replica replica, Replica otherReplica) {
        return replica.source().equals(otherReplica.source())
                ? Optional.empty()
                : Optional.of(Refusal.of(
                        RefusalCode.WRONG_STATE,
                        replica.key() + " replicates from " + replica.source() + " but " + otherReplica.key()
                                + " replicates from " + otherReplica.source()
                                + ", so their relay logs have nothing in common"));
    }

    @Override
    public List<EquivalentCoordinates.ServerCoordinates> equivalentCoordinates(
            InstanceKey server, BinlogCoordinates position) {
        return services.equivalences().find(server, position);
    }
}
