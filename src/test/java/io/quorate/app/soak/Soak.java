package io.quorate.app.soak;

import io.quorate.demo.sandbox.LosslessSemiSync;
import io.quorate.demo.sandbox.Sandbox;
import io.quorate.demo.sandbox.ServerDistribution;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Injects a series of random failures into the same servers and nodes. {@link RoundPlan} derives each round from the
 * seed and the round number, and {@link SoakRound} runs and checks it.
 */
public final class Soak {

    private static final Duration WRITE_INTERVAL = Duration.ofMillis(40);
    private static final Duration MEASURED_WRITE_INTERVAL = Duration.ofMillis(5);

    private Soak() {}

    /**
     * The rounds to run.
     *
     * @param firstRound the number of the first round, from 1; a seed and a round number reproduce a failure
     * @param timeLimit after this time no further round begins, and the soak fails
     * @param scripts rounds to run in turn instead of random ones. Each names a fault and its circumstances, joined
     * by {@code +}, as in {@code PRIMARY_KILLED+TLS+PURGED_LOGS}
     */
    public record SoakPlan(
            ServerDistribution distribution,
            Set<SoakOption> soakOptions,
            long seed,
            int firstRound,
            int roundCount,
            Duration timeLimit,
            List<String> scripts) {

        List<RoundPlan> rounds() {
            return IntStream.range(firstRound, firstRound + roundCount)
                    .mapToObj(number -> scripts.isEmpty()
                            ? RoundPlan.generate(seed, number, distribution, soakOptions.contains(SoakOption.SEMI_SYNC))
                            : RoundPlan.fromScript(
                                    seed, number, distribution, scripts.get((number - firstRound) % scripts.size())))
                    .toList();
        }
    }

    /** Options that are off by default. */
    public enum SoakOption {
        /** Every round uses lossless semi-sync. */
        SEMI_SYNC,
        /** Replaced and lost servers rejoin without an operator ({@code AutomaticRejoin}). */
        REJOIN,
        /** After a failed round, the soak continues on new servers and nodes, and fails at the end. */
        KEEP_GOING
    }

    /**
     * The result of a round that passed.
     *
     * @param outage the application's longest time without an acknowledged row
     * @param lostRows acknowledged rows that no reachable replica had received
     * @param rowsBeforeFencing rows that the old primary acknowledged after it resumed and before it was fenced;
     *     possible only without lossless semi-sync
     * @param wasPrimaryReplaced whether the fault made another server the primary
     * @param duration the duration of the whole round, including setup and repair
     * @param phases the name and duration of each phase of the round
     */
    public record RoundResult(
            int number,
            String fault,
            String circumstances,
            Duration outage,
            int lostRows,
            int rowsBeforeFencing,
            boolean wasPrimaryReplaced,
            Duration duration,
            List<String> phases) {}

