package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.adapters.kv.EtcdServer;
import io.quorate.adapters.kv.FakeConsul;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.model.RecoveryRecord;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.apache.curator.test.TestingServer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** After a failover, the successor is published in every key-value store before the post-failover hooks run. */
class PublishedFailoverIT {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String PRIMARY_KV_KEY = "mysql/master/shop";

    @Test
    void publishesTheSuccessorInEveryStoreAndRecordsItInTheTimeline(@TempDir Path folder) throws Exception {
        Path hookOutput = folder.resolve("hook-output");
        try (EtcdServer etcd = EtcdServer.start(folder);
                TestingServer zooKeeper = new TestingServer(true);
                CuratorFramework zooKeeperClient =
                        CuratorFrameworkFactory.newClient(zooKeeper.getConnectString(), new RetryOneTime(100));
                FakeConsul consul = new FakeConsul("", "dc1")) {
            zooKeeperClient.start();
            Map<String, Object> settings = Map.of(
                    "ClusterNameToAlias", Map.of("127.0.0.1", "shop"),
                    "EtcdAddress", etcd.uri().getAuthority(),
                    "ZkAddress", zooKeeper.getConnectString(),
                    "ConsulAddress", consul.uri().getAuthority(),
                    "PostMasterFailoverProcesses",
                            List.of("curl -s " + consul.uri() + "/v1/kv/" + PRIMARY_KV_KEY + "/port?recurse=true > "
                                    + hookOutput));
            try (FailoverFixture fixture =
                    FailoverFixture.start(ServerDistribution.MYSQL_8_0, builder -> builder.replicas(2), settings)) {
                SandboxServer oldPrimary = fixture.primary();
                String oldPrimaryAddress = oldPrimary.key().toString();
                awaitPublished(
                        oldPrimaryAddress,
                        consul,
                        () -> new String(
                                zooKeeperClient.getData().forPath("/" + PRIMARY_KV_KEY), StandardCharsets.UTF_8));

                oldPrimary.kill();
                RecoveryRecord recovery = fixture.awaitRecovery();

                String successor = recovery.result()
                        .orElseThrow()
                        .successor()
                        .orElseThrow()
                        .toString();
                awaitPublished(
                        successor,
                        consul,
                        () -> new String(
                                zooKeeperClient.getData().forPath("/" + PRIMARY_KV_KEY), StandardCharsets.UTF_8));
                await("the post-failover hook has written its output")
                        .atMost(TIMEOUT)
                        .until(() -> Files.exists(hookOutput) && Files.size(hookOutput) > 0);
                String port = successor.substring(successor.indexOf(':') + 1);
                assertThat(Files.readString(hookOutput))
                        .contains(java.util.Base64.getEncoder().encodeToString(port.getBytes(StandardCharsets.UTF_8)));
                await("the recovery steps name every key-value store")
                        .atMost(TIMEOUT)
                        .untilAsserted(() -> assertThat(fixture.steps(recovery))
                                .anyMatch(step ->
                                        step.startsWith("published in Consul: " + PRIMARY_KV_KEY + " = " + successor))
                                .anyMatch(step -> step.startsWith(
                                        "published in ZooKeeper: " + PRIMARY_KV_KEY + " = " + successor))
                                .anyMatch(step ->
                                        step.startsWith("published in etcd: " + PRIMARY_KV_KEY + " = " + successor)));
                await("Consul has the IPv4 address, which is resolved after the recovery")
                        .atMost(TIMEOUT)
                        .until(() ->
                                consul.value("dc1", PRIMARY_KV_KEY + "/ipv4").equals(Optional.of("127.0.0.1")));
            }
        }
    }

    private static void awaitPublished(String primary, FakeConsul consul, Callable<String> zooKeeperValue) {
        await(primary + " is published in Consul")
                .atMost(TIMEOUT)
                .until(() -> consul.value("dc1", PRIMARY_KV_KEY).equals(Optional.of(primary)));
        await(primary + " is published in ZooKeeper")
                .atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> zooKeeperValue.call().equals(primary));
    }
}
