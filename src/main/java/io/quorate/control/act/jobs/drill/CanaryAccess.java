package io.quorate.control.act.jobs.drill;

import io.quorate.adapters.mysql.CanaryConnection;
import io.quorate.adapters.mysql.ServerGateways;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.config.keys.DrillKeys;
import io.quorate.control.act.jobs.plan.ClusterSnapshot;
import io.quorate.control.act.jobs.plan.drill.DrillResult;
import io.quorate.model.InstanceKey;
import io.quorate.model.TableName;
import io.quorate.model.Verdict;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * How the canary reaches one cluster.
 *
 * @param member the server whose account the canary uses
 * @param proxy the address for the canary's writes; empty to write to the servers directly
 */
record CanaryAccess(ServerGateways gateways, InstanceKey member, TableName table, Optional<InstanceKey> proxy) {

    /** Longer than a proxy holds a connection during a takeover. */
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    static CanaryAccess of(ServerGateways gateways, ClusterSnapshot cluster, List<InstanceKey> writerAddresses) {
        return new CanaryAccess(
                gateways,
                cluster.primary().key(),
                TableName.parse(cluster.policy().values().get(DrillKeys.TABLE)).orElseThrow(),
                writerAddresses.stream().findFirst());
    }

    /** Whether the canary may use its table on the connected server. */
    static Verdict checkTable(CanaryConnection connection) throws ServerException {
        return connection.obstacle().map(Verdict::refused).orElseGet(Verdict::allowed);
    }

    CanaryConnection connect(InstanceKey address) {
        return gateways.forCanary(address, member, table, TIMEOUT);
    }

    String route() {
        return proxy.map(InstanceKey::toString).orElse(DrillResult.DIRECT);
    }
}
