package io.quorate.http;

import akka.actor.typed.ActorSystem;
import io.quorate.http.v2.Nouns;

/** All endpoints under {@code /api/}, area by area. */
final class ApiRoutes {

    private ApiRoutes() {}

    static EndpointTable table(ActorSystem<?> system, Ports ports, Settings settings, Lasting lasting) {
        Lookup lookup = new Lookup(ports, settings);
        Rendering rendering = new Rendering(settings, ports.clock());
        Proposals proposals = new Proposals(ports.log());
        EndpointTable table = new EndpointTable();
        new DiscoveryRoutes(ports, lookup, rendering, proposals, settings).addTo(table);
        new InstanceRoutes(lookup, rendering, settings).addTo(table);
        new ClusterRoutes(lookup, rendering, proposals, settings).addTo(table);
        new AnalysisRoutes(ports, lookup, rendering).addTo(table);
        new DowntimeRoutes(ports, lookup, proposals).addTo(table);
        new FenceRoutes(ports, lookup, proposals).addTo(table);
        new TagRoutes(ports, lookup, proposals).addTo(table);
        new NameRoutes(ports, lookup, proposals).addTo(table);
        OperationEndpoints operations = new OperationEndpoints(table, ports, lookup, rendering);
        new RelocationRoutes(operations).add();
        new ReplicationRoutes(operations, ports).add(table);
        new GtidRoutes(operations, ports).add(table);
        new LogRoutes(operations, ports).addTo(table);
        new ServerSettingRoutes(operations).add();
        new CompatibilityRoutes(operations, ports, lookup).add();
        new RecoveryRoutes(ports, lookup, proposals, settings).addTo(table);
        new TakeoverRoutes(ports, lookup, settings).addTo(table);
        new AcknowledgeRoutes(ports, lookup, proposals).addTo(table);
        new AuditRoutes(ports, lookup, settings).addTo(table);
        new PoolRoutes(ports, lookup, rendering, proposals, settings).addTo(table);
        new BulkRoutes(ports, lookup, settings).addTo(table);
        new AttributeRoutes(ports, lookup, proposals).addTo(table);
        new PublicationRoutes(ports, lookup, proposals, settings).addTo(table);
        new HistoryRoutes(lookup, proposals).addTo(table);
        new InstanceQuestionRoutes(ports, lookup, settings).addTo(table);
        new TokenRoutes(new AccessTokens(ports, settings), proposals).addTo(table);
        AgentRoutes.addTo(table);
        new AuditLogRoutes(ports, lookup).addTo(table);
        new HealthRoutes(ports).addTo(table);
        new RaftRoutes(ports.seat()).addTo(table);
        ports.seat()
                .flatMap(seat -> lasting.leading().map(since -> new GroupRoutes(seat, since, system)))
                .ifPresent(routes -> routes.addTo(table));
        new MetricsRoutes(ports, lookup).addTo(table);
        new FleetRoutes(ports, lookup, rendering, settings).addTo(table);
        lasting.events().addTo(table);
        new NewEndpoints(system).addTo(table, Nouns.endpoints(ports, settings));
        return table;
    }
}
