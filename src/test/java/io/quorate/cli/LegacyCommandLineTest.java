package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.ScriptedNode;
import io.quorate.client.ScriptedNode.Reply;
import io.quorate.client.ServerKey;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the commands of the {@code orchestrator} binary: their flags, and output that differs from
 * orchestrator-client's.
 */
class LegacyCommandLineTest {

    private final ScriptedNode node = new ScriptedNode().script(SampleNode::answer);
    private final RecordedTerminal terminal = RecordedTerminal.nonInteractive();

    @AfterEach
    void stop() {
        node.close();
    }

    private int run(String line) {
        Environment environment = new Environment(Map.of(), "quorate", "somebody");
        ServerKey localServer = new ServerKey("db3", 3306);
        return LegacyCommandLine.parse(List.of(line.split(" ")))
                .run(node.address(), localServer, environment, terminal);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "-c clusters-alias | db1:3306\tshop;pay1:3306\tpay1:3306",
                "cli -c which-cluster-master -i db2 | db1:3306",
                "-debug cli -c which-cluster-master -i db2 | db1:3306",
                "-c which-master -i db1 | ''",
                "--c=which-master -i=db2:3306 | db1:3306",
                "-c forget -i db2 | db2:3306",
                "-c take-siblings -i db2 | db2:3306",
                "-c repoint-replicas -i db1 | db1:3306<:0;db2:3306<db1:3306;db3:3306<db1:3306",
                "-c cluster-pool-instances | db1:3306	shop	readers	db2:3306",
                "-c restart-replica-statements -i db2 -statement x | stop slave;change  x",
                "-c stop-slave -i db2,db3 -debug -quiet=false | db2:3306;db2:3306",
                "-c search -pattern db | db1:3306;db2:3306;db3:3306",
                "-c find -pattern b[12] | db1:3306;db2:3306",
                "-c disable-global-recoveries | OK: done",
                "-c ack-cluster-recoveries -i db1 -reason x | 2 recoveries acknowledged",
                "-c ack-instance-recoveries -i db1 -reason x | 2 recoveries acknowledged",
                "-c ack-all-recoveries -reason x | 2 recoveries acknowledged",
                "-c get-candidate-replica -i db1 | db2:3306",
                "-c instance-status -i db2 | [0s,ok,8.0.31,ro,ROW,>>,GTID]",
                "-c show-unresolve-hosts | db2 db2.internal",
                "-c set-heuristic-domain-instance -alias shop | db1:3306",
                "-c which-heuristic-domain-instance -alias shop | db1:3306",
                "-c master-pos-wait -i db2 -binlog mysql-bin.000002:120 | db2:3306",
                "-c access-token -owner eva | ab12",
                "-c register-candidate -i db2 | db2:3306",
                "-c submit-pool-instances -i db1,db2 -pool p | ''",
                "-c replication-analysis | db1:3306 (cluster db1:3306): DeadMaster;"
                        + "db2:3306 (cluster db1:3306): NoLoggingReplicasStructureWarning"
            })
    void printsTheSameOutputAsOrchestrator(String line, String expectedOutput) {
        assertThat(run(line)).as(() -> terminal.stderr()).isZero();
        assertThat(terminal.stdout().replace("\n", ";")).isEqualTo(expectedOutput.replace("\\t", "\t"));
    }

    @Test
    void registerCandidateDefaultsToPreferForEachServer() {
        run("-c register-candidate -i db2,db3");
        assertThat(node.paths())
                .containsExactly("register-candidate/db2/3306/prefer", "register-candidate/db3/3306/prefer");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "-c which-master | instance/db3/3306",
                "-c which-master -i db2 | instance/db2/3306",
                "-c which-cluster | cluster-info/db3:3306",
                "-c which-cluster -alias shop | cluster-info/shop",
                "-c which-downtimed-instances | downtimed",
                "-c clusters | clusters-info",
                "-c repoint -i db2:3306 | repoint/db2/3306",
                "-c repoint-replicas -i db2:3306 -d db1:3306 | repoint-replicas/db2/3306/db1/3306",
                "-c begin-maintenance -i db2 -owner me -reason x -duration 2h | begin-maintenance/db2/3306/me/x/2h",
            })
    void mapsCommandsToApiPaths(String line, String expectedPath) {
        assertThat(run(line)).as(() -> terminal.stderr()).isZero();
        assertThat(node.paths()).containsExactly(expectedPath);
    }

    @Test
    void explainsAnUnsupportedCommand() {
        assertThat(run("-c redeploy-internal-db")).isOne();
        assertThat(terminal.stderr()).contains("redeploy-internal-db is not supported: nodes bring their tables");
    }

    @Test
    void forgetRequiresAnExplicitServer() {
        assertThat(run("-c forget")).isOne();
        assertThat(node.requests()).isEmpty();
    }

    @Test
    void parsesTheConfigFlagAndTheIgnoreRaftSetupFlag() {
        LegacyCommandLine commandLine = LegacyCommandLine.parse(
                List.of("-config", "a.json", "--config=b.json", "-ignore-raft-setup", "-c", "clusters"));
        assertThat(commandLine.configFiles()).containsExactly("a.json", "b.json");
        assertThat(commandLine.ignoresRaft()).isTrue();
    }

    @Test
    void noopFlagMeansDryRunAndIsRefusedIfTheCommandHasNoDryRun() {
        assertThat(LegacyCommandLine.parse(List.of("-noop", "-c", "relocate")).options())
                .containsExactly("--dry-run");
        assertThat(LegacyCommandLine.parse(List.of("--noop", "-c", "clusters")).options())
                .isEmpty();
        assertThat(run("-noop -c begin-downtime -i db2")).isOne();
        assertThat(node.requests()).isEmpty();
    }

    @Test
    void noopOutputExplainsHowToRunThePlan() {
        node.answer(
                "stop-replica/db2/3306?dryRun=true",
                Reply.ok("{\"PlanId\":\"a1\",\"Operation\":\"stop-replica db2:3306\",\"Steps\":[{\"Key\":"
                        + SampleNode.key("db2") + ",\"What\":\"stop replication\"}]}"));
        assertThat(run("-noop -c stop-slave -i db2")).isZero();
        assertThat(terminal.stdout()).endsWith("To run the plan, repeat the command without -noop");
    }

    @Test
    void printsHelpInTheLegacySyntax() {
        assertThat(LegacyCommandLine.help("relocate"))
                .contains("  quorate -c relocate -i HOST[:PORT] -d HOST[:PORT]")
                .noneMatch(line -> line.contains("--plan") || line.contains("--dry-run"));
        assertThat(LegacyCommandLine.help("no-such-command")).isEmpty();
    }

    @Test
    void inMaintenanceCommandPrintsNothingForAServerNotInMaintenance() {
        node.answer("in-maintenance/db2/3306", Reply.ok("false", "\"\""));
        assertThat(run("-c in-maintenance -i db2")).isZero();
        assertThat(terminal.rawStdout()).isEmpty();
    }

    @Test
    void refusesAnUnknownFlag() {
        assertThatThrownBy(() -> LegacyCommandLine.parse(List.of("-no-such-flag", "-c", "recover")))
                .hasMessage("There is no flag -no-such-flag");
    }

    @Test
    void matchesOnlyTheLegacySyntax() {
        assertThat(LegacyCommandLine.matches(List.of("-c", "clusters"))).isTrue();
        assertThat(LegacyCommandLine.matches(List.of("cli", "-debug", "-c=clusters")))
                .isTrue();
        assertThat(LegacyCommandLine.matches(List.of("--debug", "--c=clusters")))
                .isTrue();
        assertThat(LegacyCommandLine.matches(List.of("-config", "a.json", "http")))
                .isFalse();
        assertThat(LegacyCommandLine.matches(List.of("server", "-c", "file.json")))
                .isFalse();
        assertThat(LegacyCommandLine.matches(List.of("--help"))).isFalse();
    }
}
