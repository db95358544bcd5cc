package io.quorate.consensus.raft.sim;

import io.quorate.consensus.raft.core.RaftSettings;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * The parameters of a run, all derived from its seed.
 *
 * @param voters the number of voters at bootstrap
 * @param spares the number of additional machines that may join
 * @param votersWithUnknownIncarnation the number of voters whose incarnation is unknown at bootstrap
 * @param faultPhaseEvents the number of events before all faults end
 * @param registerCount the number of registers (keys that the clients read and write) in use at a time
 * @param syncMillis the mean sync time of a healthy disk
 * @param messageLossRate the fraction of peer messages that are lost, if {@link Fault#MESSAGE_LOSS} is enabled
 */
record SimulationPlan(
        long seed,
        int voters,
        int spares,
        int votersWithUnknownIncarnation,
        Set<Fault> faults,
        RaftSettings settings,
        int faultPhaseEvents,
        int clients,
        int registerCount,
        int chunkBytes,
        long syncMillis,
        double messageLossRate) {

    static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);

    SimulationPlan {
        faults = Set.copyOf(faults);
    }

    boolean has(Fault fault) {
        return faults.contains(fault);
    }

    /** The same plan with one more fault. */
    SimulationPlan with(Fault fault) {
        EnumSet<Fault> extendedFaults = EnumSet.of(fault);
        extendedFaults.addAll(faults);
        return new SimulationPlan(
                seed,
                voters,
                spares,
                votersWithUnknownIncarnation,
                extendedFaults,
                settings,
                faultPhaseEvents,
                clients,
                registerCount,
                chunkBytes,
                syncMillis,
                messageLossRate);
    }

    /** Never enables {@link Fault#ROLLBACK}, which suspends the other faults and is therefore tested separately. */
    static SimulationPlan of(long seed, int faultPhaseEvents) {
        SeededRandom random = new SeededRandom(seed, "plan");
        int voters = random.pick(List.of(3, 3, 3, 5, 5, 7));
        EnumSet<Fault> faults = EnumSet.noneOf(Fault.class);
        double faultProbability = random.nextDouble(0.1, 0.9);
        for (Fault fault : Fault.values()) {
            if (fault != Fault.ROLLBACK && random.chance(faultProbability)) {
                faults.add(fault);
            }
        }
        return new SimulationPlan(
                seed,
                voters,
                random.nextInt(3),
                random.chance(0.3) ? random.nextInt((voters - 1) / 2 + 1) : 0,
                faults,
                settings(random),
                faultPhaseEvents,
                3 + random.nextInt(4),
                1 + random.nextInt(3),
                random.pick(List.of(16, 16, 64, 1024)),
                random.pick(List.of(1L, 2L, 2L, 10L, 60L)),
                random.pick(List.of(0.02, 0.1, 0.3)));
    }

    /** Uses tiny limits, so that snapshots, chunking, full windows and refusals are frequent. */
    private static RaftSettings settings(SeededRandom random) {
        return new RaftSettings(
                ELECTION_TIMEOUT,
                ELECTION_TIMEOUT.dividedBy(10),
                ELECTION_TIMEOUT.multipliedBy(4).dividedBy(5),
                random.chance(0.5),
                random.pick(List.of(200, 1_000, 64_000)),
                random.pick(List.of(1, 3, 16)),
                random.pick(List.of(1, 4, 16)),
                random.pick(List.of(500, 64_000)),
                random.pick(List.of(4, 16, 64)),
                64_000,
                random.pick(List.of(10, 10, 30)),
                64_000,
                random.nextInt(12));
    }
}
