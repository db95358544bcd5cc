package io.quorate.jdbc;

import static io.quorate.jdbc.SimClient.OK;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.Route;
import io.quorate.client.ServerKey;
import io.quorate.jdbc.SimWorld.Health;
import io.quorate.jdbc.SimWorld.Server;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Scripted cases in the driver's simulation. Each call of a {@link SimClient} also checks the invariants. */
class SessionTest {

    private static final String SEEDS = "quorateSeeds=db1,db2,db3";
    private static final Duration HOLD = Duration.ofSeconds(7);

    private final SimWorld world = new SimWorld(1);
    private final Server db1 = world.servers.get(0);
    private final Server db2 = world.servers.get(1);
    private final Server db3 = world.servers.get(2);
    private final SimClient client = new SimClient(world, "app");

    @Test
    void aWriteAfterSetTransactionCommitsAtOnceWithAutocommit() {
        connect();
        succeed(client.setTransaction(), client.insert());

        moveTo(db2);

        succeed(client.insert());
    }

    @Test
    void writesAfterADeadlockInABeginTransactionAreNotCalledRolledBack() {
        connect();
        succeed(client.begin());
        client.latest().nextError = FakeConnection.deadlock();
        assertThat(List.of(client.insert(), client.insert())).containsExactly("40001", OK);

        moveTo(db2);

        succeed(client.commit(/* asSql= */ true));
        assertThat(client.committedWrites).isOne();
    }

    @Test
    void onlyAWriteThatGeneratesAnIdReplacesALostInsertId() {
        connect();
        SimClient other = new SimClient(world, "other");
        succeed(client.insert(), other.open(""), other.insert());

        moveTo(db2);

        succeed(client.createTable(), other.insert(), other.selectLastInsertId());
        assertThat(client.selectLastInsertId()).isEqualTo("08006");
    }

    @Test
    void aLoginThatTimesOutIsRepeatedEvenIfTheErrorHasNoCause() throws SQLException {
        world.feed.deliver(route(1, 1, Optional.of(db1.key), List.of(), Duration.ZERO));
        AtomicInteger attempts = new AtomicInteger();
        Link.Connector slowOnce = link -> {
            if (attempts.getAndIncrement() == 0) {
                world.spend(5_000);
                throw new SQLException("timed out during authentication", "08000");
            }
            return FakeConnection.open(world, client, link);
        };
        DriverUrl url = new DriverUrl("jdbc:quorate:mariadb://node/shop", new Properties());

        Session.open(url, world.router, slowOnce, url.waitLimit(), () -> {}).close();

        assertThat(attempts).hasValue(2);
    }

    @Test
    void aCommitThatTheServerKillsHasAnUnknownOutcome() {
        connect();
        client.latest().isKilledInCommit = true;

        assertThat(client.insert()).isEqualTo("08007");
    }

    @Test
    void aCommitFailsIfWorkOnAnUnwrappedConnectionWasLost() {
        connect();
        succeed(client.setAutoCommit(/* isOn= */ false, /* asSql= */ false), client.insertUnwrapped());

        moveTo(db2);

        assertThat(client.commit(/* asSql= */ false)).isEqualTo("08006");
        assertThat(client.isClosed()).isTrue();
    }

    @Test
    void aRollbackThatTheWrappedDriverRefusesKeepsTheLink() {
        connect();

        succeed(client.createTemporaryTable(), client.rollback(/* asSql= */ false), client.select());
    }

    @Test
    void aRefusedWriteIsRepeatedAfterSqlHasTurnedAutocommitOff() {
        connect();
        succeed(client.setAutoCommit(/* isOn= */ false, /* asSql= */ true));
        db1.isWritable = false;
        world.after(100, () -> moveTo(db2));

        succeed(client.insert(), client.commit(/* asSql= */ true));
    }

