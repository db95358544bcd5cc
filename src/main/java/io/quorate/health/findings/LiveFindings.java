package io.quorate.health.findings;

import io.quorate.consensus.statemachine.RecoveryHistory;
import io.quorate.consensus.statemachine.ServerStatuses;
import io.quorate.control.act.recovery.plan.readiness.ReadinessForecast;
import io.quorate.control.act.recovery.plan.readiness.RewindForecast;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.control.observe.readmodel.ErrantServers;
import io.quorate.control.observe.readmodel.FleetView;
import io.quorate.control.observe.readmodel.LeftBehindServers;
import io.quorate.control.observe.readmodel.NodeFacts;
import io.quorate.control.observe.readmodel.ReadModel;
import io.quorate.health.findings.ServiceRules.ServiceFacts;
import io.quorate.model.DetectionRecord;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.findings.Finding;
import io.quorate.model.findings.FindingsReport;
import io.quorate.model.findings.FindingsReport.ClusterFindings;
import io.quorate.service.port.AlertCommands;
import io.quorate.service.port.FindingQueries;
import io.quorate.service.port.JobCommands;
import io.quorate.service.port.Ports;
import io.quorate.service.port.ReadinessQueries;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Computes the findings from this node's newest view. The rules are cheap enough to run for every request; only the
 * failover plans are cached. Thread-safe, and free of locks, because supervisors call it for the event stream.
 */
public final class LiveFindings implements FindingQueries {

    /** After this time the node no longer waits for a first probe of every server: its filters may ignore some. */
    private static final Duration MAX_STARTUP = Duration.ofSeconds(60);

    private static final String SERVICE_SCOPE = "service";

    /** The parts of a recovery history that are costly to look up for each cluster. */
    private record HistoryIndex(
            RecoveryHistory history, ServerStatuses statuses, Map<InstanceKey, List<RecoveryRecord>> activeByServer) {
        /** The cluster's running and blocking recoveries, oldest first. */
        List<RecoveryRecord> activeIn(ClusterView cluster, Instant now) {
            Map<Long, RecoveryRecord> byId = new TreeMap<>();
            for (Member member : cluster.topology().members()) {
                for (RecoveryRecord recovery : activeByServer.getOrDefault(member.key(), List.of())) {
                    if (recovery.mayBlockAt(now)) {
                        byId.put(recovery.id(), recovery);
                    }
                }
            }
            return List.copyOf(byId.values());
        }
    }

    private final ReadModel readModel;
    private final ReadinessQueries readiness;
    private final AlertCommands alerts;
    private final InstantSource clock;
    private final Supplier<FindingSettings> settings;
    private final FailoverObstacles obstacles = new FailoverObstacles();
    private final ReportSchedule schedule = new ReportSchedule();
    private final JobCommands jobs;
    private final JobFindings jobFindings;
    private final Map<String, Instant> sinceById = new ConcurrentHashMap<>();
    private volatile HistoryIndex historyIndex =
            new HistoryIndex(RecoveryHistory.EMPTY, ServerStatuses.EMPTY, Map.of());
    private volatile Optional<DraftFinding> lastOutageSummary = Optional.empty();
    private volatile boolean hadQuorum = true;
    private volatile boolean hasStarted;

    public LiveFindings(Ports ports, Supplier<FindingSettings> settings) {
        this.readModel = ports.readModel();
        this.readiness = ports.recovery().readinessQueries();
        this.alerts = ports.alerts();
        this.clock = ports.clock();
        this.jobs = ports.recovery().jobs();
        this.jobFindings = new JobFindings(jobs);
        this.settings = settings;
    }

    @Override
    public FindingsReport report() {
        Instant now = clock.instant();
        FleetView view = readModel.view();
        ServiceFacts service = serviceFacts(view, now);
        obstacles.expire(view, now, schedule.recordStart(now));
        List<ClusterFindings> clusters = LeftBehindServers.clusters(view).stream()
                .map(cluster -> new ClusterFindings(cluster.name(), cluster.alias(), evaluate(view, cluster, now)))
                .sorted(ClusterFindings.WORST_FIRST)
                .toList();
        Optional<DraftFinding> outage = OutageSummary.of(view, clusters, now);
        lastOutageSummary = outage;
        FindingsReport report = new FindingsReport(
                now,
                service.hasQuorum() && !service.isStarting() && service.node().isHealthy(),
                serviceFindings(service, outage, now),
                clusters);
        sinceById.keySet().retainAll(report.all().stream().map(Finding::id).collect(Collectors.toSet()));
        return report;
    }

