package io.quorate.app.cluster;

import static io.quorate.app.cluster.DocumentedCommandShell.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.TestServers;
import java.io.IOException;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** A user who types the commands of docs/deployment.md, unchanged, on {@link ProductionHosts}. */
record ProductionPage(ProductionHosts hosts) {

    static final String LOGIN = ". quorate-setup/admin.env\n";

    private static final String MARIADB_SECTION = "On MariaDB, allow rebuilds";
    private static final Pattern STATEMENT = Pattern.compile("(?m)^for (?s:.*?)^done$|^.+$");
    private static final int RESTART_NEEDED = 3;

    /** Starts the hosts, and returns once {@code status} reports no problem. */
    void follow(ServerDistribution distribution) throws IOException, InterruptedException {
        TestServers.sandbox(distribution);
        hosts.start(distribution);
        String login = "";
        boolean hasPrepared = false;
        for (String statement : statements(distribution)) {
            String script = login + statement;
            if (statement.startsWith(". ")) {
                login = statement + "\n";
            } else if (statement.startsWith("quorate prepare") && !hasPrepared) {
                hasPrepared = true;
                run(script, RESTART_NEEDED);
            } else if (statement.equals("quorate-client status")) {
                eventually(() -> run(script, 0));
            } else {
                run(script, 0);
            }
        }
        eventually(() -> client("status"));
    }

    /** Waits until the nodes have caught up with a leader. */
    void awaitNodes(List<String> nodes) {
        for (String node : nodes) {
            eventually(() -> run(
                    "curl -fsS --cacert quorate-setup/ca.crt https://" + node + ".example.com:3000/api/raft-health",
                    0));
        }
    }

    String client(String arguments) throws IOException, InterruptedException {
        return run(LOGIN + "quorate-client " + arguments, 0);
    }

    Commands.Outcome rebuild(String server, String command) {
        Commands.Outcome outcome = hosts.runOn("workstation", "cd /tmp && " + LOGIN + command + " --yes");
        return outcome.status() == 0
                ? outcome
                : new Commands.Outcome(
                        outcome.status(),
                        outcome.output() + "\n" + hosts.server(server).logTail());
    }

    String run(String script, int expectedStatus) throws IOException, InterruptedException {
        Commands.Outcome outcome = hosts.type(script);
        assertThat(outcome.status())
                .as(() -> script + "\n" + outcome.output() + "\n" + hosts.logs())
                .isEqualTo(expectedStatus);
        return outcome.output();
    }

    static List<String> statements(ServerDistribution distribution) throws IOException {
        ManualPage page = ManualPage.read("docs/deployment.md");
        List<String> skipped = distribution.isMariaDb() ? List.of() : statements(page.section(MARIADB_SECTION));
        return statements(page).stream()
                .filter(statement -> !skipped.contains(statement))
                // The page's table tells the reader to replace these names.
                .map(statement -> distribution.isMariaDb()
                        ? statement
                                .replace("mysql.conf.d", "mariadb.conf.d")
                                .replace("mysql.service", "mariadb.service")
                                .replace("restart mysql", "restart mariadb")
                        : statement)
                .toList();
    }

    static List<String> statements(ManualPage page) {
        return page.codeBlocks("sh").stream()
                .flatMap(block -> STATEMENT.matcher(block).results())
                .map(MatchResult::group)
                .toList();
    }
}
