package io.quorate.app.node;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import io.quorate.app.log.LogProvider;
import io.quorate.app.process.ConsoleOutput;
import io.quorate.base.concurrent.PeriodicTask;
import io.quorate.config.LiveConfiguration;
import io.quorate.config.SafetySettings;
import io.quorate.config.SecurityChecks;
import io.quorate.consensus.journal.JournalCheck;
import io.quorate.consensus.log.NodeCluster;
import io.quorate.consensus.log.NodeClusterStatus;
import io.quorate.consensus.log.peer.PeerChannel;
import io.quorate.control.diagnose.supervision.health.HealthCheck;
import io.quorate.control.diagnose.supervision.health.HealthMonitor;
import io.quorate.control.diagnose.supervision.health.HeartbeatHealthReports;
import io.quorate.control.diagnose.supervision.health.LogProgressCheck;
import io.quorate.control.diagnose.supervision.health.MemberReports;
import io.quorate.control.diagnose.supervision.health.PeerReports;
import io.quorate.control.diagnose.supervision.health.RepeatedAttemptCheck;
import io.quorate.control.observe.readmodel.NodeFacts;
import io.quorate.model.WallTime;
import io.quorate.model.nodes.HealthProblem;
import io.quorate.model.nodes.HealthProblem.Code;
import io.quorate.service.port.LocalMember;
import io.quorate.service.port.Ports;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Assembles a node's health checks and runs them on a thread of their own, which no blocked dispatcher can delay. */
final class NodeHealth implements HealthMonitor.Host {

    private static final Logger LOG = LoggerFactory.getLogger(NodeHealth.class);
    private static final int JOURNAL_INTERVAL_SECONDS = 10;
    private static final int JOURNAL_TIMEOUT_SECONDS = 15;
    private static final int CERTIFICATE_INTERVAL_SECONDS = 5;
    private static final int FILES_INTERVAL_SECONDS = 30;

    private final LiveConfiguration configuration;
    private final LogProvider logProvider;
    private final NodeFacts identity;
    private final CompletableFuture<String> stopReason;
    private volatile @Nullable HealthMonitor monitor;

    /** @param stopReason completes with the reason when the node is about to exit */
    NodeHealth(
            LiveConfiguration configuration,
            LogProvider logProvider,
            NodeFacts identity,
            CompletableFuture<String> stopReason) {
        this.configuration = configuration;
        this.logProvider = logProvider;
        this.identity = identity;
        this.stopReason = stopReason;
    }

    /**
     * @param channel empty on a node that monitors no servers
     * @param monitoringChecks the health checks for probing and for hooks
     */
    void start(ActorSystem<?> system, Ports ports, Optional<PeerChannel> channel, List<HealthCheck> monitoringChecks) {
        NodeCluster nodeCluster = logProvider.nodeCluster();
        List<HealthCheck> checks = new ArrayList<>(monitoringChecks);
        checks.add(new LogProgressCheck(logProvider::progress));
        checks.add(
                () -> logProvider.sharingProblem().map(problem -> new HealthProblem(Code.BACKEND_NOT_SHARED, problem)));
        checks.add(NodeHealth::checkConsoleOutput);
        checks.add(startCertificateCheck(system, ports.clock()));
        checks.add(new TokenCheck(ports));
        if (logProvider.localMember().isEmpty()) {
            checks.add(journalCheck(system));
        }
        checks.add(this::checkReload);
        checks.add(this::checkAuthentication);
        Supplier<SafetySettings> settings = configuration.derive(SafetySettings::of);
        Optional<PeerReports> peerReports = channel.filter(unusedChannel -> isRaft())
                .map(peers -> PeerReports.serve(peers, () -> settings.get().checksums()));
        peerReports.ifPresent(peers -> checks.add(new SettingsCheck(settings, peers::settingsOfOthers)));
        MemberReports reports = peerReports
                .<MemberReports>map(peers -> peers)
                .orElseGet(() -> new HeartbeatHealthReports(logProvider::reportProblems));
        HealthMonitor startedMonitor = new HealthMonitor(this, nodeCluster, reports, checks);
        monitor = startedMonitor;
        ScheduledExecutorService executor = PeriodicTask.newDaemonScheduler("health");
        var _ = executor.scheduleWithFixedDelay(
                () -> runLogged(startedMonitor::tick),
                0,
                HealthMonitor.TICK_INTERVAL.toMillis(),
                TimeUnit.MILLISECONDS);
        system.classicSystem().registerOnTermination((Runnable) executor::shutdown);
    }

