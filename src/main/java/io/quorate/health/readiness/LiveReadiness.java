package io.quorate.health.readiness;

import io.quorate.consensus.log.Leadership;
import io.quorate.consensus.statemachine.ClusterRegistry;
import io.quorate.consensus.statemachine.RecoveryHistory;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.consensus.statemachine.ServerMetadata;
import io.quorate.control.act.jobs.plan.drill.LastDrill;
import io.quorate.control.act.operations.executor.PlanPreview;
import io.quorate.control.act.operations.plan.Preview;
import io.quorate.control.act.recovery.plan.gate.RecoveryGate;
import io.quorate.control.act.recovery.plan.readiness.Defect;
import io.quorate.control.act.recovery.plan.readiness.Readiness;
import io.quorate.control.act.recovery.plan.readiness.ReadinessEvaluator;
import io.quorate.control.act.recovery.plan.readiness.ReadinessForecast;
import io.quorate.control.act.recovery.plan.readiness.RewindForecast;
import io.quorate.control.act.recovery.plan.readiness.Survival;
import io.quorate.control.act.recovery.plan.readiness.SurvivalForecast;
import io.quorate.control.act.recovery.plan.readiness.UnmatchedFilterEntry;
import io.quorate.control.diagnose.supervision.GroupMembers;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.control.observe.readmodel.FleetView;
import io.quorate.control.observe.readmodel.LeftBehindServers;
import io.quorate.control.observe.readmodel.ReadModel;
import io.quorate.model.DurabilityPolicy;
import io.quorate.model.nodes.NodesReport;
import io.quorate.model.nodes.ServiceHealth;
import io.quorate.service.api.v2.DrillReportDocument;
import io.quorate.service.api.v2.ReadinessDocument;
import io.quorate.service.api.v2.ReadinessDocument.FleetReadiness;
import io.quorate.service.api.v2.ReadinessDocument.UnmatchedFilterDocument;
import io.quorate.service.api.v2.RecoveryExplanationDocument;
import io.quorate.service.port.ReadinessQueries;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Answers readiness queries from the newest view. The answer for the whole fleet is cached twenty times as long as
 * it took to compute (about ten seconds with 1,000 clusters). Continuous polling therefore uses about 5% of one
 * CPU core. A change to the recovery switch, server metadata, policies, recoveries or leadership invalidates the cache
 * at once.
 */
public final class LiveReadiness implements ReadinessQueries {

    /** The ratio of the fleet answer's cache time to its computation time. */
    private static final int CACHE_TIME_FACTOR = 20;

    private final ReadModel readModel;
    private final Function<ClusterView, ReadinessEvaluator.Rules> rules;
    private final Supplier<ConfiguredFilters> filters;
    private final Supplier<NodesReport> nodes;
    private final InstantSource clock;
    private Optional<CachedAnswer> cachedFleetAnswer = Optional.empty();

    /**
     * The last answer for the fleet, with the state from which it was computed. A change to that state invalidates the
     * answer; new probes do not.
     */
    private record CachedAnswer(
            RecoveryHistory recoveries,
            ServerMetadata serverMetadata,
            ClusterRegistry clusters,
            Leadership leadership,
            Optional<Defect> leaderDefect,
            Instant expiresAt,
            FleetReadiness answer) {

        boolean isValid(ReadModel model, Instant now) {
            return now.isBefore(expiresAt)
                    && recoveries.equals(model.state().recoveries())
                    && serverMetadata.equals(model.state().metadata())
                    && clusters.equals(model.state().clusters())
                    && leadership.equals(model.leadership());
        }
    }

    public LiveReadiness(
            ReadModel readModel,
            Function<ClusterView, ReadinessEvaluator.Rules> rules,
            Supplier<ConfiguredFilters> filters,
            Supplier<NodesReport> nodes,
            InstantSource clock) {
        this.nodes = nodes;
        this.readModel = readModel;
        this.rules = rules;
        this.filters = filters;
        this.clock = clock;
    }

    @Override
    public List<UnmatchedFilterEntry> unmatchedClusterEntries() {
        return filters.get().unmatchedClusterEntries(readModel.view());
    }

    @Override
    public List<UnmatchedFilterDocument> entriesLostByRename(ClusterView cluster, String newAlias) {
        return filters.get().entriesLostByRename(cluster, newAlias).stream()
                .map(entry -> new UnmatchedFilterDocument(
                        entry.key(),
                        entry.entry(),
                        entry.key() + ": \"" + entry.entry() + "\" would no longer match the cluster"))
                .toList();
    }

    @Override
    public NodesReport nodesReport() {
        return nodes.get();
    }

    @Override
    public Optional<ReadinessDocument> readiness(ClusterView cluster) {
        ServiceHealth health = health();
        Readiness readiness = LeaderHealth.applyTo(
                LeaderHealth.defect(health),
                Readiness.of(evaluator(readModel.view(), cluster, nodesReport(), clock.instant())));
        return Optional.of(
                ReadinessDocument.of(readiness, readinessForecast -> plannedSteps(readinessForecast, cluster))
                        .withLastDrill(cluster.id().map(lastDrills()::get).map(DrillReportDocument::of))
                        .withNodes(health));
    }

    @Override
    public List<Survival> survival(ClusterView cluster) {
        Optional<Defect> leaderDefect = LeaderHealth.defect(health());
        return SurvivalForecast.of(
                evaluator(readModel.view(), cluster, nodesReport(), clock.instant()),
                readiness -> LeaderHealth.applyTo(leaderDefect, readiness));
    }

    private Map<String, LastDrill> lastDrills() {
        return LastDrill.byCluster(readModel.state().jobRegistry().jobs());
    }

