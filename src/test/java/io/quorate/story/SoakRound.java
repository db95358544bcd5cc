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

/**
 * One round: one or two takeovers, the fault, the repair with its rejoins, and a last takeover. Table contents are compared
 * after each of them.
 */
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
    private final boolean rejoinsItself;
    private final long started = System.nanoTime();
    private final long earlierRound;
    private final List<String> phases = new ArrayList<>();
    private final List<SandboxServer> primaries = new ArrayList<>();
    private Optional<Prediction> answer = Optional.empty();
    private boolean isRepaired;
    private long phaseStarted = started;

    /** The primary at the time of the fault. */
    private SandboxServer old;

    /** When the takeovers before the fault had ended, as {@link System#nanoTime()}, and the last recovery until then. */
    private long takenOver = started;

    private long earlierRecovery;

    SoakRound(Scene scene, RoundPlan plan, boolean rejoinsItself) {
        this.scene = scene;
        this.plan = plan;
        this.setup = new RoundSetup(scene, plan);
        this.old = scene.primary();
        this.rejoinsItself = rejoinsItself;
        this.earlierRound = lastRecovery();
        this.earlierRecovery = earlierRound;
    }

    /** @throws AssertionError with the timeline if a check fails */
    Round play() {
        try {
            takeOverBeforeTheFault();
            setup.beforeFault();
            Prediction prediction = askReadiness();
            endPhase("circumstances");
            return injectAndCheck(prediction);
        } catch (RuntimeException | AssertionError e) {
            throw new AssertionError(
                    "%s%s: %s%nat %s, after %s; %s; struck %s%nreadiness: %s%nlast errors of the application: %s%n%s"
                            .formatted(
                                    plan.fault(),
                                    plan.describeCircumstances(),
                                    e.getMessage(),
                                    Instant.now(),
                                    phases,
                                    setup,
                                    scene.struck(),
                                    answer.map(Prediction::summary),
                                    scene.application().refusals(),
                                    scene.watchers().timeline(earlierRound) + scene.serverLogs()),
                    e);
        } finally {
            setup.endBackup();
        }
    }

    /** Whether another round can be played on the same servers. */
    boolean isRepaired() {
        return isRepaired;
    }

    private void endPhase(String name) {
        long now = System.nanoTime();
        phases.add(name + " " + Duration.ofNanos(now - phaseStarted).toMillis() + " ms");
        phaseStarted = now;
    }

    private void takeOverBeforeTheFault() {
        if (plan.takeoverTarget().isEmpty()) {
            scene.setBehindProxies(plan.has(Circumstance.PROXY));
            return;
        }
        SandboxServer first = scene.primary();
        SandboxServer target = scene.replicas().get(plan.takeoverTarget().getAsInt());
        setup.beforeTakeovers(target);
        endPhase("setup");
        if (plan.has(Circumstance.TAKEOVER_AND_BACK)) {
            takeOver(target);
            target = first;
        }
        setup.beforeDemotion();
        takeOver(target);
        old = target;
        takenOver = System.nanoTime();
    }

    /** Back to the primary that failed, if there is one. A server with reset logs stays a replica, to be rebuilt. */
    private void takeOverAfterTheRepair() {
        if (plan.takeoverTarget().isPresent()) {
            List<SandboxServer> targets = scene.replicas().stream()
                    .filter(server -> !setup.has(server, Circumstance.RESET_BINARY_LOGS))
                    .toList();
            takeOver(targets.contains(old) ? old : targets.get(plan.number() % targets.size()));
            setup.undo();
        }
        // A small table keeps later comparisons and copies cheap.
        scene.primary()
                .execute("DELETE FROM " + Application.TABLE + " WHERE id < "
                        + scene.awaitWrite(scene.primary()).row());
    }

    private void takeOver(SandboxServer target) {
        Takeover.play(scene, setup, target);
        List<JsonNode> since = recoveriesSince(earlierRecovery);
        require(since.size() == 1, "the takeover was not the only recovery");
        require(since.get(0).path("isSuccessful").asBoolean(), "the takeover is not recorded as successful");
        earlierRecovery = since.get(0).path("id").asLong();
        endPhase("takeover");
    }

    /** Every draw leaves a complete replica to promote, so the cluster must be ready while its replicas are connected. */
    private Prediction askReadiness() {
        scene.awaitWrite(old);
        if (plan.fault().changesLeader() || plan.has(Circumstance.EXHAUSTED_RETRIES)) {
            Scene.sleep(POLL_INTERVAL);
            scene.awaitAllWell();
        }
        Scene.await("the cluster is ready", () -> {
            scene.probeAll();
            answer = scene.watchers().readiness(old.key());
            return answer.filter(given -> given.isReady() || plan.has(Circumstance.STALE_IO_ERRORS))
                    .isPresent();
        });
        Optional<String> repaired = setup.replica(Circumstance.PERSISTED_SETTINGS)
                .filter(server -> plan.has(Circumstance.LOSSLESS_SEMI_SYNC))
                .map(server -> server.key().toString());
        for (JsonNode recovery : recoveriesSince(earlierRecovery)) {
            require(repaired.equals(Optional.of(recovery.path("failed").asText())), "a recovery ran before the fault");
            earlierRecovery = recovery.path("id").asLong();
        }
        Prediction prediction = answer.orElseThrow();
        scene.replicas()
                .forEach(replica -> require(
                        setup.isPromotable(replica) || !prediction.names(replica),
                        "readiness names " + replica + ", which must not be promoted"));
        return prediction;
    }

    private Round injectAndCheck(Prediction prediction) {
        long began = System.nanoTime();
        SandboxServer primary;
        boolean wasUnlocked;
        try (BackupWatch backup = new BackupWatch(scene, setup, plan.acknowledgements())) {
            Runnable fault = () -> plan.fault().strike(scene, new Random(plan.faultSeed()));
            if (plan.has(Circumstance.EXHAUSTED_RETRIES)) {
                Retries.exhaust(scene, setup.link().channel(), fault);
            } else {
                fault.run();
            }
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
        Scene.await("all recoveries end", scene.watchers()::areRecoveriesOver);
        DataChecks.requireEqualTables(
                scene,
                primary,
                replicas.stream().filter(server -> !setup.isIncomplete(server)).toList());
        checkRole(primary, replicas);
        int lost = checkLoss(primary, replicas, prediction);
        DataChecks.requireNone(secondWriterRows(), "rows were acknowledged by a second server");
        Duration outage = scene.application().longestBreak(began);
        endPhase("fault");
        int beforeFencing = repair(primary);
        endPhase("repair");
        takeOverAfterTheRepair();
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
                Duration.ofNanos(System.nanoTime() - started),
                List.copyOf(phases));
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
        Scene.await(
                "no recovery runs",
                () -> successor(began).isPresent() || scene.watchers().areRecoveriesOver());
        if (scene.reachable().stream().allMatch(server -> server == old || server.isSeenReadOnly())) {
            scene.isBack(old);
            return old;
        }
        require(plan.ending() == Fault.Ending.EITHER, "the healthy primary " + old + " was replaced");
        return awaitSuccessor(began);
    }

    /** After a planned restart of their source, replicas wait for a minute whatever the nodes do. */
    private void reconnectAfterRestart() {
        if (plan.has(Circumstance.STALE_IO_ERRORS)) {
            scene.replicas().stream()
                    .filter(replica -> Channel.all(replica).stream()
                            .anyMatch(channel -> channel.ioThread().equals("Connecting")))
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

    /** Every reachable replica must follow, but for one that is ahead and is no donor, if readiness stated that loss. */
    private List<SandboxServer> awaitReplicas(SandboxServer primary, Prediction prediction) {
        List<SandboxServer> servers = new ArrayList<>(scene.reachable());
        servers.removeIf(server -> !setup.isPromotable(server)
                && prediction.excludesFilteredReplicas()
                && !missingOn(primary, RollCall.of(List.of(server)).received().union(scene.received(server)))
                        .isEmpty());
        // A roll call reads only the first channel; checkRole covers the multi-source replica.
        List<SandboxServer> singleSource =
                servers.stream().filter(server -> !setup.isMultiSource(server)).toList();
        List<String> complaints = new ArrayList<>();
        Scene.eventually(() -> {
            complaints.clear();
            complaints.addAll(RollCall.of(singleSource).complaints(setup.foreign()));
            return complaints.isEmpty();
        });
        require(complaints.isEmpty(), String.join("; ", complaints));
        servers.remove(primary);
        return servers;
    }

    private String missingOn(SandboxServer primary, GtidSet received) {
        return scene.transactions()
                .missingOn(primary, received.subtract(setup.foreign()).toLine());
    }

    private void checkRole(SandboxServer primary, List<SandboxServer> replicas) {
        require(setup.isPromotable(primary), "the incomplete or multi-source replica " + primary + " was promoted");
        for (SandboxServer replica : replicas) {
            setup.requireFollows(replica, primary);
            Scene.await(
                    "replica_net_timeout is 60 again on " + replica,
                    () -> replica.queryOne("SELECT @@slave_net_timeout").equals(Optional.of("60")));
        }
        if (plan.acknowledgements() > 0) {
            Scene.await("semi-sync is enabled on the primary " + primary, () -> Lossless.isAwaited(primary));
        }
    }

    /** Returns how many acknowledged rows are lost that no reachable replica had received. */
    private int checkLoss(SandboxServer primary, List<SandboxServer> replicas, Prediction prediction) {
        Stream.concat(Stream.of(primary), replicas.stream()).forEach(server -> {
            String missing = missingOn(primary, scene.received(server));
            require(missing.isEmpty(), primary + " lacks what " + server + " had received: " + missing);
        });
        List<Acknowledgement> lost = Application.missing(scene.application().since(takenOver), primary);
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
        return DataChecks.byReplacedPrimaries(scene.application().since(takenOver), primaries);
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
            scene.awaitStartIsPast(primary);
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
                    Application.missing(scene.application().since(takenOver), primary),
                    "rows acknowledged on waking are lost");
        }
        earlierRecovery = lastRecovery();
        return stray.size();
    }

    private List<JsonNode> recoveriesSince(long id) {
        return scene.watchers().recoveries().stream()
                .filter(recovery -> recovery.path("id").asLong() > id)
                .toList();
    }

    private long lastRecovery() {
        return scene.watchers().recoveries().stream()
                .mapToLong(recovery -> recovery.path("id").asLong())
                .max()
                .orElse(0);
    }

    /** Only a failed server may have been recovered, and replaced only once. */
    private void checkRecoveries(Set<SandboxServer> struck) {
        List<JsonNode> since = recoveriesSince(earlierRecovery);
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
