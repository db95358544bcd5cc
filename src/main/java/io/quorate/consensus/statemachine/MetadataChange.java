package io.quorate.consensus.statemachine;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.quorate.consensus.statemachine.tags.MarkText;
import io.quorate.model.Downtime;
import io.quorate.model.InstanceKey;
import io.quorate.model.Maintenance;
import io.quorate.model.PromotionRule;
import java.time.Instant;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;

/** Changes to the {@link ServerMetadata}. */
public sealed interface MetadataChange extends Change {

    /** Replaces any earlier downtime of the server. */
    record BeginDowntime(Downtime downtime) implements MetadataChange {
        @Override
        public Transition applyTo(ReplicatedState state) {
            ServerMetadata metadata = state.metadata();
            return Transition.done(state.with(
                    metadata.withDowntimes(ServerMetadata.plus(metadata.downtimes(), downtime.key(), downtime))));
        }
    }

    /** Succeeds even if the server has no downtime. */
    record EndDowntime(InstanceKey key) implements MetadataChange {
        @Override
        public Transition applyTo(ReplicatedState state) {
            ServerMetadata metadata = state.metadata();
            return Transition.done(state.with(metadata.withDowntimes(ServerMetadata.minus(metadata.downtimes(), key))));
        }
    }

    /** Refused if the server is already in maintenance. {@link Outcome.Done} carries the new maintenance ID. */
    record BeginMaintenance(
            InstanceKey key,
            String owner,
            String reason,
            Instant at,
            @JsonProperty("ends") Optional<Instant> endsAt) implements MetadataChange {
        @Override
        public Transition applyTo(ReplicatedState state) {
            ServerMetadata metadata = state.metadata();
            Maintenance existing = metadata.maintenances().get(key);
            if (existing != null && existing.isActiveAt(at)) {
                return Transition.refused(
                        state, key + " is already in maintenance by " + existing.owner() + ": " + existing.reason());
            }
            long id = metadata.nextMaintenanceId();
            boolean isLock = state.format() < Formats.V10 && MarkText.isLock(reason, endsAt);
            Maintenance maintenance = new Maintenance(id, key, owner, reason, at, endsAt, isLock);
            return Transition.done(
                    state.with(metadata.withMaintenances(
                            ServerMetadata.plus(metadata.maintenances(), key, maintenance), id + 1)),
                    id);
        }
    }

    /** Refused if no maintenance has this ID. */
    record EndMaintenance(long id) implements MetadataChange {
        @Override
        public Transition applyTo(ReplicatedState state) {
            ServerMetadata metadata = state.metadata();
            return metadata.maintenances().values().stream()
                    .filter(m -> m.id() == id)
                    .findFirst()
                    .map(m -> Transition.done(
                            state.with(metadata.withMaintenances(
                                    ServerMetadata.minus(metadata.maintenances(), m.key()),
                                    metadata.nextMaintenanceId())),
                            id))
                    .orElseGet(() -> Transition.refused(state, "no maintenance with id " + id + " is active"));
        }
    }

    /**
     * Locks several servers for one operation, all or none. Refused while any of them is in maintenance.
     * {@link Outcome.Done} carries the first maintenance ID; the other IDs follow in key order.
     */
    record LockServers(
            SortedSet<InstanceKey> keys,
            String owner,
            String reason,
            Instant at,
            @JsonProperty("ends") Instant endsAt) implements MetadataChange {

        public LockServers {
            keys = PersistentCollections.set(keys);
        }

        @Override
        public Transition applyTo(ReplicatedState state) {
            ServerMetadata metadata = state.metadata();
            SortedMap<InstanceKey, Maintenance> maintenances = metadata.maintenances();
            long id = metadata.nextMaintenanceId();
            // A snapshot before log format 10 keeps only the mark, and must give the same state as a replay.
            boolean isLock = state.format() >= Formats.V10 || MarkText.isLock(reason, Optional.of(endsAt));
            for (InstanceKey key : keys) {
                Maintenance existing = maintenances.get(key);
                if (existing != null && existing.isActiveAt(at)) {
                    return Transition.refused(
                            state,
                            key + " is already in maintenance by " + existing.owner() + ": " + existing.reason());
                }
                maintenances = ServerMetadata.plus(
                        maintenances, key, new Maintenance(id++, key, owner, reason, at, Optional.of(endsAt), isLock));
            }
            return Transition.done(
                    state.with(metadata.withMaintenances(maintenances, id)), metadata.nextMaintenanceId());
        }
    }

