package io.quorate.service.api.v2;

import io.quorate.model.nodes.HealthProblem;
import java.util.List;

@ApiDoc("A health check that a node fails.")
public record NodeProblem(
        @ApiDoc("A stable code, such as journal_unwritable. Later versions may add codes.")
        String code,

        @ApiDoc("The cause and the remedy; empty if only the code is known.")
        String message) {

    static List<NodeProblem> of(List<HealthProblem> problems) {
        return problems.stream()
                .map(problem -> new NodeProblem(problem.code().apiName(), problem.message()))
                .toList();
    }
}
