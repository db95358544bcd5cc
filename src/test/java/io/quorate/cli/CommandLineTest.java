package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.ScriptedNode;
import io.quorate.client.ScriptedNode.Reply;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the options, environment variables and messages that scripts rely on, and the interactive output. */
class CommandLineTest {

    private static final String CLUSTER_JSON = """
        {"name":"db1:3306","alias":"shop","severity":"ok","findings":[],"members":[
         {"key":"db1:3306","isReachable":true,"isReadOnly":false,"version":"8.0.31","flavor":"MySQL"},
         {"key":"db2:3306","source":"db1:3306","isReachable":true,"isReadOnly":true,"version":"8.0.31","lagSeconds":0,
          "isReplicating":true,"hasErrantGtids":true,"dataCenter":"dc1","promotionRule":"prefer"},
         {"key":"db3:3306","source":"db2:3306","isReachable":false,"failure":"connection refused","lagSeconds":0,
          "downtime":{"owner":"me","reason":"disk","until":"2026-03-01T10:00:00Z"}},
         {"key":"db4:3306","source":"db1:3306","isReachable":true,"isReadOnly":true,"version":"11.4.5","flavor":"MariaDB",
          "lagSeconds":99,"isReplicating":false,"channel":{"error":"Duplicate entry\\nand more","delaySeconds":0}}]}
        """;

    private final ScriptedNode node = new ScriptedNode().script(SampleNode::answer);
    private RecordedTerminal terminal = RecordedTerminal.nonInteractive();

    @AfterEach
    void stop() {
        node.close();
    }

    private int run(Map<String, String> variables, String... arguments) {
        return terminal.run(variables, List.of(arguments));
    }

    private int run(String... arguments) {
        return run(Map.of("QUORATE_API", node.address()), arguments);
    }

    @Test
    void environmentVariablePrecedenceIsQuorateThenOrchestratorThenHam4db() {
        assertThat(run(
                        Map.of(
                                "QUORATE_API",
                                node.address(),
                                "ORCHESTRATOR_API",
                                "http://nowhere.invalid:1",
                                "HAM4DB_INSTANCE",
                                "db3",
                                "ORCHESTRATOR_INSTANCE",
                                "db2"),
                        "-c",
                        "instance"))
                .isZero();
        assertThat(terminal.stdout()).isEqualTo("db2:3306");
    }

    @Test
    void prefersTheVariablesThatMatchTheProgramName() {
        Environment environment = new Environment(
                Map.of("QUORATE_API", "a", "ORCHESTRATOR_API", "b", "HAM4DB_API", "c"), "ham4db-client", "me");
        assertThat(environment.clientVariable("API")).contains("c");
    }

    @Test
    void sendsBasicAuthAndACustomHeader() {
        run(
                Map.of(
                        "HAM4DB_API",
                        node.address(),
                        "ORCHESTRATOR_AUTH_USER",
                        "me",
                        "ORCHESTRATOR_AUTH_PASSWORD",
                        "secret"),
                "-c",
                "clusters",
                "-e",
                "X-Forwarded-User:ops");
        assertThat(node.requests().get(0).header("Authorization")).contains("Basic bWU6c2VjcmV0");
        assertThat(node.requests().get(0).header("X-Forwarded-User")).contains("ops");
    }

    @Test
    void ignoresAnEmptyListOfAddresses() {
        assertThat(run("-c", "clusters", "-U", "")).isZero();
    }

    @Test
    void acceptsEveryOptionSyntax() {
        for (String[] arguments : new String[][] {
            {"-command", "which-cluster", "-alias", "shop"},
            {"--command=which-cluster", "--alias=shop"},
            {"-cwhich-cluster", "-ashop"}
        }) {
            terminal = RecordedTerminal.nonInteractive();
            assertThat(run(arguments)).isZero();
            assertThat(terminal.stdout()).isEqualTo("db1:3306");
        }
    }

    @Test
    void stopsParsingOptionsAtTheFirstPositionalArgument() {
        assertThat(run("-c", "downtimed", "word", "-a", "shop")).isZero();
        assertThat(node.paths()).containsExactly("downtimed");
    }

