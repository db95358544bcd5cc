package io.quorate.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.hooks.HookPoint;
import io.quorate.config.keys.ProxyKeys;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.control.act.recovery.plan.readiness.Readiness;
import io.quorate.control.act.recovery.run.RecoveryOutcome;
import io.quorate.control.route.proxy.ClusterProxies.DrainResult;
import io.quorate.model.Downtime;
import io.quorate.model.InstanceKey;
import io.quorate.model.PromotionRule;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.findings.Finding;
import io.quorate.model.health.ServerVerdict;
import io.quorate.model.health.Use;
import io.quorate.model.proxies.ProxyState;
import io.quorate.sim.server.SimServer;
import io.quorate.sim.server.StatementOutcome;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The leader's control of proxies, with faults of the proxies, the servers and the nodes. */
class ProxyControlTest {

    private static final Duration TWO_CHECKS = Duration.ofMillis(2100);

    enum LeaderFault {
        CRASH(faults -> faults.crashLeader(Duration.ofSeconds(1))),
        PAUSE(faults -> faults.pauseLeader(Duration.ofSeconds(8))),
        ISOLATION(faults -> faults.isolateLeader(Duration.ofSeconds(8)));

        @SuppressWarnings("ImmutableEnumChecker") // The lambdas have no state.
        final Consumer<Faults> injector;

        LeaderFault(Consumer<Faults> injector) {
            this.injector = injector;
        }
    }

