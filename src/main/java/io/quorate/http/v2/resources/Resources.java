package io.quorate.http.v2.resources;

import io.quorate.http.HttpSettings;
import io.quorate.http.auth.TokenGenerator;
import io.quorate.http.v2.Endpoint;
import io.quorate.http.v2.LiveEndpoints;
import io.quorate.http.v2.SelfDescription;
import io.quorate.service.FleetLookup;
import io.quorate.service.Services;
import io.quorate.service.declaration.Declarations;
import io.quorate.service.port.LocalMember;
import io.quorate.service.port.Ports;
import java.util.ArrayList;
import java.util.List;

/** Collects all endpoints of API v2. */
public final class Resources {

    private Resources() {}

    /** Includes the {@link LiveEndpoints}, which have no handler here. */
    public static List<Endpoint> endpoints(Ports ports, HttpSettings settings) {
        Services services = new Services(ports, settings.serviceOptions());
        FleetLookup fleet = services.fleet();
        List<Endpoint> endpoints = new ArrayList<>();
        endpoints.addAll(new ClusterResource(fleet, settings).endpoints());
        endpoints.addAll(new ReadinessResource(fleet, ports).endpoints());
        endpoints.addAll(new InstanceResource(fleet, settings).endpoints());
        endpoints.addAll(new QuarantineResource(fleet, ports).endpoints());
        endpoints.addAll(new FenceResource(fleet, services.recoveries()).endpoints());
        endpoints.addAll(new DiscoveryResource(fleet, services.discovery(), settings).endpoints());
        endpoints.addAll(new InstanceDowntimeResource(fleet, services.downtimes()).endpoints());
        endpoints.addAll(new MetadataResource(
                        fleet,
                        services.instances(),
                        services.clusters(),
                        settings.registration().candidateExpiry())
                .endpoints());
        endpoints.addAll(new ClusterDowntimeResource(fleet, services.downtimes()).endpoints());
        endpoints.addAll(new PolicyResource(fleet, services.clusters()).endpoints());
        endpoints.addAll(new DeclarationResource(new Declarations(services)).endpoints());
        endpoints.addAll(new TagResource(fleet, services.tags()).endpoints());
        // Must precede RecoveryResource, whose recoveries/:uid would also match recoveries/settings.
        endpoints.addAll(
                new AcknowledgementResource(fleet, services.acknowledgements(), services.recoveries()).endpoints());
        endpoints.addAll(new RecoveryResource(fleet, services.recoveries()).endpoints());
        endpoints.addAll(new TakeoverResource(fleet, services.recoveries()).endpoints());
        endpoints.addAll(new JobResource(fleet, services.jobs()).endpoints());
        endpoints.addAll(new ProxyResource(fleet, ports.readModel().proxies()).endpoints());
        endpoints.addAll(new OperationResource(fleet, services).endpoints());
        endpoints.addAll(new ServerQueryResource(fleet, ports).endpoints());
        endpoints.addAll(new BinlogResource(fleet, ports).endpoints());
        endpoints.addAll(new CandidateResource(fleet, ports, settings).endpoints());
        endpoints.addAll(new RegistrationResource(fleet, services, new TokenGenerator(settings)).endpoints());
        endpoints.addAll(new PublicationResource(fleet, services.publication()).endpoints());
        endpoints.addAll(new AlertResource(ports.alerts()).endpoints());
        endpoints.addAll(new HostnameResource(ports, fleet).endpoints());
        endpoints.addAll(new ImportResource(services).endpoints());
        endpoints.addAll(new PoolResource(fleet, services.pools()).endpoints());
        endpoints.addAll(new AuditResource(fleet, ports.log()).endpoints());
        endpoints.addAll(new TimelineResource(fleet).endpoints());
        endpoints.addAll(new OperationProgressResource(ports.operations()).endpoints());
        endpoints.addAll(new NodeResource(ports, fleet, settings.policy().configuration()).endpoints());
        endpoints.addAll(LiveEndpoints.endpoints(
                ports.localMember().filter(LocalMember::isRaft).isPresent()));
        endpoints.addAll(new SelfDescription(
                        endpoints, settings, ports.readModel().node().version())
                .endpoints());
        return List.copyOf(endpoints);
    }
}
