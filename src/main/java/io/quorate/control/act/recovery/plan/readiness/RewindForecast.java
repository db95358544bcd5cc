package io.quorate.control.act.recovery.plan.readiness;

import io.quorate.control.act.recovery.plan.RecoveryPolicy.RejoinMode;
import io.quorate.model.Instance;
import io.quorate.model.Member;
import io.quorate.model.Topology;
import io.quorate.model.rewind.RewindRequirements;
import io.quorate.model.rewind.SchemaSurvey;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Why {@code onReturn=rewind} might not rewind a crashed primary, and whether it could copy that server instead.
 *
 * @param problem a sentence without its period
 */
public record RewindForecast(String problem, boolean canCopy, String remedy) {

    private static final int MAX_NAMED = 5;

    /**
     * What no probe shows.
     *
     * @param survey of the primary; empty if it has not been read
     * @param canExport whether this node can write in {@code ErrantTransactionsDirectory}
     */
    public record Inputs(Optional<SchemaSurvey> survey, boolean hasCopyHooks, boolean canExport) {
        public static final Inputs NONE =
                new Inputs(Optional.empty(), /* hasCopyHooks= */ false, /* canExport= */ true);
    }

    private record Lack(String problem, String remedy) {}

    /** Empty if nothing is known to be in the way. Only a lossless cluster has the proof that the policy needs. */
    public static Optional<RewindForecast> of(Topology topology, ReadinessEvaluator.Rules rules) {
        Instance primary = topology.primary().flatMap(Member::instance).orElse(null);
        if (primary == null
                || !rules.policy().durability().isLossless()
                || rules.policy().lostServers().rejoinMode() != RejoinMode.REWIND) {
            return Optional.empty();
        }
        Inputs inputs = rules.rewind();
        if (!inputs.canExport()) {
            return Optional.of(new RewindForecast(
                    "This node cannot write in ErrantTransactionsDirectory, so a crashed primary could be neither rewound nor copied",
                    /* canCopy= */ false,
                    "Set that key to a directory that the node's user may write in."));
        }
        List<Lack> lacks = Stream.concat(
                        ofServers(topology).stream(), inputs.survey().flatMap(RewindForecast::ofTables).stream())
                .toList();
        if (lacks.isEmpty()) {
            return Optional.empty();
        }
        Optional<Lack> noCopy = obstacleToCopy(primary, inputs);
        return Optional.of(new RewindForecast(
                String.join("; ", lacks.stream().map(Lack::problem).toList()) + ". "
                        + noCopy.map(lack -> "A copy is not possible either, because " + lack.problem)
                                .orElse("Quorate would then copy the server instead"),
                noCopy.isEmpty(),
                noCopy.orElse(lacks.get(0)).remedy + "."));
    }

    /** Names the first such server. */
    private static Optional<Lack> ofServers(Topology topology) {
        return topology.members().stream()
                .flatMap(member -> member.instance().stream())
                .filter(server -> server.binaryLog().isEnabled() && !server.isBinlogServer())
                .flatMap(server -> RewindRequirements.findLack(server).stream()
                        .map(lack -> new Lack(
                                server.key() + " " + lack.problem()
                                        + ", so it could not be rewound after a crash as the primary",
                                lack.remedy() + ", or change the policy onReturn")))
                .findFirst();
    }

    private static Optional<Lack> ofTables(SchemaSurvey survey) {
        String remedy = "Nothing needs to be done, unless a copy would take too long";
        if (!survey.obstacles().isEmpty()) {
            List<String> names = survey.obstacles().stream()
                    .map(obstacle ->
                            obstacle.subject() + " (" + obstacle.reason().describe() + ")")
                    .toList();
            return Optional.of(new Lack("a rewind can be refused because of " + firstOf(names), remedy));
        }
        return Optional.of(new Lack(
                        "the primary has more than " + SchemaSurvey.MAX_TABLES
                                + " tables, which Quorate does not check, so a rewind can be refused",
                        remedy))
                .filter(lack -> survey.hasTooManyTables());
    }

    private static Optional<Lack> obstacleToCopy(Instance primary, Inputs inputs) {
        if (!primary.version().hasClonePlugin()) {
            return Optional.of(new Lack("the server has no clone plugin, and no copy hook is set", "Set CopyProcesses"))
                    .filter(lack -> !inputs.hasCopyHooks());
        }
        if (inputs.survey().filter(SchemaSurvey::lacksClonePrivileges).isPresent()) {
            return Optional.of(new Lack("the topology account may not clone", "Run quorate prepare --with clone"));
        }
        return inputs.survey().stream()
                .flatMap(survey -> survey.obstacles().stream())
                .filter(obstacle -> obstacle.reason() == SchemaSurvey.Reason.ENGINE_WITH_DATA)
                .findFirst()
                .map(obstacle -> new Lack(
                        "a clone leaves out the rows of " + obstacle.subject(), "Convert such tables to InnoDB"));
    }

    static String firstOf(List<String> names) {
        int omitted = names.size() - MAX_NAMED;
        return String.join(", ", names.subList(0, Math.min(names.size(), MAX_NAMED)))
                + (omitted > 0 ? " and " + omitted + " more" : "");
    }
}