    private FleetReadiness withLastDrills(FleetReadiness answer, FleetView fleet) {
        Map<String, LastDrill> byId = lastDrills();
        if (byId.isEmpty()) {
            return answer;
        }
        Map<String, LastDrill> byName = new HashMap<>();
        fleet.clusters()
                .forEach(cluster -> cluster.id().map(byId::get).ifPresent(drill -> byName.put(cluster.name(), drill)));
        return answer.withLastDrills(
                name -> Optional.ofNullable(byName.get(name)).map(DrillReportDocument::of));
    }

    @Override
    public Optional<ReadinessEvaluator> evaluator(FleetView view, ClusterView cluster) {
        return Optional.of(evaluator(view, cluster, nodesReport(), clock.instant()));
    }

    @Override
    public DurabilityPolicy durability(ClusterView cluster) {
        return rules.apply(cluster).policy().durability();
    }

    @Override
    public Optional<RewindForecast> rewindForecast(ClusterView cluster) {
        return RewindForecast.of(cluster.topology(), rules.apply(cluster));
    }

    @Override
    public boolean replacesPrimaryThatCannotWrite(ClusterView cluster) {
        return rules.apply(cluster).analysis().replacesPrimaryThatCannotWrite();
    }

    @Override
    public boolean isFailoverOn(ClusterView cluster) {
        ReadinessEvaluator.Rules clusterRules = rules.apply(cluster);
        return clusterRules.policy().scope().primaryFilter().matches(cluster.name(), cluster.alias())
                && cluster.topology()
                        .primary()
                        .filter(primary -> clusterRules
                                .analysis()
                                .ignoresHost(primary.key().host()))
                        .isEmpty();
    }

    /** The forecast for each current failure. */
    List<ReadinessForecast> failureForecasts(ClusterView cluster) {
        return evaluator(readModel.view(), cluster, nodesReport(), clock.instant())
                .currentFailures();
    }

    static List<Preview.Line> plannedSteps(ReadinessForecast readinessForecast, ClusterView cluster) {
        return readinessForecast
                .successorForecast()
                .preview()
                .map(recoveryPreview -> PlanPreview.lines(recoveryPreview.plan(), cluster.topology()))
                .orElse(List.of());
    }

    @Override
    public Optional<RecoveryExplanationDocument> explainRecovery(ClusterView cluster) {
        Instant now = clock.instant();
        NodesReport report = nodesReport();
        ReadinessEvaluator readinessEvaluator = evaluator(readModel.view(), cluster, report, now);
        List<ReadinessForecast> failureForecasts = readinessEvaluator.currentFailures();
        return Optional.of(RecoveryExplanationDocument.of(
                        LeaderHealth.applyTo(LeaderHealth.defect(health()), Readiness.of(readinessEvaluator)),
                        report.warnings(),
                        failureForecasts,
                        readModel.state().recoveries())
                .withVotes(report.tallies().stream()
                        .filter(tally -> cluster.member(tally.server()).isPresent())
                        .toList()));
    }

    @Override
    public synchronized FleetReadiness readiness(FleetView fleet) {
        Instant now = clock.instant();
        ServiceHealth health = health();
        Optional<Defect> leaderDefect = LeaderHealth.defect(health);
        Optional<CachedAnswer> validAnswer =
                cachedFleetAnswer.filter(cachedAnswer -> cachedAnswer.isValid(readModel, now)
                        && cachedAnswer.leaderDefect().equals(leaderDefect));
        if (validAnswer.isPresent()) {
            return withLastDrills(validAnswer.get().answer(), fleet).withNodes(health);
        }
        ReplicatedState state = fleet.state();
        Leadership leadership = readModel.leadership();
        FleetReadiness answer = compute(fleet, leaderDefect, now);
        Instant finishedAt = clock.instant();
        Instant expiresAt = finishedAt.plus(Duration.between(now, finishedAt).multipliedBy(CACHE_TIME_FACTOR));
        cachedFleetAnswer = Optional.of(new CachedAnswer(
                state.recoveries(), state.metadata(), state.clusters(), leadership, leaderDefect, expiresAt, answer));
        return withLastDrills(answer, fleet).withNodes(health);
    }

    private FleetReadiness compute(FleetView fleet, Optional<Defect> leaderDefect, Instant now) {
        NodesReport report = nodesReport();
        List<Readiness> clusters = LeftBehindServers.clusters(fleet).stream()
                .map(cluster ->
                        LeaderHealth.applyTo(leaderDefect, Readiness.of(evaluator(fleet, cluster, report, now))))
                .toList();
        return FleetReadiness.of(now, clusters, filters.get().unmatchedEntries(fleet));
    }

    private ReadinessEvaluator evaluator(FleetView view, ClusterView cluster, NodesReport report, Instant now) {
        RecoveryHistory history = view.state().recoveries();
        return new ReadinessEvaluator(
                rules.apply(cluster),
                new ReadinessEvaluator.ClusterSnapshot(
                        report.fromLeaderPerspective(cluster.topology(), now),
                        cluster.alias(),
                        cluster.domain(),
                        cluster.diagnoses(),
                        new RecoveryGate.GateState(
                                history.areRecoveriesDisabled(),
                                history.recoveries(),
                                history.serverStatuses().byKey()),
                        leader(),
                        now,
                        report,
                        cluster.topology()
                                .primary()
                                .flatMap(
                                        primary -> view.state().clusterIntents().requiredOf(primary.key()))),
                (topology, failedServer) -> GroupMembers.addTo(topology, failedServer, view));
    }

    private ServiceHealth health() {
        return readModel.node().health().get();
    }

    private Optional<String> leader() {
        var leadership = readModel.leadership();
        return leadership.isLeader() ? Optional.of(leadership.leader().orElse("this node")) : leadership.leader();
    }
}
