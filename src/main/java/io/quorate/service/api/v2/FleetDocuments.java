package io.quorate.service.api.v2;

import io.quorate.consensus.statemachine.RecoveryHistory;
import io.quorate.control.diagnose.analysis.Diagnosis;
import io.quorate.control.diagnose.analysis.DiagnosisCode;
import io.quorate.control.diagnose.analysis.Evidence;
import io.quorate.control.diagnose.analysis.Severity;
import io.quorate.control.diagnose.analysis.StructureWarning;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.control.observe.readmodel.FleetView;
import io.quorate.control.observe.readmodel.LeftBehindServers;
import io.quorate.control.observe.readmodel.NodeFacts;
import io.quorate.model.GroupMembership;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Problem;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ReplicationError;
import io.quorate.model.ServerCondition;
import io.quorate.model.ServerStatus;
import io.quorate.model.Thresholds;
import io.quorate.model.findings.Finding;
import io.quorate.model.findings.FindingSeverity;
import io.quorate.service.api.v2.FleetDocument.FleetChannel;
import io.quorate.service.api.v2.FleetDocument.FleetCluster;
import io.quorate.service.api.v2.FleetDocument.FleetDiagnosis;
import io.quorate.service.api.v2.FleetDocument.FleetLeftBehindServer;
import io.quorate.service.api.v2.FleetDocument.FleetMember;
import io.quorate.service.api.v2.FleetDocument.FleetNode;
import io.quorate.service.api.v2.FleetDocument.FleetPeriod;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Builds the {@link FleetDocument} and its clusters. Values that change with every probe, such as positions and ages,
 * are left out, because every change of a cluster's document sends an event to the clients.
 */
public final class FleetDocuments {

    private static final int RECENT_RECOVERIES = 10;

    private final Thresholds thresholds;
    private final Predicate<ClusterView> isPrimaryRecoveryEnabled;
    private final Function<ClusterView, List<Finding>> findingsOf;
    private final Instant now;

    public FleetDocuments(
            Thresholds thresholds,
            Predicate<ClusterView> isPrimaryRecoveryEnabled,
            Function<ClusterView, List<Finding>> findingsOf,
            Instant now) {
        this.findingsOf = findingsOf;
        this.thresholds = thresholds;
        this.isPrimaryRecoveryEnabled = isPrimaryRecoveryEnabled;
        this.now = now;
    }

    /**
     * @param isLeader whether this node is the leader
     * @param leader empty while no leader is known
     */
    public FleetDocument fleet(
            FleetView view, NodeFacts node, boolean isLeader, Optional<String> leader, List<Finding> serviceFindings) {
        List<FleetCluster> clusters =
                view.clusters().stream().map(cluster -> cluster(view, cluster)).toList();
        RecoveryHistory history = view.state().recoveries();
        return new FleetDocument(
                now,
                new FleetNode(node.hostname(), node.version(), node.isHealthy(), node.problem(), isLeader, leader),
                !history.areRecoveriesDisabled(),
                clusters.stream()
                        .map(FleetCluster::severity)
                        .reduce(
                                FindingSeverity.worstOf(serviceFindings),
                                BinaryOperator.maxBy(Comparator.naturalOrder())),
                FindingDocument.listOf(serviceFindings),
                clusters,
                recentRecoveries(history));
    }

    /** Returns the running recoveries first, then the ended recoveries. Each group is ordered newest first. */
    private static List<ProgressDocument> recentRecoveries(RecoveryHistory history) {
        return history.recoveries().stream()
                .sorted(Comparator.comparing((RecoveryRecord r) -> !r.isRunning())
                        .thenComparing(
                                Comparator.comparingLong(RecoveryRecord::id).reversed()))
                .limit(RECENT_RECOVERIES)
                .map(recovery -> ProgressDocument.of(recovery, history.stepsOf(recovery.uid())))
                .toList();
    }

