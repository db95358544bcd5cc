package io.quorate.story;

import static io.quorate.story.Scene.require;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.model.gtid.GtidSet;
import io.quorate.sandbox.Lossless;
import io.quorate.sandbox.RollCall;
import io.quorate.sandbox.SandboxServer;
import io.quorate.story.Application.Acknowledgement;
import io.quorate.story.Soak.Round;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One round: applies the circumstances, asks {@code readiness}, injects the fault, checks the outcome and repairs. */
final class SoakRound {

    /** How long a cluster is watched in which no failover is expected. */
    private static final Duration WATCHED = Duration.ofSeconds(2);

    /** The same while the nodes cannot reach the primary: longer than they wait for a silent one. */
    private static final Duration WATCHED_SILENT = Duration.ofSeconds(11);

    /** The default of {@code InstancePollSeconds}. */
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(5);

    private final Scene scene;
    private final RoundPlan plan;
    private final RoundSetup setup;
    private final SandboxServer old;
    private final boolean rejoinsItself;
    private final long started = System.nanoTime();
    private final long earlierRecovery;
    private final List<SandboxServer> primaries = new ArrayList<>();
    private Optional<Prediction> answer = Optional.empty();
    private boolean isRepaired;

    SoakRound(Scene scene, RoundPlan plan, boolean rejoinsItself) {
        this.scene = scene;
        this.plan = plan;
        this.setup = new RoundSetup(scene, plan);
        this.old = scene.primary();
        this.rejoinsItself = rejoinsItself;
        this.earlierRecovery = lastRecovery();
    }

    /** @throws AssertionError with the timeline if a check fails */
    Round play() {
        try {
            setup.apply();
            return injectAndCheck(askReadiness());
        } catch (RuntimeException | AssertionError e) {
            throw new AssertionError(
                    "%s %s: %s%nat %s; %s; struck %s%nreadiness: %s%nlast errors of the application: %s%n%s"
                            .formatted(
                                    plan.fault(),
                                    plan.describeCircumstances(),
                                    e.getMessage(),
                                    Instant.now(),
                                    setup,
                                    scene.struck(),
                                    answer.map(Prediction::summary),
                                    scene.application().refusals(),
                                    scene.watchers().timeline(earlierRecovery) + scene.serverLogs()),
                    e);
        } finally {
            setup.endBackup();
        }
    }

    /** Whether another round can be played on the same servers. */
    boolean isRepaired() {
        return isRepaired;
    }

    /** Every draw leaves a complete replica to promote, so the cluster must be ready while its replicas are connected. */
    private Prediction askReadiness() {
        scene.awaitWrite(old);
        if (plan.fault().changesLeader()) {
            Scene.sleep(POLL_INTERVAL);
            scene.awaitAllWell();
        }
        Scene.await("the cluster is ready", () -> {
            scene.probeAll();
            answer = scene.watchers().readiness(old.key());
            return answer.filter(given -> given.isReady() || plan.has(Circumstance.STALE_IO_ERRORS))
                    .isPresent();
        });
        require(lastRecovery() == earlierRecovery, "a recovery ran before the fault");
        return answer.orElseThrow();
    }

    private Round injectAndCheck(Prediction prediction) {
        long began = System.nanoTime();
        SandboxServer primary;
        boolean wasUnlocked;
        try (BackupWatch backup = new BackupWatch(scene, setup, plan.acknowledgements())) {
            plan.fault().strike(scene, new Random(plan.faultSeed()));
            primary = plan.ending() == Fault.Ending.SUCCESSOR ? awaitSuccessor(began) : watchPrimary(began);
            wasUnlocked = backup.unlocked(primary);
        }
        if (primary == old) {
            reconnectAfterRestart();
        } else {
            // The old primary is struck first; a replica that is struck later may have been promoted by then.
            primaries.addAll(scene.struck());
        }
        primaries.add(primary);
        boolean isPredictable = primary != old && scene.struck().size() == 1 && !wasUnlocked;
        List<SandboxServer> replicas = awaitReplicas(primary, prediction);
        Scene.await("all recoveries end", this::areRecoveriesOver);
        DataChecks.requireEqualTables(
                scene,
                primary,
                replicas.stream().filter(server -> !setup.isFiltered(server)).toList());
        checkRole(primary, replicas);
        int lost = checkLoss(primary, replicas, prediction);
        DataChecks.requireNone(secondWriterRows(), "rows were acknowledged by a second server");
        Duration outage = scene.application().longestBreak(began);
        int beforeFencing = repair(primary);
        isRepaired = true;
        require(
                !isPredictable || prediction.names(primary),
                primary + " was promoted, but readiness named another successor");
        return new Round(
                plan.number(),
                plan.fault().name(),
                plan.describeCircumstances(),
                outage,
                lost,
                beforeFencing,
                primary != old,
                Duration.ofNanos(System.nanoTime() - started));
    }

