package io.quorate.readiness;

import io.quorate.api.v2.ReadinessDocument;
import io.quorate.api.v2.ReadinessDocument.FleetReadiness;
import io.quorate.api.v2.WhyDocument;
import io.quorate.log.Leadership;
import io.quorate.model.nodes.NodesReport;
import io.quorate.model.nodes.ServiceHealth;
import io.quorate.operations.executor.PlanPreview;
import io.quorate.operations.plan.Preview;
import io.quorate.readmodel.ClusterView;
import io.quorate.readmodel.FleetView;
import io.quorate.readmodel.ReadModel;
import io.quorate.recovery.plan.RecoveryGate;
import io.quorate.recovery.plan.outlook.Defect;
import io.quorate.recovery.plan.outlook.Outlook;
import io.quorate.recovery.plan.outlook.Outlooks;
import io.quorate.recovery.plan.outlook.Readiness;
import io.quorate.service.port.ReadinessQueries;
import io.quorate.statemachine.ClusterBook;
import io.quorate.statemachine.ClusterState;
import io.quorate.statemachine.Notes;
import io.quorate.statemachine.RecoveryHistory;
import io.quorate.supervision.GroupNeighbours;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Answers from the newest view. What is asked of the whole fleet may be an older answer, given again for twenty times as
 * long as it took to make: with a thousand clusters that is ten seconds, and whoever asks without a break costs a
 * twentieth of a processor. A switch, a note, a policy, a recovery or another leader ends it at once.
 */
public final class LiveReadiness implements ReadinessQueries {

    /** How much longer an answer about the fleet holds than it took. */
    private static final int PAUSE = 20;

    private final ReadModel readModel;
    private final Function<ClusterView, Outlooks.Rules> rules;
    private final Supplier<NamedFilters> filters;
    private final Supplier<NodesReport> nodes;
    private final InstantSource clock;
    private Optional<Kept> kept = Optional.empty();

    /** What was last said of the fleet, and what it rested on beside the servers. */
    private record Kept(
            RecoveryHistory recoveries,
            Notes notes,
            ClusterBook clusters,
            Leadership leadership,
            Optional<Defect> ofLeader,
            Instant until,
            FleetReadiness answer) {

        boolean holds(ReadModel now, Instant at) {
            return at.isBefore(until)
                    && recoveries.equals(now.state().recoveries())
                    && notes.equals(now.state().notes())
                    && clusters.equals(now.state().clusters())
                    && leadership.equals(now.leadership());
        }
    }

    /**
     * @param rules what is set for a cluster; asked at each question
     * @param filters likewise
     */
    public LiveReadiness(
            ReadModel readModel,
            Function<ClusterView, Outlooks.Rules> rules,
            Supplier<NamedFilters> filters,
            InstantSource clock) {
        this(readModel, rules, filters, () -> NodesReport.NONE, clock);
    }

    public LiveReadiness(
            ReadModel readModel,
            Function<ClusterView, Outlooks.Rules> rules,
            Supplier<NamedFilters> filters,
            Supplier<NodesReport> nodes,
            InstantSource clock) {
        this.nodes = nodes;
        this.readModel = readModel;
        this.rules = rules;
        this.filters = filters;
        this.clock = clock;
    }

    @Override
    public NodesReport nodes() {
        return nodes.get();
    }

    @Override
    public Optional<ReadinessDocument> readiness(ClusterView cluster) {
        ServiceHealth health = health();
        Readiness readiness = LeaderAbility.applied(
                LeaderAbility.defect(health), Readiness.of(outlooks(cluster, nodes(), clock.instant())));
        return Optional.of(ReadinessDocument.of(readiness, outlook -> steps(outlook, cluster))
                .withNodes(health));
    }

    /** The outlook of each current failure. */
    List<Outlook> failures(ClusterView cluster) {
        return outlooks(cluster, nodes(), clock.instant()).present();
    }

    static List<Preview.Line> steps(Outlook outlook, ClusterView cluster) {
        return outlook.succession()
                .script()
                .map(script -> PlanPreview.lines(script.plan(), cluster.topology()))
                .orElse(List.of());
    }

    @Override
    public Optional<WhyDocument> why(ClusterView cluster) {
        Instant now = clock.instant();
        NodesReport report = nodes();
        Outlooks outlooks = outlooks(cluster, report, now);
        List<Outlook> failures = outlooks.present();
        return Optional.of(WhyDocument.of(
                        LeaderAbility.applied(LeaderAbility.defect(health()), Readiness.of(outlooks)),
                        Stream.concat(
                                        Remarks.of(cluster, failures, readModel.view(), now).stream(),
                                        report.warnings().stream())
                                .toList(),
                        failures,
                        readModel.state().recoveries())
                .withVotes(report.tallies().stream()
                        .filter(tally -> cluster.member(tally.server()).isPresent())
                        .toList()));
    }

    @Override
    public synchronized FleetReadiness readiness(FleetView fleet) {
        Instant now = clock.instant();
        ServiceHealth health = health();
        Optional<Defect> ofLeader = LeaderAbility.defect(health);
        Optional<Kept> still =
                kept.filter(k -> k.holds(readModel, now) && k.ofLeader().equals(ofLeader));
        if (still.isPresent()) {
            return still.get().answer().withNodes(health);
        }
        ClusterState state = readModel.state();
        Leadership leadership = readModel.leadership();
        FleetReadiness answer = ask(fleet, ofLeader, now);
        Instant end = clock.instant();
        Instant until = end.plus(Duration.between(now, end).multipliedBy(PAUSE));
        kept = Optional.of(
                new Kept(state.recoveries(), state.notes(), state.clusters(), leadership, ofLeader, until, answer));
        return answer.withNodes(health);
    }

    private FleetReadiness ask(FleetView fleet, Optional<Defect> ofLeader, Instant now) {
        NodesReport report = nodes();
        List<Readiness> clusters = fleet.clusters().stream()
                .map(cluster -> LeaderAbility.applied(ofLeader, Readiness.of(outlooks(cluster, report, now))))
                .toList();
        return FleetReadiness.of(now, clusters, filters.get().idle(fleet));
    }

    private Outlooks outlooks(ClusterView cluster, NodesReport report, Instant now) {
        RecoveryHistory history = readModel.state().recoveries();
        return new Outlooks(
                rules.apply(cluster),
                new Outlooks.Scene(
                        report.asReachedByLeader(cluster.topology(), now),
                        cluster.alias(),
                        cluster.domain(),
                        cluster.diagnoses(),
                        new RecoveryGate.Facts(
                                history.areDisabled(),
                                history.recoveries(),
                                history.servers().byKey()),
                        leader(),
                        now,
                        report),
                (topology, failed) -> GroupNeighbours.added(topology, failed, readModel.view()));
    }

    private ServiceHealth health() {
        return readModel.node().health().get();
    }

    private Optional<String> leader() {
        var leadership = readModel.leadership();
        return leadership.isLeader() ? Optional.of(leadership.leader().orElse("this node")) : leadership.leader();
    }
}
