package io.quorate.control.diagnose.supervision.health;

import io.quorate.consensus.log.NodeCluster;
import io.quorate.consensus.log.NodeClusterStatus;
import io.quorate.consensus.log.NodeClusterStatus.MemberStatus;
import io.quorate.model.nodes.HealthProblem;
import io.quorate.model.nodes.HealthProblem.Code;
import io.quorate.model.nodes.MemberHealth;
import io.quorate.model.nodes.ServiceHealth;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a node's checks, exchanges the results with the other nodes, and transfers leadership if necessary. */
public final class HealthMonitor {

    /** The interval between two calls of {@link #tick}. */
    public static final Duration TICK_INTERVAL = Duration.ofSeconds(1);

    private static final Logger LOG = LoggerFactory.getLogger(HealthMonitor.class);

    private static final Set<Code> LOGGED_ELSEWHERE =
            Set.of(Code.STOPPING, Code.REMOVED, Code.CATCHING_UP, Code.NO_LEADER, Code.PROBES_LATE, Code.CLOCK_SKEW);

    /** What the rest of the node provides. No method blocks. */
    public interface Host {

        /** Identifies this process on a shared backend, where several nodes may have the same name. */
        String token();

        /**
         * A problem detected outside the health checks, by the replicated log or the process. The monitor reports it
         * without waiting for a tick.
         */
        Optional<HealthProblem> failure();

        /** Whether this node is running a recovery of a MySQL server. */
        boolean isRecovering();
    }

    private final Host host;
    private final NodeCluster nodeCluster;
    private final MemberReports reports;
    private final List<HealthCheck> checks;
    private final MemberChecks memberChecks;
    private final LeadershipTransferPolicy policy = new LeadershipTransferPolicy();
    private volatile List<HealthProblem> detectedProblems = List.of();
    private volatile Set<String> unreachableNodes = Set.of();
    private List<HealthProblem> loggedProblems = List.of();
    private Set<String> excludedSuccessors = Set.of();

    public HealthMonitor(Host host, NodeCluster nodeCluster, MemberReports reports, List<HealthCheck> checks) {
        this.host = host;
        this.nodeCluster = nodeCluster;
        this.reports = reports;
        this.checks = List.copyOf(checks);
        this.memberChecks = new MemberChecks(reports, nodeCluster.isRaft());
    }

    /** Runs the checks once. Must always be called by the same thread. */
    public void tick() {
        NodeClusterStatus status = nodeCluster.status();
        List<MemberStatus> otherMembers = otherMembers(status);
        List<HealthProblem> problems = new ArrayList<>();
        checks.forEach(check -> check.tick().ifPresent(problems::add));
        problems.addAll(memberChecks.tick(status, otherMembers));
        detectedProblems = List.copyOf(problems);
        unreachableNodes = otherMembers.stream()
                .map(MemberStatus::id)
                .filter(memberChecks::isUnreachable)
                .collect(Collectors.toSet());

        ServiceHealth health = health(status);
        boolean cannotFailOver = health.problems().stream().anyMatch(HealthProblem::preventsFailover);
        reports.exchange(health.problems(), otherMembers, cannotFailOver && isLeader(status));
        excludeFailingSuccessors(health);
        policy.tick(health, isLeader(status) && host.isRecovering())
                .ifPresent(successor -> transferLeadership(status, health, successor));
        logChanges(health.problems());
    }

    /** The problems of this node, the worst first. May be called from any thread. */
    public List<HealthProblem> problems() {
        Optional<HealthProblem> failure = host.failure();
        List<HealthProblem> checkProblems = detectedProblems;
        return failure.map(hostProblem -> Stream.concat(
                        Stream.of(hostProblem),
                        checkProblems.stream().filter(other -> other.code() != hostProblem.code())))
                .orElseGet(checkProblems::stream)
                .sorted(Comparator.comparing(HealthProblem::code))
                .toList();
    }

    /** The health of all nodes, as far as this node knows it. May be called from any thread. */
    public ServiceHealth health() {
        return health(nodeCluster.status());
    }

