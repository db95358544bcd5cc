package io.quorate.sim;

import io.quorate.adapters.mysql.ReplicationThreads;
import io.quorate.consensus.statemachine.tags.TestTags;
import io.quorate.model.RecordEntry.ReusedGtids;
import io.quorate.model.copy.PendingCopy;
import io.quorate.sim.ErasureOperator.Consent;
import io.quorate.sim.Faults.Outage;
import io.quorate.sim.server.SimServer;
import io.quorate.sim.server.Statement;
import io.quorate.sim.server.StatementOutcome;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;

/** The incidents that may end with an erasure. The methods block. */
final class ErasureIncidents {

    /** How long Quorate gets to notice a change, or to begin an automatic copy. */
    private static final Duration REACTION_TIME = Duration.ofMillis(2_500);

    private final Stage stage;
    private final Simulation sim;
    private final Faults faults;
    private final Dice dice;
    private final ScenarioCluster cluster;
    private final Tampering tampering;
    private final ErasureOperator operator;
    private final ErasureSteps steps;

    ErasureIncidents(Stage stage) {
        this.stage = stage;
        this.sim = stage.sim();
        this.faults = stage.faults();
        this.dice = stage.dice();
        this.cluster = stage.cluster();
        this.tampering = new Tampering(stage);
        this.operator = stage.erasureOperator();
        this.steps = stage.erasureSteps();
        if (dice.oneIn(10)) {
            stage.extraFaults().atStep(dice.between(1, 60), stage.extraFaults()::failNode);
        }
    }

    // Incidents

    void addReplica() {
        maybeSpoilDonor();
        SimServer server = tampering.addMonitoredServer(newServer -> {
            switch (dice.between(1, 6)) {
                case 1 -> newServer.commitErrantTransaction();
                case 2 -> newServer.insertUnloggedRow();
                default -> {}
            }
            newServer.setReadOnly(!dice.oneIn(3));
        });
        maybePutToUse(server);
        Consent consent = dice.pick(List.of(Consent.NONE, Consent.NONE, Consent.ERASE, Consent.DISCARD));
        Runnable request =
                () -> operator.addReplica(server.name(), cluster.primary().name(), consent);
        if (dice.oneIn(4)) {
            CompletableFuture<Void> end = sim.fork(server.name(), request);
            sim.sleep(Duration.ofMillis(100));
            rebuildDonor();
            sim.clock().await(end);
        } else {
            disturb(server, request);
        }
    }

    /** A second operator rebuilds a replica, which may be the donor of the first operator's copy. */
    private void rebuildDonor() {
        cluster.replicas().stream().findFirst().ifPresent(replica -> {
            faults.stopReplica(replica.name());
            rebuild(replica);
        });
    }

    void rebuildReplica() {
        SimServer replica = dice.pick(cluster.replicas());
        if (stage.episode().outdatesPermission()) {
            rebuildWithOutdatedPermission(replica);
            return;
        }
        maybeSpoilDonor();
        if (replica.isUp() && !dice.oneIn(8)) {
            faults.stopReplica(replica.name());
        }
        if (replica.isUp() && !dice.oneIn(3)) {
            faults.writeErrantTransaction(replica.name());
            if (dice.oneIn(4)) {
                replica.purgeBinaryLogs();
            }
        }
        sim.sleep(dice.millis(0, 500));
        maybePutToUse(replica);
        rebuild(replica);
    }

    /** The leader crashes just before the erasure. The replica then commits, or its source is replaced. */
    private void rebuildWithOutdatedPermission(SimServer replica) {
        String source = cluster.primary().name();
        faults.stopReplica(replica.name());
        sim.sleep(dice.millis(100, 500));
        steps.atStep(replica.name(), 2, () -> {
            faults.crashLeader(dice.millis(100, 5_000));
            if (dice.oneIn(2)) {
                tampering.reuseAddressForOtherData(source);
            } else {
                faults.writeErrantTransaction(replica.name());
            }
        });
        operator.rebuild(replica.name(), source, Consent.ERASE);
        steps.cancel(replica.name());
    }

