package io.quorate.app.soak;

import io.quorate.demo.sandbox.ServerDistribution;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.BiPredicate;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The fault that one round of the soak test injects, and the circumstances in which the fault happens. Both are
 * determined by the seed, the round number and the server version.
 *
 * @param circumstances the selected circumstances, each with the index of the replica that it affects; the index is
 *     ignored if the circumstance does not apply to a single replica
 * @param slowLinkRoundTrip the latency of a slow link
 * @param faultSeed the seed for the fault's random choices
 * @param takeoverTargetIndex the index of the replica that the first takeover promotes; empty for a round without
 *     takeovers
 */
record RoundPlan(
        int number,
        Fault fault,
        Map<Circumstance, Integer> circumstances,
        Duration slowLinkRoundTrip,
        long faultSeed,
        OptionalInt takeoverTargetIndex) {

    static final int REPLICAS = 4;

    /** A large prime, so that consecutive rounds get unrelated random seeds. */
    private static final long SEED_MULTIPLIER = 1_000_003;

    private static final List<Integer> ROUND_TRIP_MILLIS = List.of(20, 70, 150, 300);

    static RoundPlan faultOnly(int number, Fault fault) {
        return new RoundPlan(number, fault, Map.of(Circumstance.PROXY, 0), Duration.ZERO, number, OptionalInt.empty());
    }

    /** @param isAlwaysLossless whether lossless semi-sync is always used instead of chosen at random */
    static RoundPlan generate(long seed, int number, ServerDistribution distribution, boolean isAlwaysLossless) {
        return generate(
                seed,
                number,
                distribution,
                fault(seed, number),
                (circumstance, randomPercent) -> randomPercent < circumstance.percent()
                        || (isAlwaysLossless && circumstance == Circumstance.LOSSLESS_SEMI_SYNC));
    }

    /**
     * A round with exactly the given fault and circumstances. The affected servers are still chosen at random.
     *
     * @param script a fault and any circumstances, joined by {@code +}
     * @throws IllegalArgumentException if a name is unknown, or a circumstance is incompatible with the rest
     */
    static RoundPlan fromScript(long seed, int number, ServerDistribution distribution, String script) {
        List<String> names = List.of(script.split("\\+", -1));
        List<Circumstance> requestedCircumstances = names.stream()
                .skip(1)
                .map(name -> parseConstant(Circumstance.class, name))
                .toList();
        RoundPlan plan = generate(
                seed,
                number,
                distribution,
                parseConstant(Fault.class, names.get(0)),
                (circumstance, randomPercent) -> requestedCircumstances.contains(circumstance));
        List<Circumstance> incompatibleCircumstances = requestedCircumstances.stream()
                .filter(circumstance -> !plan.has(circumstance))
                .toList();
        if (!incompatibleCircumstances.isEmpty()) {
            throw new IllegalArgumentException(incompatibleCircumstances + " cannot run on " + distribution + " in "
                    + script + "; see Circumstance.isCompatibleWith");
        }
        return plan;
    }

    private static <E extends Enum<E>> E parseConstant(Class<E> type, String name) {
        return EnumSet.allOf(type).stream()
                .filter(constant -> constant.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        "Unknown " + type.getSimpleName() + " '" + name + "'; use one of " + EnumSet.allOf(type)));
    }

    /** @param shouldSelect decides whether to select a circumstance, given a random number below 100 */
    private static RoundPlan generate(
            long seed,
            int number,
            ServerDistribution distribution,
            Fault fault,
            BiPredicate<Circumstance, Integer> shouldSelect) {
        RandomGenerator random = new SplittableRandom(seed + number * SEED_MULTIPLIER);
        Map<Circumstance, Integer> selectedCircumstances = new EnumMap<>(Circumstance.class);
        for (Circumstance circumstance : Circumstance.values()) {
            int replica = random.nextInt(REPLICAS);
            boolean isSelected = shouldSelect.test(circumstance, random.nextInt(100));
            if (isSelected && circumstance.isCompatibleWith(selectedCircumstances.keySet(), fault, distribution)) {
                selectedCircumstances.put(circumstance, replica);
            }
        }
        Duration slowLinkRoundTrip = Duration.ofMillis(ROUND_TRIP_MILLIS.get(random.nextInt(ROUND_TRIP_MILLIS.size())));
        return new RoundPlan(
                number,
                fault,
                selectedCircumstances,
                slowLinkRoundTrip,
                random.nextLong(),
                OptionalInt.of(random.nextInt(REPLICAS)));
    }

    /** Every fault occurs once before any fault repeats. */
    private static Fault fault(long seed, int number) {
        List<Fault> faults = new ArrayList<>(List.of(Fault.values()));
        int cycle = (number - 1) / faults.size();
        Collections.shuffle(faults, new Random(seed - cycle * SEED_MULTIPLIER));
        return faults.get((number - 1) % faults.size());
    }

    boolean has(Circumstance circumstance) {
        return circumstances.containsKey(circumstance);
    }

    /** Whether a server restarts between the takeovers and the fault. */
    boolean restartsServers() {
        return Stream.of(
                        Circumstance.RESTARTED_REPLICA,
                        Circumstance.RESTARTED_PRIMARY,
                        Circumstance.STALE_IO_ERRORS,
                        Circumstance.REPLICA_POWER_LOSS,
                        Circumstance.PERSISTED_SETTINGS)
                .anyMatch(this::has);
    }

    /** How many replicas must acknowledge a commit; zero for asynchronous replication. */
    int requiredAcknowledgements() {
        if (has(Circumstance.TWO_ACKNOWLEDGEMENTS)) {
            return 2;
        }
        return has(Circumstance.LOSSLESS_SEMI_SYNC) || has(Circumstance.SEMI_SYNC_WITH_TIMEOUT) ? 1 : 0;
    }

    /**
     * With lossless semi-sync, even a briefly stalled primary may be failed over. That is safe, because the old
     * primary can no longer acknowledge a commit.
     */
    Fault.ExpectedOutcome expectedOutcome() {
        return fault == Fault.PRIMARY_STALLS_BRIEFLY && has(Circumstance.LOSSLESS_SEMI_SYNC)
                ? Fault.ExpectedOutcome.EITHER
                : fault.expectedOutcome();
    }

    String describeCircumstances() {
        boolean hasSlowLink = has(Circumstance.HIGH_LATENCY_PRIMARY) || has(Circumstance.HIGH_LATENCY_REPLICA);
        return circumstances.keySet().stream()
                        .map(circumstance -> "+" + circumstance)
                        .collect(Collectors.joining())
                + (hasSlowLink ? " " + slowLinkRoundTrip.toMillis() + " ms" : "");
    }
}
