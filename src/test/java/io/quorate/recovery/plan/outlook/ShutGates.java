package io.quorate.recovery.plan.outlook;

import io.quorate.analysis.AnalysisMemory;
import io.quorate.analysis.AnalysisSettings;
import io.quorate.analysis.Analyzer;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.FailureSummary;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import io.quorate.model.UserPattern;
import io.quorate.model.nodes.NodesReport;
import io.quorate.model.nodes.Tally;
import io.quorate.model.nodes.Vote;
import io.quorate.recovery.plan.RecoveryGate;
import io.quorate.recovery.plan.RecoveryPolicy;
import io.quorate.recovery.plan.gate.Check;
import io.quorate.recovery.plan.gate.Gate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** For each gate a cluster that it keeps from being recovered, and nothing else does. */
final class ShutGates {

    private static final String DEAD = "db1 primary refused\n+ db2 io-error\n+ db3 io-error";
    private static final String CLOSED = "db1 primary read-only\n+ db2\n+ db3";
    private static final RecoveryGate.Facts NOTHING = new RecoveryGate.Facts(false, List.of());

    private ShutGates() {}

    static Check example(Gate gate) {
        Outlook outlook = outlooks(gate).present().get(0);
        return outlook.checks().stream()
                .filter(check -> check.gate() == gate)
                .findFirst()
                .orElseThrow();
    }

    static Outlooks outlooks(Gate gate) {
        return switch (gate) {
            case KIND -> drawn("db1 primary timeout attempts=3 failing=60s\n+ db2\n+ db3 io-error");
            case EVIDENCE ->
                drawn("db1 primary refused attempts=9 failing=60s\n+ db2 io-stopped sql-stopped\n"
                        + "+ db3 io-stopped sql-stopped");
            case IGNORED_HOST ->
                scene(DEAD, Scenes.EVERYWHERE, analysis(List.of(UserPattern.compile("^db1$"))), NOTHING);
            case RUNNING_RECOVERY -> after(record("db9"));
            case KIND_SWITCH -> locked();
            case GLOBAL_SWITCH ->
                scene(DEAD, Scenes.EVERYWHERE, AnalysisSettings.DEFAULT, new RecoveryGate.Facts(true, List.of()));
            case CLUSTER_FILTER -> scene(DEAD, RecoveryPolicy.DEFAULT, AnalysisSettings.DEFAULT, NOTHING);
            case DOWNTIME -> drawn(DEAD.replace("refused", "refused downtime"));
            case MAINTENANCE -> throw new IllegalArgumentException("a server in maintenance is not diagnosed");
            case REPLACED -> scene(CLOSED, opening(), analysis(List.of()), facts(ended(record("db1"), "db2")));
            case EARLIER_RECOVERY -> after(ended(record("db9"), "db1"));
            case LEADER -> Scenes.of(DEAD, rules(Optional.empty()), NOTHING, Optional.empty());
            case AGREEMENT -> refuted();
            case SUCCESSOR -> drawn("db1 primary refused\n+ db2 io-error rule=must_not\n+ db3 io-error no-binlog");
            case PRIVILEGES -> drawn("* lacks=RELOAD\n" + DEAD);
            case HOOKS ->
                Scenes.of(
                        DEAD,
                        rules(Optional.of("'bash' is not on the PATH: the pre-failover hooks would fail and"
                                + " veto the failover")),
                        NOTHING,
                        Optional.of("node1"));
        };
    }

    /** Commits wait for two acknowledgements and get one, for 30 s already. */
    private static Outlooks locked() {
        String drawing = "db1 primary semi-sync-active wait=2 clients=1\n+ db2 semi-sync-replica\n+ db3\n+ db4";
        Topology topology = Topologies.parse(drawing);
        AnalysisMemory memory = AnalysisMemory.startingAt(Instant.EPOCH)
                .after(Topologies.parse(drawing, Topologies.NOW.minusSeconds(30)))
                .after(topology);
        return new Outlooks(
                rules(Optional.empty()),
                new Outlooks.Scene(
                        topology,
                        "orders",
                        "",
                        Analyzer.analyze(topology, AnalysisSettings.DEFAULT, memory, Topologies.NOW),
                        NOTHING,
                        Optional.of("node1"),
                        Topologies.NOW));
    }

