package io.quorate.app.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.demo.sandbox.LosslessSemiSync;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs {@code conf/quorate-stop.conf} under systemd, with the units of Debian's packages. */
@Tag("long")
class StopGuardIT {

    @ParameterizedTest
    @CsvSource({"MYSQL_8_4, mysql", "MARIADB_10_11, mariadb"})
    void stoppingAPrimaryReportsNoWaitingCommitAsSuccessful(
            ServerDistribution distribution, String service, @TempDir Path folder) throws Exception {
        try (ProductionHosts hosts = new ProductionHosts(folder)) {
            hosts.startWorkstation(distribution);
            SandboxServer server = hosts.addServer("db1");
            Path dropIns = Files.createDirectories(hosts.file("db1", "/etc/systemd/system/" + service + ".service.d"));
            Files.copy(Path.of("conf/quorate-stop.conf"), dropIns.resolve("quorate-stop.conf"));
            Files.writeString(
                    hosts.file("db1", "/etc/mysql/conf.d/semi-sync.cnf"),
                    "[mysqld]\nlog-bin=binlog\n" + String.join("\n", LosslessSemiSync.options(distribution)) + "\n");
            assertThat(hosts.runOn("db1", "systemctl daemon-reload && systemctl restart " + service)
                            .status())
                    .isZero();
            server.execute("CREATE DATABASE shop", "CREATE TABLE shop.orders (id INT PRIMARY KEY)");
            String result = "systemctl show --value --property=Result " + service;

            LosslessSemiSync.setSourceEnabled(server, true);
            server.stop();

            assertThat(hosts.runOn("db1", result).output()).as(hosts::logs).isEqualToIgnoringWhitespace("success");

            server.start();
            LosslessSemiSync.setSourceEnabled(server, true);
            CompletableFuture<Void> commit = CompletableFuture.runAsync(
                    () -> server.execute("INSERT INTO shop.orders VALUES (1)"), task -> new Thread(task).start());
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> server.queryOne(
                                    "SELECT 1 FROM information_schema.processlist WHERE state LIKE '%semi-sync ACK%'")
                            .isPresent());
            server.stop();

            assertThat(commit.handle((done, failure) -> failure).join()).isNotNull();
            assertThat(hosts.runOn("db1", result).output()).as(hosts::logs).isEqualToIgnoringWhitespace("signal");
            assertThat(server.isRunning()).isFalse();
        }
    }
}
