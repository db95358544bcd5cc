package io.quorate.app.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Makes the mistakes of a new user with {@code quorate prepare}, on a server with Debian's option files. */
@Tag("long")
class PrepareOverSshIT {

    private static final String PREPARE = "quorate prepare db1.example.com --yes";
    private static final String NO_PASSWORD = "QUORATE_MYSQL_ADMIN_PASSWORD= ";

    @TempDir
    private Path folder;

    @ParameterizedTest
    @CsvSource({
        "MYSQL_8_4, mysql, /etc/mysql/mysql.conf.d/, mysqld.cnf",
        "MARIADB_10_11, mariadb, /etc/mysql/mariadb.conf.d/, 50-server.cnf"
    })
    void eachMistakeNamesItsRemedy(
            ServerDistribution distribution, String service, String optionFolder, String vendorFile) throws Exception {
        try (ProductionHosts hosts = new ProductionHosts(folder)) {
            hosts.startWorkstation(distribution);
            SandboxServer server = hosts.addServer("db1");
            ProductionPage page = new ProductionPage(hosts);
            String install = """
                    scp quorate-setup/servers/db1.example.com.cnf root@db1.example.com:%szz-quorate.cnf
                    ssh root@db1.example.com systemctl restart %s
                    """;
            page.run("quorate init db1.example.com --on-too-few-replicas block", 0);

            assertThat(page.run(NO_PASSWORD + PREPARE, 1)).contains("bind-address", "--ssh");
            assertThat(page.run(NO_PASSWORD + PREPARE + " --ssh --socket /run/none.sock", 1))
                    .contains("/run/none.sock");
            assertThat(page.run(NO_PASSWORD + PREPARE + " --ssh --ssh-user nobody", 1))
                    .contains("--ssh-user");
            assertThat(page.run(NO_PASSWORD + "quorate prepare db1.example.com:3307 --yes --ssh", 1))
                    .contains("port 3306");

            assertThat(page.run(PREPARE + " --ssh </dev/null", 3)).contains(optionFolder + vendorFile);
            if (distribution.isMariaDb()) {
                page.run(
                        "ssh root@db1.example.com 'install -o mysql -m 600 /dev/stdin /etc/mysql/quorate-tls.pem'"
                                + " < quorate-setup/servers/db1.example.com.pem",
                        0);
            }

            page.run(install.formatted("/etc/mysql/conf.d/", service), 0);
            assertThat(page.run(PREPARE + " --ssh </dev/null", 3))
                    .contains(optionFolder + vendorFile, optionFolder + "zz-quorate.cnf")
                    .doesNotContain("!includedir");

            page.run(install.formatted(optionFolder, service), 0);
            page.run(PREPARE + " --ssh </dev/null", 0);
            assertThat(server.queryOne("SHOW CREATE USER "
                                    + server.queryOne(
                                                    "SELECT CONCAT('quorate@', QUOTE(host)) FROM mysql.user WHERE user = 'quorate'")
                                            .orElseThrow())
                            .orElseThrow())
                    .contains("REQUIRE SSL", "PASSWORD EXPIRE NEVER");
            assertThat(server.queryOne("SELECT @@bind_address").orElseThrow()).matches("127\\.0\\.0\\.1,[\\d.]+");

            // Oracle's RPM gives root a password, and a restart empties the cache of caching_sha2_password.
            if (!distribution.isMariaDb()) {
                server.execute("SET GLOBAL super_read_only = 0");
            }
            server.execute("ALTER USER root@localhost IDENTIFIED "
                    + (distribution.isMariaDb() ? "" : "WITH caching_sha2_password ") + "BY 'secret'");
            page.run(install.formatted(optionFolder, service), 0);
            page.run("QUORATE_MYSQL_ADMIN_PASSWORD=secret " + PREPARE + " --ssh", 0);
            assertThat(page.run(NO_PASSWORD + PREPARE + " --ssh", 1)).contains("--admin-user");
            assertThat(page.run("QUORATE_MYSQL_ADMIN_PASSWORD=secret " + PREPARE, 1))
                    .contains("--ssh");
            assertThat(page.run("find /tmp -name 'quorate-ssh*'", 0)).isEmpty();
        }
    }
}
