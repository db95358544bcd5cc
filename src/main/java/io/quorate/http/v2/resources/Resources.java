package io.quorate.http.v2.resources;

import io.quorate.http.Settings;
import io.quorate.http.v2.Changes;
import io.quorate.http.v2.Elsewhere;
import io.quorate.http.v2.Endpoint;
import io.quorate.http.v2.Finding;
import io.quorate.http.v2.Publication;
import io.quorate.http.v2.SelfDescription;
import io.quorate.service.port.Ports;
import java.util.ArrayList;
import java.util.List;

/** All endpoints of version 2, noun by noun. */
public final class Resources {

    private Resources() {}

    /** Those that are served here, and those that are served elsewhere and only described. */
    public static List<Endpoint> endpoints(Ports ports, Settings settings) {
        Finding finding = new Finding(ports, settings);
        Changes changes = new Changes(ports.log());
        List<Endpoint> all = new ArrayList<>();
        all.addAll(new ClusterResource(finding, settings).endpoints());
        all.addAll(new ReadinessResource(finding, ports).endpoints());
        all.addAll(new InstanceResource(finding, settings).endpoints());
        all.addAll(new QuarantineResource(finding, ports).endpoints());
        all.addAll(new FenceResource(finding, changes, ports).endpoints());
        all.addAll(new DiscoveryResource(finding, changes, ports, settings).endpoints());
        all.addAll(new InstanceMetadataResource(finding, changes, ports).endpoints());
        all.addAll(new NamingResource(finding, changes, settings.registering()).endpoints());
        all.addAll(new ClusterDowntimeResource(finding, changes, ports).endpoints());
        all.addAll(new PolicyResource(finding, changes, settings.policy()).endpoints());
        all.addAll(new TagResource(finding, changes).endpoints());
        // Before the recoveries, whose uid would fit what is called settings.
        all.addAll(new AcknowledgementResource(finding, changes, ports).endpoints());
        all.addAll(new RecoveryResource(finding, ports).endpoints());
        all.addAll(new TakeoverResource(finding, ports).endpoints());
        all.addAll(new OperationResource(finding, ports).endpoints());
        all.addAll(new ServerQueryResource(finding, ports).endpoints());
        all.addAll(new LogResource(finding, ports).endpoints());
        all.addAll(new CandidateResource(finding, ports, settings).endpoints());
        all.addAll(new SubmissionResource(finding, changes, settings).endpoints());
        all.addAll(new PublicationResource(
                        finding,
                        changes,
                        new Publication(ports.hostNames(), () -> ports.log().state(), settings))
                .endpoints());
        all.addAll(new HostnameResource(ports, finding).endpoints());
        all.addAll(new PoolResource(finding, changes, settings).endpoints());
        all.addAll(new AuditResource(finding, ports.log()).endpoints());
        all.addAll(new NodeResource(ports, finding).endpoints());
        all.addAll(Elsewhere.endpoints(ports.seat().isPresent()));
        all.addAll(new SelfDescription(all, settings, ports.readModel().node().version()).endpoints());
        return List.copyOf(all);
    }
}
