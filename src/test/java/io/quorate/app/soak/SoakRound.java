package io.quorate.app.soak;

import static io.quorate.app.soak.SoakEnvironment.require;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.app.soak.Application.Acknowledgement;
import io.quorate.app.soak.Soak.RoundResult;
import io.quorate.demo.sandbox.LosslessSemiSync;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.TopologyCheck;
import io.quorate.model.gtid.GtidSet;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One round of the soak test: one or two takeovers, the fault, the repair of the cluster, and a final takeover. Table
 * contents are compared after each step.
 */
final class SoakRound {

    /** How long to observe a cluster in which no failover is expected. */
    private static final Duration OBSERVATION_PERIOD = Duration.ofSeconds(2);

    /** The observation period while the nodes cannot reach the primary. Longer than {@code PrimaryStallSeconds}. */
    private static final Duration UNREACHABLE_OBSERVATION_PERIOD = Duration.ofSeconds(11);

    /** The default of {@code InstancePollSeconds}. */
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(5);

    private final SoakEnvironment environment;
    private final RoundPlan plan;
    private final RoundSetup setup;
    private final boolean isRejoinAutomatic;
    private final long startedAt = System.nanoTime();
    private final long lastRecoveryIdBeforeRound;
    private final List<String> phases = new ArrayList<>();
    private final List<SandboxServer> possiblePrimaries = new ArrayList<>();
    private Optional<ReadinessPrediction> readiness = Optional.empty();
    private boolean isRepaired;
    private long phaseStartedAt = startedAt;

    /** The primary at the time of the fault. */
    private SandboxServer oldPrimary;

    /** When the takeovers before the fault ended, as a {@link System#nanoTime()} value. */
    private long takeoversEndedAt = startedAt;

    private long lastCheckedRecoveryId;

    SoakRound(SoakEnvironment environment, RoundPlan plan, boolean isRejoinAutomatic) {
        this.environment = environment;
        this.plan = plan;
        this.setup = new RoundSetup(environment, plan);
        this.oldPrimary = environment.primary();
        this.isRejoinAutomatic = isRejoinAutomatic;
        this.lastRecoveryIdBeforeRound = lastRecoveryId();
        this.lastCheckedRecoveryId = lastRecoveryIdBeforeRound;
    }

    /** @throws AssertionError with the timeline if a check fails */
    RoundResult run() {
        try {
            runTakeoversBeforeFault();
            setup.beforeFault();
            ReadinessPrediction prediction = awaitReadiness();
            endPhase("circumstances");
            return injectAndCheck(prediction);
        } catch (RuntimeException | AssertionError e) {
            throw new AssertionError(
                    "%s%s: %s%nat %s, after %s; %s; faulted servers %s%nreadiness: %s%nlast errors of the application: %s%n%s"
                            .formatted(
                                    plan.fault(),
                                    plan.describeCircumstances(),
                                    e.getMessage(),
                                    Instant.now(),
                                    phases,
                                    setup,
                                    environment.faultedServers(),
                                    readiness.map(ReadinessPrediction::summary),
                                    environment.application().lastErrors(),
                                    environment.nodes().timeline(lastRecoveryIdBeforeRound) + environment.serverLogs()),
                    e);
        } finally {
            setup.endBackup();
        }
    }

    /** Whether another round can run on the same servers. */
    boolean isRepaired() {
        return isRepaired;
    }

    private void endPhase(String name) {
        long now = System.nanoTime();
        phases.add(name + " " + Duration.ofNanos(now - phaseStartedAt).toMillis() + " ms");
        phaseStartedAt = now;
    }

    private void runTakeoversBeforeFault() {
        if (plan.takeoverTargetIndex().isEmpty()) {
            environment.setBehindProxies(plan.has(Circumstance.PROXY));
            return;
        }
        SandboxServer originalPrimary = environment.primary();
        SandboxServer target =
                environment.replicas().get(plan.takeoverTargetIndex().getAsInt());
        setup.beforeTakeovers(target);
        endPhase("setup");
        if (plan.has(Circumstance.TAKEOVER_AND_FAILBACK)) {
            takeOver(target);
            target = originalPrimary;
        }
        setup.beforeDemotion();
        takeOver(target);
        oldPrimary = target;
        takeoversEndedAt = System.nanoTime();
    }