    /** Extends the locks of a running operation. Refused if any of them has expired or was released. */
    record RenewLocks(
            SortedSet<Long> ids,
            Instant at,
            @JsonProperty("ends") Instant endsAt) implements MetadataChange {

        public RenewLocks {
            ids = PersistentCollections.set(ids);
        }

        @Override
        public Transition applyTo(ReplicatedState state) {
            ServerMetadata metadata = state.metadata();
            SortedMap<InstanceKey, Maintenance> maintenances = metadata.maintenances();
            int renewedCount = 0;
            for (Maintenance lock : metadata.maintenances().values()) {
                if (ids.contains(lock.id()) && lock.isActiveAt(at)) {
                    maintenances = ServerMetadata.plus(
                            maintenances,
                            lock.key(),
                            new Maintenance(
                                    lock.id(),
                                    lock.key(),
                                    lock.owner(),
                                    lock.reason(),
                                    lock.begins(),
                                    Optional.of(endsAt),
                                    lock.isLock()));
                    renewedCount++;
                }
            }
            return renewedCount == ids.size()
                    ? Transition.done(state.with(metadata.withMaintenances(maintenances, metadata.nextMaintenanceId())))
                    : Transition.refused(state, "a lock of this operation was released or has expired");
        }
    }

    /** Releases the locks of a finished operation, ignoring those that no longer exist. */
    record UnlockServers(SortedSet<Long> ids) implements MetadataChange {

        public UnlockServers {
            ids = PersistentCollections.set(ids);
        }

        @Override
        public Transition applyTo(ReplicatedState state) {
            ServerMetadata metadata = state.metadata();
            SortedMap<InstanceKey, Maintenance> remaining = metadata.maintenances();
            for (Maintenance lock : metadata.maintenances().values()) {
                if (ids.contains(lock.id())) {
                    remaining = ServerMetadata.minus(remaining, lock.key());
                }
            }
            return Transition.done(state.with(metadata.withMaintenances(remaining, metadata.nextMaintenanceId())));
        }
    }

    /** Registers a promotion rule. Registering it again restarts its expiry period. */
    record RegisterCandidate(InstanceKey key, PromotionRule rule, Instant at) implements MetadataChange {
        @Override
        public Transition applyTo(ReplicatedState state) {
            ServerMetadata metadata = state.metadata();
            return Transition.done(state.with(metadata.withCandidates(
                    ServerMetadata.plus(metadata.candidates(), key, new ServerMetadata.Candidate(rule, at)))));
        }
    }

    /** Removes the server's promotion rule, if it has one. */
    record WithdrawCandidate(InstanceKey key) implements MetadataChange {
        @Override
        public Transition applyTo(ReplicatedState state) {
            ServerMetadata metadata = state.metadata();
            return Transition.done(
                    state.with(metadata.withCandidates(ServerMetadata.minus(metadata.candidates(), key))));
        }
    }

    /**
     * Sets a promotion rule that does not expire.
     *
     * @param rule empty to remove the rule
     */
    record SetPermanentRule(InstanceKey key, Optional<PromotionRule> rule) implements MetadataChange {
        @Override
        public int format() {
            return Formats.V5;
        }

        @Override
        public Transition applyTo(ReplicatedState state) {
            SortedMap<InstanceKey, PromotionRule> rules = state.metadata().permanentRules();
            return Transition.done(state.with(state.metadata()
                    .withPermanentRules(rule.map(newRule -> ServerMetadata.plus(rules, key, newRule))
                            .orElseGet(() -> ServerMetadata.minus(rules, key)))));
        }
    }

    /** Sets or replaces one tag; the value may be empty. Since log format 9, a reserved tag is stored as an entry of the record. */
    record PutTag(InstanceKey key, String name, String value) implements MetadataChange {
        @Override
        public Transition applyTo(ReplicatedState state) {
            ServerMetadata tagged = state.metadata().withTag(key, name, value);
            return Transition.done(state.with(state.format() >= Formats.V9 ? tagged.withTagsMigrated(key) : tagged));
        }
    }

    /** Succeeds even if the tag does not exist. */
    record DeleteTag(InstanceKey key, String name) implements MetadataChange {
        @Override
        public Transition applyTo(ReplicatedState state) {
            return Transition.done(state.with(state.clusterIntents().withTagRemoved(key, name))
                    .with(state.metadata().withoutTag(key, name)));
        }
    }

    /** Sets the host name that replicas use for this server. An empty name removes the override. */
    record SetHostnameOverride(InstanceKey key, String name) implements MetadataChange {
        @Override
        public Transition applyTo(ReplicatedState state) {
            ServerMetadata metadata = state.metadata();
            return Transition.done(state.with(metadata.withHostnameOverrides(
                    name.isEmpty()
                            ? ServerMetadata.minus(metadata.hostnameOverrides(), key)
                            : ServerMetadata.plus(metadata.hostnameOverrides(), key, name))));
        }
    }

    /**
     * Sets a manual alias, which takes precedence over the alias that discovery detects. An empty alias removes the
     * override.
     */
    record SetAliasOverride(String clusterName, String alias) implements MetadataChange {
        @Override
        public Transition applyTo(ReplicatedState state) {
            ServerMetadata metadata = state.metadata();
            return Transition.done(state.with(metadata.withAliasOverrides(
                    alias.isEmpty()
                            ? ServerMetadata.minus(metadata.aliasOverrides(), clusterName)
                            : ServerMetadata.plus(metadata.aliasOverrides(), clusterName, alias))));
        }
    }
}
