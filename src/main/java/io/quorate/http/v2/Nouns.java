package io.quorate.http.v2;

import io.quorate.http.Ports;
import io.quorate.http.Settings;
import java.util.ArrayList;
import java.util.List;

/** All endpoints of version 2, noun by noun. */
public final class Nouns {

    private Nouns() {}

    /** Those that are served here, and those that are served elsewhere and only described. */
    public static List<Endpoint> endpoints(Ports ports, Settings settings) {
        Finding finding = new Finding(ports, settings);
        Changes changes = new Changes(ports.log());
        List<Endpoint> all = new ArrayList<>();
        all.addAll(new ClusterNouns(finding, settings).endpoints());
        all.addAll(new ForesightNouns(finding, ports).endpoints());
        all.addAll(new InstanceNouns(finding, settings).endpoints());
        all.addAll(new QuarantineNouns(finding, ports).endpoints());
        all.addAll(new FenceResource(finding, changes, ports).endpoints());
        all.addAll(new DiscoveryNouns(finding, changes, ports, settings).endpoints());
        all.addAll(new NoteNouns(finding, changes, ports).endpoints());
        all.addAll(new NamingNouns(finding, changes, settings.registering()).endpoints());
        all.addAll(new ClusterDowntimeNouns(finding, changes, ports).endpoints());
        all.addAll(new PolicyNouns(finding, changes, settings.policy()).endpoints());
        all.addAll(new TagNouns(finding, changes).endpoints());
        // Before the recoveries, whose uid would fit what is called settings.
        all.addAll(new AcknowledgementNouns(finding, changes, ports).endpoints());
        all.addAll(new RecoveryNouns(finding, ports).endpoints());
        all.addAll(new TakeoverNouns(finding, ports).endpoints());
        all.addAll(new OperationNouns(finding, ports).endpoints());
        all.addAll(new QuestionNouns(finding, ports).endpoints());
        all.addAll(new LogNouns(finding, ports).endpoints());
        all.addAll(new ChoiceNouns(finding, ports, settings).endpoints());
        all.addAll(new SubmissionNouns(finding, changes, settings).endpoints());
        all.addAll(new PublicationNouns(
                        finding,
                        changes,
                        new Publication(ports.hostNames(), () -> ports.log().state(), settings))
                .endpoints());
        all.addAll(new NameNouns(ports, finding).endpoints());
        all.addAll(new PoolNouns(finding, changes, settings).endpoints());
        all.addAll(new AuditNouns(finding, ports.log()).endpoints());
        all.addAll(new NodeNouns(ports, finding).endpoints());
        all.addAll(Elsewhere.endpoints(ports.seat().isPresent()));
        all.addAll(new SelfDescription(all, settings, ports.readModel().node().version()).endpoints());
        return List.copyOf(all);
    }
}
