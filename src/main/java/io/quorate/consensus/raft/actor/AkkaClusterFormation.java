package io.quorate.consensus.raft.actor;

import akka.actor.Address;
import akka.actor.AddressFromURIString;
import akka.actor.typed.ActorSystem;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.JoinSeedNodes;
import io.quorate.consensus.raft.core.RaftState;
import io.quorate.consensus.raft.core.membership.Configuration;
import io.quorate.consensus.raft.core.membership.Member;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Forms the Akka cluster once Raft has a leader. The leader records the seed node in a Raft log entry, so two nodes
 * never start an Akka cluster at once. The seed node may have been restarted while the Akka cluster kept running, so it
 * starts a new Akka cluster only if no other node belongs to one. The other nodes join through any member.
 *
 * <p>Akka membership is used for node status and probe assignment; elections and votes do not depend on it.
 */
final class AkkaClusterFormation {

    private static final Logger LOG = LoggerFactory.getLogger(AkkaClusterFormation.class);

    private final ActorSystem<?> system;
    private final RaftNodeSettings settings;
    private boolean hasJoined;

    AkkaClusterFormation(ActorSystem<?> system, RaftNodeSettings settings) {
        this.system = system;
        this.settings = settings;
    }

    /**
     * Call periodically.
     *
     * @return the command that names the seed node, if the leader should propose one
     */
    Optional<LogCommand> onTick(RaftMetadata metadata, RaftState state, boolean isLeader) {
        if (!settings.formsAkkaCluster() || state.configurationIndex() == 0) {
            return Optional.empty();
        }
        Configuration configuration = state.configuration().orElseThrow();
        Optional<String> seedAddress = metadata.akkaSeed()
                .map(RaftMetadata.AkkaSeed::address)
                .filter(address -> addresses(configuration).anyMatch(address::equals));
        if (seedAddress.isEmpty()) {
            int epoch = metadata.akkaSeed().map(RaftMetadata.AkkaSeed::epoch).orElse(0) + 1;
            return isLeader ? Optional.of(new LogCommand.AkkaSeedChosen(settings.address(), epoch)) : Optional.empty();
        }
        if (!hasJoined) {
            hasJoined = true;
            join(seedAddress.get(), configuration);
        }
        return Optional.empty();
    }

    /**
     * Lists the seed node first. Akka lets only the first node in the list start a new cluster, and only if none of the
     * other nodes already belongs to a cluster.
     */
    private void join(String seedAddress, Configuration configuration) {
        List<Address> nodes = Stream.concat(Stream.of(seedAddress), addresses(configuration))
                .distinct()
                .filter(MemberAddress::isUsable)
                .map(address -> AddressFromURIString.parse("akka://" + system.name() + "@" + address))
                .toList();
        LOG.info("Joining the Akka cluster through seed node {}", seedAddress);
        Cluster.get(system).manager().tell(new JoinSeedNodes(nodes));
    }

    private static Stream<String> addresses(Configuration configuration) {
        return configuration.members().stream()
                .map(Member::labels)
                .map(labels -> labels.get(RaftNodeSettings.ADDRESS))
                .filter(Objects::nonNull);
    }
}
