package io.quorate.story;

import io.quorate.sandbox.ServerDistribution;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/**
 * The fault of one round and the circumstances in which it happens: a function of seed, round number and server version.
 *
 * @param circumstances each with the index of the replica it applies to, if it applies to one replica
 * @param roundTrip the latency of a slow link
 * @param faultSeed for the choices that the fault makes
 */
record RoundPlan(
        int number, Fault fault, Map<Circumstance, Integer> circumstances, Duration roundTrip, long faultSeed) {

    static final int REPLICAS = 4;

    /** Keeps the random numbers of neighbouring rounds apart. */
    private static final long PRIME = 1_000_003;

    private static final List<Integer> ROUND_TRIP_MILLIS = List.of(20, 70, 150, 300);

    static RoundPlan plain(int number, Fault fault) {
        return new RoundPlan(number, fault, Map.of(Circumstance.PROXY, 0), Duration.ZERO, number);
    }

    /** @param isAlwaysLossless whether lossless semi-sync is set instead of drawn */
    static RoundPlan draw(long seed, int number, ServerDistribution distribution, boolean isAlwaysLossless) {
        RandomGenerator random = new SplittableRandom(seed + number * PRIME);
        Fault fault = fault(seed, number);
        Map<Circumstance, Integer> drawn = new EnumMap<>(Circumstance.class);
        for (Circumstance circumstance : Circumstance.values()) {
            int replica = random.nextInt(REPLICAS);
            boolean isDrawn = random.nextInt(100) < circumstance.percent()
                    || (isAlwaysLossless && circumstance == Circumstance.LOSSLESS_SEMI_SYNC);
            if (isDrawn && circumstance.fits(drawn.keySet(), fault, distribution)) {
                drawn.put(circumstance, replica);
            }
        }
        Duration roundTrip = Duration.ofMillis(ROUND_TRIP_MILLIS.get(random.nextInt(ROUND_TRIP_MILLIS.size())));
        return new RoundPlan(number, fault, drawn, roundTrip, random.nextLong());
    }

    /** Each fault comes once before any of them comes again. */
    private static Fault fault(long seed, int number) {
        List<Fault> cards = new ArrayList<>(List.of(Fault.values()));
        int deck = (number - 1) / cards.size();
        Collections.shuffle(cards, new Random(seed - deck * PRIME));
        return cards.get((number - 1) % cards.size());
    }

    boolean has(Circumstance circumstance) {
        return circumstances.containsKey(circumstance);
    }

    /** How many replicas must acknowledge a commit; zero for asynchronous replication. */
    int acknowledgements() {
        if (has(Circumstance.TWO_ACKNOWLEDGEMENTS)) {
            return 2;
        }
        return has(Circumstance.LOSSLESS_SEMI_SYNC) || has(Circumstance.SEMI_SYNC_WITH_TIMEOUT) ? 1 : 0;
    }

    /** Lossless semi-sync allows the quick failover of a stalled primary, which then cannot acknowledge a commit. */
    Fault.Ending ending() {
        return fault == Fault.PRIMARY_STALLS_BRIEFLY && has(Circumstance.LOSSLESS_SEMI_SYNC)
                ? Fault.Ending.EITHER
                : fault.ending();
    }

    String describeCircumstances() {
        boolean isSlow = has(Circumstance.DISTANT_PRIMARY) || has(Circumstance.DISTANT_REPLICA);
        return circumstances.keySet() + (isSlow ? " " + roundTrip.toMillis() + " ms" : "");
    }
}