    /**
     * Computes a report unless a caller has asked for one recently. Regular reports record when each finding first
     * appeared, and keep the cached failover plans current.
     */
    public void refreshIfDue() {
        Instant now = clock.instant();
        if (schedule.isDue(readModel.lookupView().serverKeys().size(), readModel.isLargeOutage(now), now)) {
            report();
            schedule.recordDuration(Duration.between(now, clock.instant()));
        }
    }

    /**
     * The summary of a large outage needs the findings of every cluster, so it comes from the last report. While there
     * is an outage to sum up, that report is at most two seconds old.
     */
    @Override
    public List<Finding> ofService() {
        Instant now = clock.instant();
        if (!schedule.hasRecentReport(now) && (lastOutageSummary.isPresent() || readModel.isLargeOutage(now))) {
            return report().service();
        }
        return serviceFindings(serviceFacts(readModel.view(), now), lastOutageSummary, now);
    }

    @Override
    public List<Finding> ofServiceWithoutSummary() {
        Instant now = clock.instant();
        return serviceFindings(serviceFacts(readModel.view(), now), Optional.empty(), now);
    }

    private List<Finding> serviceFindings(ServiceFacts facts, Optional<DraftFinding> outage, Instant now) {
        List<DraftFinding> drafts = new ArrayList<>(ServiceRules.evaluate(facts));
        outage.ifPresent(drafts::add);
        return complete(drafts, draft -> SERVICE_SCOPE, Optional.empty(), now);
    }

    @Override
    public List<Finding> ofCluster(ClusterView cluster) {
        Instant now = clock.instant();
        FleetView view = readModel.view();
        return LeftBehindServers.owningCluster(view, cluster)
                .map(owner -> evaluate(view, owner, now).stream()
                        .filter(finding ->
                                finding.server().flatMap(cluster::member).isPresent())
                        .toList())
                .orElseGet(() -> evaluate(view, cluster, now));
    }

    private ServiceFacts serviceFacts(FleetView view, Instant now) {
        NodeFacts node = readModel.node();
        boolean hasLeader = readModel.leadership().leader().isPresent();
        boolean isStarting = !hasStarted && now.isBefore(node.startedAt().plus(MAX_STARTUP)) && !hasProbedAll(view);
        // Without a leader, the node may not know all servers yet.
        if (!isStarting && hasLeader && node.isHealthy()) {
            hasStarted = true;
        }
        ServiceFacts facts = new ServiceFacts(
                node,
                node.health().get(),
                readiness.nodesReport(),
                alerts.statuses(),
                readiness.unmatchedClusterEntries(),
                hasLeader,
                view.state().recoveries().areRecoveriesDisabled(),
                !view.serverKeys().isEmpty(),
                isStarting);
        hadQuorum = facts.hasQuorum();
        return facts;
    }

    private static boolean hasProbedAll(FleetView view) {
        return view.state().fleet().known().stream()
                .allMatch(key -> view.member(key)
                        .flatMap(member -> member.observation().lastChecked())
                        .isPresent());
    }

    private List<Finding> evaluate(FleetView view, ClusterView cluster, Instant now) {
        HistoryIndex index = indexOf(view.state().recoveries(), now);
        List<LeftBehindServers.Server> leftBehind = LeftBehindServers.of(view, index.statuses(), cluster, now);
        ClusterFacts facts = new ClusterFacts(
                cluster,
                index.activeIn(cluster, now),
                leftBehind,
                index.statuses(),
                ErrantServers.of(
                        view,
                        cluster,
                        leftBehind.stream()
                                .map(LeftBehindServers.Server::member)
                                .toList()),
                index.history(),
                server -> isPrimaryByHistory(index.history(), server),
                server -> detectedAt(index.history(), server, now),
                new LiveForecasts(view, cluster, now),
                readiness.durability(cluster),
                hadQuorum && readModel.leadership().leader().isPresent(),
                settings.get(),
                now);
        List<DraftFinding> drafts = new ArrayList<>(ClusterRules.evaluate(facts));
        if (facts.runningPrimaryChange().isEmpty()) {
            RejoinAdvice.applyTo(drafts, facts, () -> jobs.forecastRejoin(cluster));
        }
        drafts.addAll(ProxyFindings.evaluate(readModel.proxies().ofCluster(cluster.alias()), facts));
        drafts.addAll(CopyFindings.ofReplacedPrimaries(facts, view::member));
        drafts.addAll(UnreadReplicaFindings.evaluate(facts, view));
        drafts.addAll(LossFindings.evaluate(facts, index.history()));
        drafts.addAll(DiscardFindings.evaluate(facts, view.state().metadata().discardRecords()));
        drafts.addAll(jobFindings.evaluate(facts, view.state().jobRegistry()));
        return complete(drafts, draft -> scopeOf(draft, view, cluster), Optional.of(cluster.alias()), now);
    }

