package io.quorate.control.route.proxy.control;

import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.proxies.ProxyDefinition;
import io.quorate.model.proxies.ProxyState;
import io.quorate.model.proxies.ProxyStatus;
import io.quorate.model.proxies.ProxyStatus.Condition;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes the status of one proxy, from what the proxy reports and from the {@link PathCheck}. Runs only in the queue
 * of its {@link ManagedProxy}.
 */
final class ProxyReporter {

    private static final Logger LOG = LoggerFactory.getLogger(ProxyReporter.class);

    private final ProxyContext context;
    private final ManagedProxy managed;
    private List<ProxyStatus> published = List.of();
    private Optional<PathCheck> pathCheck = Optional.empty();
    private List<InstanceKey> lastWriters = List.of();
    private List<InstanceKey> unreached = List.of();

    ProxyReporter(ProxyContext context, ManagedProxy managed) {
        this.context = context;
        this.managed = managed;
    }

    /**
     * @param primary the server that should get the writes
     * @param unreachedServers the cluster's servers to which the proxy could not send connections
     */
    void reportState(ProxyState state, Optional<Member> primary, List<InstanceKey> unreachedServers) {
        unreached = unreachedServers;
        lastWriters = state.writers();
        Optional<ProxyState> read = Optional.of(state);
        if (state.isHeld()) {
            pathCheck = Optional.empty();
            publish(Condition.HELD, read, "new writer connections wait for a takeover", now());
            return;
        }
        Optional<PathCheck.Failure> pathFailure = checkPath(primary);
        if (primary.isEmpty() || !state.writers().equals(List.of(primary.get().key()))) {
            publish(
                    Condition.MISROUTED,
                    read,
                    "writes go to " + describe(state.writers()) + ", but the primary is "
                            + primary.map(server -> server.key().toString()).orElse("unknown"),
                    now());
        } else if (primary.get().observation().failure().isPresent()) {
            publish(
                    Condition.MISROUTED,
                    read,
                    "writes go to the primary " + primary.get().key() + ", which does not answer",
                    now());
        } else if (unreached.contains(primary.get().key())) {
            publish(
                    Condition.MISROUTED,
                    read,
                    "it cannot reach the primary " + primary.get().key(),
                    now());
        } else if (pathFailure.isPresent()) {
            publish(
                    pathFailure.get().isProven() ? Condition.MISROUTED : Condition.FAILING,
                    read,
                    pathFailure.get().problem(),
                    pathFailure.get().since());
        } else {
            publish(Condition.OK, read, "", now());
        }
    }

    /** A proxy that cannot be controlled counts as misrouted if there is evidence that its writes fail. */
    void reportFailure(String problem, Optional<Member> primary) {
        if (published.stream().noneMatch(status -> status.state().isEmpty())) {
            LOG.warn("Cannot control {}", managed.describe(problem));
        }
        Optional<PathCheck.Failure> pathFailure = checkPath(primary);
        boolean hasMissedPromotion = (pathCheck.isEmpty() || pathFailure.isPresent())
                && !lastWriters.isEmpty()
                && primary.filter(server -> !lastWriters.contains(server.key())).isPresent();
        if (pathFailure.filter(PathCheck.Failure::isProven).isPresent()) {
            publish(
                    Condition.MISROUTED,
                    Optional.empty(),
                    pathFailure.get().problem() + "; the proxy cannot be controlled: " + problem,
                    pathFailure.get().since());
        } else if (hasMissedPromotion) {
            publish(
                    Condition.MISROUTED,
                    Optional.empty(),
                    "writes last went to the former primary " + describe(lastWriters)
                            + "; the proxy cannot be controlled: " + problem,
                    now());
        } else {
            publish(Condition.FAILING, Optional.empty(), problem, now());
        }
    }

    private Optional<PathCheck.Failure> checkPath(Optional<Member> primary) {
        Optional<InstanceKey> key = primary.map(Member::key);
        if (!pathCheck.map(PathCheck::primary).equals(key)) {
            pathCheck = managed.definition()
                    .writerAddress()
                    .flatMap(ProxyDefinition::parseAddress)
                    .flatMap(address ->
                            key.flatMap(server -> PathCheck.of(context, address, managed.writerComment(), server)));
        }
        pathCheck.ifPresent(PathCheck::startIfDue);
        return pathCheck.flatMap(PathCheck::failure);
    }

    private void publish(Condition condition, Optional<ProxyState> state, String problem, Instant start) {
        managed.setLastState(state);
        Instant since = published.stream()
                .filter(status -> status.condition() == condition)
                .map(ProxyStatus::since)
                .findFirst()
                .orElse(start);
        ProxyDefinition definition = managed.definition();
        replace(managed.possibleClusters().stream()
                .map(alias -> new ProxyStatus(
                        definition.name(),
                        definition.type(),
                        alias,
                        definition.address(),
                        definition.writerAddress(),
                        condition,
                        state,
                        unreached,
                        Optional.of(problem).filter(text -> condition != Condition.OK),
                        since,
                        now()))
                .toList());
    }

    void withdraw() {
        replace(List.of());
    }

    private void replace(List<ProxyStatus> statuses) {
        statuses.forEach(context.readModel().proxies()::put);
        published.stream()
                .filter(status -> !statuses.contains(status))
                .forEach(context.readModel().proxies()::remove);
        published = statuses;
    }

    private Instant now() {
        return context.tasks().instant();
    }

    static String describe(List<InstanceKey> servers) {
        return servers.isEmpty()
                ? "no server"
                : servers.stream().map(InstanceKey::toString).collect(Collectors.joining(" and "));
    }
}