    /**
     * Runs the final takeover, which promotes the old primary again if the fault replaced it, and otherwise another
     * replica. A server whose binary logs were reset is never the target, because it must still be rebuilt.
     */
    private void runTakeoverAfterRepair() {
        if (plan.takeoverTargetIndex().isPresent()) {
            List<SandboxServer> targets = environment.replicas().stream()
                    .filter(server -> !setup.isAffectedBy(server, Circumstance.RESET_BINARY_LOGS))
                    .toList();
            takeOver(targets.contains(oldPrimary) ? oldPrimary : targets.get(plan.number() % targets.size()));
            setup.undo();
        }
        // A small table keeps later comparisons and copies cheap.
        environment
                .primary()
                .execute("DELETE FROM " + Application.TABLE + " WHERE id < "
                        + environment.awaitWrite(environment.primary()).row());
    }

    private void takeOver(SandboxServer target) {
        CheckedTakeover.run(environment, setup, target);
        List<JsonNode> newRecoveries = recoveriesSince(lastCheckedRecoveryId);
        require(newRecoveries.size() == 1, "the takeover did not record exactly one recovery");
        require(newRecoveries.get(0).path("isSuccessful").asBoolean(), "the takeover is not recorded as successful");
        lastCheckedRecoveryId = newRecoveries.get(0).path("id").asLong();
        endPhase("takeover");
    }

    /**
     * Waits for the readiness report. Every round has a promotable replica with complete data, so the report must
     * say {@code ready} if the replicas are connected.
     */
    private ReadinessPrediction awaitReadiness() {
        environment.awaitWrite(oldPrimary);
        if (plan.fault().changesLeader() || plan.has(Circumstance.EXHAUSTED_RETRIES)) {
            SoakEnvironment.sleep(POLL_INTERVAL);
            environment.awaitAllHealthy();
        }
        SoakEnvironment.await("the cluster is reported as ready for a failover", () -> {
            environment.probeAll();
            readiness = environment.nodes().readiness(oldPrimary.key());
            return readiness
                    .filter(report -> report.isReady() || plan.has(Circumstance.STALE_IO_ERRORS))
                    .isPresent();
        });
        Optional<String> serverAllowedToBeRecovered = setup.affectedServer(Circumstance.PERSISTED_SETTINGS)
                .filter(server -> plan.has(Circumstance.LOSSLESS_SEMI_SYNC))
                .map(server -> server.key().toString());
        for (JsonNode recovery : recoveriesSince(lastCheckedRecoveryId)) {
            require(
                    serverAllowedToBeRecovered.equals(
                            Optional.of(recovery.path("failed").asText())),
                    "a recovery ran before the fault");
            lastCheckedRecoveryId = recovery.path("id").asLong();
        }
        ReadinessPrediction prediction = readiness.orElseThrow();
        environment
                .replicas()
                .forEach(replica -> require(
                        setup.isPromotable(replica) || !prediction.listsAsSuccessor(replica),
                        "readiness lists " + replica + " as a successor, but it must not be promoted"));
        return prediction;
    }

