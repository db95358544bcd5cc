package io.quorate.service.api.v2;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.Problem;
import io.quorate.model.PromotionRule;
import io.quorate.model.ServerCondition;
import io.quorate.model.ServerLocation;
import io.quorate.model.Thresholds;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

@ApiDoc("A MySQL server: its position in the topology, health, probed state and metadata.")
public record InstanceDocument(
        @ApiDoc("host:port, which identifies the server.") String key,
        String host,
        int port,

        @ApiDoc("The result of DetectInstanceAliasQuery, if any.")
        Optional<String> alias,

        @ApiDoc("The name of its replication cluster.") String cluster,
        String clusterAlias,
        @ApiDoc("The source; null for the primary.") Optional<String> source,
        @ApiDoc("The direct replicas.") List<String> replicas,
        @ApiDoc("0 for the primary.") int depth,
        boolean isPrimary,

        @ApiDoc("Whether the server and its source replicate from each other.")
        boolean isCoPrimary,

        @ApiDoc("The most severe status that applies: ok, lag, nonreplicating, unchecked or invalid.")
        String status,

        @ApiDoc("The server's own problems.") List<Problem> problems,

        @ApiDoc("Whether both replication threads run; null for a server that is not a replica or was never reached.")
        Optional<Boolean> isReplicating,

        @ApiDoc("Null if unknown.") Optional<Long> lagSeconds,
        @JsonProperty("reach") ProbeStatusDocument probeStatus,
        LocationDocument location,

        @ApiDoc("The registered rule, or else the result of DetectPromotionRuleQuery. Defaults to neutral.")
        PromotionRule promotionRule,

        @JsonProperty("notes") ServerMetadataDocument metadata,
        @ApiDoc("Null if the server was never reached.") Optional<ServerDocument> server) {

    @ApiDoc("The latest probes of a server.")
    public record ProbeStatusDocument(
            @ApiDoc("Null if never probed.") Optional<Boolean> isReachable,
            @ApiDoc("Why the latest attempt failed.") Optional<String> failure,
            Optional<Instant> failingSince,
            @ApiDoc("When the last successful probe began.") Optional<Instant> lastSeen,

            @ApiDoc("The node that ran the probe; null if the responding node ran it.")
            Optional<String> probedBy) {

        static ProbeStatusDocument of(Observation observation) {
            return new ProbeStatusDocument(
                    observation.lastChecked().map(at -> observation.isLastCheckValid()),
                    observation.failure().map(failure -> failure.message()),
                    observation.failingSince(),
                    observation.lastSeen(),
                    observation.observer());
        }
    }

    @ApiDoc("A server's location; a field is null if its detection is not configured.")
    public record LocationDocument(Optional<String> dataCenter, Optional<String> region, Optional<String> environment) {

        static LocationDocument of(ServerLocation serverLocation) {
            return new LocationDocument(
                    nonEmpty(serverLocation.dataCenter()),
                    nonEmpty(serverLocation.region()),
                    nonEmpty(serverLocation.environment()));
        }
    }

    private static Optional<String> nonEmpty(String text) {
        return Optional.of(text).filter(value -> !value.isEmpty());
    }

    public static InstanceDocument of(ClusterView cluster, Member member, Thresholds thresholds, Instant now) {
        ServerCondition condition = ServerCondition.of(member, thresholds, now);
        Optional<Instance> instance = member.instance();
        return new InstanceDocument(
                member.key().toString(),
                member.key().host(),
                member.key().port(),
                instance.map(Instance::alias).flatMap(InstanceDocument::nonEmpty),
                cluster.name(),
                cluster.alias(),
                member.observation().upstream().map(InstanceKey::toString),
                cluster.topology().replicasOf(member.key()).stream()
                        .map(replica -> replica.key().toString())
                        .toList(),
                member.depth(),
                isPrimary(cluster, member),
                member.isCoPrimary(),
                condition.status(),
                condition.problems(),
                instance.filter(Instance::isReplica).map(Instance::isReplicating),
                member.lag().seconds(),
                ProbeStatusDocument.of(member.observation()),
                LocationDocument.of(member.location()),
                member.promotionRule(),
                ServerMetadataDocument.of(member.annotations(), now),
                instance.map(server -> ServerDocument.of(
                        server, member.observation().fullInstance().orElse(server))));
    }

    public static boolean isPrimary(ClusterView cluster, Member member) {
        return cluster.topology()
                .primary()
                .filter(primary -> primary.key().equals(member.key()))
                .isPresent();
    }
}
