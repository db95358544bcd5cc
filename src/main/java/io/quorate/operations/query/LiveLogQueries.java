package io.quorate.operations.query;

import io.quorate.model.BinlogCoordinates;
import io.quorate.model.BinlogCoordinates.Kind;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.ReplicationChannel;
import io.quorate.mysql.ServerGateway;
import io.quorate.mysql.sql.ServerException;
import io.quorate.operations.executor.Pause;
import io.quorate.operations.executor.ServerConnections;
import io.quorate.operations.plan.Cause;
import io.quorate.operations.plan.Checked;
import io.quorate.operations.plan.Correlate;
import io.quorate.operations.plan.Equivalences;
import io.quorate.operations.plan.Planned.Refusal;
import io.quorate.operations.plan.RefusalCode;
import io.quorate.operations.plan.Replica;
import io.quorate.operations.plan.pseudogtid.LoggedEvent;
import io.quorate.operations.plan.pseudogtid.PseudoGtid;
import io.quorate.operations.pseudogtid.Correlation;
import io.quorate.operations.pseudogtid.EventLog;
import io.quorate.operations.pseudogtid.LogServer;
import io.quorate.operations.pseudogtid.Matches;
import io.quorate.operations.pseudogtid.PseudoGtidSearch;
import io.quorate.operations.pseudogtid.RelayLogs;
import io.quorate.operations.pseudogtid.TimeLimit;
import io.quorate.operations.pseudogtid.Unmatched;
import io.quorate.operations.run.OperationServices;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Questions to servers' logs, over lines of their own. */
final class LiveLogQueries implements LogQueries {

    /** Large logs take their time. */
    private static final Duration LIMIT = Duration.ofMinutes(5);

    private final OperationServices with;

    LiveLogQueries(OperationServices with) {
        this.with = with;
    }

    private interface Search<T> {
        Checked<T> run(ServerConnections lines) throws ServerException, Unmatched;
    }

    private <T> CompletionStage<Checked<T>> search(InstanceKey key, Search<T> search) {
        return CompletableFuture.supplyAsync(() -> searched(key, search), with.operationIo());
    }

    private <T> Checked<T> searched(InstanceKey key, Search<T> search) {
        if (with.view().clusterOf(key).isEmpty()) {
            return Checked.refused(Refusal.of(RefusalCode.UNKNOWN_SERVER, key + " is not known")
                    .because(Cause.UNKNOWN_SERVER.of(key)));
        }
        try (ServerConnections lines = new ServerConnections(with.gateways())) {
            return search.run(lines);
        } catch (ServerException e) {
            return Checked.refused(Refusal.of(RefusalCode.UNREACHABLE, String.valueOf(e.getMessage()))
                    .because(Cause.ofNetwork(key, e.failure().kind())));
        } catch (Unmatched e) {
            return Checked.refused(RefusalCode.NO_MARKERS, e.sentence());
        }
    }

    private PseudoGtid rule() {
        return with.policy().pseudoGtid();
    }

    private EventLog log(ServerGateway line, Kind kind, String channel) {
        return new EventLog(line.binaryLogs(), kind, channel, rule().atATime());
    }

    // ---- single events

    @Override
    public CompletionStage<Checked<Entry>> lastMarker(InstanceKey key) {
        if (!rule().markers().isConfigured()) {
            return CompletableFuture.completedFuture(Checked.refused(Refusal.of(
                            RefusalCode.NO_MARKERS,
                            "PseudoGTIDPattern is empty: Pseudo-GTID entries cannot be recognized")
                    .because(Cause.NO_PSEUDO_GTID_PATTERN.of())));
        }
        return search(key, lines -> {
            ServerGateway line = lines.to(key);
            Instance instance = line.probe();
            for (Place place : places(instance, line)) {
                PseudoGtidSearch search = new PseudoGtidSearch(place.log(), TimeLimit.of(LIMIT));
                Optional<LoggedEvent> found = search.last(rule().markers(), place.end());
                if (found.isPresent()) {
                    return Checked.of(entry(found.get()));
                }
            }
            return Checked.refused(
                    Refusal.of(RefusalCode.NO_MARKERS, "there is no Pseudo-GTID entry in the logs of " + key)
                            .because(Cause.NO_PSEUDO_GTID_ENTRY.of()));
        });
    }

    private record Place(EventLog log, BinlogCoordinates end) {}