    @Test
    void aTransactionOnAReaderGetsLaterSettingsButStaysReadOnly() {
        connect();
        succeed(client.setAutoCommit(/* isOn= */ false, /* asSql= */ false), client.setReadOnly(true), client.select());

        succeed(client.setReadOnly(false), client.setDatabase(2, /* asSql= */ false), client.select());

        assertThat(client.latest().link.role).isEqualTo(Link.Role.READER);
        assertThat(client.latest().settings).containsEntry("database", 2);
        assertThat(client.latest().isReadOnly).isTrue();
    }

    @Test
    void aCheckDuringAHoldDoesNotCountAfterIt() {
        connect();
        succeed(client.toggleStream());
        world.feed.deliver(hold());
        succeed(client.insert(), client.toggleStream());
        db1.isWritable = false;
        world.after(2 * HOLD.toMillis(), () -> db1.isWritable = true);

        // A batch that is refused could not be repeated.
        succeed(client.insertPrepared(3));
    }

    @Test
    void aWaitingSessionLogsInToTheSuccessorDuringTheHold() {
        connect();
        world.feed.deliver(hold());
        List<FakeConnection> beforePromotion = new ArrayList<>();
        world.after(100, () -> {
            beforePromotion.addAll(world.connections);
            assertThat(client.latest().hasSentStatement).isFalse();
            moveTo(db2);
        });

        succeed(client.insert());

        assertThat(client.latest().server).isSameAs(db2);
        assertThat(world.connections).isEqualTo(beforePromotion);
    }

    @Test
    void aSuccessorThatHangsDoesNotOutlastARollback() {
        connect();
        db2.health = Health.HUNG;
        world.feed.deliver(hold());
        world.after(100, () -> world.feed.deliver(route(1, 3, Optional.of(db1.key), List.of(), Duration.ZERO)));

        succeed(client.insert());

        assertThat(world.millis()).as("simulated time").isLessThan(500);
        assertThat(client.latest().link.isAborted()).isTrue();
    }

    @Test
    void anExpiredHoldDoesNotMakeAnOpenTransactionIdle() {
        connect();
        List<ServerKey> idle = new ArrayList<>();
        world.feed.leader = (sequence, servers) -> idle.addAll(servers);
        succeed(client.begin(), client.insert());
        world.feed.deliver(hold());
        world.spend(HOLD.toMillis());

        SimClient other = new SimClient(world, "other");
        succeed(other.open(""));
        assertThat(idle).isEmpty();

        succeed(client.commit(/* asSql= */ true));
        assertThat(idle).containsExactly(db1.key);
    }

    @ParameterizedTest
    @CsvSource({"open, true", "begun, true", "none, false"})
    void aHoldAdmitsOnlyASecondConnectionThatOpenWorkMayAwait(String thread, boolean isAdmitted) {
        connect();
        SimClient begun = new SimClient(world, "begun");
        SimClient second = new SimClient(world, "second");
        succeed(begun.open(""), second.open("quorateWaitMilliseconds=100"));
        world.thread = "open";
        succeed(client.begin(), client.insert());
        world.thread = "begun";
        succeed(begun.setAutoCommit(/* isOn= */ false, /* asSql= */ false));
        world.feed.deliver(hold());

        world.thread = thread;
        assertThat(second.setZone(1)).isEqualTo(isAdmitted ? OK : "08001");

        succeed(client.commit(/* asSql= */ true));
        assertThat(second.setZone(2)).as("after the drain").isEqualTo("08001");
    }

    @Test
    void validationKeepsItsTimeout() throws SQLException {
        connect();
        world.servers.forEach(server -> server.health = Health.HUNG);
        long start = world.millis();

        assertThat(client.connection().isValid(1)).isFalse();
        assertThat(world.millis() - start).as("simulated time").isBetween(990L, 1_010L);
    }

