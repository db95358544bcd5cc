package io.quorate.recovery.plan.readiness;

import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.SemiSync;
import io.quorate.model.Topology;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Whether the semi-sync settings guarantee that every commit acknowledged to a client is on a replica.
 *
 * @param primarySettings {@link SemiSync#NONE} if no primary was probed
 * @param settingsByServer the settings of every server that has semi-sync, because each may become the primary
 */
record SemiSyncGuarantee(SemiSync primarySettings, SortedMap<InstanceKey, SemiSync> settingsByServer) {

    /** Long enough for a failover or an operator to act before semi-sync falls back to asynchronous replication. */
    private static final Duration MIN_SAFE_TIMEOUT = Duration.ofHours(1);

    static SemiSyncGuarantee of(Topology topology) {
        SortedMap<InstanceKey, SemiSync> settingsByServer = new TreeMap<>();
        topology.members().stream()
                .flatMap(member -> member.instance().stream())
                .filter(instance -> instance.semiSync().isAvailable())
                .forEach(instance -> settingsByServer.put(instance.key(), instance.semiSync()));
        return new SemiSyncGuarantee(
                topology.primary()
                        .flatMap(member -> member.instance())
                        .map(Instance::semiSync)
                        .orElse(SemiSync.NONE),
                settingsByServer);
    }

    boolean waitsForAcknowledgements() {
        return primarySettings.sourceEnabled()
                && primarySettings.sourceActive()
                && primarySettings.waitForReplicas() > 0
                && primarySettings.sourceClients() >= primarySettings.waitForReplicas();
    }

    boolean mayFallBack() {
        return hasShortTimeout(primarySettings) || !primarySettings.waitsWithoutReplicas();
    }

    /** Describes which recent transactions would be lost with the primary. */
    String risk() {
        if (!waitsForAcknowledgements()) {
            return "transactions that no replica has received: replication is asynchronous";
        }
        String waitDescription = "commits wait for " + primarySettings.waitForReplicas() + " of "
                + primarySettings.sourceClients() + " semi-synchronous replicas";
        return mayFallBack()
                ? "no acknowledged commit would be lost while semi-sync is active, but it can fall back to asynchronous: "
                        + waitDescription
                : "no acknowledged commit would be lost: " + waitDescription;
    }

    /**
     * Describes the settings that let a commit succeed before any replica has it. Empty if the primary does not use
     * semi-sync.
     */
    List<String> fallbackWarnings() {
        List<String> warnings = new ArrayList<>();
        if (primarySettings.sourceEnabled()) {
            String serversWithShortTimeout = serversWhere(SemiSyncGuarantee::hasShortTimeout);
            String serversWithWaitNoReplicaOff = serversWhere(semiSync -> !semiSync.waitsWithoutReplicas());
            if (!serversWithShortTimeout.isEmpty()) {
                warnings.add("semi-sync falls back to asynchronous after rpl_semi_sync_source_timeout, which"
                        + " is less than an hour on " + serversWithShortTimeout);
            }
            if (!serversWithWaitNoReplicaOff.isEmpty()) {
                warnings.add("commits do not wait at all once too few replicas are connected:"
                        + " rpl_semi_sync_source_wait_no_replica is OFF on " + serversWithWaitNoReplicaOff);
            }
        }
        return warnings;
    }

    private static boolean hasShortTimeout(SemiSync semiSync) {
        return semiSync.sourceTimeout().compareTo(MIN_SAFE_TIMEOUT) < 0;
    }

    private String serversWhere(Predicate<SemiSync> condition) {
        return settingsByServer.entrySet().stream()
                .filter(entry -> condition.test(entry.getValue()))
                .map(Map.Entry::getKey)
                .map(InstanceKey::toString)
                .collect(Collectors.joining(", "));
    }
}
