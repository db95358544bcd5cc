package io.quorate.sim;

import io.quorate.config.keys.DurabilityKeys;
import io.quorate.model.InstanceKey;
import io.quorate.model.ServerLocation;
import io.quorate.model.ServerStatus;
import io.quorate.model.findings.Finding;
import io.quorate.sim.server.SimClient;
import io.quorate.sim.server.SimServer;
import io.quorate.sim.server.Write;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** One cluster of a {@link Scenario}, with its proxy, its client and its operator. */
final class ScenarioCluster {

    private static final Duration SET_UP_TIME = Duration.ofSeconds(12);
    private static final Duration COMMIT_TIME = Duration.ofMillis(500);

    private final Simulation sim;
    private final ClusterPlan plan;
    private final CheckedCluster checked;
    private final SimOperator operator;
    private final Optional<SimProxy> proxy;
    private final SimClient tester;
    private Optional<LosslessChecks> losslessChecks = Optional.empty();
    private int hostCount;
    private boolean hasBeenLossless;
    private boolean hasGotStatement;

    /** Adds the servers, the proxy and the client. */
    ScenarioCluster(Simulation sim, ClusterPlan plan) {
        this.sim = sim;
        this.plan = plan;
        this.checked = addServers(sim, plan);
        this.hostCount = checked.servers().size();
        this.operator = new SimOperator(sim, checked);
        this.proxy = Optional.of("proxy-" + plan.name())
                .filter(name -> plan.hasProxy())
                .map(name -> sim.proxies().add(name, plan.name(), checked));
        sim.watchStatements(statement -> hasGotStatement |= checked.contains(statement.server()));
        this.tester = sim.network().addClient("tester-" + plan.name());
        SimClient client = sim.addLoad(new Dice(new SplittableRandom(plan.seed())).millis(40, 200));
        client.pickOnly(this::isKnownToClients);
        proxy.ifPresent(route -> client.useProxy(() -> route.writer().filter(server -> !server.isNewAtAddress())));
    }

    /** Sets the servers up in the same way each time, so that an {@link ObservedRun} gets the same cluster. */
    static CheckedCluster addServers(Simulation sim, ClusterPlan plan) {
        Dice dice = new Dice(new SplittableRandom(plan.seed()).split());
        String primary = plan.name() + 1;
        sim.addSeparateCluster(primary);
        List<SimServer> directReplicas = IntStream.range(0, plan.directReplicas())
                .mapToObj(i -> sim.addReplica(plan.name() + (i + 2), primary))
                .toList();
        for (int i = 0; i < plan.indirectReplicas(); i++) {
            sim.addReplica(plan.name() + (plan.directReplicas() + i + 2), plan.name() + 2);
        }
        CheckedCluster cluster = sim.checkedCluster(sim.server(primary));
        Duration connectRetry = Duration.ofSeconds(dice.pick(List.of(1, 1, 1, 10, 10, 60)));
        List<SimServer> servers = cluster.servers();
        for (SimServer server : servers) {
            server.setClusterAlias(plan.name());
            server.setConnectRetry(connectRetry);
            server.setSemiSyncPriority(plan.mayAdjustSemiSync() ? 1 : 0);
            server.setRelayLogRecovery(dice.oneIn(3));
            if (plan.hasDataCenters()) {
                boolean isEast = servers.indexOf(server) % 2 == 0;
                server.setLocation(new ServerLocation(isEast ? "east" : "west", "", ""));
            }
        }
        plan.semiSyncTimeout().ifPresent(timeout -> {
            sim.server(primary).enableSemiSyncSource(timeout);
            sim.server(primary).enableSemiSyncReplica();
            List<SimServer> semiSyncReplicas = directReplicas.stream()
                    .filter(replica -> replica == directReplicas.get(0) || !dice.oneIn(4))
                    .toList();
            semiSyncReplicas.forEach(SimServer::enableSemiSyncReplica);
            sim.traceSetup("semi-sync waits " + timeout + " for one of " + semiSyncReplicas);
        });
        return cluster;
    }