    private RoundResult injectAndCheck(ReadinessPrediction prediction) {
        long faultAt = System.nanoTime();
        SandboxServer primary;
        boolean wasUnlockedEarly;
        try (BackupLockMonitor lockMonitor =
                new BackupLockMonitor(environment, setup, plan.requiredAcknowledgements())) {
            Runnable fault = () -> plan.fault().inject(environment, new Random(plan.faultSeed()));
            if (plan.has(Circumstance.EXHAUSTED_RETRIES)) {
                ConnectionRetries.exhaustWhileNodesArePaused(
                        environment, setup.channelSpec().name(), fault);
            } else {
                fault.run();
            }
            primary = plan.expectedOutcome() == Fault.ExpectedOutcome.FAILOVER
                    ? awaitSuccessor(faultAt)
                    : waitAndFindCurrentPrimary(faultAt);
            wasUnlockedEarly = lockMonitor.wasUnlockedEarly(primary);
        }
        if (primary.equals(oldPrimary)) {
            reconnectAfterRestart();
        } else {
            // Every faulted server may have been the primary: the old primary fails first, and a replica that fails
            // later may have been promoted before it failed.
            possiblePrimaries.addAll(environment.faultedServers());
        }
        possiblePrimaries.add(primary);
        boolean isSuccessorPredictable =
                !primary.equals(oldPrimary) && environment.faultedServers().size() == 1 && !wasUnlockedEarly;
        List<SandboxServer> replicas = awaitReplicas(primary, prediction);
        SoakEnvironment.await("all recoveries end", environment.nodes()::areRecoveriesFinished);
        DataChecks.requireEqualTables(
                environment,
                primary,
                replicas.stream().filter(server -> !setup.isIncomplete(server)).toList());
        checkRoles(primary, replicas);
        int lostRowCount = checkLoss(primary, replicas, prediction);
        DataChecks.requireNone(
                rowsAcknowledgedByNonPrimaries(), "rows were acknowledged by a server other than the primary");
        Duration outage = environment.application().longestGap(faultAt);
        endPhase("fault");
        int rowsBeforeFencing = repair(primary);
        endPhase("repair");
        runTakeoverAfterRepair();
        isRepaired = true;
        require(
                !isSuccessorPredictable || prediction.listsAsSuccessor(primary),
                primary + " was promoted, but readiness named another successor");
        return new RoundResult(
                plan.number(),
                plan.fault().name(),
                plan.describeCircumstances(),
                outage,
                lostRowCount,
                rowsBeforeFencing,
                !primary.equals(oldPrimary),
                Duration.ofNanos(System.nanoTime() - startedAt),
                List.copyOf(phases));
    }

    private SandboxServer awaitSuccessor(long faultAt) {
        SoakEnvironment.await("another server accepts the application's writes", () -> {
            if (environment.faultedServers().size() > 1) {
                acknowledgeIfTheSuccessorFailed();
            }
            return successor(faultAt).isPresent();
        });
        return successor(faultAt).orElseThrow();
    }

    private SandboxServer waitAndFindCurrentPrimary(long faultAt) {
        SoakEnvironment.sleep(
                plan.fault() == Fault.PRIMARY_UNREACHABLE_FROM_NODES
                        ? UNREACHABLE_OBSERVATION_PERIOD
                        : OBSERVATION_PERIOD);
        SoakEnvironment.await(
                "the primary is replaced or no recovery is running",
                () -> successor(faultAt).isPresent() || environment.nodes().areRecoveriesFinished());
        if (environment.reachableServers().stream()
                .allMatch(server -> server.equals(oldPrimary) || server.reportsReadOnly())) {
            environment.markReachable(oldPrimary);
            return oldPrimary;
        }
        require(
                plan.expectedOutcome() == Fault.ExpectedOutcome.EITHER,
                "the healthy primary " + oldPrimary + " was replaced");
        return awaitSuccessor(faultAt);
    }

    /** After a planned restart of their source, replicas would wait a minute to reconnect, so reconnect them now. */
    private void reconnectAfterRestart() {
        if (plan.has(Circumstance.STALE_IO_ERRORS)) {
            environment.replicas().stream()
                    .filter(replica -> Channel.all(replica).stream()
                            .anyMatch(channel -> channel.ioThread().equals("Connecting")))
                    .forEach(replica -> replica.replication().reconnect());
        }
    }