    @SuppressWarnings("ReferenceEquality") // an unchanged history is the same object, and equals is costly
    private HistoryIndex indexOf(RecoveryHistory history, Instant now) {
        HistoryIndex index = historyIndex;
        if (index.history() != history) {
            Map<InstanceKey, List<RecoveryRecord>> activeByServer = new HashMap<>();
            for (RecoveryRecord recovery : history.recoveries()) {
                if (recovery.mayBlockAt(now)) {
                    serversOf(recovery)
                            .forEach(server -> activeByServer
                                    .computeIfAbsent(server, key -> new ArrayList<>())
                                    .add(recovery));
                }
            }
            index = new HistoryIndex(history, history.serverStatuses(), activeByServer);
            historyIndex = index;
        }
        return index;
    }

    /** A successful failover belongs to its successor's cluster only, not to what remains of the failed primary. */
    private static Stream<InstanceKey> serversOf(RecoveryRecord recovery) {
        InstanceKey failed = recovery.failure().key();
        return recovery.isRunning()
                ? Stream.concat(Stream.of(failed), recovery.failure().replicas().stream())
                : Stream.of(recovery.reportedSuccessor().orElse(failed));
    }

    private static boolean isPrimaryByHistory(RecoveryHistory history, InstanceKey server) {
        return history.involving(server).stream()
                .filter(recovery -> recovery.kind().replacesPrimary())
                .reduce((earlier, later) -> later)
                .map(latest ->
                        latest.reportedSuccessor().orElse(latest.failure().key()))
                .equals(Optional.of(server));
    }

    private static Optional<Instant> detectedAt(RecoveryHistory history, InstanceKey server, Instant now) {
        return Stream.of(false, true)
                .flatMap(isActionable -> history.activeDetection(server, isActionable, now).stream())
                .map(DetectionRecord::startedAt)
                .max(Comparator.naturalOrder());
    }

    /**
     * The part of a finding's ID that names the cluster: its ID, or its name while it has no ID. A finding about a server
     * omits the cluster, so that a failover or a newly assigned cluster ID cannot change the finding's ID. The exception
     * is a multi-source replica, which has findings in each of its clusters.
     */
    private static String scopeOf(DraftFinding draft, FleetView view, ClusterView cluster) {
        boolean isMultiSource = draft.server()
                .flatMap(cluster::member)
                .flatMap(member -> member.observation().multiSource())
                .isPresent();
        if (draft.server().isPresent() && !isMultiSource) {
            return "";
        }
        return cluster.id()
                .or(() -> view.state()
                        .clusters()
                        .findByNameOrMember(cluster.name())
                        .map(entry -> entry.id()))
                .orElse(cluster.name());
    }

    /** Gives each finding its ID and start time, drops repeated IDs, and sorts the findings worst first. */
    private List<Finding> complete(
            List<DraftFinding> drafts,
            Function<DraftFinding, String> scopeOfDraft,
            Optional<String> alias,
            Instant now) {
        Map<String, Finding> findingsById = new HashMap<>();
        for (DraftFinding draft : drafts) {
            String id = draft.id(scopeOfDraft.apply(draft));
            Instant since = sinceById.merge(
                    id, draft.since().orElse(now), (known, latest) -> latest.isBefore(known) ? latest : known);
            DraftFinding current = draft.after(Duration.between(since, now));
            findingsById.putIfAbsent(
                    id,
                    new Finding(
                            id,
                            draft.code().apiName(),
                            current.severity(),
                            alias,
                            draft.server(),
                            current.message(),
                            since,
                            draft.isSilenced(),
                            current.action()));
        }
        return findingsById.values().stream().sorted(Finding.WORST_FIRST).toList();
    }

    private final class LiveForecasts implements ClusterFacts.Forecasts {
        private final FleetView view;
        private final ClusterView cluster;
        private final Instant now;

        LiveForecasts(FleetView view, ClusterView cluster, Instant now) {
            this.view = view;
            this.cluster = cluster;
            this.now = now;
        }

        @Override
        public boolean isFailoverOn() {
            return readiness.isFailoverOn(cluster);
        }

        @Override
        public boolean replacesPrimaryThatCannotWrite() {
            return readiness.replacesPrimaryThatCannotWrite(cluster) && isFailoverOn();
        }

        @Override
        public Optional<RewindForecast> rewind() {
            return readiness.rewindForecast(cluster);
        }

        @Override
        public Optional<ReadinessForecast> ofFailure(InstanceKey server) {
            return readiness.evaluator(view, cluster).flatMap(evaluator -> evaluator.currentFailureOf(server));
        }

        @Override
        public Optional<String> failoverObstacle() {
            return obstacles.of(cluster, () -> readiness.evaluator(view, cluster), now);
        }
    }
}