    void declarePolicy() {
        sim.await("the record of " + name(), () -> checked.entry().isPresent());
        if (!plan.policy().isEmpty()) {
            apply(plan.policy());
        }
    }

    /** Replaces the cluster's settings. Blocks. */
    void apply(SortedMap<String, String> policy) {
        endGuarantee();
        hasBeenLossless |= checked.isLossless();
        operator.apply(policy);
    }

    /** Waits for the proxy's route, and for the guarantee unless the cluster cannot give it. */
    void awaitSetUp() {
        sim.waitUntil(
                () -> (isGuaranteed() || !checked.isLossless())
                        && proxy.map(route -> route.writer().isPresent()).orElse(true),
                SET_UP_TIME);
    }

    /** Repairs the servers and acknowledges the recoveries. Returns whether the cluster is fit for another episode. */
    boolean returnToService() {
        if (checked.hasTampering()) {
            return false;
        }
        checked.servers().forEach(server -> sim.faults().endOutage(server.name()));
        operator.acknowledgeRecoveries();
        // Quorate reports errant transactions, and trusts a restarted replica, only after further probes.
        sim.sleep(Duration.ofSeconds(12));
        awaitSetUp();
        return checked.runningRecoveries().isEmpty()
                && primary().isUp()
                && primary().isWritable()
                && !replicas().isEmpty();
    }

    // What the cluster looks like

    String name() {
        return plan.name();
    }

    ClusterPlan plan() {
        return plan;
    }

    CheckedCluster checked() {
        return checked;
    }

    SimOperator operator() {
        return operator;
    }

    Optional<SimProxy> proxy() {
        return proxy;
    }

    String nextHost() {
        return name() + ++hostCount;
    }

    SimServer primary() {
        return checked.newestPrimary();
    }

    /** The monitored servers that replicate from the primary. */
    List<SimServer> replicas() {
        Optional<InstanceKey> primary = Optional.of(primary().key());
        return checked.servers().stream()
                .filter(server -> server.isUp()
                        && server.isReplicating()
                        && server.source().equals(primary)
                        && !sim.network().isCut(sim.nodeNames().get(0), server.name()))
                .toList();
    }

    /** Whether Quorate has changed no server, and sends the clients to the primary. */
    boolean isUntouched() {
        return !hasGotStatement
                && proxy.map(route -> route.writer().equals(Optional.of(primary())))
                        .orElse(true);
    }

    boolean isOrWasLossless() {
        return hasBeenLossless || checked.isLossless();
    }

    /** Whether the option files set up a semi-sync that does not fall back. */
    boolean hasLosslessOptionFiles() {
        return plan.semiSyncTimeout()
                .filter(timeout -> timeout.compareTo(Duration.ofHours(1)) >= 0)
                .isPresent();
    }

    /** Whether Quorate may have set up semi-sync, and no longer manages it. */
    boolean hasLeftoverSemiSync() {
        return hasBeenLossless && checked.setting(DurabilityKeys.DURABILITY).equals("unmanaged");
    }

    /** One phrase for each server, for the report of a violation. */
    String describeServers() {
        return checked.servers().stream()
                .map(server -> server
                        + sim.faults()
                                .ongoingOutage(server)
                                .map(period -> " " + period.outage)
                                .orElse("")
                        + (server.isWritable() ? " writable" : "")
                        + (server.waitingCommits() > 0 ? " waiting" : "")
                        + server.source()
                                .map(source -> (server.isReplicating() ? " below " : " stopped below ") + source.host())
                                .orElse(""))
                .collect(Collectors.joining(", "));
    }