    public FleetCluster cluster(FleetView view, ClusterView cluster) {
        List<Finding> findings = findingsOf.apply(cluster);
        FindingSeverity severity = FindingSeverity.worstOf(findings);
        return new FleetCluster(
                cluster.name(),
                cluster.alias(),
                cluster.id(),
                cluster.aliasConflict().map(conflict -> conflict.describe(cluster.name())),
                severity.health(),
                severity,
                FindingDocument.listOf(findings),
                cluster.domain(),
                cluster.topology().primary().map(primary -> primary.key().toString()),
                isPrimaryRecoveryEnabled.test(cluster),
                cluster.leftBehindStatus()
                        .map(FleetDocuments::leftBehindServer)
                        .or(() -> LeftBehindServers.owningCluster(view, cluster)
                                .map(group -> new FleetLeftBehindServer(group.name(), "lost", true, false))),
                cluster.diagnoses().stream()
                        .filter(diagnosis -> !diagnosis.isIgnored())
                        .sorted(Comparator.comparing(FleetDocuments::severity))
                        .map(diagnosis -> diagnosis(diagnosis, cluster.recoveryRefusalReason(diagnosis.key())))
                        .toList(),
                cluster.topology().members().stream().map(this::member).toList());
    }

    private static FleetLeftBehindServer leftBehindServer(ServerStatus status) {
        return new FleetLeftBehindServer(
                status.primary().toString(),
                DocumentCodec.enumName(status.state()),
                status.key().equals(status.failed()),
                status.isFenced());
    }

    /** A diagnosis is only a notice if it has nothing but structure warnings, or if a downtime suppresses it. */
    private static Severity severity(Diagnosis diagnosis) {
        boolean isOnlyNotice = diagnosis.code() == DiagnosisCode.NO_PROBLEM || diagnosis.isSuppressedByDowntime();
        return isOnlyNotice ? Severity.NOTICE : diagnosis.code().severity();
    }

    private static FleetDiagnosis diagnosis(Diagnosis diagnosis, Optional<String> refusal) {
        Severity severity = severity(diagnosis);
        return new FleetDiagnosis(
                diagnosis.code().apiName(),
                diagnosis.key().toString(),
                severity == Severity.NOTICE ? "info" : DocumentCodec.enumName(severity),
                diagnosis.description(),
                diagnosis.actionability().reason(),
                refusal,
                diagnosis.isSuppressedByDowntime(),
                diagnosis.warnings().stream().map(StructureWarning::meaning).toList(),
                diagnosis.evidence().stream().map(Evidence::toString).toList());
    }

    private FleetMember member(Member member) {
        ServerCondition condition = ServerCondition.of(member, thresholds, now);
        Optional<Instance> instance = member.instance();
        return new FleetMember(
                member.key().toString(),
                member.key().host(),
                member.key().port(),
                instance.map(Instance::alias).orElse(""),
                member.observation().upstream().map(InstanceKey::toString),
                member.depth(),
                member.isCoPrimary(),
                member.location().dataCenter(),
                member.isLastCheckValid(),
                member.observation().failure().map(failure -> failure.message()),
                member.observation().failingSince(),
                instance.map(i -> i.version().flavor().displayName()),
                instance.map(i -> i.version().text()),
                instance.map(Instance::isReadOnly),
                instance.map(i -> i.binaryLog().logsReplicaUpdates()),
                instance.map(i -> i.gtid().hasErrant()).orElse(false),
                member.promotionRule().apiName(),
                instance.filter(Instance::isReplica).map(Instance::isReplicating),
                instance.flatMap(Instance::group).map(GroupMembership::state),
                member.lag().seconds(),
                instance.flatMap(Instance::channel).map(FleetDocuments::channel),
                condition.status(),
                condition.problems().stream().map(Problem::apiName).toList(),
                member.downtimeAt(now).map(d -> new FleetPeriod(d.owner(), d.reason(), Optional.of(d.ends()))),
                member.annotations()
                        .maintenance()
                        .filter(m -> m.isActiveAt(now))
                        .map(m -> new FleetPeriod(m.owner(), m.reason(), m.ends())));
    }

    private static FleetChannel channel(ReplicationChannel channel) {
        return new FleetChannel(
                DocumentCodec.enumName(channel.ioThread()),
                DocumentCodec.enumName(channel.sqlThread()),
                Stream.of(channel.ioError(), channel.sqlError())
                        .filter(ReplicationError::isPresent)
                        .map(ReplicationError::message)
                        .findFirst(),
                channel.source().isDetached(),
                channel.configuredDelay().toSeconds());
    }
}
