package io.quorate.bench;

import io.quorate.app.cluster.NodeSoak;
import io.quorate.app.cluster.NodeSoak.PassedRound;
import io.quorate.app.cluster.NodeSoak.SoakOptions;
import io.quorate.demo.sandbox.Sandbox;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Injects random faults into Raft clusters of three and five nodes, and checks that a failover works after each fault.
 * Exits with status 1 unless every round passed.
 *
 * <p>Arguments: number of rounds (default 20), seed (by default generated and printed), number of the first round
 * (default 1), then any of {@code keep-going}, {@code busy-machine} and scripts that replace a round's random faults,
 * such as {@code 5+PARTITION@0+WIPE@2+8s}. That script runs five nodes, partitions the leader ({@code @0}), wipes the
 * second node after the leader ({@code @2}), and ends the faults after eight seconds.
 */
public final class NodeSoakBench {

    private static final String BUSY_MACHINE = "busy-machine";
    private static final String KEEP_GOING = "keep-going";

    private NodeSoakBench() {}

    public static void main(String[] args) {
        int rounds = args.length > 0 ? Integer.parseInt(args[0]) : 20;
        long seed = args.length > 1 ? Long.parseLong(args[1]) : System.nanoTime();
        int firstRound = args.length > 2 ? Integer.parseInt(args[2]) : 1;
        List<String> scripts = new ArrayList<>(Stream.of(args).skip(3).toList());
        boolean continuesAfterFailure = scripts.remove(KEEP_GOING);
        Duration timeLimit = Duration.ofSeconds(scripts.remove(BUSY_MACHINE) ? 120 : 30);
        SoakOptions soakOptions = new SoakOptions(seed, firstRound, rounds, timeLimit, continuesAfterFailure, scripts);
        Report.begin(
                "Node soak: " + rounds + " rounds with seed " + seed + ", time limit " + timeLimit.toSeconds() + " s");
        List<PassedRound> passedRounds = new ArrayList<>();
        try (Sandbox sandbox = Sandbox.open(message -> {})) {
            NodeSoak.run(
                    sandbox,
                    soakOptions,
                    round -> {
                        passedRounds.add(round);
                        print(round);
                    },
                    failure -> Report.line("%s", failure));
        } catch (AssertionError | IllegalArgumentException e) {
            Report.line("%s", String.valueOf(e.getMessage()));
        }
        Report.line(
                "%n%d of %d rounds passed; load average after: %s", passedRounds.size(), rounds, Machine.loadAverage());
        if (!passedRounds.isEmpty()) {
            Report.line("Seconds, median (min to max)");
            Report.line("until every node is healthy  %s", summary(passedRounds, PassedRound::healingTime));
            Report.line("failover                     %s", summary(passedRounds, PassedRound::failoverTime));
            Report.line("round                        %s", summary(passedRounds, PassedRound::totalTime));
        }
        System.exit(passedRounds.size() == rounds ? 0 : 1);
    }

    private static void print(PassedRound round) {
        Report.line(
                "%4d  healthy after %4.1f s, failover %4.1f s, round %3.0f s  %s",
                round.number(),
                seconds(round.healingTime()),
                seconds(round.failoverTime()),
                seconds(round.totalTime()),
                round.script());
        round.exitReasons().forEach(exit -> Report.line("      %s", exit));
    }

    private static String summary(List<PassedRound> rounds, Function<PassedRound, Duration> durationOf) {
        return new Series(rounds.stream()
                        .map(durationOf)
                        .mapToDouble(NodeSoakBench::seconds)
                        .toArray())
                .summary("%.1f");
    }

    private static double seconds(Duration duration) {
        return duration.toMillis() / 1000.0;
    }
}