    /**
     * Runs all rounds.
     *
     * @param onPassed receives each round that passed
     * @param onFailed receives the report and timeline of each failed round, if {@link SoakOption#KEEP_GOING} is set
     * @throws AssertionError unless all requested rounds ran and passed
     */
    public static void run(
            Sandbox sandbox, SoakPlan soakPlan, Consumer<RoundResult> onPassed, Consumer<String> onFailed) {
        if (soakPlan.soakOptions().contains(SoakOption.SEMI_SYNC)
                && !LosslessSemiSync.isAvailable(soakPlan.distribution())) {
            throw new IllegalArgumentException(
                    soakPlan.distribution() + " is installed without the semi-sync plugin; use MYSQL_8_4");
        }
        long deadline = System.nanoTime() + soakPlan.timeLimit().toNanos();
        Deque<RoundPlan> remainingRounds = new ArrayDeque<>(soakPlan.rounds());
        BooleanSupplier hasNextRound = () -> !remainingRounds.isEmpty() && System.nanoTime() - deadline < 0;
        List<Integer> failedRounds = new ArrayList<>();
        while (hasNextRound.getAsBoolean()) {
            try (ServerCertificate certificate = new ServerCertificate();
                    SoakEnvironment environment = openEnvironment(sandbox, soakPlan, certificate)) {
                boolean isEnvironmentUsable = true;
                while (isEnvironmentUsable && hasNextRound.getAsBoolean()) {
                    RoundPlan plan = remainingRounds.remove();
                    SoakRound round = new SoakRound(
                            environment, plan, soakPlan.soakOptions().contains(SoakOption.REJOIN));
                    try {
                        onPassed.accept(round.run());
                    } catch (AssertionError e) {
                        failedRounds.add(plan.number());
                        onFailed.accept(reportOrThrow(soakPlan, plan, e));
                    }
                    isEnvironmentUsable = round.isRepaired();
                }
            }
        }
        SoakEnvironment.require(
                remainingRounds.isEmpty() && failedRounds.isEmpty(),
                "%d of %d rounds passed; failed: %s; not run within %s: %d"
                        .formatted(
                                soakPlan.roundCount() - remainingRounds.size() - failedRounds.size(),
                                soakPlan.roundCount(),
                                failedRounds,
                                soakPlan.timeLimit(),
                                remainingRounds.size()));
    }

    private static String reportOrThrow(SoakPlan soakPlan, RoundPlan plan, AssertionError failure) {
        String report = "FAILED round %d of seed %d on %s: %s"
                .formatted(
                        plan.number(), soakPlan.seed(), soakPlan.distribution().name(), failure.getMessage());
        if (!soakPlan.soakOptions().contains(SoakOption.KEEP_GOING)) {
            throw new AssertionError(report, failure);
        }
        return report;
    }

    private static SoakEnvironment openEnvironment(Sandbox sandbox, SoakPlan soakPlan, ServerCertificate certificate) {
        ServerDistribution distribution = soakPlan.distribution();
        List<String> options = new ArrayList<>();
        if (distribution.isMariaDb() || distribution == ServerDistribution.MYSQL_5_7) {
            options.addAll(certificate.issue());
        }
        if (LosslessSemiSync.isAvailable(distribution)) {
            options.addAll(List.of(LosslessSemiSync.options(distribution)));
        }
        Map<String, String> settings = new HashMap<>(credentialSettings(distribution));
        if (soakPlan.soakOptions().contains(SoakOption.REJOIN)) {
            settings.put("AutomaticRejoin", "\"attach\"");
        }
        SoakEnvironment environment = SoakEnvironment.open(
                sandbox, distribution, RoundPlan.REPLICAS, servers -> settings, options, WRITE_INTERVAL);
        environment.application().enableUpdates();
        return environment;
    }

    /** MariaDB does not expose the replication password, which a rejoin needs. */
    static Map<String, String> credentialSettings(ServerDistribution distribution) {
        return distribution.isMariaDb()
                ? Map.of(
                        "ReplicationCredentialsQuery",
                        "\"SELECT account AS user, account AS password FROM " + SoakEnvironment.CREDENTIALS_TABLE
                                + "\"")
                : Map.of();
    }

    /** Repeatedly kills a primary with three replicas, to measure failover times. */
    public static void killPrimaries(
            Sandbox sandbox, ServerDistribution distribution, int roundCount, Consumer<RoundResult> onPassed) {
        try (SoakEnvironment environment = SoakEnvironment.open(
                sandbox,
                distribution,
                3,
                servers -> credentialSettings(distribution),
                List.of(),
                MEASURED_WRITE_INTERVAL)) {
            for (int number = 1; number <= roundCount; number++) {
                environment.awaitAllHealthy();
                onPassed.accept(new SoakRound(
                                environment,
                                RoundPlan.faultOnly(number, Fault.PRIMARY_KILLED),
                                /* isRejoinAutomatic= */ false)
                        .run());
            }
        }
    }
}