    @Test
    void findsTheLeaderAmongSeveralEndpoints() {
        try (ScriptedNode leader = new ScriptedNode().script(SampleNode::answer)) {
            node.answer("leader-check", Reply.json(404, "\"Not leader\""));
            leader.answer("leader-check", Reply.json("\"OK\""));
            assertThat(run("-U", node.address() + " " + leader.address(), "-c", "which-api"))
                    .isZero();
            assertThat(terminal.stdout()).isEqualTo(leader.address() + "/api");
        }
    }

    @Test
    void printsErrorsOnOneLineWithoutQuotes() {
        run("-c", "api", "-P", "refused/x");
        assertThat(terminal.stderr()).isEqualTo("cant do that");
    }

    @Test
    void prefixesErrorsWithProgramNameAndPidInTheLegacySyntax() {
        assertThat(run("-c", "instance")).isEqualTo(1);
        assertThat(terminal.stderr())
                .matches("quorate-client\\[\\d+]: instance must be provided \\(-i HOST\\[:PORT]\\)");
    }

    @Test
    void suggestsHelpWhenNoCommandIsGiven() {
        assertThat(run()).isEqualTo(2);
        assertThat(terminal.stderr()).isEqualTo("quorate-client: No command given; see quorate-client help");
    }

    @Test
    void printsTheVersion() {
        assertThat(run("--version")).isZero();
        assertThat(terminal.stdout()).startsWith("quorate-client ");
    }

    @Test
    void sendsChangesAsPostAndReadsAsGet() {
        run("-c", "stop-replica", "-i", "db2");
        run("-c", "tags", "-i", "db2");
        assertThat(node.requests()).extracting(ScriptedNode.Request::method).containsExactly("POST", "GET");
    }

    @Test
    void acceptsPositionalArgumentsForSubcommands() {
        assertThat(run("relocate", "db2", "db3:3307")).isZero();
        assertThat(run("tag", "db2", "role=backup")).isZero();
        assertThat(run("begin-downtime", "db2", "--reason", "new disk", "--duration=1h"))
                .isZero();
        assertThat(node.paths())
                .containsExactly(
                        "relocate/db2/3306/db3/3307",
                        "tag/db2/3306?tag=role%3Dbackup",
                        "begin-downtime/db2/3306/somebody/new%20disk/1h");
    }

    @Test
    void reportsUsageErrorsAndSuggestsACommand() {
        assertThat(run("relocat", "db2")).isEqualTo(2);
        assertThat(terminal.stderr()).contains("did you mean relocate");
        assertThat(run("clusters", "shop")).isEqualTo(2);
        assertThat(terminal.stderr()).contains("unexpected argument 'shop'");
    }

    @Test
    void sendsNoRequestWhenAnOptionIsInvalid() {
        assertThat(run("relocate", "db2", "db3", "--output", "xml")).isEqualTo(2);
        assertThat(terminal.stderr()).contains("--output xml: expected text|table|json");
        assertThat(run("--wrong", "relocate", "db2", "db3")).isEqualTo(2);
        assertThat(node.paths()).isEmpty();
    }

    @Test
    void rejoinClonesOrRewindsOnlyWithThatOption() {
        run("rejoin", "db1");
        run("rejoin", "db1", "db2", "--clone", "--discard-errant", "--dry-run");
        run("rejoin", "--clone", "db1", "--dry-run");
        run("rejoin", "db1", "--rewind", "--dry-run");
        assertThat(node.paths())
                .containsExactly(
                        "rejoin/db1/3306",
                        "rejoin/db1/3306/db2/3306?clone=true&discardErrant=true&dryRun=true",
                        "rejoin/db1/3306?clone=true&dryRun=true",
                        "rejoin/db1/3306?rewind=true&dryRun=true");
    }