    @Test
    void aLoginKeepsItsTimeout() throws SQLException {
        connect();
        db1.health = Health.HUNG;
        DriverUrl url = new DriverUrl("jdbc:quorate:mysql://node/shop", new Properties());
        long start = world.millis();

        assertThatThrownBy(() -> Session.open(
                        url,
                        world.router,
                        link -> FakeConnection.open(world, client, link),
                        Duration.ofSeconds(1),
                        () -> {}))
                .isInstanceOf(SQLException.class);
        assertThat(world.millis() - start).as("simulated time").isBetween(990L, 1_010L);
    }

    @Test
    void aFollowerCannotBringBackAFencedPrimaryOrAnOlderRoute() {
        connect();
        world.feed.deliver(route(1, 5, Optional.empty(), List.of(db1.key), Duration.ZERO));

        world.feed.deliver(followerRoute(db1));
        world.feed.deliver(route(1, 4, Optional.of(db1.key), List.of(), Duration.ZERO));

        assertThat(client.insert()).isEqualTo("08001");
    }

    @Test
    void aFollowerNamesThePrimaryIfTheLeaderKnewNone() {
        connect();
        world.feed.deliver(route(1, 5, Optional.empty(), List.of(db1.key), Duration.ZERO));
        db2.isWritable = true;

        world.feed.deliver(followerRoute(db3));
        world.feed.deliver(followerRoute(db2));

        succeed(client.insert());
        assertThat(client.latest().server).isSameAs(db2);
    }

    @Test
    void aLeaderThatStaysOutdatedIsBelieved() {
        connect();
        db2.isWritable = true;
        Route ofNewNodes = route(0, 1, Optional.of(db2.key), List.of(), Duration.ZERO);
        world.router.accept(ofNewNodes, (sequence, servers) -> {});
        assertThat(client.latest().link.isAborted()).isFalse();

        world.spend(10_000);
        world.router.accept(ofNewNodes, (sequence, servers) -> {});

        assertThat(client.latest().link.isAborted()).isTrue();
    }

    @Test
    void theSeedsAreSearchedAgainWhenTheWritableSeedDies() {
        succeed(client.open(SEEDS));
        world.kill(db1);
        db2.isWritable = true;

        assertThat(List.of(client.select(), client.insert())).containsExactly("08007", OK);
    }

    @Test
    void aSeedThatHangsAfterTheHandshakeDoesNotBlockTheSearch() {
        db1.isWritable = false;
        db2.isWritable = true;
        world.onConnected = () -> db1.health = Health.HUNG;

        succeed(client.open(SEEDS), client.insert());
        assertThat(world.millis()).as("simulated time").isLessThan(30_000);
    }

    @Test
    void twoWritableSeedsAreBothRefused() {
        db2.isWritable = true;

        assertThat(client.open(SEEDS)).isEqualTo("08001");
    }

    private void connect() {
        world.feed.deliver(route(1, 1, Optional.of(db1.key), List.of(), Duration.ZERO));
        succeed(client.open("quorateReadReplicas=true"));
    }

    private void moveTo(Server successor) {
        db1.isWritable = false;
        successor.isWritable = true;
        world.feed.deliver(route(1, 3, Optional.of(successor.key), List.of(), Duration.ZERO));
    }

    private Route hold() {
        return route(1, 2, Optional.of(db1.key), List.of(), HOLD);
    }

    private Route route(long epoch, long sequence, Optional<ServerKey> primary, List<ServerKey> fenced, Duration hold) {
        List<ServerKey> draining = hold.isZero() ? List.of() : primary.stream().toList();
        return new Route(
                /* isAuthoritative= */ true,
                epoch,
                sequence,
                primary,
                Optional.empty(),
                Optional.of(db2.key).filter(successor -> !hold.isZero()),
                List.of(db3.key),
                fenced,
                hold,
                draining,
                List.of());
    }

    private static Route followerRoute(Server presumed) {
        return SimCluster.followerRoute(Optional.of(presumed.key), List.of(), List.of());
    }

    private static void succeed(String... states) {
        assertThat(states).containsOnly(OK);
    }
}
