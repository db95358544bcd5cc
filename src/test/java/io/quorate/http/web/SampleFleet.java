package io.quorate.http.web;

import static io.quorate.control.observe.readmodel.ViewPublisherFixtures.publishUnanalyzed;

import io.quorate.control.observe.readmodel.SampleServers;
import io.quorate.model.Instance;
import io.quorate.model.Observation;
import io.quorate.model.ReplicationLag;
import io.quorate.model.ScheduledEvents;
import io.quorate.model.ServerLocation;
import io.quorate.model.ServerSettings;
import io.quorate.model.Topology;
import java.util.List;
import java.util.stream.IntStream;

/** A node that monitors 1,000 sample servers: one primary with 200 replicas, and 80 small clusters. */
public final class SampleFleet implements AutoCloseable {

    private static final List<String> DATA_CENTERS = List.of("ams", "fra", "lon");

    private final WebUiNode node = new WebUiNode();

    public SampleFleet() {
        publishUnanalyzed(node.readModel, largeCluster());
        IntStream.range(0, 80).forEach(i -> publishUnanalyzed(node.readModel, cluster("shard" + i, i == 0 ? 8 : 9)));
    }

    public String address() {
        return node.address();
    }

    static Topology largeCluster() {
        return cluster("orders", 200);
    }

    private static Topology cluster(String alias, int replicaCount) {
        return SampleServers.topology(
                alias + "-0:3306",
                IntStream.rangeClosed(0, replicaCount)
                        .mapToObj(i ->
                                SampleServers.successfulProbe(inDataCenter(DATA_CENTERS.get(i % 3), server(alias, i))))
                        .toArray(Observation[]::new));
    }

    private static Instance server(String alias, int number) {
        String name = alias + "-" + number;
        String primary = alias + "-0";
        return switch (name) {
            case "orders-7" -> SampleServers.brokenReplica(name, primary);
            case "orders-42" -> SampleServers.replica(name, primary).withLag(ReplicationLag.ofSeconds(95));
            default -> number == 0 ? SampleServers.primary(name, alias) : SampleServers.replica(name, primary);
        };
    }

    private static Instance inDataCenter(String dataCenter, Instance instance) {
        return new Instance(
                instance.key(),
                instance.alias(),
                instance.serverId(),
                instance.serverUuid(),
                instance.version(),
                instance.uptime(),
                instance.isReadOnly(),
                instance.isSuperReadOnly(),
                instance.binaryLog(),
                instance.gtid(),
                instance.channels(),
                instance.lag(),
                instance.semiSync(),
                instance.group(),
                instance.replicas(),
                new ServerLocation(dataCenter, "eu", "prod"),
                instance.promotionRule(),
                instance.clusterAlias(),
                instance.clusterDomain(),
                instance.usesPseudoGtid(),
                instance.replicationCredentialsAvailable(),
                instance.impairments(),
                ScheduledEvents.NONE,
                ServerSettings.NONE);
    }

    @Override
    public void close() {
        node.close();
    }
}
