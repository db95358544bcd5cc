package io.quorate.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.keys.ProxyKeys;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.control.route.proxy.ClusterProxies.DrainResult;
import io.quorate.control.route.proxy.DriverRoutes;
import io.quorate.model.Downtime;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.proxies.Announcement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** What the leader announces to JDBC drivers, and how long it waits for them. */
class DriverRoutesTest {

    private static final Duration TWO_CHECKS = Duration.ofMillis(2100);
    private static final Duration DRAIN_LIMIT = Duration.ofSeconds(3);

    /** Follows the leader, and reports drained servers after a delay. */
    private static final class Driver implements DriverRoutes.Driver {
        private final Simulation sim;
        private final Optional<Duration> reportDelay;
        private final List<Announcement> heard = new ArrayList<>();
        private DriverRoutes.Subscription subscription;
        private SimNode node;
        private boolean isConnected;

        Driver(Simulation sim, Optional<Duration> reportDelay) {
            this.sim = sim;
            this.reportDelay = reportDelay;
            connect();
        }

        void connect() {
            if (subscription != null) {
                subscription.close();
            }
            node = sim.awaitLeader();
            isConnected = true;
            subscription = node.controlPlane().drivers().subscribe("shop", this);
        }

        @Override
        public void announce(Announcement announcement) {
            heard.add(announcement);
            if (!announcement.draining().isEmpty()) {
                reportDelay.ifPresent(delay -> node.tasks()
                        .schedule(
                                delay,
                                () -> subscription.reportIdle(announcement.sequence(), announcement.draining())));
            }
        }

        @Override
        public void disconnect() {
            isConnected = false;
        }

        Announcement last() {
            return heard.get(heard.size() - 1);
        }

        List<InstanceKey> primaries() {
            List<InstanceKey> primaries = new ArrayList<>();
            heard.stream().flatMap(route -> route.primary().stream()).forEach(primary -> {
                if (primaries.isEmpty() || !primaries.get(primaries.size() - 1).equals(primary)) {
                    primaries.add(primary);
                }
            });
            return primaries;
        }
    }

    @Test
    void onlyTheLeaderIsAuthoritativeAndAnAliasMustBeExact() {
        Simulation.run(sim -> {
            Driver driver = start(sim, Optional.of(Duration.ZERO));
            assertThat(driver.last().primary()).contains(sim.key("db1"));
            assertThat(driver.last().readers()).containsExactly(sim.key("db2"), sim.key("db3"));

            for (SimNode node : List.of(sim.node("node1"), sim.node("node2"), sim.node("node3"))) {
                DriverRoutes routes = node.controlPlane().drivers();
                Announcement current = routes.current("shop").orElseThrow();
                assertThat(current.isAuthoritative()).isEqualTo(node.equals(driver.node));
                assertThat(current.primary().or(current::presumedPrimary)).contains(sim.key("db1"));
                assertThat(routes.current("sho")).isEmpty();
            }
            int announcements = driver.heard.size();
            sim.sleep(Duration.ofSeconds(40));
            assertThat(driver.heard).hasSize(announcements);
            assertThat(driver.isConnected).isTrue();
        });
    }

    @Test
    void aTakeoverStopsWritesOnceTheDriversHaveReported() {
        Simulation.run(sim -> {
            Driver driver = start(sim, Optional.of(Duration.ofMillis(700)));

            assertThat(timeUntilWritesStop(sim, "db1", "db2")).isBetween(Duration.ofMillis(700), Duration.ofSeconds(1));

            assertThat(driver.heard).allMatch(route -> route.aborted().isEmpty());
            assertThat(driver.primaries()).containsExactly(sim.key("db1"), sim.key("db2"));
            assertThat(driver.last().hold()).isZero();
            assertThat(driver.last().successor()).isEmpty();
            assertThat(driver.heard)
                    .anyMatch(route -> route.hold().compareTo(DRAIN_LIMIT) > 0
                            && route.successor().equals(Optional.of(sim.key("db2"))));
        });
    }