    @Test
    void acceptsDryRunAndPlanOnlyForCommandsThatSupportThem() {
        assertThat(run("relocate", "db2", "db3", "--dry-run")).isZero();
        assertThat(run("recover", "db1", "--dry-run")).isZero();
        assertThat(terminal.stdout())
                .endsWith("To run the plan, repeat the command without --dry-run, once the server has failed");
        assertThat(run("tag", "db1", "x", "--dry-run")).isEqualTo(2);
        assertThat(terminal.stderr()).contains("tag does not support --dry-run; nothing was done");
        assertThat(run("recover", "db1", "--plan", "a1")).isEqualTo(2);
        assertThat(terminal.stderr()).contains("recover does not support --plan; nothing was done");
        assertThat(run("relocate", "db2", "db3", "--plan", "a1")).isZero();
        assertThat(run("relocate", "db2", "db3", "--plan"))
                .as("--plan without an ID runs as a dry run")
                .isZero();
        assertThat(node.paths())
                .containsExactly(
                        "relocate/db2/3306/db3/3306?dryRun=true",
                        "recover/db1/3306?dryRun=true",
                        "relocate/db2/3306/db3/3306?planId=a1",
                        "relocate/db2/3306/db3/3306?dryRun=true");
    }

    @Test
    void dryRunPrintsThePlanAndHowToRunIt() {
        node.answer(
                "relocate/db2/3306/db3/3306?dryRun=true",
                Reply.ok("{\"PlanId\":\"a1\",\"Operation\":\"relocate db2:3306 below"
                        + " db3:3306\",\"Steps\":[{\"Stage\":\"move\",\"Key\":" + SampleNode.key("db2")
                        + ",\"What\":\"stop replication\",\"Statements\":[\"STOP REPLICA\"]}],"
                        + "\"Tree\":\"db3\\n+ db2\",\"Left\":[],\"Risks\":[\"db3 lags\"]}"));
        assertThat(run("relocate", "db2", "db3", "--dry-run")).isZero();
        assertThat(terminal.stdout()).isEqualTo("""
            relocate db2:3306 below db3:3306

            move
              db2:3306  stop replication
                  STOP REPLICA

            Resulting topology
              db3
              + db2
            Risk: db3 lags

            Nothing was changed. To run the plan, repeat the command with --plan a1 in place of --dry-run\
            """);
    }

    @Test
    void dryRunReportsThatNoChangeIsNeeded() {
        node.answer(
                "repoint/db2/3306?dryRun=true",
                Reply.ok("{\"PlanId\":\"a1\",\"Operation\":\"repoint db2:3306\",\"Steps\":[],\"Tree\":\"\","
                        + "\"Left\":[],\"Risks\":[]}"));
        assertThat(run("repoint", "db2", "--dry-run")).isZero();
        assertThat(terminal.stdout()).endsWith("\nNothing was changed; no change is needed.");
    }

    @Test
    void subcommandReportsReplicasThatWereNotMoved() {
        String message = "Relocated 1 replicas of db1:3306 below db2:3306; 1 errors: [db3:3306: it's too late]";
        node.answer("relocate-replicas/db1/3306/db2/3306", Reply.ok(message, "[" + SampleNode.key("db4") + "]"));
        assertThat(run("relocate-replicas", "db1", "db2")).isEqualTo(3);
        assertThat(terminal.stdout()).isEqualTo("db4:3306");
        assertThat(terminal.stderr()).isEqualTo(message);
        terminal = RecordedTerminal.nonInteractive();
        assertThat(run("-c", "relocate-replicas", "-i", "db1", "-d", "db2")).isZero();
        assertThat(terminal.stderr()).isEmpty();
    }

    @Test
    void subcommandPrintsARefusalVerbatimToStderr() {
        node.answer("recover/db1/3306", Reply.error(500, "db1:3306 is fine: it's healthy", SampleNode.key("db1")));
        assertThat(run("recover", "db1")).isOne();
        assertThat(terminal.stderr()).isEqualTo("db1:3306 is fine: it's healthy");
        assertThat(terminal.stdout()).isEmpty();
    }

    @Test
    void terminalShowsATableForOneServerAndTheWordNoneForAnEmptyList() {
        terminal = RecordedTerminal.interactive(0);
        assertThat(run("instance", "db2", "--color", "never")).isZero();
        assertThat(terminal.stdout()).startsWith("SERVER ").contains("\ndb2:3306 ");
        node.answer("problems", "[]");
        terminal = RecordedTerminal.interactive(0);
        assertThat(run("problems", "--color", "never")).isZero();
        assertThat(terminal.stdout()).isEqualTo("none");
    }

    @Test
    void purgeBinaryLogsPassesTheForceOption() {
        assertThat(run("purge-binary-logs", "db1", "bin.000007", "--force")).isZero();
        assertThat(node.paths()).containsExactly("purge-binary-logs/db1/3306/bin.000007?force=true");
    }

