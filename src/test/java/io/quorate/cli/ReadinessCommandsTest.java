package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.ScriptedNode;
import io.quorate.consensus.statemachine.RecoveryHistory;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.control.act.recovery.plan.gate.Check;
import io.quorate.control.act.recovery.plan.gate.Gate;
import io.quorate.control.act.recovery.plan.readiness.Readiness;
import io.quorate.control.act.recovery.plan.readiness.ReadinessEvaluator;
import io.quorate.control.act.recovery.plan.readiness.ReadinessFixtures;
import io.quorate.control.act.recovery.plan.readiness.ReadinessForecast;
import io.quorate.control.act.recovery.plan.readiness.UnmatchedFilterEntry;
import io.quorate.model.Topologies;
import io.quorate.service.api.v2.DocumentCodec;
import io.quorate.service.api.v2.ReadinessDocument;
import io.quorate.service.api.v2.ReadinessDocument.FleetReadiness;
import io.quorate.service.api.v2.RecoveryExplanationDocument;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the {@code why} and {@code readiness} commands with responses serialized by the node's own codec. */
class ReadinessCommandsTest {

    private static final Readiness READY_CLUSTER =
            Readiness.of(ReadinessFixtures.of("db1 primary writable\n+ db2\n+ db3", ReadinessFixtures.RECOVER_ALL));
    private static final ReadinessEvaluator CLUSTER_WITHOUT_RECOVERY_FILTER = ReadinessFixtures.of(
            "db1 primary refused\n+ db2 io-error\n+ db3 io-error no-binlog", RecoveryPolicy.DEFAULT);

    private final ScriptedNode node = new ScriptedNode();
    private RecordedTerminal terminal = RecordedTerminal.nonInteractive();

    @AfterEach
    void stop() {
        node.close();
    }

    private int run(Object document, String... arguments) {
        node.script(request ->
                ScriptedNode.Reply.json(new String(DocumentCodec.toBytes(document), StandardCharsets.UTF_8)));
        return terminal.run(Map.of("QUORATE_API", node.address()), List.of(arguments));
    }

    private static FleetReadiness fleet(Readiness... clusters) {
        return FleetReadiness.of(Topologies.NOW, List.of(clusters), List.of());
    }

    @Test
    void exitCodeReflectsReadiness() {
        assertThat(run(fleet(READY_CLUSTER), "readiness")).isZero();
        assertThat(run(fleet(READY_CLUSTER, Readiness.of(CLUSTER_WITHOUT_RECOVERY_FILTER)), "readiness"))
                .isEqualTo(1);
        assertThat(run(ReadinessDocument.of(READY_CLUSTER, readinessForecast -> List.of()), "readiness", "orders"))
                .isZero();
        assertThat(run(
                        ReadinessDocument.of(
                                Readiness.of(CLUSTER_WITHOUT_RECOVERY_FILTER), readinessForecast -> List.of()),
                        "readiness",
                        "orders"))
                .isEqualTo(1);
        assertThat(node.paths()).contains("v2/readiness", "v2/clusters/orders/readiness");
    }

    @Test
    void plainOutputHasOneLinePerClusterWorstFirst() {
        UnmatchedFilterEntry unmatchedEntry =
                new UnmatchedFilterEntry("RecoverMasterClusterFilters", "ordres", "cluster");
        run(
                FleetReadiness.of(
                        Topologies.NOW,
                        List.of(READY_CLUSTER, Readiness.of(CLUSTER_WITHOUT_RECOVERY_FILTER)),
                        List.of(unmatchedEntry)),
                "readiness");
        assertThat(terminal.stdout()).isEqualTo("""
                not_ready orders the primary db1:3306 is unreachable: \
                no filter for automatic recovery covers the cluster db1:3306, alias 'orders' \
                (RecoverMasterClusterFilters)
                ready orders db2:3306 would take over from db1:3306
                idle_entry RecoverMasterClusterFilters: "ordres" matches no known cluster""");
    }

