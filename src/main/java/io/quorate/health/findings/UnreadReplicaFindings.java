package io.quorate.health.findings;

import io.quorate.control.observe.readmodel.FleetView;
import io.quorate.control.observe.readmodel.LeftBehindServers;
import io.quorate.control.observe.readmodel.UnreadReplicas;
import io.quorate.model.Member;
import io.quorate.model.findings.FindingAction.Kind;
import io.quorate.model.findings.FindingCode;
import java.util.List;
import java.util.stream.Stream;

/** Reports each of a cluster's {@link UnreadReplicas}. */
final class UnreadReplicaFindings {

    private UnreadReplicaFindings() {}

    static List<DraftFinding> evaluate(ClusterFacts facts, FleetView view) {
        return Stream.concat(
                        facts.topology().members().stream(),
                        facts.leftBehind().stream().map(LeftBehindServers.Server::member))
                .flatMap(source -> UnreadReplicas.of(view, source).map(replica -> finding(facts, source, replica)))
                .toList();
    }

    private static DraftFinding finding(ClusterFacts facts, Member source, Member replica) {
        return facts.finding(
                        FindingCode.SERVER_UNREACHABLE,
                        replica,
                        source.key() + " lists " + replica.key()
                                + " as its replica, but Quorate has never been able to read it: "
                                + replica.observation().failure().orElseThrow().message(),
                        Actions.instruction(
                                Kind.NONE,
                                "Let the topology account log in there with the same password, or correct its report_host and report_port."
                                        + " Until then, failovers and takeovers leave it behind."))
                .withSince(replica.observation().failingSince());
    }
}
