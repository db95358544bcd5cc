package io.quorate.app.cluster;

import static io.quorate.app.cluster.DocumentedCommandShell.eventually;
import static io.quorate.app.cluster.ProductionHosts.NODES;
import static io.quorate.app.cluster.ProductionHosts.PROXY;
import static io.quorate.app.cluster.ProductionPage.LOGIN;
import static io.quorate.app.cluster.ProductionPage.statements;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.app.ProxiedLoad;
import io.quorate.app.cluster.ProductionRound.Cluster;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.model.InstanceKey;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Continues the production page with the guides for later changes, and edits no file. Each change runs under load, and is
 * followed by a crash of the primary.
 */
@Tag("long")
@Tag("needs-setup")
class DayTwoIT {

    private static final String GUIDE = "docs/operations/growing.md";
    private static final Cluster BILLING = new Cluster("billing", List.of("db5", "db6", "db7"), 3308);
    private static final int REPEAT_LATER = 3;

    private interface Change {
        void make() throws Exception;
    }

    @TempDir
    private Path folder;

    private ProductionHosts hosts;
    private ProductionPage page;
    private ServerDistribution distribution = ServerDistribution.MYSQL_8_4;
    private Cluster shop = Cluster.SHOP;

    @BeforeEach
    void requireTools() {
        hosts = new ProductionHosts(folder);
        page = new ProductionPage(hosts);
        List.of("dpkg", "script", "curl", "haproxy", "prometheus-alertmanager").forEach(Distribution::assumeInstalled);
        Distribution.debianPackage();
    }

    @AfterEach
    void stopHosts() throws Exception {
        hosts.close();
    }

    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_4", "MARIADB_10_11"})
    void writesResumeAfterEveryChange(ServerDistribution version) throws Exception {
        distribution = version;
        page.follow(distribution);
        // The only departure from the guides: the failures of a year happen within an hour.
        page.client("policy shop set failoversPerHour=20");

        assertThat(errorsDuring(this::addAServer)).isEmpty();
        page.client("register-candidate db4.example.com:3306 --promotion-rule prefer");
        killThePrimaryOf(shop);
        assertThat(primaryOf(shop)).isEqualTo("db4");

        assertThat(errorsDuring(this::retireAServer)).isEmpty();
        killThePrimaryOf(shop);

        assertThat(errorsDuring(this::addACluster)).isEmpty();
        killThePrimaryOf(shop);
        killThePrimaryOf(BILLING);

        for (String account : List.of("replication", "monitoring")) {
            assertThat(errorsDuring(() -> rotatePassword(account))).isEmpty();
            killThePrimaryOf(shop);
        }

        errorsDuring(this::restartTheProxyWithoutNodesAndWithoutAName);
        killThePrimaryOf(shop);
        killThePrimaryOf(BILLING);
    }

    private void addAServer() throws Exception {
        prepare(List.of("db4"), "db1.example.com db2.example.com db3.example.com db4.example.com=north");
        type("Add a server");
        shop = new Cluster("shop", List.of("db1", "db2", "db3", "db4"), shop.port());
    }

    private void retireAServer() throws Exception {
        type("Retire a server");
        shop = new Cluster("shop", List.of("db1", "db2", "db4"), shop.port());
    }

    private void addACluster() throws Exception {
        prepare(BILLING.servers(), "db5.example.com=east db6.example.com=west db7.example.com=north --replicate");
        type("Add a cluster");
        updateTheNodes();
    }

    private void rotatePassword(String account) throws Exception {
        List<String> statements = statements(ManualPage.read("docs/security.md").section("Rotate the MySQL passwords"));
        for (int i = 0; i < statements.size(); i++) {
            page.run(statements.get(i).replace("replication", account), i == 0 ? REPEAT_LATER : 0);
        }
    }

    /** The primary is the server that only the proxy's state file knows. */
    private void restartTheProxyWithoutNodesAndWithoutAName() throws Exception {
        if (!primaryOf(shop).equals("db4")) {
            page.client("takeover shop --to db4.example.com:3306");
        }
        NODES.forEach(hosts::shutDown);
        page.run("ssh root@lb1.example.com 'sed -i /db3/d /etc/hosts && systemctl restart haproxy'", 0);
        try (ProxiedLoad withoutNodes = load()) {
            ProductionRound.awaitWrites(withoutNodes);
        }
        NODES.forEach(hosts::boot);
    }

    /** Follows the page's steps for new servers. */
    private void prepare(List<String> servers, String arguments) throws Exception {
        for (String server : servers) {
            hosts.addServer(server);
        }
        String names = servers.stream().map(server -> server + ".example.com").collect(Collectors.joining(" "));
        String command = "quorate prepare " + arguments + " --ssh";
        List<String> loops = statements(distribution).stream()
                .filter(statement -> statement.startsWith("for db in"))
                .map(loop -> loop.replaceFirst("in db1.*;", "in " + names + ";"))
                .toList();
        for (String authorization : loops.subList(0, loops.size() - 1)) {
            page.run(authorization, 0);
        }
        page.run(command, REPEAT_LATER);
        page.run(loops.get(loops.size() - 1), 0);
        page.run(command, 0);
        updateTheNodes();
    }

    private void updateTheNodes() throws Exception {
        type("Prepare new servers");
    }

    private void type(String section) throws Exception {
        for (String statement : statements(ManualPage.read(GUIDE).section(section))) {
            page.run(LOGIN + (distribution.isMariaDb() ? statement.replace("now mysql", "now mariadb") : statement), 0);
        }
    }

    /** Returns the application's errors. No row may be lost, and {@code status} must report no problem afterwards. */
    private List<String> errorsDuring(Change change) throws Exception {
        page.client("ack-all-recoveries --reason test");
        ProxiedLoad.prepare(hosts.server(primaryOf(shop)));
        try (ProxiedLoad load = load()) {
            ProductionRound.awaitWrites(load);
            change.make();
            eventually(() -> page.client("status"));
            ProductionRound.awaitWrites(load);
            load.stop();
            assertThat(load.audit(hosts.server(primaryOf(shop))).lostRows()).isZero();
            return load.errors();
        }
    }

    private ProxiedLoad load() {
        return ProxiedLoad.connectingPerTransaction(new InstanceKey(hosts.address(PROXY), shop.port()), 2);
    }

    private void killThePrimaryOf(Cluster cluster) throws Exception {
        ProductionRound round = new ProductionRound(hosts, cluster, new Random(1));
        try {
            System.out.println(cluster.alias() + ": " + round.run(ProductionSoak.Event.PRIMARY_CRASHES));
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError(round.status() + hosts.logs(), e);
        }
    }

    private String primaryOf(Cluster cluster) {
        return new ProductionRound(hosts, cluster, new Random(1)).onlyWritableServer();
    }
}
