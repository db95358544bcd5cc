package io.quorate.consensus.raft.sim;

import io.quorate.consensus.raft.core.membership.Configuration;
import io.quorate.consensus.raft.core.membership.Member;
import io.quorate.consensus.raft.core.membership.NodeId;
import io.quorate.consensus.raft.core.membership.RaftClusterId;
import io.quorate.consensus.raft.core.membership.Suffrage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * Bootstraps the cluster from a random subset of the voters. Each bootstrapping node lists all voters in its
 * configuration, but records only the incarnations (storage identities) that it knows. It always knows its own and
 * those of a majority.
 */
final class InitialBootstrap {

    private final World world;
    private final SeededRandom random;

    InitialBootstrap(World world) {
        this.world = world;
        // The stream name is arbitrary, but changing it would change the run of every seed.
        this.random = new SeededRandom(world.plan().seed(), "foundation");
    }

    void begin() {
        world.machines().forEach(SimulatedMachine::start);
        List<SimulatedMachine> voters =
                world.machines().stream().limit(world.plan().voters()).toList();
        RaftClusterId clusterId = new RaftClusterId(new UUID(random.nextLong(), random.nextLong()));
        List<SimulatedMachine> bootstrapCandidates = new ArrayList<>(voters);
        random.shuffle(bootstrapCandidates);
        for (SimulatedMachine bootstrapNode :
                bootstrapCandidates.subList(0, 1 + random.nextInt(bootstrapCandidates.size()))) {
            Configuration configuration = configuration(clusterId, voters, bootstrapNode);
            world.schedule()
                    .runAfter(
                            random.between(0, Schedule.SECOND),
                            bootstrapNode.id().text(),
                            "bootstraps",
                            configuration,
                            () -> bootstrapNode.allowBootstrap(configuration));
        }
    }

    private Configuration configuration(
            RaftClusterId clusterId, List<SimulatedMachine> voters, SimulatedMachine bootstrapNode) {
        List<NodeId> otherVoters = new ArrayList<>(voters.stream()
                .map(SimulatedMachine::id)
                .filter(id -> !id.equals(bootstrapNode.id()))
                .toList());
        random.shuffle(otherVoters);
        Set<NodeId> votersWithUnknownIncarnation = otherVoters.stream()
                .limit(world.plan().votersWithUnknownIncarnation())
                .collect(Collectors.toSet());
        List<Member> members = voters.stream()
                .map(machine -> new Member(
                        machine.id(),
                        votersWithUnknownIncarnation.contains(machine.id())
                                ? Optional.empty()
                                : Optional.of(machine.incarnation()),
                        Suffrage.VOTER,
                        0,
                        new TreeMap<>()))
                .toList();
        return new Configuration(clusterId, members);
    }
}
