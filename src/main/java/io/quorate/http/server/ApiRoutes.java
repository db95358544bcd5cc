package io.quorate.http.server;

import akka.actor.typed.ActorSystem;
import io.quorate.http.Settings;
import io.quorate.http.auth.AccessTokens;
import io.quorate.http.routing.EndpointTable;
import io.quorate.http.v1.Lookup;
import io.quorate.http.v1.Rendering;
import io.quorate.http.v1.admin.AgentRoutes;
import io.quorate.http.v1.admin.AuditLogRoutes;
import io.quorate.http.v1.admin.HealthRoutes;
import io.quorate.http.v1.admin.MetricsRoutes;
import io.quorate.http.v1.admin.RaftRoutes;
import io.quorate.http.v1.admin.TokenRoutes;
import io.quorate.http.v1.operations.CompatibilityRoutes;
import io.quorate.http.v1.operations.InstanceQueryRoutes;
import io.quorate.http.v1.operations.LogRoutes;
import io.quorate.http.v1.operations.OperationRoutes;
import io.quorate.http.v1.recovery.AcknowledgeRoutes;
import io.quorate.http.v1.recovery.AnalysisRoutes;
import io.quorate.http.v1.recovery.AuditRoutes;
import io.quorate.http.v1.recovery.FenceRoutes;
import io.quorate.http.v1.recovery.RecoveryRoutes;
import io.quorate.http.v1.recovery.TakeoverRoutes;
import io.quorate.http.v1.topology.AttributeRoutes;
import io.quorate.http.v1.topology.BulkRoutes;
import io.quorate.http.v1.topology.ClusterRoutes;
import io.quorate.http.v1.topology.DiscoveryRoutes;
import io.quorate.http.v1.topology.DowntimeRoutes;
import io.quorate.http.v1.topology.InstanceRoutes;
import io.quorate.http.v1.topology.NameRoutes;
import io.quorate.http.v1.topology.PoolRoutes;
import io.quorate.http.v1.topology.ProxyCheckRoutes;
import io.quorate.http.v1.topology.PublicationRoutes;
import io.quorate.http.v1.topology.TagRoutes;
import io.quorate.http.v2.EndpointAdapter;
import io.quorate.http.v2.live.BackupRoutes;
import io.quorate.http.v2.live.FleetRoutes;
import io.quorate.http.v2.live.MembershipRoutes;
import io.quorate.http.v2.resources.Resources;
import io.quorate.service.Services;
import io.quorate.service.port.LocalMember;
import io.quorate.service.port.Ports;

/** All endpoints under {@code /api/}, area by area. */
public final class ApiRoutes {

    private ApiRoutes() {}

    public static EndpointTable table(ActorSystem<?> system, Ports ports, Settings settings, SharedResources lasting) {
        Services services = new Services(ports, settings.forServices());
        Lookup lookup = new Lookup(services.fleet());
        Rendering rendering = new Rendering(settings, ports.clock());
        EndpointTable table = new EndpointTable();
        new DiscoveryRoutes(lookup, rendering, services.discovery()).addTo(table);
        new InstanceRoutes(lookup, rendering, settings).addTo(table);
        new ClusterRoutes(lookup, rendering, services.clusters(), settings).addTo(table);
        new AnalysisRoutes(ports, lookup, rendering).addTo(table);
        new DowntimeRoutes(lookup, services.downtimes(), services.instances()).addTo(table);
        new FenceRoutes(lookup, services.recoveries()).addTo(table);
        new TagRoutes(lookup, services.tags()).addTo(table);
        new NameRoutes(ports, lookup, services.instances()).addTo(table);
        new OperationRoutes(lookup, rendering, services).addTo(table);
        new LogRoutes(lookup, ports).addTo(table);
        new CompatibilityRoutes(lookup).addTo(table);
        new RecoveryRoutes(lookup, services.recoveries(), settings).addTo(table);
        new TakeoverRoutes(lookup, services.recoveries(), settings).addTo(table);
        new AcknowledgeRoutes(lookup, services.acknowledgements()).addTo(table);
        new AuditRoutes(ports, lookup, settings).addTo(table);
        new PoolRoutes(lookup, rendering, services.pools(), settings).addTo(table);
        new BulkRoutes(ports, lookup, settings).addTo(table);
        new AttributeRoutes(lookup, services.instances(), services.clusters()).addTo(table);
        new PublicationRoutes(lookup, services.publication()).addTo(table);
        new InstanceQueryRoutes(ports, lookup, settings).addTo(table);
        new TokenRoutes(new AccessTokens(ports, settings), services.changes()).addTo(table);
        AgentRoutes.addTo(table);
        new AuditLogRoutes(ports, lookup).addTo(table);
        new ProxyCheckRoutes(ports, lookup).addTo(table);
        new HealthRoutes(ports).addTo(table);
        new RaftRoutes(ports.seat(), ports.readModel()).addTo(table);
        ports.seat()
                .filter(LocalMember::isRaft)
                .flatMap(seat ->
                        lasting.leading().map(since -> new MembershipRoutes(seat, ports.readModel(), since, system)))
                .ifPresent(routes -> routes.addTo(table));
        new MetricsRoutes(ports, lookup).addTo(table);
        new FleetRoutes(ports, lookup, rendering, settings).addTo(table);
        new BackupRoutes(system, ports, settings).addTo(table);
        lasting.events().addTo(table);
        new EndpointAdapter(system).addTo(table, Resources.endpoints(ports, settings));
        return table;
    }
}