    /** A new primary is not failed over until an operator acknowledges its promotion. */
    private void acknowledgeIfTheSuccessorFailed() {
        List<JsonNode> recoveries = environment.nodes().recoveries();
        if (recoveries.isEmpty()) {
            return;
        }
        JsonNode lastRecovery = recoveries.get(recoveries.size() - 1);
        boolean hasSuccessorFailed = environment.faultedServers().stream()
                .anyMatch(server -> server.key()
                        .toString()
                        .equals(lastRecovery.path("successor").asText()));
        if (hasSuccessorFailed
                && !lastRecovery.path("endedAt").isNull()
                && !lastRecovery.path("isAcknowledged").asBoolean()) {
            environment.nodes().command("ack-all-recoveries?comment=its%20successor%20died,%20too");
        }
    }

    private Optional<SandboxServer> successor(long faultAt) {
        return environment.reachableServers().stream()
                .filter(server ->
                        !server.equals(oldPrimary) && environment.application().hasWriteAcknowledgedBy(server, faultAt))
                .findFirst();
    }

    /**
     * Waits until every reachable replica replicates from the primary. A filtered, incomplete or multi-source replica
     * that is ahead of the primary is exempt if readiness predicted that its extra transactions could be lost.
     */
    private List<SandboxServer> awaitReplicas(SandboxServer primary, ReadinessPrediction prediction) {
        List<SandboxServer> servers = new ArrayList<>(environment.reachableServers());
        servers.removeIf(server -> !setup.isPromotable(server)
                && prediction.allowsLossOfNonDonorTransactions()
                && !gtidsMissingOn(
                                primary,
                                TopologyCheck.of(List.of(server)).received().union(environment.receivedGtids(server)))
                        .isEmpty());
        // TopologyCheck reads only the first channel; checkRoles covers the multi-source replica.
        List<SandboxServer> singleSourceServers =
                servers.stream().filter(server -> !setup.isMultiSource(server)).toList();
        List<String> problems = new ArrayList<>();
        SoakEnvironment.eventually(() -> {
            problems.clear();
            problems.addAll(TopologyCheck.of(singleSourceServers).problems(setup.errantAndSecondSourceGtids()));
            return problems.isEmpty();
        });
        require(problems.isEmpty(), String.join("; ", problems));
        servers.remove(primary);
        return servers;
    }

    private String gtidsMissingOn(SandboxServer primary, GtidSet received) {
        return environment
                .gtidHistories()
                .missingOn(
                        primary,
                        received.subtract(setup.errantAndSecondSourceGtids()).toLine());
    }

    private void checkRoles(SandboxServer primary, List<SandboxServer> replicas) {
        require(setup.isPromotable(primary), "the incomplete or multi-source replica " + primary + " was promoted");
        for (SandboxServer replica : replicas) {
            setup.requireReplicatesFrom(replica, primary);
            SoakEnvironment.await(
                    "replica_net_timeout is 60 again on " + replica,
                    () -> replica.queryOne("SELECT @@slave_net_timeout").equals(Optional.of("60")));
        }
        if (plan.requiredAcknowledgements() > 0) {
            SoakEnvironment.await(
                    "semi-sync is enabled on the primary " + primary, () -> LosslessSemiSync.isSourceEnabled(primary));
        }
    }

    /** Returns the number of lost rows: acknowledged, but received by no reachable replica. */
    private int checkLoss(SandboxServer primary, List<SandboxServer> replicas, ReadinessPrediction prediction) {
        Stream.concat(Stream.of(primary), replicas.stream()).forEach(server -> {
            String missingGtids = gtidsMissingOn(primary, environment.receivedGtids(server));
            require(
                    missingGtids.isEmpty(),
                    primary + " lacks transactions that " + server + " had received: " + missingGtids);
        });
        List<Acknowledgement> lostRows =
                Application.rowsMissingOn(environment.application().acknowledgedSince(takeoversEndedAt), primary);
        DataChecks.requireNone(
                lostRows.stream()
                        .filter(row -> row.server().equals(primary)
                                || !environment.faultedServers().contains(row.server()))
                        .toList(),
                "rows acknowledged by a healthy server were lost");
        int failedCount = environment.faultedServers().size();
        if (plan.requiredAcknowledgements() >= failedCount || (prediction.promisesNoLoss() && failedCount == 1)) {
            DataChecks.requireNone(
                    lostRows, "acknowledged rows were lost although semi-sync or readiness guaranteed no loss");
        }
        return lostRows.size();
    }

