package io.quorate.adapters.mysql;

import static io.quorate.adapters.mysql.jdbc.JdbcServerGatewaysFixtures.singleAccountGateways;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.adapters.mysql.jdbc.JdbcServerGateways;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.demo.sandbox.HeldRequest;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.StallableLink;
import io.quorate.model.InstanceKey;
import io.quorate.model.ServerVersion;
import io.quorate.model.Verdict;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A relay holds a statement, and the account has only the documented privileges. */
class WriterSessionsIT {

    private static final String MARK_HOLDER = "SELECT COALESCE(IS_USED_LOCK('quorate.writer.0'), 0)";

    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_4", "MARIADB_11_4"})
    void aLateStatementTakesNoEffectOnceTheLeaderHasReadTheServer(ServerDistribution version) throws ServerException {
        try (MySqlFixture fixture = new MySqlFixture()) {
            fixture.assumeAvailable(version);
            SandboxServer server = fixture.sandbox().start(version);
            try (StallableLink link = StallableLink.to(server.port()).hideTls(true)) {
                Cases cases = new Cases(server, link, new InstanceKey("127.0.0.1", link.port()));
                JdbcServerGateways node = leader(1);
                assertThat(cases.takesEffectAfterReadBy(node, gateways()))
                        .as("a follower kills nothing")
                        .isTrue();
                assertThat(cases.takesEffectAfterReadBy(node, leader(2)))
                        .as("the next leader")
                        .isFalse();
                assertThat(cases.takesEffectAfterReadBy(node, node))
                        .as("the node that gave up")
                        .isFalse();
                cases.aLateIsolationFenceIsEndedByAFollower();
                cases.anOperatorsReadOnlyIsRecognisedFromMySql8();
                cases.aSessionInUseIsSpared();
                cases.anEndedClaimSendsNothing();
                cases.aWaitingReadOnlyIsCancelled();
            }
        }
    }

    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"MYSQL_8_4", "MARIADB_11_4"})
    @Tag("long")
    void otherVersionsBehaveAlike(ServerDistribution version) throws ServerException {
        aLateStatementTakesNoEffectOnceTheLeaderHasReadTheServer(version);
    }

    private static JdbcServerGateways gateways() {
        return singleAccountGateways(MySqlFixture.settings(), InstantSource.system());
    }

    private static JdbcServerGateways leader(long epoch) {
        JdbcServerGateways gateways = gateways();
        gateways.followLeadership(() -> OptionalLong.of(epoch));
        return gateways;
    }

    private record Cases(SandboxServer server, StallableLink link, InstanceKey key) {

        boolean takesEffectAfterReadBy(ServerGateways sender, ServerGateways reader) throws ServerException {
            server.execute("SET GLOBAL read_only = 1");
            HeldRequest held = new HeldRequest(request -> request.contains("read_only = 0"));
            link.hold(held);
            try (ServerWriter writer = sender.forChanges(key, TestClaims.CLAIM);
                    ServerGateway second = sender.forOperations(key)) {
                startSettingReadOnly(writer, false);
                assertThat(held.text()).succeedsWithin(Duration.ofMinutes(1));
                assertThat(second.clients().activityOf(writer.sessionId().orElseThrow()))
                        .contains(SessionActivity.IDLE);
            }
            read(reader);
            held.deliver();
            awaitNoMarkedSession();
            return !server.reportsReadOnly();
        }

        void aLateIsolationFenceIsEndedByAFollower() throws ServerException {
            server.execute("SET GLOBAL read_only = 0");
            HeldRequest held = new HeldRequest(request -> request.contains("read_only = 1"));
            link.hold(held);
            try (ServerWriter writer = gateways().forChanges(key, WriteClaim.isolationFence())) {
                startSettingReadOnly(writer, true);
                assertThat(held.text()).succeedsWithin(Duration.ofMinutes(1));
            }
            read(leader(2));
            try (ServerWriter ofLeader = leader(2).forChanges(key, TestClaims.CLAIM);
                    ServerGateway follower = gateways().forOperations(key)) {
                ofLeader.admit();
                assertThat(follower.endIsolationFences()).isFalse();
                await().atMost(Duration.ofMinutes(1)).until(follower::endIsolationFences);
                assertThat(server.queryOne(MARK_HOLDER).map(Long::valueOf))
                        .contains(ofLeader.sessionId().orElseThrow());
            }
            held.deliver();
            awaitNoMarkedSession();
            assertThat(server.reportsReadOnly()).isFalse();
            server.execute("SET GLOBAL read_only = 1");
        }

        void anOperatorsReadOnlyIsRecognisedFromMySql8() throws ServerException {
            try (ServerWriter writer = gateways().forChanges(key, WriteClaim.isolationFence())) {
                ServerVersion version = writer.probe().version();
                writer.setReadOnly(/* withSuperReadOnly= */ !version.isMariaDb(), Duration.ofSeconds(5));
                assertThat(writer.wasReadOnlySetByAnotherAccount()).isFalse();

                server.execute("SET GLOBAL read_only = 1");

                assertThat(writer.wasReadOnlySetByAnotherAccount())
                        .isEqualTo(!version.isMariaDb() && version.isAtLeast(8, 0, 0));
            }
            server.execute("SET GLOBAL read_only = 0");
            server.execute("SET GLOBAL read_only = 1");
        }

        void aSessionInUseIsSpared() throws ServerException {
            ServerGateways node = leader(3);
            try (ServerWriter writer = node.forChanges(key, TestClaims.CLAIM)) {
                writer.admit();
                // The refused session makes the next call sweep.
                assertThatThrownBy(() -> node.forChanges(key, endedClaim()).admit())
                        .isInstanceOf(ServerException.class);
                read(node);
                assertThat(server.queryOne(MARK_HOLDER).map(Long::valueOf))
                        .contains(writer.sessionId().orElseThrow());
            }
        }

        void anEndedClaimSendsNothing() {
            try (ServerWriter writer = leader(4).forChanges(key, endedClaim())) {
                assertThatThrownBy(() -> writer.makeWritable(TestPermits.WRITE))
                        .isInstanceOfSatisfying(
                                ServerException.class,
                                e -> assertThat(e.isNotAdmitted()).isTrue());
                assertThat(server.reportsReadOnly()).isTrue();
            }
        }

        void aWaitingReadOnlyIsCancelled() throws ServerException {
            server.execute(
                    "SET GLOBAL read_only = 0", "CREATE DATABASE app", "CREATE TABLE app.t (id INT PRIMARY KEY)");
            ServerGateways node = leader(5);
            try (Connection client = server.connect();
                    Statement lock = client.createStatement();
                    ServerWriter writer = node.forChanges(key, TestClaims.CLAIM);
                    ServerGateway second = node.forOperations(key)) {
                lock.execute("LOCK TABLES app.t WRITE");
                startSettingReadOnly(writer, true);
                await().atMost(Duration.ofMinutes(1)).until(second.clients()::isSetReadOnlyPending);
                read(leader(6));
            } catch (SQLException e) {
                throw new AssertionError(e);
            }
            awaitNoMarkedSession();
            assertThat(server.reportsReadOnly()).isFalse();
        }

        private void read(ServerGateways node) throws ServerException {
            try (ServerGateway gateway = node.forOperations(key)) {
                gateway.readStatus();
            }
        }

        private void awaitNoMarkedSession() {
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> server.queryOne(MARK_HOLDER).equals(Optional.of("0")));
        }

        private static WriteClaim endedClaim() {
            return new WriteClaim(
                    WriteClaim.Kind.OPERATION, "test", () -> Verdict.refused("deposed"), Verdict::allowed);
        }

        private static void startSettingReadOnly(ServerWriter writer, boolean isReadOnly) {
            new Thread(new FutureTask<>(() -> {
                        if (isReadOnly) {
                            writer.setReadOnly(/* withSuperReadOnly= */ true, Duration.ofSeconds(30));
                        } else {
                            writer.makeWritable(TestPermits.WRITE);
                        }
                        return true;
                    }))
                    .start();
        }
    }
}