    @Test
    void aSilentDriverDelaysOneTakeoverToTheDeadlineAndIsThenDropped() {
        Simulation.run(sim -> {
            Driver driver = start(sim, Optional.empty());

            assertThat(timeUntilWritesStop(sim, "db1", "db2")).isBetween(DRAIN_LIMIT, DRAIN_LIMIT.plusMillis(300));

            assertThat(driver.heard).anyMatch(route -> route.aborted().contains(sim.key("db1")));
            sim.await("the driver is dropped", () -> !driver.isConnected);
            sim.settle();
            assertThat(timeUntilWritesStop(sim, "db2", "db3")).isLessThan(Duration.ofMillis(300));
        });
    }

    @Test
    void aReportForAnEarlierHoldDoesNotCount() {
        Simulation.run(sim -> {
            Driver driver = start(sim, Optional.empty());
            long earlier = driver.last().sequence();
            driver.node
                    .tasks()
                    .every(
                            Duration.ofMillis(10),
                            () -> driver.subscription.reportIdle(earlier, List.of(sim.key("db1"))));

            assertThat(timeUntilWritesStop(sim, "db1", "db2")).isGreaterThanOrEqualTo(DRAIN_LIMIT);
        });
    }

    @Test
    void aFailoverDoesNotWaitForASilentDriver() {
        Simulation.run(sim -> {
            Driver driver = start(sim, Optional.empty());
            sim.faults().kill("db1");

            RecoveryRecord failover = sim.awaitRecovery();

            assertThat(Duration.between(failover.startedAt(), failover.ended().orElseThrow()))
                    .isLessThan(Duration.ofSeconds(1));
            assertThat(driver.last().primary()).isEqualTo(failover.successor());
            assertThat(driver.last().aborted()).contains(sim.key("db1"));
            assertThat(driver.heard).anyMatch(route -> route.successor().equals(failover.successor()));
            assertThat(driver.last().successor()).isEmpty();
        });
    }

    @Test
    void theSuccessorOfAFailoverThatIsAbortedIsWithdrawn() {
        Simulation.run(sim -> {
            Driver driver = start(sim, Optional.of(Duration.ZERO));
            sim.faults()
                    .beforeStatement(
                            statement -> driver.last().successor().isPresent(),
                            () -> List.of("db2", "db3").forEach(sim.faults()::kill));
            sim.faults().kill("db1");
            sim.await(
                    "a successor is announced", () -> driver.last().successor().isPresent());

            sim.sleep(Duration.ofMinutes(1));

            assertThat(driver.primaries()).containsExactly(sim.key("db1"));
            assertThat(driver.last().successor()).isEmpty();
        });
    }

    @Test
    void aDrainOfAReplicaWaitsForTheDriversAndAbortsTheRest() {
        Simulation.run(sim -> {
            Driver driver = start(sim, Optional.of(Duration.ofMillis(200)));
            assertThat(drain(sim, "db2")).isEqualTo(new DrainResult(0, List.of()));
            assertThat(driver.last().readers()).containsExactly(sim.key("db3"));
            assertThat(driver.last().aborted()).isEmpty();

            sim.commit(new MetadataChange.EndDowntime(sim.key("db2")));
            sim.sleep(TWO_CHECKS);
            assertThat(driver.last().draining()).isEmpty();

            Driver silent = new Driver(sim, Optional.empty());
            assertThat(drain(sim, "db2")).isEqualTo(new DrainResult(1, List.of()));
            assertThat(silent.last().aborted()).containsExactly(sim.key("db2"));
        });
    }