    /** The leader's findings, including those that a downtime silences. After a failover it may see several clusters. */
    Stream<Finding> findings() {
        return sim.leader().stream()
                .flatMap(leader -> checked.servers().stream()
                        .flatMap(server -> leader.view().clusterOf(server.key()).stream())
                        .distinct()
                        .flatMap(view -> leader.services().ports().findings().ofCluster(view).stream()));
    }

    private boolean isGuaranteed() {
        return LosslessChecks.recordOf(sim, primary().key()).isGuaranteed();
    }

    // What an application sees

    /** A client without a proxy tries every server that is no replica. */
    private boolean isKnownToClients(SimServer server) {
        return checked.contains(server)
                && !server.isNewAtAddress()
                && (!checked.hasTampering() || checked.hasBeenPrimary(server));
    }

    /** Tries to commit, through the proxy if there is one. Blocks for a moment. */
    boolean canCommit() {
        List<Write> writes = proxy.map(route -> route.writer().filter(server -> !server.isNewAtAddress()).stream())
                .orElseGet(() -> checked.untamperedServers().stream().filter(SimServer::isWritable))
                .map(tester::write)
                .toList();
        return sim.waitUntil(() -> writes.stream().anyMatch(Write::isAcknowledged), COMMIT_TIME);
    }

    // Checks

    /** Starts to check {@link Invariant#LOSSLESS} if the guarantee is in force. */
    void expectLossless() {
        if (losslessChecks.isEmpty() && checked.isLossless() && isGuaranteed()) {
            losslessChecks = Optional.of(new LosslessChecks(sim, checked));
        }
    }

    /** An operator chooses the primary, and so accepts the loss of commits of the current one. */
    void acceptLoss() {
        losslessChecks.ifPresent(checks -> checks.acceptLossOf(primary()));
    }

    /** An operator changes the durability, or turns semi-sync off. */
    void endGuarantee() {
        losslessChecks = Optional.empty();
    }

    void checkCommitsAndRoutes() {
        if (!checked.runningRecoveries().isEmpty()) {
            return;
        }
        losslessChecks.ifPresent(checks -> {
            checks.check();
            sim.recordCoverage(Coverage.LOSSLESS_CHECKED);
        });
        proxy.ifPresent(route -> {
            route.violations().stream().findFirst().ifPresent(violation -> {
                throw new InvariantViolation(Invariant.PROXY_ROUTE, violation);
            });
            if (route.writerHistory().size() > 1) {
                sim.recordCoverage(Coverage.REROUTED_PROXY);
            }
        });
    }

    /** Empty without a proxy. */
    Optional<SimServer> proxyWriter() {
        return proxy.flatMap(route -> route.writer());
    }

    /** Whether a primary that takes no writes and a fenced candidate each hold a write that the other lacks. Only a person may choose. */
    boolean hasPrimaryDivergedFromCandidate() {
        SimServer primary = primary();
        return (primary.isReadOnly()
                        || (primary.isUnableToCommit() && sim.faults().hasRestartedUnexpectedly(primary)))
                && checked.servers().stream()
                        .filter(server -> sim.state()
                                .recoveries()
                                .serverStatuses()
                                .of(server.key())
                                .filter(status -> status.isFenced() && status.role() == ServerStatus.Role.CANDIDATE)
                                .isPresent())
                        .filter(candidate -> mayHaveAcknowledgedWrites(candidate, primary))
                        .anyMatch(candidate -> !primary.heldWrites().containsAll(candidate.heldWrites())
                                && !candidate.heldWrites().containsAll(primary.heldWrites()));
    }

    /** False if semi-sync provably kept all of the candidate's own commits waiting, so that they could be given up. */
    private boolean mayHaveAcknowledgedWrites(SimServer candidate, SimServer primary) {
        return !checked.isLossless()
                || sim.faults().hasRestartedUnexpectedly(candidate)
                || sim.network().writes().stream()
                        .anyMatch(write ->
                                write.server() == candidate && write.isAcknowledged() && !primary.hasRowOf(write));
    }
}