    private SandboxServer awaitSuccessor(long began) {
        Scene.await("another server takes the application's rows", () -> {
            if (scene.struck().size() > 1) {
                acknowledgeIfItsSuccessorWasStruck();
            }
            return successor(began).isPresent();
        });
        return successor(began).orElseThrow();
    }

    private SandboxServer watchPrimary(long began) {
        Scene.sleep(plan.fault() == Fault.PRIMARY_OUT_OF_OUR_SIGHT ? WATCHED_SILENT : WATCHED);
        Scene.await("no recovery runs", () -> successor(began).isPresent() || areRecoveriesOver());
        if (scene.reachable().stream().allMatch(server -> server == old || server.isSeenReadOnly())) {
            scene.isBack(old);
            return old;
        }
        require(plan.ending() == Fault.Ending.EITHER, "the healthy primary " + old + " was replaced");
        return awaitSuccessor(began);
    }

    /** After a restart of their source, replicas wait for a minute whatever the nodes do. */
    private void reconnectAfterRestart() {
        if (plan.has(Circumstance.STALE_IO_ERRORS) || plan.fault() == Fault.PRIMARY_RESTARTS_AT_ONCE) {
            String column = old.distribution().isMariaDb() ? "Slave_IO_Running" : "Replica_IO_Running";
            scene.replicas().stream()
                    .filter(replica -> replica.replication().status(column).equals(Optional.of("Connecting")))
                    .forEach(replica -> replica.replication().reconnect());
        }
    }

    /** A new primary is not failed over until an operator acknowledges its promotion. */
    private void acknowledgeIfItsSuccessorWasStruck() {
        List<JsonNode> recoveries = scene.watchers().recoveries();
        if (recoveries.isEmpty()) {
            return;
        }
        JsonNode last = recoveries.get(recoveries.size() - 1);
        boolean isStruck = scene.struck().stream()
                .anyMatch(server ->
                        server.key().toString().equals(last.path("successor").asText()));
        if (isStruck
                && !last.path("endedAt").isNull()
                && !last.path("isAcknowledged").asBoolean()) {
            scene.watchers().command("ack-all-recoveries?comment=its%20successor%20died,%20too");
        }
    }

    private Optional<SandboxServer> successor(long began) {
        return scene.reachable().stream()
                .filter(server -> server != old && scene.application().isServedBy(server, began))
                .findFirst();
    }

    /** Every reachable replica must follow, but for a filtered one that is ahead, if readiness stated that loss. */
    private List<SandboxServer> awaitReplicas(SandboxServer primary, Prediction prediction) {
        List<SandboxServer> servers = new ArrayList<>(scene.reachable());
        servers.removeIf(server -> setup.isFiltered(server)
                && prediction.excludesFilteredReplicas()
                && !missingOn(primary, RollCall.of(List.of(server)).received().union(scene.received(server)))
                        .isEmpty());
        List<String> complaints = new ArrayList<>();
        Scene.eventually(() -> {
            complaints.clear();
            complaints.addAll(RollCall.of(servers).complaints(setup.errant()));
            return complaints.isEmpty();
        });
        require(complaints.isEmpty(), String.join("; ", complaints));
        servers.remove(primary);
        return servers;
    }

    private String missingOn(SandboxServer primary, GtidSet received) {
        return Transactions.missingOn(primary, received.subtract(setup.errant()).toLine());
    }

    private void checkRole(SandboxServer primary, List<SandboxServer> replicas) {
        require(!setup.isFiltered(primary), "the filtered replica " + primary + " was promoted");
        for (SandboxServer replica : replicas) {
            require(replica.replication().uses(setup.link()), replica + " lost its channel name, account or TLS");
            Scene.await(
                    "replica_net_timeout is 60 again on " + replica,
                    () -> replica.queryOne("SELECT @@slave_net_timeout").equals(Optional.of("60")));
        }
        if (primary != old && plan.acknowledgements() > 0) {
            Scene.await("semi-sync is enabled on the new primary " + primary, () -> Lossless.isAwaited(primary));
        }
    }