    void resetErrantGtids() {
        SimServer replica = dice.pick(cluster.replicas());
        faults.writeErrantTransaction(replica.name());
        sim.sleep(dice.millis(0, 500));
        if (dice.oneIn(3)) {
            tampering.attachUnmonitoredReplica(replica);
        }
        disturb(replica, () -> {
            long startNanos = sim.clock().nanoTime();
            operator.resetErrantGtids(replica.name());
            // An interrupted reset may have emptied the GTID history, so nothing starts replication again.
            if (!replica.isReplicating() && faults.nodeFaultCount(startNanos) > 0) {
                faults.recordLeftStopped(replica);
            }
        });
    }

    /** The primary fails with commits that no replica has. Then the primary, or another server, answers there. */
    void failOver() {
        SimServer primary = cluster.primary();
        List<SimServer> replicas = cluster.replicas();
        if (dice.oneIn(6)) {
            tampering.makeIncomplete(dice.pick(replicas));
        }
        if (!dice.oneIn(5)) {
            replicas.forEach(replica -> faults.delayReceiver(replica.name(), Duration.ofMillis(600)));
            sim.sleep(Duration.ofMillis(500));
        }
        if (!replace(primary, dice.oneIn(8) ? Outage.HANG : Outage.KILL)) {
            return;
        }
        sim.sleep(dice.millis(0, 1_000));
        if (dice.oneIn(3)) {
            tampering.reuseAddress(primary.name());
            sim.sleep(REACTION_TIME);
            return;
        }
        faults.restart(primary.name(), dice.oneIn(4), dice.oneIn(5) ? dice.between(1, 8) : 0);
        if (dice.oneIn(4)) {
            faults.writeErrantTransaction(primary.name());
        }
        if (dice.oneIn(8)) {
            tampering.attachUnmonitoredReplica(primary);
        }
        disturb(primary, () -> sim.sleep(REACTION_TIME));
        if (dice.oneIn(2) && !primary.isRetired() && !ErasurePermissions.isCopyUnderWay(sim, primary)) {
            rebuild(primary);
        }
    }

    /** The primary fails while commits wait for its replicas. It returns, and a policy or an operator rewinds it. */
    void rewindPrimary() {
        SimServer primary = cluster.primary();
        if (dice.oneIn(10)) {
            primary.logStatements();
        }
        cluster.replicas().forEach(replica -> faults.delayReceiver(replica.name(), Duration.ofMillis(600)));
        sim.sleep(Duration.ofMillis(500));
        if (!replace(primary, dice.oneIn(6) ? Outage.HANG : Outage.KILL)) {
            return;
        }
        sim.sleep(dice.millis(0, 1_000));
        faults.restart(primary.name(), dice.oneIn(8), dice.oneIn(10) ? dice.between(1, 8) : 0);
        if (dice.oneIn(8)) {
            faults.writeErrantTransaction(primary.name());
        }
        interruptRewind(primary, () -> sim.sleep(REACTION_TIME));
        if (!dice.oneIn(4)
                && !primary.isRetired()
                && !cluster.primary().isNewAtAddress()
                && !ErasurePermissions.isCopyUnderWay(sim, primary)) {
            interruptRewind(
                    primary,
                    () -> operator.rewind(primary.name(), cluster.primary().name(), !dice.oneIn(4)));
        }
    }

    /** Also injects faults at the statements that change rows and GTIDs, which {@link #disturb} leaves alone. */
    private void interruptRewind(SimServer server, Runnable work) {
        AtomicInteger statementsLeft = new AtomicInteger(dice.between(1, 4));
        Predicate<Statement> isHit = statement -> statement.server() == server
                && statement.kind() == Statement.Kind.CHANGE_HISTORY
                && statementsLeft.decrementAndGet() == 0;
        switch (dice.between(1, 6)) {
            case 1 -> faults.onStatement(isHit, dice.pick(List.of(StatementOutcome.values())));
            case 2 -> faults.beforeStatement(isHit, () -> faults.crashLeader(dice.millis(100, 5_000)));
            case 3 ->
                faults.beforeStatement(isHit, () -> {
                    faults.kill(server.name());
                    faults.runAfter(dice.millis(100, 1_000), () -> faults.restart(server.name(), dice.oneIn(4), 0));
                });
            case 4, 5 -> steps.atStep(server.name(), dice.between(1, 4), () -> injectFault(server));
            default -> {}
        }
        work.run();
        statementsLeft.set(0);
        steps.cancel(server.name());
    }

