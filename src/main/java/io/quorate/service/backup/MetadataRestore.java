package io.quorate.service.backup;

import static io.quorate.service.backup.RestorePlan.filterEntries;

import io.quorate.consensus.statemachine.FleetChange;
import io.quorate.consensus.statemachine.KeyValueChange;
import io.quorate.consensus.statemachine.KeyValues;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.consensus.statemachine.RegistrationChange;
import io.quorate.consensus.statemachine.Registrations;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.consensus.statemachine.ServerMetadata;
import io.quorate.model.Downtime;
import io.quorate.model.InstanceKey;
import io.quorate.model.Maintenance;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** Restores the key-value store, and the server metadata that operators and scripts have set. */
record MetadataRestore(RestorePlan plan) {

    /**
     * Keys that belong to this installation and are never restored or removed. {@code quorate/series} holds the ID by
     * which external stores recognize this key-value store, and {@code raft/cluster} describes its Raft cluster.
     */
    private static final Set<String> INSTALLATION_KEYS = Set.of(KeyValues.STORE_ID_KEY, "raft/cluster");

    void addServerMetadata() {
        ServerMetadata savedMetadata = plan.savedState.metadata();
        ServerMetadata currentMetadata = plan.currentState.metadata();
        plan.reconcile(
                "downtimes",
                downtimes(savedMetadata),
                downtimes(currentMetadata),
                (key, downtime) -> new MetadataChange.BeginDowntime(downtime),
                MetadataChange.EndDowntime::new);
        plan.reconcile(
                "promotionRules",
                savedMetadata.candidates(),
                currentMetadata.candidates(),
                (key, rule) -> new MetadataChange.RegisterCandidate(key, rule.rule(), rule.registeredAt()),
                MetadataChange.WithdrawCandidate::new);
        new TagRestore(plan).addTags();
        plan.reconcile(
                "unresolvedNames",
                savedMetadata.hostnameOverrides(),
                currentMetadata.hostnameOverrides(),
                MetadataChange.SetHostnameOverride::new,
                key -> new MetadataChange.SetHostnameOverride(key, ""));
        for (Maintenance maintenance : savedMetadata.maintenances().values()) {
            // A lock belongs to an operation that the restore does not resume.
            if (maintenance.isActiveAt(plan.now)
                    && !maintenance.isLock()
                    && !currentMetadata.maintenances().containsKey(maintenance.key())) {
                plan.add(new MetadataChange.BeginMaintenance(
                        maintenance.key(),
                        maintenance.owner(),
                        maintenance.reason(),
                        maintenance.begins(),
                        maintenance.ends()));
                plan.countRestored("maintenances", 1);
            }
        }
    }

    void addPermanentRules() {
        plan.reconcile(
                "permanentPromotionRules",
                plan.savedState.metadata().permanentRules(),
                plan.currentState.metadata().permanentRules(),
                (key, rule) -> new MetadataChange.SetPermanentRule(key, Optional.of(rule)),
                key -> new MetadataChange.SetPermanentRule(key, Optional.empty()));
    }

    /**
     * The downtimes of operators. A job's downtime belongs to that job, and {@link HistoryRestore} checks the downtimes
     * of recoveries against the live servers.
     */
    private Map<InstanceKey, Downtime> downtimes(ServerMetadata serverMetadata) {
        return filterEntries(
                serverMetadata.downtimes(),
                (key, downtime) ->
                        downtime.isActiveAt(plan.now) && !downtime.isSetByQuorate() && !hasQuoratesDowntime(key));
    }

    private boolean hasQuoratesDowntime(InstanceKey key) {
        Downtime current = plan.currentState.metadata().downtimes().get(key);
        return current != null && current.isActiveAt(plan.now) && current.isSetByQuorate();
    }

    void addRegistrations() {
        Registrations savedRegistrations = plan.savedState.registrations();
        Registrations currentRegistrations = plan.currentState.registrations();
        plan.reconcile(
                "pools",
                pools(savedRegistrations),
                pools(currentRegistrations),
                (name, pool) ->
                        new RegistrationChange.SubmitPool(name, pool.members(), pool.registeredAt(), pool.expiresAt()),
                name -> new RegistrationChange.SubmitPool(name, new TreeSet<>(), plan.now, plan.now));
        // Skip the attributes under NO_HOST. They record the primary of each cluster domain, which may have changed
        // since the backup.
        filterEntries(savedRegistrations.hostAttributes(), (host, attributes) -> !host.equals(Registrations.NO_HOST))
                .forEach((host, attributes) -> {
                    for (var entry : plan.entriesToWrite(
                            "hostAttributes",
                            attributes,
                            currentRegistrations.hostAttributes().getOrDefault(host, new TreeMap<>()))) {
                        plan.add(new RegistrationChange.PutHostAttribute(
                                host,
                                entry.getKey(),
                                entry.getValue().value(),
                                entry.getValue().submittedAt()));
                    }
                });
    }

    private Map<String, Registrations.Pool> pools(Registrations registrations) {
        return filterEntries(registrations.pools(), (name, pool) -> plan.now.isBefore(pool.expiresAt()));
    }

    /**
     * Adds the backup's servers to the monitored set. No server is removed, because the current primary may have been
     * added after the backup.
     */
    void addServers() {
        List<InstanceKey> missingServers = plan.savedState.fleet().known().stream()
                .filter(key -> !plan.currentState.fleet().known().contains(key))
                .toList();
        plan.addBatches(missingServers, keys -> new FleetChange.Discover(new TreeSet<>(keys)));
        plan.countRestored("servers", missingServers.size());
    }

    void addKeyValues(String primaryPrefix) {
        Map<String, String> savedPairs = clientEntries(plan.savedState, primaryPrefix);
        Map<String, String> currentPairs = clientEntries(plan.currentState, primaryPrefix);
        plan.addBatches(
                plan.keysToRemove("keys", savedPairs, currentPairs),
                keys -> new KeyValueChange.WriteKeyValues(List.of(), new TreeMap<>(), new TreeSet<>(keys)));
        plan.addBatches(plan.entriesToWrite("keys", savedPairs, currentPairs), entries -> {
            SortedMap<String, String> pairs = new TreeMap<>();
            entries.forEach(entry -> pairs.put(entry.getKey(), entry.getValue()));
            return new KeyValueChange.PutKeyValues(pairs);
        });
    }

    /**
     * Returns the key-value pairs that clients wrote. The published primaries are left out, because the leader derives
     * them from the live topology.
     */
    static Map<String, String> clientEntries(ReplicatedState state, String primaryPrefix) {
        Map<String, String> pairs = new LinkedHashMap<>();
        state.keyValues().entries().forEach((key, entry) -> {
            if (!INSTALLATION_KEYS.contains(key) && !key.startsWith(primaryPrefix)) {
                pairs.put(key, entry.value());
            }
        });
        return pairs;
    }
}
