package io.quorate.control.diagnose.supervision;

import io.quorate.consensus.log.ReplicatedLog;
import io.quorate.model.Acknowledgers;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Observation;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Corrects a failed primary's last probe for the replicas that have left its {@link Acknowledgers} since. The probe still
 * counts them as semi-sync clients, which a failover would take for servers that Quorate does not monitor. Thread-safe.
 */
final class DepartedAcknowledgers {

    /** @param record the primary's record when the probe ended */
    private record Probe(int clientCount, Acknowledgers record) {}

    private final ReplicatedLog log;
    private final Map<InstanceKey, Probe> lastProbes = new ConcurrentHashMap<>();

    DepartedAcknowledgers(ReplicatedLog log) {
        this.log = log;
    }

    void onProbe(Instance server) {
        int clientCount = server.semiSync().sourceClients();
        Acknowledgers record = clientCount == 0 ? null : recordOf(server.key());
        if (record == null) {
            lastProbes.remove(server.key());
        } else {
            lastProbes.put(server.key(), new Probe(clientCount, record));
        }
    }

    /** The leader removes a replica only while it knows all of the primary's clients. */
    Observation correct(Observation failed, Instance server) {
        Probe probe = lastProbes.get(server.key());
        Acknowledgers record = recordOf(server.key());
        if (probe == null || record == null || record.equals(probe.record())) {
            return failed;
        }
        Set<InstanceKey> remaining = record.servers();
        long departedCount = probe.record().servers().stream()
                .filter(key -> !remaining.contains(key))
                .count();
        int clientCount = (int) Math.max(remaining.size(), probe.clientCount() - departedCount);
        return clientCount < server.semiSync().sourceClients()
                ? failed.withInstance(server.withSemiSync(server.semiSync().withSourceClients(clientCount)))
                : failed;
    }

    private @Nullable Acknowledgers recordOf(InstanceKey server) {
        return log.state().recordOf(server).get(Acknowledgers.class).orElse(null);
    }
}
