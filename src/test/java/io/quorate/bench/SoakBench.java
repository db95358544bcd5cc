package io.quorate.bench;

import io.quorate.app.soak.Soak;
import io.quorate.app.soak.Soak.RoundResult;
import io.quorate.app.soak.Soak.SoakOption;
import io.quorate.app.soak.Soak.SoakPlan;
import io.quorate.demo.sandbox.Sandbox;
import io.quorate.demo.sandbox.ServerDistribution;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Injects a series of random failures into three Quorate nodes and the servers that they monitor: a primary under write
 * load and four replicas. At the first failed check it prints the seed, the round and the timeline, and exits with 1.
 *
 * <p>Arguments: number of rounds (default 20), seed (by default generated and printed), number of the first round
 * (default 1), version (default {@code MYSQL_8_0}), then any of {@code semi-sync}, {@code rejoin} and
 * {@code keep-going}; see {@link SoakOption}. An uppercase argument, such as {@code PRIMARY_KILLED+TLS+PURGED_LOGS},
 * sets a round's fault and conditions instead of random ones. Several such arguments are used in turn.
 */
public final class SoakBench {

    private SoakBench() {}

    public static void main(String[] args) {
        int rounds = args.length > 0 ? Integer.parseInt(args[0]) : 20;
        long seed = args.length > 1 ? Long.parseLong(args[1]) : System.nanoTime();
        int firstRound = args.length > 2 ? Integer.parseInt(args[2]) : 1;
        ServerDistribution distribution =
                args.length > 3 ? ServerDistribution.valueOf(args[3]) : ServerDistribution.MYSQL_8_0;
        List<String> scriptedRounds = Arrays.stream(args)
                .skip(4)
                .filter(argument -> argument.equals(argument.toUpperCase(Locale.ROOT)))
                .toList();
        Set<SoakOption> soakOptions = Arrays.stream(args)
                .skip(4)
                .filter(argument -> !scriptedRounds.contains(argument))
                .map(argument -> SoakOption.valueOf(argument.replace('-', '_').toUpperCase(Locale.ROOT)))
                .collect(Collectors.toSet());
        Report.begin("Soak: " + rounds + " random failures of " + distribution
                + (soakOptions.isEmpty() ? "" : ", " + soakOptions) + ", 4 replicas, three nodes, default settings");
        Report.line("seed %d", seed);
        List<RoundResult> passedRounds = new ArrayList<>();
        try (Sandbox sandbox = Sandbox.open(message -> {})) {
            SoakPlan soakPlan = new SoakPlan(
                    distribution, soakOptions, seed, firstRound, rounds, Duration.ofDays(1), scriptedRounds);
            Soak.run(
                    sandbox,
                    soakPlan,
                    round -> {
                        passedRounds.add(round);
                        Report.line(
                                "%4d  %-38s %s %6d ms outage, %d rows lost, %d rows acknowledged before fencing, %2d s %s%n      %s",
                                round.number(),
                                round.fault(),
                                round.wasPrimaryReplaced() ? "primary replaced " : "primary unchanged",
                                round.outage().toMillis(),
                                round.lostRows(),
                                round.rowsBeforeFencing(),
                                round.duration().toSeconds(),
                                round.circumstances(),
                                String.join(", ", round.phases()));
                    },
                    failure -> Report.line("%s", failure));
            report(passedRounds);
        } catch (AssertionError e) {
            Report.line("%s", String.valueOf(e.getMessage()));
            report(passedRounds);
            System.exit(1);
        }
        System.exit(0);
    }

    private static void report(List<RoundResult> passedRounds) {
        Map<String, List<RoundResult>> roundsByFault = passedRounds.stream()
                .collect(Collectors.groupingBy(
                        round -> round.fault() + (round.wasPrimaryReplaced() ? "" : " (primary unchanged)"),
                        TreeMap::new,
                        Collectors.toList()));
        Report.line("%nLongest time without an acknowledged row, in milliseconds: median (min to max)");
        roundsByFault.forEach((fault, rounds) -> Report.line(
                "%-58s %s",
                fault,
                new Series(rounds.stream()
                                .mapToDouble(round -> round.outage().toMillis())
                                .toArray())
                        .summary("%.0f")));
        Report.line(
                "rounds passed %d, primaries replaced %d, lost rows (on no reachable server) %d, load average after %s",
                passedRounds.size(),
                passedRounds.stream().filter(RoundResult::wasPrimaryReplaced).count(),
                passedRounds.stream().mapToInt(RoundResult::lostRows).sum(),
                Machine.loadAverage());
        Report.line(
                "mean length of a round: %.1f s",
                passedRounds.stream()
                                .mapToLong(round -> round.duration().toMillis())
                                .average()
                                .orElse(0)
                        / 1000);
        Report.line(
                "rows acknowledged by a replaced primary after it resumed and before it was fenced: %d",
                passedRounds.stream().mapToInt(RoundResult::rowsBeforeFencing).sum());
    }
}