    @Test
    void drawsTheTopologyTree() {
        node.answer("v2/cluster/shop", CLUSTER_JSON);
        assertThat(run("topology", "shop")).isZero();
        assertThat(terminal.stdout()).isEqualTo("""
            shop (db1:3306)  healthy
            db1:3306        ok  8.0.31  writable
            ├─ db2:3306     ok  8.0.31  read-only  lag 0 s  errant GTIDs  dc1  prefer
            │  └─ db3:3306  unreachable  version unknown  mode unknown  lag unknown  downtime (me: disk)
            │       connection refused
            └─ db4:3306     not replicating  MariaDB 11.4.5  read-only  lag 99 s
                 Duplicate entry\
            """);
    }

    @Test
    void treeShowsTheSourceOfEachCoPrimary() {
        node.answer("v2/cluster/shop", """
            {"name":"db1:3306","alias":"shop","severity":"ok","findings":[],"members":[
             {"key":"db1:3306","source":"db2:3306","isCoPrimary":true,"isReachable":true,"isReadOnly":false,
              "version":"8.0.31","flavor":"MySQL","lagSeconds":0,"isReplicating":true},
             {"key":"db2:3306","source":"db1:3306","isCoPrimary":true,"isReachable":true,"isReadOnly":true,
              "version":"8.0.31","flavor":"MySQL","lagSeconds":0,"isReplicating":true}]}
            """);
        assertThat(run("topology", "shop")).isZero();
        assertThat(terminal.stdout()).isEqualTo("""
            shop (db1:3306)  healthy
            db1:3306  ok  8.0.31  writable  lag 0 s  replicates from db2:3306
            db2:3306  ok  8.0.31  read-only  lag 0 s  replicates from db1:3306\
            """);
    }

    @Test
    void treeShowsGroupReplicationMemberState() {
        node.answer("v2/cluster/shop", """
            {"name":"db1:3306","alias":"shop","severity":"ok","findings":[],"members":[
             {"key":"db1:3306","isReachable":true,"isReadOnly":false,"version":"8.0.31","groupState":"ONLINE"},
             {"key":"db2:3306","source":"db1:3306","isReachable":true,"isReadOnly":true,"version":"8.0.31",
              "groupState":"ONLINE"},
             {"key":"db3:3306","source":"db1:3306","isReachable":true,"isReadOnly":true,"version":"8.0.31",
              "groupState":"RECOVERING"}]}
            """);
        assertThat(run("topology", "shop")).isZero();
        assertThat(terminal.stdout()).isEqualTo("""
            shop (db1:3306)  healthy
            db1:3306     ok  8.0.31  writable  member of the group
            ├─ db2:3306  ok  8.0.31  read-only  member of the group
            └─ db3:3306  group recovering  8.0.31  read-only  member of the group\
            """);
    }

    @Test
    void textOutputPrintsTheTreeInOrchestratorFormat() {
        assertThat(run("topology", "shop", "--output", "text")).isZero();
        assertThat(terminal.stdout()).startsWith("db1:3306   [0s,ok]");
    }

    @Test
    void printsTablesOnATerminalAndPlainLinesOtherwise() {
        run("clusters");
        assertThat(terminal.stdout()).isEqualTo("db1:3306\npay1:3306");
        terminal = RecordedTerminal.interactive(0);
        run("clusters", "--color", "never");
        assertThat(terminal.stdout()).isEqualTo("""
            ALIAS      CLUSTER    HEALTH   SERVERS  RECOVERS
            shop       db1:3306   unknown  3        nothing
            pay1:3306  pay1:3306  unknown  2        nothing\
            """);
    }

    @Test
    void usesColorOnATerminalUnlessNoColorIsSet() {
        terminal = RecordedTerminal.interactive(0);
        run("all-instances");
        assertThat(terminal.stdout())
                .contains("\u001b[1mSERVER\u001b[0m")
                .contains("\u001b[31;1mnot_replicating\u001b[0m");
        terminal = RecordedTerminal.interactive(0);
        run(Map.of("QUORATE_API", node.address(), "NO_COLOR", "1"), "all-instances");
        assertThat(terminal.stdout()).doesNotContain("\u001b");
    }

