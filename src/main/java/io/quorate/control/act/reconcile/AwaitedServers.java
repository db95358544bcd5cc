package io.quorate.control.act.reconcile;

import io.quorate.consensus.statemachine.ServerStatuses;
import io.quorate.model.InstanceKey;
import io.quorate.model.ServerStatus;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Tells the probers which servers may return writable, whenever that set changes. Thread-safe. */
final class AwaitedServers {

    private final Consumer<Set<InstanceKey>> listener;
    private ServerStatuses statuses = ServerStatuses.EMPTY;
    private Set<InstanceKey> servers = Set.of();

    AwaitedServers(Consumer<Set<InstanceKey>> listener) {
        this.listener = listener;
    }

    @SuppressWarnings("ReferenceEquality") // Unchanged statuses are the same object, and each probe passes them.
    synchronized void update(ServerStatuses latest) {
        if (latest == statuses) {
            return;
        }
        statuses = latest;
        Set<InstanceKey> awaited = latest.all().stream()
                .filter(AwaitedServers::isAwaited)
                .map(ServerStatus::key)
                .collect(Collectors.toCollection(TreeSet::new));
        if (!awaited.equals(servers)) {
            servers = awaited;
            listener.accept(awaited);
        }
    }

    /** A takeover does not fence the old primary that it has lost, and no failover of the successor probes that server. */
    private static boolean isAwaited(ServerStatus status) {
        return status.isFenced() || (status.isLeftBehind() && status.role() != ServerStatus.Role.REPLICA);
    }
}
