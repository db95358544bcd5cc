package io.quorate.control.diagnose.supervision.health;

import io.quorate.consensus.log.NodeClusterStatus.MemberStatus;
import io.quorate.model.nodes.HealthProblem;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Exchanges health reports between nodes that share a backend database and send each other no requests. Each node puts
 * the codes of its problems into its heartbeat, and the other nodes read them from the label {@code problems}.
 *
 * @param publish receives the codes of this node's problems
 */
public record HeartbeatHealthReports(Consumer<List<String>> publish) implements MemberReports {

    @Override
    public void exchange(List<HealthProblem> ownProblems, List<MemberStatus> otherMembers, boolean isUrgent) {
        publish.accept(
                ownProblems.stream().map(problem -> problem.code().apiName()).toList());
    }

    @Override
    public Report of(MemberStatus other) {
        Optional<List<HealthProblem>> problems = Optional.ofNullable(
                        other.labels().get("problems"))
                .map(codes -> Stream.of(codes.split(","))
                        .flatMap(code -> HealthProblem.Code.fromApiName(code).stream())
                        .map(code -> new HealthProblem(code, ""))
                        .toList());
        return other.active() ? new Report(true, problems) : Report.NONE;
    }
}