    /** Lists this node first, and then the others in the order of {@link #otherMembers}. */
    private ServiceHealth health(NodeClusterStatus status) {
        boolean isVoter = !nodeCluster.isRaft()
                || status.members().stream().anyMatch(member -> isSelf(status, member) && member.voter());
        List<MemberHealth> members = new ArrayList<>();
        members.add(new MemberHealth(status.self(), true, isLeader(status), isVoter, true, Optional.of(problems())));
        for (MemberStatus other : otherMembers(status)) {
            MemberReports.Report report = reports.of(other);
            boolean isLeader = nodeCluster.isRaft()
                    ? status.leader().equals(Optional.of(other.id()))
                    : Boolean.parseBoolean(other.labels().get("leader"));
            // A follower learns from the leader which nodes are active. That information is outdated once the follower
            // has lost contact with the leader.
            boolean isActive =
                    other.active() && status.healthy() && !(isLeader(status) && unreachableNodes.contains(other.id()));
            members.add(new MemberHealth(other.id(), false, isLeader, other.voter(), isActive, report.problems()));
        }
        return new ServiceHealth(members, nodeCluster.isRaft());
    }

    private List<MemberStatus> otherMembers(NodeClusterStatus status) {
        return status.members().stream()
                .filter(member -> !isSelf(status, member))
                .toList();
    }

    private boolean isSelf(NodeClusterStatus status, MemberStatus member) {
        return nodeCluster.isRaft()
                ? member.id().equals(status.self())
                : host.token().equals(member.labels().get("token"));
    }

    private static boolean isLeader(NodeClusterStatus status) {
        return status.role().equals("Leader");
    }

    /**
     * Tells the replicated log not to transfer leadership to nodes that fail their checks. Otherwise a preferred leader
     * would take back the leadership that it had to give up.
     */
    private void excludeFailingSuccessors(ServiceHealth health) {
        boolean isConnected = !LeadershipTransferPolicy.isDisconnected(health.problems());
        Set<String> failingNodes = health.members().stream()
                .filter(member -> !member.isSelf())
                .filter(member -> member.knownProblems().stream().anyMatch(HealthProblem::preventsFailover)
                        || (isConnected && LeadershipTransferPolicy.isDisconnected(member.knownProblems())))
                .map(MemberHealth::id)
                .collect(Collectors.toSet());
        // Repeat the call on every tick, because a replicated log that is still starting ignores it.
        if (!failingNodes.isEmpty() || !excludedSuccessors.isEmpty()) {
            excludedSuccessors = failingNodes;
            nodeCluster.avoidAsTransferTargets(failingNodes);
        }
    }

    private void transferLeadership(NodeClusterStatus status, ServiceHealth health, MemberHealth successor) {
        MemberStatus target = otherMembers(status).get(health.members().indexOf(successor) - 1);
        nodeCluster
                .transferLeadership(Optional.of(
                        nodeCluster.isRaft() ? target.id() : target.labels().getOrDefault("token", target.id())))
                .whenComplete((leader, failure) -> {
                    if (failure != null) {
                        LOG.warn("Failed to transfer leadership to {}: {}", target.id(), failure.getMessage());
                    }
                });
        LOG.warn(
                "Transferring leadership to {}, because this node fails these checks: {}",
                target.id(),
                health.problems().stream()
                        .map(problem -> problem.code().apiName())
                        .collect(Collectors.joining(", ")));
    }

    private void logChanges(List<HealthProblem> allProblems) {
        List<HealthProblem> problems = allProblems.stream()
                .filter(problem -> !LOGGED_ELSEWHERE.contains(problem.code()))
                .toList();
        problemsMissingFrom(problems, loggedProblems)
                .forEach(problem -> LOG.warn("Health check failed: {}", problem.describe()));
        problemsMissingFrom(loggedProblems, problems)
                .forEach(problem ->
                        LOG.info("Health check passes again: {}", problem.code().apiName()));
        loggedProblems = problems;
    }

    private static Stream<HealthProblem> problemsMissingFrom(
            List<HealthProblem> problems, List<HealthProblem> otherProblems) {
        return problems.stream()
                .filter(problem -> otherProblems.stream().noneMatch(other -> other.code() == problem.code()));
    }
}