    private static Outlooks refuted() {
        List<Vote> votes = Stream.of("node1", "node2", "node3")
                .map(node -> new Vote(
                        node,
                        Optional.empty(),
                        true,
                        node.equals("node1") ? Vote.State.FAILED : Vote.State.REACHED,
                        ""))
                .toList();
        Tally tally = new Tally(Topologies.key("db1"), Topologies.NOW, votes, false);
        Outlooks.Scene dead = drawn(DEAD).scene();
        NodesReport nodes = new NodesReport(
                "node1",
                dead.leader(),
                Set.of("DeadMaster"),
                false,
                3,
                List.of(),
                List.of(tally),
                0,
                0,
                false,
                Set.of());
        return new Outlooks(
                rules(Optional.empty()),
                new Outlooks.Scene(
                        dead.topology(),
                        dead.alias(),
                        dead.domain(),
                        dead.diagnoses(),
                        NOTHING,
                        dead.leader(),
                        dead.now(),
                        nodes));
    }

    static Outlooks beingRepaired() {
        return after(record("db1"));
    }

    static Outlooks afterOneInVain() {
        RecoveryRecord earlier = record("db1");
        return scene(
                "db1 primary refused\n+ db2 io-error rule=must_not",
                Scenes.EVERYWHERE,
                AnalysisSettings.DEFAULT,
                facts(earlier.resolved(
                        RecoveryRecord.Result.failed(List.of("no replica is promoted")),
                        Topologies.NOW.minusSeconds(1))));
    }

    private static Outlooks drawn(String drawing) {
        return Scenes.of(drawing, Scenes.EVERYWHERE);
    }

    private static Outlooks after(RecoveryRecord recovery) {
        return scene(DEAD, Scenes.EVERYWHERE, AnalysisSettings.DEFAULT, facts(recovery));
    }

    private static RecoveryGate.Facts facts(RecoveryRecord recovery) {
        return new RecoveryGate.Facts(false, List.of(recovery));
    }

    private static Outlooks.Rules rules(Optional<String> hookTrouble) {
        return new Outlooks.Rules(
                Scenes.EVERYWHERE, AnalysisSettings.DEFAULT, hookTrouble, false, IsolationFencing.OFF);
    }

    private static Outlooks scene(
            String drawing, RecoveryPolicy policy, AnalysisSettings analysis, RecoveryGate.Facts facts) {
        return Scenes.of(drawing, new Outlooks.Rules(policy, analysis), facts, Optional.of("node1"));
    }

    private static RecoveryPolicy opening() {
        RecoveryPolicy.Others others = RecoveryPolicy.DEFAULT.others();
        return Scenes.EVERYWHERE.with(new RecoveryPolicy.Others(others.onlyOtherCoPrimary(), true, others.moves()));
    }

    /** A read-only primary is a failure. */
    private static AnalysisSettings analysis(List<UserPattern> ignoredHosts) {
        AnalysisSettings d = AnalysisSettings.DEFAULT;
        return new AnalysisSettings(
                d.pollPeriod(),
                d.reasonableCheck(),
                d.reasonableLag(),
                d.lockedSemiSyncAfter(),
                d.enforcesExactSemiSync(),
                true,
                d.replacesUnableToWrite(),
                d.refusalPatience(),
                d.reducesEntries(),
                ignoredHosts,
                d.confirmation(),
                d.hungAfter(),
                d.stuckAfter(),
                d.reconnectPatience());
    }

    /** Begun a minute ago. */
    static RecoveryRecord record(String failed) {
        return new RecoveryRecord(
                7,
                "u7",
                RecoveryKind.PRIMARY,
                new FailureSummary(
                        Topologies.key(failed),
                        "DeadMaster",
                        "",
                        List.of(),
                        "db1:3306",
                        "orders",
                        "",
                        true,
                        false,
                        List.of(),
                        ""),
                "node1",
                1,
                1,
                Topologies.NOW.minusSeconds(60),
                Topologies.NOW.plus(Duration.ofMinutes(59)),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                false);
    }

    static RecoveryRecord ended(RecoveryRecord record, String successor) {
        return record.resolved(
                new RecoveryRecord.Result(
                        true,
                        Optional.of(Topologies.key(successor)),
                        "",
                        "",
                        BinlogCoordinates.NONE,
                        List.of(Topologies.key(successor)),
                        List.of(),
                        List.of()),
                record.startedAt().plusSeconds(1));
    }
}