    @Test
    void aNewLeaderThatCannotReachThePrimaryTakesNothingFromTheDrivers() {
        Simulation.run(sim -> {
            sim.configure(RecoveryKeys.RECOVER_MASTER_CLUSTER_FILTERS, List.of());
            Driver driver = start(sim, Optional.of(Duration.ZERO));
            sim.faults().kill("db1");
            sim.faults().isolateLeader(Duration.ofSeconds(8));
            sim.await("the deposed leader ends the stream", () -> !driver.isConnected);
            sim.sleep(Duration.ofSeconds(10));

            driver.connect();
            sim.sleep(Duration.ofSeconds(15));

            assertThat(driver.last().isAuthoritative()).isTrue();
            assertThat(driver.last().primary()).contains(sim.key("db1"));
            assertThat(driver.last().fenced()).isEmpty();
            assertThat(driver.node.services().ports().findings().report().all())
                    .noneMatch(finding -> finding.code().startsWith("proxy"));
        });
    }

    static LongStream seeds() {
        return LongStream.rangeClosed(1, 20);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void theLatestAnnouncementNamesThePrimaryWhereverTheLeaderFails(long seed) {
        Simulation.run(seed, sim -> {
            Random random = new Random(seed * 7919);
            Driver driver = start(sim, Optional.of(Duration.ofMillis(20)));
            if (random.nextBoolean()) {
                var _ = sim.takeOver("db1", Optional.of("db2"));
            } else {
                sim.faults().kill("db1");
            }
            sim.sleep(Duration.ofMillis(random.nextInt(90)));
            switch (random.nextInt(3)) {
                case 0 -> sim.faults().crashLeader(Duration.ofSeconds(1));
                case 1 -> sim.faults().pauseLeader(Duration.ofSeconds(8));
                default -> sim.faults().isolateLeader(Duration.ofSeconds(8));
            }
            sim.sleep(Duration.ofSeconds(4));
            Driver second = new Driver(sim, Optional.of(Duration.ofMillis(20)));
            sim.sleep(Duration.ofSeconds(20));
            if (!second.isConnected) {
                second.connect();
                sim.sleep(TWO_CHECKS);
            }

            second.heard.addAll(driver.heard);
            second.heard.sort(Comparator.comparingLong(Announcement::epoch).thenComparingLong(Announcement::sequence));
            assertThat(second.primaries()).doesNotHaveDuplicates();
            assertThat(second.last().hold()).isZero();
            assertThat(sim.server(second.last().primary().orElseThrow().host()).isWritable())
                    .isTrue();
        });
    }

    private static Driver start(Simulation sim, Optional<Duration> reportDelay) {
        sim.configure(ProxyKeys.DRAIN_MILLISECONDS, Math.toIntExact(DRAIN_LIMIT.toMillis()));
        sim.addCluster("db1", "db2", "db3");
        sim.servers().forEach(server -> server.setClusterAlias("shop"));
        sim.start();
        sim.sleep(TWO_CHECKS);
        Driver driver = new Driver(sim, reportDelay);
        sim.sleep(Duration.ofMillis(100));
        return driver;
    }

    private static Duration timeUntilWritesStop(Simulation sim, String primary, String target) {
        Instant start = sim.clock().instant();
        List<Instant> stops = new ArrayList<>();
        sim.faults()
                .beforeStatement(
                        statement -> statement.server().name().equals(primary)
                                && statement.text().contains("read_only"),
                        () -> stops.add(sim.clock().instant()));
        sim.await(sim.takeOver(primary, Optional.of(target)));
        assertThat(sim.server(target).isWritable()).isTrue();
        return Duration.between(start, stops.get(0));
    }

    private static DrainResult drain(Simulation sim, String host) {
        Instant now = sim.clock().instant();
        sim.commit(new MetadataChange.BeginDowntime(
                new Downtime(sim.key(host), "dba", "test", now, now.plus(Duration.ofHours(1)))));
        SimNode leader = sim.awaitLeader();
        return sim.await(
                leader.tasks().fork(() -> leader.controlPlane().proxies().drain(sim.key(host), Duration.ofSeconds(1))));
    }
}