    private List<Acknowledgement> rowsAcknowledgedByNonPrimaries() {
        return DataChecks.acknowledgedByReplacedPrimaries(
                environment.application().acknowledgedSince(takeoversEndedAt), possiblePrimaries);
    }

    /**
     * Repairs the cluster. Without lossless semi-sync, a former primary that resumes can commit until a node fences it.
     *
     * @return how many rows the former primary acknowledged in that time
     */
    private int repair(SandboxServer primary) {
        Set<SandboxServer> faultedServers = Set.copyOf(environment.faultedServers());
        List<SandboxServer> resumingServers = plan.has(Circumstance.LOSSLESS_SEMI_SYNC)
                ? List.of()
                : faultedServers.stream().filter(SandboxServer::isRunning).toList();
        Repair repair = new Repair(environment, setup, primary, isRejoinAutomatic);
        repair.restartOrResume();
        long fencedAt = System.nanoTime();
        if (plan.requiredAcknowledgements() > 0) {
            environment.awaitMinimumUptime(primary);
            LosslessSemiSync.setSourceEnabled(primary, false);
        }
        repair.restoreTopology();
        DataChecks.requireEqualTables(environment, primary, environment.replicas());
        checkRecoveries(faultedServers);
        List<Acknowledgement> rowsFromFormerPrimaries = rowsAcknowledgedByNonPrimaries();
        DataChecks.requireNone(
                rowsFromFormerPrimaries.stream()
                        .filter(row -> !resumingServers.contains(row.server()) || row.sentAt() - fencedAt > 0)
                        .toList(),
                "rows were acknowledged by a former primary");
        if (plan.has(Circumstance.LOSSLESS_SEMI_SYNC) && plan.requiredAcknowledgements() >= faultedServers.size()) {
            DataChecks.requireNone(
                    Application.rowsMissingOn(environment.application().acknowledgedSince(takeoversEndedAt), primary),
                    "rows that a resumed former primary acknowledged were lost");
        }
        lastCheckedRecoveryId = lastRecoveryId();
        return rowsFromFormerPrimaries.size();
    }

    private List<JsonNode> recoveriesSince(long id) {
        return environment.nodes().recoveries().stream()
                .filter(recovery -> recovery.path("id").asLong() > id)
                .toList();
    }

    private long lastRecoveryId() {
        return environment.nodes().recoveries().stream()
                .mapToLong(recovery -> recovery.path("id").asLong())
                .max()
                .orElse(0);
    }

    /** Requires that recoveries ran only for failed servers, and that the old primary was replaced at most once. */
    private void checkRecoveries(Set<SandboxServer> faultedServers) {
        List<JsonNode> newRecoveries = recoveriesSince(lastCheckedRecoveryId);
        String wronglyRecoveredServers = newRecoveries.stream()
                .map(recovery -> recovery.path("failed").asText())
                .filter(failedServer -> faultedServers.stream()
                        .noneMatch(server -> server.key().toString().equals(failedServer)))
                .collect(Collectors.joining(", "));
        require(wronglyRecoveredServers.isEmpty(), "recoveries ran for healthy servers: " + wronglyRecoveredServers);
        long replacementCount = newRecoveries.stream()
                .filter(recovery -> !recovery.path("successor").asText("").isEmpty()
                        && recovery.path("failed")
                                .asText()
                                .equals(oldPrimary.key().toString()))
                .count();
        require(replacementCount <= 1, oldPrimary + " was replaced " + replacementCount + " times");
    }
}