    private HealthCheck startCertificateCheck(ActorSystem<?> system, InstantSource clock) {
        CertificateCheck check = new CertificateCheck();
        ScheduledExecutorService executor = PeriodicTask.newDaemonScheduler("certificates");
        var _ = executor.scheduleWithFixedDelay(
                () -> runLogged(() -> check.refresh(configuration.current(), WallTime.of(clock.instant()))),
                0,
                CERTIFICATE_INTERVAL_SECONDS,
                TimeUnit.SECONDS);
        var _ = executor.scheduleWithFixedDelay(
                () -> runLogged(configuration::checkFiles),
                FILES_INTERVAL_SECONDS,
                FILES_INTERVAL_SECONDS,
                TimeUnit.SECONDS);
        system.classicSystem().registerOnTermination((Runnable) executor::shutdown);
        return check;
    }

    private static void runLogged(Runnable checks) {
        try {
            checks.run();
        } catch (RuntimeException e) {
            LOG.warn("The health checks failed with an internal error: {}", e.toString(), e);
        }
    }

    /**
     * Checks that the journal is writable. Only a single node needs this check, because the Raft log and the log in a
     * shared backend check their own databases.
     */
    private static HealthCheck journalCheck(ActorSystem<?> system) {
        return new RepeatedAttemptCheck(
                new HealthProblem(
                        Code.JOURNAL_UNWRITABLE,
                        "a write to the journal has not finished for " + JOURNAL_TIMEOUT_SECONDS
                                + " s or more; check its disk"),
                JOURNAL_INTERVAL_SECONDS,
                JOURNAL_TIMEOUT_SECONDS,
                () -> JournalCheck.run(Adapter.toClassic(system), "quorate.journal"));
    }

    /** Leaves out the errors, because they can quote the files, and every role can read a problem. */
    private Optional<HealthProblem> checkReload() {
        return configuration.areFilesRejected()
                ? Optional.of(
                        new HealthProblem(
                                Code.RELOAD_FAILED,
                                "the node could not start with its configuration files; run quorate check-config on it, correct the errors, and reload it"))
                : Optional.empty();
    }

    private Optional<HealthProblem> checkAuthentication() {
        return SecurityChecks.isOpenToOtherHosts(configuration.current())
                ? Optional.of(new HealthProblem(
                        Code.NO_AUTHENTICATION, "other hosts can use the API without a login; see docs/security.md"))
                : Optional.empty();
    }

    private static Optional<HealthProblem> checkConsoleOutput() {
        return ConsoleOutput.isBlocked()
                ? Optional.of(new HealthProblem(
                        Code.LOG_OUTPUT_BLOCKED,
                        "the node's standard error or output accepts no data, so log lines are delayed or dropped;"
                                + " check the program or disk that receives them"))
                : Optional.empty();
    }

    NodeFacts facts() {
        HealthMonitor startedMonitor = monitor;
        return startedMonitor == null
                ? identity
                : identity.withHealth(startedMonitor.problems(), startedMonitor::health);
    }

    @Override
    public String token() {
        return identity.token();
    }

    /**
     * Reports a stopping node as failed, because its HTTP server keeps answering health checks for a few seconds during
     * the shutdown.
     */
    @Override
    public Optional<HealthProblem> failure() {
        return Optional.ofNullable(stopReason.getNow(null))
                .map(reason -> new HealthProblem(Code.STOPPING, reason))
                .or(() -> logProvider
                        .nodeCluster()
                        .status()
                        .removalMessage()
                        .map(reason -> new HealthProblem(Code.REMOVED, reason)))
                .or(() -> logProvider
                        .unavailabilityReason()
                        .map(reason -> new HealthProblem(Code.JOURNAL_UNWRITABLE, reason)))
                .or(this::catchUpProblem);
    }

    /**
     * Reports that the node is still catching up with the log, but only while there is a leader. Without a leader, the
     * problem to report is the missing leader.
     */
    private Optional<HealthProblem> catchUpProblem() {
        NodeClusterStatus status = logProvider.nodeCluster().status();
        return status.notReadyReason()
                .filter(reason -> status.healthy())
                .map(reason -> new HealthProblem(Code.CATCHING_UP, reason));
    }

    private boolean isRaft() {
        return logProvider.localMember().filter(LocalMember::isRaft).isPresent();
    }

    @Override
    public boolean isRecovering() {
        return !logProvider.log().state().recoveries().running().isEmpty();
    }
}