    /** Returns how many acknowledged rows are lost that no reachable replica had received. */
    private int checkLoss(SandboxServer primary, List<SandboxServer> replicas, Prediction prediction) {
        Stream.concat(Stream.of(primary), replicas.stream()).forEach(server -> {
            String missing = missingOn(primary, scene.received(server));
            require(missing.isEmpty(), primary + " lacks what " + server + " had received: " + missing);
        });
        List<Acknowledgement> lost = Application.missing(scene.application().since(started), primary);
        DataChecks.requireNone(
                lost.stream()
                        .filter(row -> row.by() == primary || !scene.struck().contains(row.by()))
                        .toList(),
                "rows of a healthy server are lost");
        int failed = scene.struck().size();
        if (plan.acknowledgements() >= failed || (prediction.promisesNoLoss() && failed == 1)) {
            DataChecks.requireNone(lost, "acknowledged rows are lost in spite of semi-sync or readiness");
        }
        return lost.size();
    }

    private List<Acknowledgement> secondWriterRows() {
        return DataChecks.byReplacedPrimaries(scene.application().since(started), primaries);
    }

    /**
     * Without lossless semi-sync, nothing stops a primary that wakes up from committing until a node reaches it.
     *
     * @return how many rows it acknowledged in that time
     */
    private int repair(SandboxServer primary) {
        Set<SandboxServer> struck = Set.copyOf(scene.struck());
        List<SandboxServer> waking = plan.has(Circumstance.LOSSLESS_SEMI_SYNC)
                ? List.of()
                : struck.stream().filter(SandboxServer::isRunning).toList();
        Repair repair = new Repair(scene, setup, primary, rejoinsItself);
        repair.revive();
        long fenced = System.nanoTime();
        if (plan.acknowledgements() > 0) {
            Lossless.await(primary, false);
        }
        repair.restoreTopology();
        DataChecks.requireEqualTables(scene, primary, scene.replicas());
        checkRecoveries(struck);
        List<Acknowledgement> stray = secondWriterRows();
        DataChecks.requireNone(
                stray.stream()
                        .filter(row -> !waking.contains(row.by()) || row.sentAt() - fenced > 0)
                        .toList(),
                "rows were acknowledged by a former primary");
        if (plan.has(Circumstance.LOSSLESS_SEMI_SYNC) && plan.acknowledgements() >= struck.size()) {
            DataChecks.requireNone(
                    Application.missing(scene.application().since(started), primary),
                    "rows acknowledged on waking are lost");
        }
        // A small table keeps later comparisons and copies cheap.
        primary.execute("DELETE FROM " + Application.TABLE + " WHERE id < "
                + scene.awaitWrite(primary).row());
        return stray.size();
    }

    private boolean areRecoveriesOver() {
        return scene.watchers()
                .fleet()
                .filter(fleet ->
                        fleet.path("recoveries").findValues("endedAt").stream().noneMatch(JsonNode::isNull))
                .isPresent();
    }

    private long lastRecovery() {
        return scene.watchers().recoveries().stream()
                .mapToLong(recovery -> recovery.path("id").asLong())
                .max()
                .orElse(0);
    }

    /** Only a failed server may have been recovered, and replaced only once. */
    private void checkRecoveries(Set<SandboxServer> struck) {
        List<JsonNode> since = scene.watchers().recoveries().stream()
                .filter(recovery -> recovery.path("id").asLong() > earlierRecovery)
                .toList();
        String needless = since.stream()
                .map(recovery -> recovery.path("failed").asText())
                .filter(failed -> struck.stream()
                        .noneMatch(server -> server.key().toString().equals(failed)))
                .collect(Collectors.joining(", "));
        require(needless.isEmpty(), "healthy servers were recovered: " + needless);
        long replaced = since.stream()
                .filter(recovery -> !recovery.path("successor").asText("").isEmpty()
                        && recovery.path("failed").asText().equals(old.key().toString()))
                .count();
        require(replaced <= 1, old + " was replaced " + replaced + " times");
    }
}