    /** Returns whether the primary got a successor. If not, the primary is back. */
    private boolean replace(SimServer primary, Outage outage) {
        faults.beginOutage(primary.name(), outage);
        if (sim.waitUntil(() -> cluster.primary() != primary, Duration.ofSeconds(8))) {
            return true;
        }
        faults.endOutage(primary.name());
        return false;
    }

    /** The primary restarts without its last commits, and gives their GTIDs to new commits. */
    void reuseGtids() {
        SimServer primary = cluster.primary();
        List<SimServer> replicas = cluster.replicas();
        if (dice.oneIn(4)) {
            replicas.forEach(SimServer::purgeBinaryLogs);
            sim.sleep(dice.millis(0, 1_000));
        }
        faults.kill(primary.name());
        faults.restart(primary.name(), /* isWritable= */ true, dice.between(2, 4));
        sim.sleep(dice.millis(1_000, 7_000));
        // Until Quorate has seen the replicas' errors, resuming replication would remove the only evidence.
        if (sim.tags(primary.name()).containsKey(ReusedGtids.TAG)) {
            replicas.stream()
                    .filter(SimServer::isUp)
                    .forEach(replica -> replica.startReplication(ReplicationThreads.BOTH));
            sim.sleep(dice.millis(100, 7_000));
        }
        int logs = dice.between(1, 4);
        for (SimServer replica : replicas) {
            if (!replica.skippedWritesOf(cluster.primary()).isEmpty()) {
                sim.recordCoverage(ErasureCoverage.DIVERGED_REPLICA);
            }
            if (replica.isUp() && replica != cluster.primary() && !tampering.hasStrangers()) {
                faults.stopReplica(replica.name());
                if (logs == 1) {
                    sim.traceSetup(replica + " runs without log_replica_updates");
                    replica.disableLogReplicaUpdates();
                } else if (logs == 2) {
                    sim.traceSetup(replica + " purges its binary logs");
                    replica.purgeBinaryLogs();
                }
                rebuild(replica);
            }
        }
    }

    /** Only a delayed replica has received the last commits of a primary that fails. */
    void keepRowsInRelayLog() {
        SimServer replica = dice.pick(cluster.replicas());
        SimServer primary = cluster.primary();
        cluster.replicas().stream()
                .filter(other -> other != replica)
                .forEach(other -> faults.delayReceiver(other.name(), Duration.ofMillis(600)));
        sim.traceSetup(replica + " is delayed by an hour");
        replica.setSqlDelay(Duration.ofHours(1));
        sim.sleep(Duration.ofMillis(500));
        if (!replace(primary, Outage.KILL)) {
            return;
        }
        sim.sleep(dice.millis(100, 1_000));
        if (dice.oneIn(2)) {
            // The failover was unsuccessful, and the primary then returns with the only copy of its last commits.
            operator.rebuild(replica.name(), cluster.primary().name(), Consent.DISCARD);
            faults.endOutage(primary.name());
            sim.sleep(REACTION_TIME);
        } else {
            faults.restart(primary.name(), /* isWritable= */ false, 8);
            if (!primary.heldWrites().containsAll(replica.heldWrites())) {
                sim.recordCoverage(ErasureCoverage.ROWS_ONLY_IN_RELAY_LOG);
            }
            rebuild(replica);
        }
    }

    private void rebuild(SimServer server) {
        // An operator who names an unrelated server as the source gets a copy of that server.
        if (server.isRetired() || cluster.primary().isNewAtAddress()) {
            return;
        }
        int choice = dice.between(1, 10);
        String below = cluster.primary().name();
        disturb(server, () -> {
            switch (choice) {
                case 1 -> operator.rebuild(server.name(), below, Consent.NONE);
                case 2, 3 -> operator.rebuild(server.name(), below, Consent.DISCARD);
                case 4, 5 -> operator.rebuild(server.name(), below, Consent.DISCARD);
                default -> operator.rebuild(server.name(), below, Consent.ERASE);
            }
        });
    }

    // Circumstances

    private void maybeSpoilDonor() {
        if (dice.oneIn(4)) {
            tampering.makeIncomplete(dice.oneIn(6) ? cluster.primary() : dice.pick(cluster.replicas()));
        }
    }

