package io.quorate.http.server;

import akka.actor.typed.ActorSystem;
import io.quorate.http.HttpSettings;
import io.quorate.http.auth.AccessTokens;
import io.quorate.http.routing.EndpointTable;
import io.quorate.http.v1.PathLookup;
import io.quorate.http.v1.TopologyRenderer;
import io.quorate.http.v1.admin.AgentRoutes;
import io.quorate.http.v1.admin.AuditLogRoutes;
import io.quorate.http.v1.admin.HealthRoutes;
import io.quorate.http.v1.admin.MetricsRoutes;
import io.quorate.http.v1.admin.RaftRoutes;
import io.quorate.http.v1.admin.TokenRoutes;
import io.quorate.http.v1.operations.BinlogRoutes;
import io.quorate.http.v1.operations.CompatibilityRoutes;
import io.quorate.http.v1.operations.InstanceQueryRoutes;
import io.quorate.http.v1.operations.OperationRoutes;
import io.quorate.http.v1.recovery.AcknowledgeRoutes;
import io.quorate.http.v1.recovery.AnalysisRoutes;
import io.quorate.http.v1.recovery.FenceRoutes;
import io.quorate.http.v1.recovery.RecoveryAuditRoutes;
import io.quorate.http.v1.recovery.RecoveryRoutes;
import io.quorate.http.v1.recovery.TakeoverRoutes;
import io.quorate.http.v1.topology.AttributeRoutes;
import io.quorate.http.v1.topology.BulkRoutes;
import io.quorate.http.v1.topology.ClusterRoutes;
import io.quorate.http.v1.topology.DiscoveryRoutes;
import io.quorate.http.v1.topology.DowntimeRoutes;
import io.quorate.http.v1.topology.HostnameRoutes;
import io.quorate.http.v1.topology.InstanceRoutes;
import io.quorate.http.v1.topology.PoolRoutes;
import io.quorate.http.v1.topology.ProxyCheckRoutes;
import io.quorate.http.v1.topology.PublicationRoutes;
import io.quorate.http.v1.topology.TagRoutes;
import io.quorate.http.v2.EndpointAdapter;
import io.quorate.http.v2.live.ApiTokenRoutes;
import io.quorate.http.v2.live.BackupRoutes;
import io.quorate.http.v2.live.FleetRoutes;
import io.quorate.http.v2.live.MembershipRoutes;
import io.quorate.http.v2.live.SessionRoutes;
import io.quorate.http.v2.resources.Resources;
import io.quorate.service.Services;
import io.quorate.service.port.LocalMember;
import io.quorate.service.port.Ports;
import io.quorate.service.users.ApiTokens;

/** Registers all endpoints under {@code /api/}. */
public final class ApiRoutes {

    private ApiRoutes() {}

    public static EndpointTable table(
            ActorSystem<?> system, Ports ports, HttpSettings settings, SharedResources sharedResources) {
        Services services = new Services(ports, settings.serviceOptions());
        PathLookup lookup = new PathLookup(services.fleet());
        TopologyRenderer topologyRenderer = new TopologyRenderer(settings, ports.clock());
        EndpointTable table = new EndpointTable();
        new DiscoveryRoutes(lookup, topologyRenderer, services.discovery()).addTo(table);
        new InstanceRoutes(lookup, topologyRenderer, settings).addTo(table);
        new ClusterRoutes(lookup, topologyRenderer, services.clusters(), settings).addTo(table);
        new AnalysisRoutes(ports, lookup, topologyRenderer).addTo(table);
        new DowntimeRoutes(lookup, services.downtimes(), services.instances()).addTo(table);
        new FenceRoutes(lookup, services.recoveries()).addTo(table);
        new TagRoutes(lookup, services.tags()).addTo(table);
        new HostnameRoutes(ports, lookup, services.instances()).addTo(table);
        new OperationRoutes(lookup, topologyRenderer, services).addTo(table);
        new BinlogRoutes(lookup, ports).addTo(table);
        new CompatibilityRoutes(lookup).addTo(table);
        new RecoveryRoutes(lookup, services.recoveries(), settings).addTo(table);
        new TakeoverRoutes(lookup, services.recoveries(), settings).addTo(table);
        new AcknowledgeRoutes(lookup, services.acknowledgements()).addTo(table);
        new RecoveryAuditRoutes(ports, lookup, settings).addTo(table);
        new PoolRoutes(lookup, topologyRenderer, services.pools(), settings).addTo(table);
        new BulkRoutes(ports, lookup, settings).addTo(table);
        new AttributeRoutes(lookup, services.instances(), services.clusters()).addTo(table);
        new PublicationRoutes(lookup, services.publication()).addTo(table);
        new InstanceQueryRoutes(ports, lookup, settings).addTo(table);
        new TokenRoutes(new AccessTokens(ports, settings), services.changes()).addTo(table);
        AgentRoutes.addTo(table);
        new AuditLogRoutes(ports, lookup).addTo(table);
        new ProxyCheckRoutes(ports, lookup).addTo(table);
        new HealthRoutes(ports).addTo(table);
        new RaftRoutes(ports.localMember(), ports.readModel()).addTo(table);
        ports.localMember()
                .filter(LocalMember::isRaft)
                .flatMap(localMember -> sharedResources
                        .leaderChangeTracker()
                        .map(leaderChangeTracker ->
                                new MembershipRoutes(localMember, ports.readModel(), leaderChangeTracker, system)))
                .ifPresent(routes -> routes.addTo(table));
        new MetricsRoutes(ports, lookup).addTo(table);
        new FleetRoutes(ports, lookup, topologyRenderer, settings).addTo(table);
        new BackupRoutes(system, ports, settings).addTo(table);
        sharedResources.events().addTo(table);
        sharedResources.drivers().addTo(table);
        new EndpointAdapter(system)
                .addTo(table, new SessionRoutes(ports, settings, sharedResources.users()).endpoints());
        new EndpointAdapter(system)
                .addTo(
                        table,
                        new ApiTokenRoutes(ApiTokens.of(
                                        ports, settings.authentication().users()))
                                .endpoints());
        new EndpointAdapter(system).addTo(table, Resources.endpoints(ports, settings));
        return table;
    }
}