    @Test
    void terminalOutputWrapsLongLines() {
        terminal = RecordedTerminal.interactive(0);
        run(fleet(Readiness.of(CLUSTER_WITHOUT_RECOVERY_FILTER)), "readiness", "--color", "never");
        assertThat(terminal.stdout()).isEqualTo("""
                NOT READY  orders
                           the primary db1:3306 is unreachable: no filter for automatic recovery
                           covers the cluster db1:3306, alias 'orders'
                           (RecoverMasterClusterFilters)
                           do: quorate-client policy orders set recoverPrimary=true; or add
                               "orders" to RecoverMasterClusterFilters on every node, and reload
                               the nodes (SIGHUP)
                           warning: no promotion candidate is left after db2:3306 (db3:3306: it
                                    has no binary log)
                           warning: db3:3306 does not log replicated transactions: other
                                    replicas cannot catch up from there""");
    }

    @Test
    void whyCommandPrintsTheVerdictAndThenEachCheck() {
        run(
                RecoveryExplanationDocument.of(
                        Readiness.of(CLUSTER_WITHOUT_RECOVERY_FILTER),
                        List.of(),
                        CLUSTER_WITHOUT_RECOVERY_FILTER.currentFailures().subList(0, 1),
                        RecoveryHistory.EMPTY),
                "why",
                "orders");
        assertThat(terminal.stdout()).contains("""

                db1:3306 is NOT recovered: no filter for automatic recovery covers the cluster
                db1:3306, alias 'orders' (RecoverMasterClusterFilters)
                  ok  kind""");
        assertThat(terminal.stdout()).contains("""

                  NO  cluster_filter   no filter for automatic recovery covers the cluster
                                       db1:3306, alias 'orders' (RecoverMasterClusterFilters)
                                       set by RecoverMasterClusterFilters
                                       remedy quorate-client policy orders set
                                              recoverPrimary=true; or add "orders" to
                                              RecoverMasterClusterFilters on every node, and
                                              reload the nodes (SIGHUP)
                """);
        assertThat(terminal.stdout())
                .as("checks that pass also name their setting")
                .contains("\n  ok  global_switch    recoveries are enabled (disable-global-recoveries)\n");
        assertThat(terminal.stdout()).endsWith("\n\nNo recovery of orders is recorded");
        assertThat(terminal.stdout().lines()).allMatch(line -> line.length() <= 80);
    }

    /** A check is undecided while a recovery runs or while the failure is being confirmed. */
    @Test
    void whyCommandMarksUndecidedChecks() {
        ReadinessForecast deadPrimaryForecast =
                CLUSTER_WITHOUT_RECOVERY_FILTER.currentFailures().get(0);
        Check pendingCheck = Check.unknown(Gate.EVIDENCE, "1 of 2 attempts", "FailureConfirmationAttempts");
        ReadinessForecast undecidedForecast = new ReadinessForecast(
                deadPrimaryForecast.diagnosis(), false, List.of(pendingCheck), deadPrimaryForecast.successorForecast());
        run(
                RecoveryExplanationDocument.of(
                        Readiness.of(CLUSTER_WITHOUT_RECOVERY_FILTER),
                        List.of(),
                        List.of(undecidedForecast),
                        RecoveryHistory.EMPTY),
                "why",
                "orders",
                "--color",
                "always");
        assertThat(terminal.stdout()).contains("\n  \u001b[33m??\u001b[0m  evidence         1 of 2 attempts\n");
    }

    @Test
    void internalErrorIsReportedOnOneLine() {
        assertThat(terminal.run(Map.of(), Arrays.asList("readiness", null))).isEqualTo(1);
        assertThat(terminal.stderr())
                .startsWith("quorate-client: internal error; please report it: NullPointerException at io.quorate.")
                .hasLineCount(1);
    }

    @Test
    void whyCommandPrintsRemarksBeforeTheForecast() {
        run(
                RecoveryExplanationDocument.of(
                        READY_CLUSTER, List.of("no server accepts writes: …"), List.of(), RecoveryHistory.EMPTY),
                "why",
                "orders");
        assertThat(terminal.stdout())
                .contains("\nno server accepts writes: …\n\nIf db1:3306 died now, it would be recovered");
    }
}