    /** Gives the server a use that the operator has overlooked. */
    private void maybePutToUse(SimServer server) {
        if (!server.isUp()) {
            return;
        }
        switch (dice.between(1, 16)) {
            case 1 -> makeWritable(server);
            case 2 -> tampering.attachUnmonitoredReplica(server);
            case 3 -> {
                SimServer replica = tampering.addMonitoredServer(newServer -> {
                    cluster.checked().markTampered(newServer);
                    newServer.setReadOnly(true);
                    newServer.replicateFrom(server);
                    newServer.stopReplication(ReplicationThreads.BOTH);
                });
                sim.sleep(REACTION_TIME);
                operator.checks().recordStoppedReplica(replica);
            }
            case 4 -> addSecondChannel(server);
            default -> {}
        }
    }

    private void makeWritable(SimServer server) {
        if (server.isUp()) {
            tampering.change(server, "is made writable", () -> faults.makeWritableByHand(server));
        }
    }

    private void addSecondChannel(SimServer server) {
        // Every channel of a finished copy is removed as the donor's, which is not modelled for a second one.
        boolean isCopied = TestTags.entryIn(sim.tags(server.name()), PendingCopy.class)
                .filter(copy ->
                        copy.phase() == PendingCopy.Phase.RESTARTING || copy.phase() == PendingCopy.Phase.ATTACHING)
                .isPresent();
        if (server.source().isPresent() && !isCopied) {
            tampering.change(
                    server, "gets a second channel", () -> server.setSecondSource(Optional.of(sim.key("elsewhere"))));
            sim.recordCoverage(ErasureCoverage.SECOND_CHANNEL);
        }
    }

    /** Runs the work, and may inject a fault at one of the steps that the work causes on the server. */
    private void disturb(SimServer server, Runnable work) {
        if (dice.oneIn(2)) {
            steps.atStep(server.name(), dice.pick(List.of(1, 1, 1, 2, 2, 3, 4)), () -> injectFault(server));
        }
        work.run();
        steps.cancel(server.name());
    }

    /** Does not block. */
    private void injectFault(SimServer server) {
        switch (dice.between(1, 8)) {
            case 1, 2 -> {
                faults.crashLeader(dice.millis(100, 5_000));
                if (!dice.oneIn(4)) {
                    stage.extraFaults().after(dice.millis(1, 500), () -> change(server));
                }
            }
            case 3 -> stage.extraFaults().after(dice.millis(50, 1_000), this::failOtherServer);
            default -> change(server);
        }
    }

    private void failOtherServer() {
        List<SimServer> replicas = cluster.replicas();
        SimServer server = replicas.isEmpty() || dice.oneIn(2) ? cluster.primary() : dice.pick(replicas);
        stage.extraFaults().beginOutage(server, Outage.KILL);
        if (server == cluster.primary() && dice.oneIn(3)) {
            faults.restart(server.name(), /* isWritable= */ true, dice.between(2, 4));
        } else {
            stage.extraFaults().after(dice.millis(1_000, 5_000), () -> faults.endOutage(server.name()));
        }
    }

    /** Changes the server that is about to be erased, or its surroundings. Does not block. */
    private void change(SimServer server) {
        if (!server.isUp()) {
            return;
        }
        // A server accepts no statement in the middle of a clone.
        switch (server.isReceivingClone() ? 1 : dice.between(1, 20)) {
            case 1, 2, 3 -> tampering.reuseAddress(server.name());
            case 4, 5, 6, 7 -> faults.writeErrantTransaction(server.name());
            case 8 -> makeWritable(server);
            case 9, 10 -> tampering.attachUnmonitoredReplica(server);
            case 11, 12 ->
                tampering.change(server, "becomes a delayed replica of the primary", () -> {
                    server.setSqlDelay(Duration.ofHours(1));
                    // That call has let the model advance, so the restart after a clone may have begun.
                    if (server.isUp()) {
                        server.connectAtOnceTo(cluster.primary());
                    }
                });
            case 13, 16 -> addSecondChannel(server);
            case 14, 17, 18 ->
                cluster.replicas().stream()
                        .findFirst()
                        .ifPresent(donor -> tampering.reuseAddressForOtherData(donor.name()));
            case 15, 19 -> tampering.reuseAddressForOtherData(cluster.primary().name());
            default -> cluster.replicas().forEach(replica -> faults.stopReplica(replica.name()));
        }
    }
}