    /** What a replica does not log of what it replicates stands in its relay logs alone. */
    private List<Place> places(Instance instance, ServerGateway line) throws ServerException {
        List<Place> places = new ArrayList<>();
        if (!instance.isReplica() || instance.binaryLog().canFeedReplicas()) {
            line.readLogEnd().ifPresent(end -> places.add(new Place(log(line, Kind.BINARY_LOG, ""), end)));
        }
        instance.channel()
                .filter(c -> !c.relayCoordinates().isEmpty())
                .ifPresent(c -> places.add(new Place(log(line, Kind.RELAY_LOG, c.name()), c.relayCoordinates())));
        return places;
    }

    private static Entry entry(LoggedEvent event) {
        return new Entry(event.at(), event.text(), Optional.empty());
    }

    @Override
    public CompletionStage<Checked<Entry>> find(InstanceKey key, String text) {
        return search(
                key,
                lines -> new PseudoGtidSearch(log(lines.to(key), Kind.BINARY_LOG, ""), TimeLimit.of(LIMIT))
                        .newest(text)
                        .map(found -> Checked.of(entry(found)))
                        .orElseGet(() -> Checked.refused(
                                RefusalCode.NOBODY,
                                "no event in the binary logs of " + key + " has the text '" + text + "'")));
    }

    @Override
    public CompletionStage<Checked<Entry>> lastExecuted(InstanceKey key) {
        return search(key, lines -> {
            Checked<Replica> replica = Replica.of(lines.to(key).probe());
            if (replica.value().isEmpty()) {
                return replica.map(r -> entry(new LoggedEvent(BinlogCoordinates.NONE, "", 0, "", 0)));
            }
            RelayLogs relayLogs = relayLogs(replica.value().get(), lines);
            Optional<RelayLogs.Executed> last = relayLogs.lastBefore(relayLogs.executed());
            return last.map(e -> Checked.of(new Entry(e.event().at(), e.event().text(), e.next())))
                    .orElseGet(() -> Checked.refused(
                            RefusalCode.NOBODY, "nothing that " + key + " has executed is in its relay logs any more"));
        });
    }

    private RelayLogs relayLogs(Replica replica, ServerConnections lines) {
        ReplicationChannel channel = replica.channel();
        return new RelayLogs(
                log(lines.to(replica.key()), Kind.RELAY_LOG, channel.name()),
                channel.relayCoordinates(),
                TimeLimit.of(LIMIT));
    }

    // ---- the same event on two servers

    @Override
    public CompletionStage<Checked<BinlogCoordinates>> correlate(
            InstanceKey key, InstanceKey other, Optional<BinlogCoordinates> at) {
        return search(key, lines -> {
            Correlate step = new Correlate(
                    key,
                    "",
                    other,
                    List.of(Kind.BINARY_LOG),
                    rule(),
                    with.policy().alignment(),
                    false);
            Matches matches = new Matches();
            Optional<String> why = new Correlation(
                            step,
                            LogServer.of(lines.to(key)).upTo(at),
                            LogServer.of(lines.to(other)),
                            matches,
                            Pause.real()::take)
                    .run();
            return why.<Checked<BinlogCoordinates>>map(reason -> Checked.refused(RefusalCode.NO_MARKERS, reason))
                    .orElseGet(() -> Checked.of(matches.place(key, other).orElseThrow()));
        });
    }

    @Override
    public CompletionStage<Checked<List<BinlogCoordinates>>> correlateRelayLogs(
            InstanceKey key, InstanceKey other, Optional<BinlogCoordinates> at) {
        return search(key, lines -> {
            Checked<Replica> own = Replica.of(lines.to(key).probe());
            Checked<Replica> theirs = Replica.of(lines.to(other).probe());
            Optional<String> wrong = own.refusal()
                    .or(theirs::refusal)
                    .map(refusal -> refusal.sentence())
                    .or(() ->
                            strangers(own.value().orElseThrow(), theirs.value().orElseThrow()));
            if (wrong.isPresent()) {
                return Checked.refused(RefusalCode.WRONG_STATE, wrong.get());
            }
            RelayLogs mine = relayLogs(own.value().orElseThrow(), lines);
            RelayLogs others = relayLogs(theirs.value().orElseThrow(), lines);
            return Checked.of(mine.sameIn(others, at.orElse(mine.executed())));
        });
    }

    private static Optional<String> strangers(Replica one, Replica other) {
        return one.source().equals(other.source())
                ? Optional.empty()
                : Optional.of(one.key() + " replicates from " + one.source() + ", " + other.key() + " from "
                        + other.source() + ": their relay logs have nothing in common");
    }

    @Override
    public List<Equivalences.Place> equivalents(InstanceKey server, BinlogCoordinates at) {
        return with.equivalences().of(server, at);
    }
}
