package io.quorate.control.act.recovery.run.failover;

import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.control.act.recovery.plan.Measurement;
import io.quorate.control.act.recovery.plan.failover.PrimaryFailure;
import io.quorate.control.act.recovery.run.RecoveryContext;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.GtidSource;
import io.quorate.model.gtid.MariaDbGtidSet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks whether a server holds transactions of the old primary that the successor lacks. Covers the servers whose
 * positions were unknown to the planner: replicas of replicas, and replicas that failed during the failover. A replica
 * can be ahead of its source if the source lost its last transactions in a restart.
 *
 * <p>The check needs GTIDs. It probes the servers, so it also works in a resumed or repeated failover.
 */
final class UnmeasuredServers {

    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);

    private final RecoveryContext context;
    private final PrimaryFailure failure;
    private final Measurement measurement;
    private final ChosenCandidate successor;
    private final List<GtidSet> found = new CopyOnWriteArrayList<>();

    UnmeasuredServers(
            RecoveryContext context, PrimaryFailure failure, Measurement measurement, ChosenCandidate successor) {
        this.context = context;
        this.failure = failure;
        this.measurement = measurement;
        this.successor = successor;
    }

    /** Probes in the background, and completes with one sentence for each server that has such transactions. */
    CompletionStage<List<String>> startCheck() {
        List<InstanceKey> keys = successor.executedGtids.isPresent() ? serversToProbe() : List.of();
        return keys.isEmpty()
                ? CompletableFuture.completedFuture(List.of())
                : context.tasks().fork(() -> check(keys));
    }

    /** As {@link #startCheck}, for replicas whose measured positions are out of date. Blocks. */
    List<String> checkAgain(Collection<InstanceKey> replicas) {
        List<InstanceKey> keys =
                replicas.stream().filter(key -> !key.equals(successor.key())).toList();
        return keys.isEmpty() ? List.of() : check(keys);
    }

    /** The transactions that the finished checks have reported. */
    List<GtidSet> found() {
        return List.copyOf(found);
    }

    private List<InstanceKey> serversToProbe() {
        // A candidate whose replication was reset has left the topology, together with its replicas.
        ReplicatedState state = context.state();
        Set<InstanceKey> keys = new TreeSet<>();
        state.clusters().findByMember(failure.failed()).ifPresent(cluster -> keys.addAll(cluster.members()));
        keys.removeIf(key -> !state.fleet().known().contains(key));
        for (Member member : failure.topology().members()) {
            if (isWorthProbing(member)) {
                keys.add(member.key());
            } else {
                keys.remove(member.key());
            }
        }
        keys.removeAll(measurement.positions().keySet());
        keys.remove(failure.failed());
        keys.remove(successor.key());
        return List.copyOf(keys);
    }

    /**
     * A replica that failed during the failover may be hung, and probing it would delay the hooks. It is therefore
     * probed only if it may have transactions that the successor lacks.
     */
    private boolean isWorthProbing(Member member) {
        return member.isLastCheckValid()
                && (!measurement.failures().containsKey(member.key())
                        || successor.lossDescription.isPresent()
                        || member.instance()
                                .flatMap(server -> missingFromSuccessor(server, List.of()))
                                .isPresent());
    }

    private List<String> check(List<InstanceKey> keys) {
        Map<InstanceKey, Instance> servers = context.probes().probeAll(keys, PROBE_TIMEOUT);
        List<Instance> otherServers = new ArrayList<>(servers.values());
        if (oldPrimary().isEmpty()) {
            failure.topology().members().forEach(member -> member.instance().ifPresent(otherServers::add));
            context.probes().probe(successor.key(), PROBE_TIMEOUT).ifPresent(otherServers::add);
        }
        List<String> messages = new ArrayList<>();
        servers.forEach((key, server) -> missingFromSuccessor(server, otherServers)
                .ifPresent(missingGtids -> {
                    found.add(missingGtids);
                    messages.add(successor.key() + " is promoted but lacks transactions that "
                            + key
                            + " holds: " + missingGtids.toLine()
                            + ". Save them from there before repointing or rebuilding"
                            + " that server");
                }));
        messages.forEach(context::record);
        return messages;
    }

    /**
     * The old primary's transactions that the server has and the successor lacks.
     *
     * @param otherServers used only if this node has never probed the old primary; every transaction that none of these
     *     servers wrote is then attributed to the old primary
     */
    private Optional<GtidSet> missingFromSuccessor(Instance server, Collection<Instance> otherServers) {
        return successor.executedGtids.flatMap(successorGtids -> Stream.concat(
                        server.executedGtids().stream(),
                        server.channel().flatMap(channel -> channel.retrievedGtids()).stream())
                .filter(successorGtids.getClass()::isInstance)
                .reduce(GtidSet::union)
                .map(received -> received.subtract(successorGtids))
                .map(extraGtids -> oldPrimary()
                        .map(primary -> writtenBy(
                                failure.takeovers().demotedPrimaries().contains(server.key())
                                        ? List.of(primary, server)
                                        : List.of(primary),
                                extraGtids))
                        .orElseGet(() -> notWrittenBy(otherServers, extraGtids)))
                .filter(missingGtids -> !missingGtids.isEmpty()));
    }

    private Optional<Instance> oldPrimary() {
        return failure.topology().instance(failure.failed());
    }

    private static GtidSet writtenBy(Collection<Instance> servers, GtidSet gtids) {
        return gtids.<GtidSet>fold(
                mySql -> mySql.onlyUuids(servers.stream()
                        .flatMap(server -> GtidSource.parseUuid(server.serverUuid()).stream())
                        .collect(Collectors.toSet())),
                mariaDb -> MariaDbGtidSet.of(mariaDb.lastGtids().stream()
                        .filter(gtid -> serverIds(servers).contains(gtid.server()))
                        .toList()));
    }

    private static GtidSet notWrittenBy(Collection<Instance> servers, GtidSet gtids) {
        return gtids.<GtidSet>fold(
                mySql -> mySql.subtract(writtenBy(servers, mySql)),
                mariaDb -> mariaDb.withoutServers(serverIds(servers)));
    }

    private static Set<Long> serverIds(Collection<Instance> servers) {
        return servers.stream().map(Instance::serverId).collect(Collectors.toSet());
    }
}