    @Test
    void printsJsonOnRequest() {
        run("which-cluster", "shop", "--output=json");
        assertThat(terminal.stdout())
                .isEqualTo("{\n  \"ClusterName\" : \"db1:3306\",\n  \"ClusterAlias\" : \"shop\"\n}");
    }

    @Test
    void watchRepeatsOnlyReadCommands() {
        terminal = RecordedTerminal.interactive(2);
        assertThat(run("all-instances", "--watch=0.1")).isZero();
        assertThat(node.paths()).containsExactly("all-instances", "all-instances", "all-instances");
        assertThat(run("stop-replica", "db2", "--watch")).isEqualTo(2);
        assertThat(node.paths()).hasSize(3);
    }

    @Test
    void printsHelpForEveryCommand() {
        for (Command command : CommandTable.read().all()) {
            terminal = RecordedTerminal.nonInteractive();
            assertThat(run("help", command.name())).isZero();
            assertThat(terminal.stdout()).startsWith(command.name() + ": " + command.summary());
        }
        terminal = RecordedTerminal.nonInteractive();
        assertThat(run("--help", "--all")).isZero();
        assertThat(terminal.stdout())
                .contains("Usage:")
                .contains("relocate-replicas")
                .contains("--dry-run");
    }

    @Test
    void helpListsOnlyEverydayCommandsUnlessAllAreRequested() {
        assertThat(run("help")).isZero();
        assertThat(terminal.stdout().lines()).hasSizeLessThan(24);
        assertThat(terminal.stdout()).contains("  status ", "help --all").doesNotContain("relocate-replicas");
        for (List<String> arguments : List.of(List.of("help", "--all"), List.of("-c", "help"))) {
            terminal = RecordedTerminal.nonInteractive();
            assertThat(terminal.run(Map.of(), arguments)).isZero();
            assertThat(CommandTable.read().all())
                    .allSatisfy(command -> assertThat(terminal.stdout()).contains("\n  " + command.name() + " "));
        }
    }

    @Test
    void helpListsOptionsWithoutAShortForm() {
        assertThat(run("help", "set-cluster-alias")).isZero();
        assertThat(terminal.stdout()).contains("-c set-cluster-alias -a CLUSTER --name NAME");
    }

    @Test
    void helpListsTheInstanceOptionOfExportTransactions() {
        assertThat(run("help", "export-transactions")).isZero();
        assertThat(terminal.stdout()).contains("-c export-transactions -i HOST[:PORT]", "-i, --instance");
    }

    @Test
    void generatesCompletionForBashAndZsh() {
        for (String shell : List.of("bash", "zsh")) {
            terminal = RecordedTerminal.nonInteractive();
            assertThat(run("completion", shell)).isZero();
            assertThat(terminal.stdout()).contains("relocate-replicas").contains("quorate-client");
        }
        assertThat(run("completion", "fish")).isEqualTo(2);
    }

    private static final String TAKEOVER_RECOVERY =
            "{\"Id\":7,\"UID\":\"u7\",\"RecoveryStartTimestamp\":\"2026-03-01\",\"AnalysisEntry\":"
                    + "{\"AnalyzedInstanceKey\":{\"Hostname\":\"db1\",\"Port\":3306},\"Analysis\":\"DeadMaster\","
                    + "\"CommandHint\":\"graceful-master-takeover\"}}";

    @Test
    void labelsATakeoverWithItsCommandInsteadOfDeadMaster() {
        node.answer("audit-recovery", Reply.json("[" + TAKEOVER_RECOVERY + "]"));
        assertThat(run("recoveries", "--output", "table")).isZero();
        assertThat(terminal.stdout()).contains("graceful-master-takeover").doesNotContain("DeadMaster");
    }

    @Test
    void failedTakeoverPrintsTheCommandThatShowsItsSteps() {
        node.answer("graceful-master-takeover-auto/shop", Reply.error(500, "vetoed", TAKEOVER_RECOVERY));
        assertThat(run("takeover", "shop")).isEqualTo(1);
        assertThat(terminal.stderr()).isEqualTo("vetoed");
        assertThat(terminal.stdout()).isEqualTo("To list the steps that ran: quorate-client recovery-steps 7");
    }
}