    @Test
    void correctsARestartAndAManualChange() {
        Simulation.run(sim -> {
            SimProxy proxy = start(sim).get(0);
            ProxyState expected = state(sim, "db1", "db2", "db3");
            assertThat(proxy.state()).isEqualTo(expected);

            for (ProxyState drift : List.of(
                    new ProxyState(List.of(), List.of(), false),
                    new ProxyState(keys(sim, "db1", "db2", "db3"), keys(sim, "db1"), false),
                    new ProxyState(keys(sim, "db2"), keys(sim, "db3"), true))) {
                proxy.overwrite(drift);
                sim.sleep(TWO_CHECKS);
                assertThat(proxy.state()).isEqualTo(expected);
            }
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void correctsAMissedSwitchAlthoughTheNodesCannotReachTheSuccessor(boolean isForced) {
        Simulation.run(sim -> {
            SimProxy proxy = start(sim).get(0);
            sim.await(
                    isForced ? sim.forceFailover("db1", Optional.of("db2")) : sim.takeOver("db1", Optional.of("db2")));
            sim.faults().beginOutage("db2", Faults.Outage.CUT_FROM_NODES);
            sim.sleep(Duration.ofSeconds(10));

            proxy.overwrite(state(sim, "db1", "db2", "db3"));

            sim.await("the switch", () -> proxy.state().writers().equals(keys(sim, "db2")));
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aProxyWithoutARouteGetsAPrimaryThatOnlyItsReplicasReach(boolean hasChangedPrimary) {
        Simulation.run(sim -> {
            SimProxy proxy = start(sim).get(0);
            String primary = hasChangedPrimary ? "db2" : "db1";
            if (hasChangedPrimary) {
                sim.await(sim.takeOver("db1", Optional.of(primary)));
            }
            sim.faults().beginOutage(primary, Faults.Outage.CUT_FROM_NODES);
            sim.sleep(Duration.ofSeconds(10));

            proxy.overwrite(new ProxyState(List.of(), List.of(), false));
            sim.sleep(TWO_CHECKS);

            assertThat(proxy.state().writers()).isEqualTo(keys(sim, primary));
        });
    }

    @Test
    void aProxyWithoutARouteGetsThePrimaryThatOnlyItsClientsReach() {
        Simulation.run(sim -> {
            SimProxy proxy = start(sim).get(0);
            sim.hooks().fail(HookPoint.PRE_FAILOVER);
            sim.faults().beginOutage("db1", Faults.Outage.ISOLATE);
            sim.sleep(Duration.ofSeconds(10));

            proxy.overwrite(new ProxyState(List.of(), List.of(), false));
            sim.sleep(TWO_CHECKS);

            assertThat(proxy.state().writers()).isEqualTo(keys(sim, "db1"));
        });
    }

    @Test
    void leavesAProxyAloneThatKnowsTheServersByOtherNames() {
        Simulation.run(sim -> {
            SimProxy proxy = start(sim).get(0);
            ProxyState foreign = new ProxyState(
                    List.of(new InstanceKey("alias1", 3306)), List.of(new InstanceKey("alias2", 3306)), false);
            proxy.setListsServers(false);
            proxy.overwrite(foreign);
            sim.sleep(TWO_CHECKS);
            assertThat(proxy.state()).isEqualTo(foreign);

            proxy.setListsServers(true);
            awaitState(sim, proxy, state(sim, "db1", "db2", "db3"));
        });
    }

    @Test
    void failoversTakeoversAndReadinessAgreeAboutAServerThatAProxyLacks() {
        Simulation.run(sim -> {
            SimProxy proxy = start(sim).get(0);
            proxy.setUnlisted(keys(sim, "db2", "db3"));
            sim.sleep(TWO_CHECKS.multipliedBy(2));
            assertThat(proxyFindings(sim)).containsExactly("proxy_lacks_server", "proxy_lacks_server");
            assertThat(sim.readiness("db1").state()).isEqualTo(Readiness.State.NOT_READY);

            proxy.setUnlisted(keys(sim, "db2"));
            sim.commit(new MetadataChange.RegisterCandidate(
                    sim.key("db2"), PromotionRule.PREFER, sim.clock().instant()));
            sim.sleep(TWO_CHECKS.multipliedBy(2));
            assertThat(proxyFindings(sim)).containsExactly("proxy_lacks_server");
            assertThat(sim.readiness("db1").state()).isEqualTo(Readiness.State.READY);
            assertThat(ServerVerdict.of(
                                    sim.cluster("db1").member(sim.key("db2")).orElseThrow(),
                                    sim.cluster("db1").topology())
                            .allows(Use.TAKEOVER))
                    .isFalse();

            sim.faults().kill("db1");

            assertThat(sim.awaitRecovery().successor()).contains(sim.key("db3"));
        });
    }

    @Test
    void aServerThatAProxyLacksIsStillPromotedAsALastResort() {
        Simulation.run(sim -> {
            start(sim).get(0).setUnlisted(keys(sim, "db2", "db3"));
            sim.sleep(TWO_CHECKS.multipliedBy(2));

            sim.faults().kill("db1");

            assertThat(sim.awaitRecovery().successor()).isPresent();
        });
    }

    @Test
    void aProxyThatDoesNotAnswerStillLacksTheServer() {
        Simulation.run(sim -> {
            SimProxy proxy = start(sim).get(0);
            proxy.setUnlisted(keys(sim, "db2"));
            sim.sleep(TWO_CHECKS.multipliedBy(2));

            proxy.setHealth(SimProxy.Health.UNCONTROLLABLE);
            sim.faults().crashLeader(Duration.ofSeconds(1));
            sim.sleep(Duration.ofSeconds(30));
            assertThat(sim.tags("db2")).containsEntry("unreached-by-proxy", "lb1");

            proxy.setHealth(SimProxy.Health.UP);
            proxy.setUnlisted(List.of());
            sim.await("the tag's removal", () -> !sim.tags("db2").containsKey("unreached-by-proxy"));
        });
    }

    @Test
    void aPortThatTwoClustersShareIsAFinding() {
        Simulation.run(sim -> {
            start(sim).get(0).shareWriterAddressWith(sim.server("db3"));

            sim.await("the finding", () -> proxyFindings(sim).contains("proxy_misrouted"));
            for (int second = 0; second < 30; second++) {
                sim.sleep(Duration.ofSeconds(1));
                assertThat(proxyFindings(sim)).contains("proxy_misrouted");
            }
        });
    }

    @Test
    void aRestartedProxyGetsReadersButNoWriterWhileThePrimaryIsReadOnly() {
        Simulation.run(sim -> {
            SimProxy proxy = start(sim).get(0);
            sim.server("db1").setReadOnly(true);
            proxy.overwrite(new ProxyState(List.of(), List.of(), false));
            sim.sleep(TWO_CHECKS);
            assertThat(proxy.state()).isEqualTo(new ProxyState(List.of(), keys(sim, "db2", "db3"), false));
        });
    }

    @Test
    void readsGoToUsableReplicasOrElseToThePrimary() {
        Simulation.run(sim -> {
            SimProxy proxy = start(sim).get(0);
            sim.faults().stopReplica("db2");
            awaitState(sim, proxy, state(sim, "db1", "db3"));
            beginDowntime(sim, "db3");
            awaitState(sim, proxy, state(sim, "db1", "db1"));
            sim.commit(new MetadataChange.EndDowntime(sim.key("db3")));
            awaitState(sim, proxy, state(sim, "db1", "db3"));
        });
    }

    @Test
    void readsContinueWhileThePrimaryIsDown() {
        Simulation.run(sim -> {
            sim.configure(RecoveryKeys.RECOVER_MASTER_CLUSTER_FILTERS, List.of());
            SimProxy proxy = start(sim).get(0);
            sim.faults().kill("db1");
            sim.sleep(Duration.ofSeconds(30));
            assertThat(proxy.state()).isEqualTo(state(sim, "db1", "db2", "db3"));
        });
    }

    @Test
    void aDrainNeedsADowntimeAndClosesTheRemainingConnections() {
        Simulation.run(sim -> {
            List<SimProxy> proxies = start(sim);
            proxies.get(0).setReaderConnections(sim.key("db2"), 3);
            assertThat(drain(sim, "db2").isDrained()).isFalse();

            beginDowntime(sim, "db2");
            assertThat(drain(sim, "db2")).isEqualTo(new DrainResult(3, List.of()));
            assertThat(proxies).allMatch(proxy -> proxy.state().equals(state(sim, "db1", "db3")));

            proxies.get(1).setHealth(SimProxy.Health.HUNG);
            assertThat(drain(sim, "db2").problems()).hasSize(1);
            beginDowntime(sim, "db1");
            assertThat(drain(sim, "db1").problems()).hasSize(2);
        });
    }

    @Test
    void aTakeoverHoldsAndDrainsBeforeItStopsWrites() {
        Simulation.run(sim -> {
            List<SimProxy> proxies = start(sim);
            proxies.get(1).setWriterConnections(4);
            List<Boolean> wasSafe = new ArrayList<>();
            sim.faults()
                    .beforeStatement(
                            statement -> statement.server().name().equals("db1")
                                    && statement.text().contains("read_only"),
                            () -> proxies.forEach(
                                    proxy -> wasSafe.add(proxy.state().isHeld() && proxy.writerConnections() == 0)));

            sim.await(sim.takeOver("db1", Optional.of("db2")));

            assertThat(wasSafe).containsExactly(true, true);
            assertThat(sim.awaitRecovery().result().orElseThrow().isSuccessful())
                    .isTrue();
            assertThat(proxies).allMatch(proxy -> !proxy.state().isHeld());
            sim.settle();
            awaitState(sim, proxies.get(0), state(sim, "db2", "db1", "db3"));
            assertThat(proxies.get(0).writerHistory()).isEqualTo(keys(sim, "db1", "db2"));
        });
    }

    @Test
    void aRollbackReleasesTheConnectionsAtOnce() {
        Simulation.run(sim -> {
            sim.configure(ProxyKeys.CHECK_MILLISECONDS, 60_000);
            SimProxy proxy = start(sim).get(0);
            awaitState(sim, proxy, state(sim, "db1", "db2", "db3"));
            sim.faults()
                    .onStatement(
                            statement -> proxy.state().isHeld()
                                    && statement.server().name().equals("db2")
                                    && statement.text().contains("read_only"),
                            StatementOutcome.FAIL);

            sim.await(sim.takeOver("db1", Optional.of("db2")));

            assertThat(sim.awaitRecovery().successor()).isEmpty();
            assertThat(sim.server("db1").isWritable()).isTrue();
            assertThat(proxy.state()).isEqualTo(state(sim, "db1", "db2", "db3"));
        });
    }

    @ParameterizedTest
    @EnumSource(names = {"DEAD", "HUNG"})
    void aFailedProxyStopsATakeoverButDoesNotDelayAFailover(SimProxy.Health health) {
        Simulation.run(sim -> {
            List<SimProxy> proxies = start(sim);
            proxies.get(0).setHealth(health);
            assertThat(sim.await(sim.takeOver("db1", Optional.of("db2")))).isInstanceOf(RecoveryOutcome.Refused.class);
            assertThat(sim.recoveries()).isEmpty();

            sim.faults().kill("db1");

            RecoveryRecord failover = sim.awaitRecovery();
            List<InstanceKey> successor = List.of(failover.successor().orElseThrow());
            assertThat(failover.result().orElseThrow().isSuccessful()).isTrue();
            assertThat(Duration.between(failover.startedAt(), failover.ended().orElseThrow()))
                    .isLessThan(Duration.ofSeconds(1));
            assertThat(proxies.get(1).state().writers()).isEqualTo(successor);

            sim.faults().endOutage("db1");
            proxies.get(0).setHealth(SimProxy.Health.UP);
            sim.sleep(TWO_CHECKS.multipliedBy(2));
            assertThat(proxies.get(0).state().writers()).isEqualTo(successor);
        });
    }

    @Test
    void aProxyThatMissedAFailoverIsCriticalUntilItIsCorrected() {
        Simulation.run(sim -> {
            SimProxy proxy = start(sim).get(0);
            proxy.setHealth(SimProxy.Health.UNCONTROLLABLE);
            sim.sleep(Duration.ofSeconds(15));
            assertThat(proxyFindings(sim)).containsExactly("proxy_failing");

            sim.faults().kill("db1");
            sim.awaitRecovery();
            sim.sleep(Duration.ofSeconds(12));
            assertThat(proxyFindings(sim)).containsExactly("proxy_misrouted", "proxy_failing");

            proxy.setHealth(SimProxy.Health.UP);
            sim.sleep(TWO_CHECKS.multipliedBy(2));
            assertThat(proxyFindings(sim)).isEmpty();
        });
    }

    @ParameterizedTest
    @CsvSource({
        "1129, proxy_misrouted, 10",
        "1130, proxy_misrouted, 10",
        "1040, proxy_failing, 10",
        "9001, proxy_failing, 10",
        "1045, proxy_failing, 600"
    })
    void aRefusedLoginThroughAProxyIsAFinding(int errorNumber, String code, int secondsToClear) {
        Simulation.run(sim -> {
            start(sim);
            sim.network().setProxyLoginError(errorNumber);
            sim.sleep(Duration.ofSeconds(20));
            assertThat(proxyFindings(sim)).containsOnly(code);

            sim.network().setProxyLoginError(0);
            sim.sleep(Duration.ofSeconds(secondsToClear));
            assertThat(proxyFindings(sim)).isEmpty();
        });
    }

    private static List<String> proxyFindings(Simulation sim) {
        return sim.awaitLeader().services().ports().findings().report().all().stream()
                .map(Finding::code)
                .filter(code -> code.startsWith("proxy"))
                .toList();
    }

    @Test
    void pooledReadersLeaveABrokenReplicaButNotADowntimedOne() {
        Simulation.run(sim -> {
            SimProxy proxy = start(sim).get(0);
            proxy.setReaderConnections(sim.key("db2"), 3);
            proxy.setReaderConnections(sim.key("db3"), 3);

            sim.faults().stopReplica("db2");
            beginDowntime(sim, "db3");
            awaitState(sim, proxy, state(sim, "db1", "db1"));
            assertThat(proxy.readerConnections(sim.key("db2"))).isEqualTo(3);
            sim.sleep(Duration.ofSeconds(13));

            assertThat(proxy.readerConnections(sim.key("db2"))).isZero();
            assertThat(proxy.readerConnections(sim.key("db3"))).isEqualTo(3);
        });
    }

    @Test
    void aDeposedLeaderDoesNotSendTheRouteThatItHadDecidedOn() {
        Simulation.run(sim -> {
            SimProxy proxy = start(sim).get(0);
            String oldLeader = sim.awaitLeader().name();
            proxy.beforeNextRoute(() -> sim.faults().pauseLeader(Duration.ofSeconds(30)));
            sim.await(
                    "another leader",
                    () -> sim.leader()
                            .filter(node -> !node.name().equals(oldLeader))
                            .isPresent());

            sim.await(sim.takeOver("db1", Optional.of("db2")));
            sim.sleep(Duration.ofSeconds(40));

            assertThat(proxy.writerHistory()).isEqualTo(keys(sim, "db1", "db2"));
        });
    }

    @Test
    void observeOnlyContactsNoProxy() {
        Simulation.run(sim -> {
            sim.configure(RecoveryKeys.OBSERVE_ONLY, true);
            assertThat(start(sim)).allMatch(proxy -> proxy.requestCount() == 0);
        });
    }

    @Test
    void aProxyThatTwoClustersClaimStaysWithTheClusterThatItServes() {
        Simulation.run(sim -> {
            sim.addCluster("db1", "db2");
            sim.addCluster("other1", "other2");
            SimProxy unused = sim.proxies().add("unused", "*");
            SimProxy used = sim.proxies().add("used", "*");
            unused.setHealth(SimProxy.Health.DEAD);
            used.setHealth(SimProxy.Health.DEAD);
            used.overwrite(state(sim, "other2"));
            sim.start();
            unused.setHealth(SimProxy.Health.UP);
            used.setHealth(SimProxy.Health.UP);

            awaitState(sim, used, state(sim, "other1", "other2"));
            assertThat(unused.writerHistory()).isEmpty();
        });
    }

    @ParameterizedTest
    @EnumSource(LeaderFault.class)
    void aTakeoverSurvivesTheLossOfTheLeaderAtEveryStep(LeaderFault fault) {
        runWithFaultAtEveryStep((sim, proxies) -> fault.injector.accept(sim.faults()), ProxyControlTest::takeOver);
    }

    @Test
    void aTakeoverSurvivesTheLossOfAProxyAtEveryStep() {
        runWithFaultAtEveryStep(
                (sim, proxies) -> {
                    proxies.get(0).setHealth(SimProxy.Health.HUNG);
                    sim.clock()
                            .after(Duration.ofSeconds(9), () -> proxies.get(0).setHealth(SimProxy.Health.UP));
                },
                ProxyControlTest::takeOver);
    }

    @Test
    void aFailoverSurvivesTheLossOfTheLeaderAtEveryStep() {
        runWithFaultAtEveryStep(
                (sim, proxies) -> LeaderFault.CRASH.injector.accept(sim.faults()),
                sim -> sim.faults().kill("db1"));
    }

    private interface Fault {
        void inject(Simulation sim, List<SimProxy> proxies);
    }

    private static void takeOver(Simulation sim) {
        var _ = sim.takeOver("db1", Optional.of("db2"));
    }

    /** Each run has its own seed, and the fault one step later, until the incident ends before the fault. */
    private static void runWithFaultAtEveryStep(Fault fault, Consumer<Simulation> incident) {
        AtomicBoolean isInjected = new AtomicBoolean(true);
        int steps = 0;
        while (isInjected.getAndSet(false)) {
            int step = ++steps;
            Simulation.run(step, sim -> {
                List<SimProxy> proxies = start(sim);
                proxies.get(0).setWriterConnections(1);
                sim.faults().atStep(step, () -> {
                    isInjected.set(true);
                    fault.inject(sim, proxies);
                });

                incident.accept(sim);
                sim.sleep(Duration.ofSeconds(15));
                sim.settle();
                sim.sleep(TWO_CHECKS);

                List<InstanceKey> writable = sim.servers().stream()
                        .filter(SimServer::isWritable)
                        .map(SimServer::key)
                        .toList();
                assertThat(writable).hasSize(1);
                for (SimProxy proxy : proxies) {
                    assertThat(proxy.state().writers()).isEqualTo(writable);
                    assertThat(proxy.state().isHeld()).isFalse();
                    assertThat(proxy.violations()).isEmpty();
                    assertThat(proxy.writerHistory()).doesNotHaveDuplicates();
                }
            });
        }
        assertThat(steps).isGreaterThan(20);
    }

    private static List<SimProxy> start(Simulation sim) {
        sim.addCluster("db1", "db2", "db3");
        sim.servers().forEach(server -> server.setClusterAlias("shop"));
        List<SimProxy> proxies =
                List.of(sim.proxies().add("lb1", "alias=shop"), sim.proxies().add("lb2", "alias~=^sh"));
        sim.start();
        sim.sleep(TWO_CHECKS);
        return proxies;
    }

    private static DrainResult drain(Simulation sim, String host) {
        SimNode leader = sim.awaitLeader();
        return sim.await(
                leader.tasks().fork(() -> leader.controlPlane().proxies().drain(sim.key(host), Duration.ofSeconds(1))));
    }

    private static void beginDowntime(Simulation sim, String host) {
        Instant now = sim.clock().instant();
        sim.commit(new MetadataChange.BeginDowntime(
                new Downtime(sim.key(host), "dba", "test", now, now.plus(Duration.ofHours(1)))));
    }

    private static void awaitState(Simulation sim, SimProxy proxy, ProxyState expected) {
        sim.await(expected.toString(), () -> proxy.state().equals(expected));
    }

    private static ProxyState state(Simulation sim, String writer, String... readers) {
        return new ProxyState(keys(sim, writer), keys(sim, readers), false);
    }

    private static List<InstanceKey> keys(Simulation sim, String... hosts) {
        return List.of(hosts).stream().map(sim::key).toList();
    }
}
