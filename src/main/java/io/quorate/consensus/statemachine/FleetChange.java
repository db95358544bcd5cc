package io.quorate.consensus.statemachine;

import io.quorate.model.InstanceKey;
import io.quorate.model.LastKnownServer;
import java.time.Instant;
import java.util.List;
import java.util.SortedSet;

/** Changes to the set of monitored servers. */
public sealed interface FleetChange extends Change {

    /** Adds servers to the monitored set. */
    record Discover(SortedSet<InstanceKey> keys) implements FleetChange {
        @Override
        public Transition applyTo(ReplicatedState state) {
            return Transition.done(state.with(state.fleet().withDiscovered(keys)));
        }
    }

    /**
     * Stops monitoring these servers.
     *
     * @param blockedUntil until this time, the servers are not rediscovered as a source or replica of a monitored
     *     server
     */
    record Forget(List<InstanceKey> keys, Instant blockedUntil) implements FleetChange {

        public Forget {
            keys = List.copyOf(keys);
        }

        @Override
        public Transition applyTo(ReplicatedState state) {
            return Transition.done(state.with(state.fleet().withForgotten(keys, blockedUntil)));
        }
    }

    /** Stores the role, settings and addresses of these servers. Servers that are not monitored are skipped. */
    record RecordServers(List<LastKnownServer> servers) implements FleetChange {

        public RecordServers {
            servers = List.copyOf(servers);
        }

        @Override
        public int format() {
            return Formats.V2;
        }

        @Override
        public Transition applyTo(ReplicatedState state) {
            return Transition.done(state.with(state.fleet().withLastKnown(servers)));
        }
    }
}
