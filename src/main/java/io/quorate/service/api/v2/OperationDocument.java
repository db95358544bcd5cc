package io.quorate.service.api.v2;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.quorate.control.act.operations.plan.Preview;
import io.quorate.model.InstanceKey;
import java.util.List;
import java.util.Map;
import java.util.Optional;

@ApiDoc("A kind of operation on servers.")
public record OperationDocument(
        @ApiDoc("The name to use in a request.") String operation,
        String summary,

        @ApiDoc("What the request's 'instance' field means for this operation.")
        String instance,

        @ApiDoc("What the request's 'target' field means; null if the operation takes no target.")
        Optional<String> target,

        @ApiDoc("Whether 'target' is required.") boolean needsTarget,
        List<Option> options) {

    @ApiDoc("An option of an operation.")
    public record Option(
            String name,

            @ApiDoc(
                    "The value type: text, number, seconds, flag or transactions (a GTID set). For an enumeration, the allowed values.")
            String kind,

            boolean isRequired) {}

    @ApiDoc("An operation to carry out.")
    public record OperationRequest(
            @ApiDoc("A name from GET /api/v2/operations.") String operation,

            @ApiDoc("host:port of the server to operate on.")
            String instance,

            @ApiDoc("host:port of the target server, for an operation that takes one.")
            Optional<String> target,

            @ApiDoc("Option values by name, as strings.") Optional<Map<String, String>> options,

            @ApiDoc("The plan ID from a dry run; the request is refused if the plan has changed.")
            Optional<String> planId) {}

    @ApiDoc("The plan that a dry run returns; no server was changed.")
    public record PlanDocument(
            @ApiDoc("Repeat the request with this ID and without dryRun to run exactly this plan.")
            String planId,

            String operation,

            @ApiDoc("The steps in order; steps of one stage run in parallel.")
            List<PlannedStep> steps,

            @ApiDoc("The resulting topology.") List<String> tree,

            @JsonProperty("left") @ApiDoc("Selected servers that would be skipped.")
            List<ServerReason> skipped,

            List<String> risks) {

        public static PlanDocument of(Preview preview) {
            return new PlanDocument(
                    preview.planId(),
                    preview.operation(),
                    preview.lines().stream().map(PlannedStep::of).toList(),
                    preview.tree().lines().toList(),
                    ServerReason.of(preview.skipped()),
                    preview.risks());
        }
    }

    @ApiDoc("One step of a plan.")
    public record PlannedStep(
            String stage,
            String instance,
            @JsonProperty("what") String description,

            @ApiDoc("The SQL statements in the server's dialect, without secrets; empty for a step that only waits.")
            List<String> statements) {

        static PlannedStep of(Preview.Line line) {
            return new PlannedStep(line.stage(), line.key().toString(), line.description(), line.statements());
        }
    }

    @ApiDoc("A server that was skipped or failed, with the reason.")
    public record ServerReason(String instance, String reason) {

        public static List<ServerReason> of(Map<InstanceKey, String> reasons) {
            return reasons.entrySet().stream()
                    .map(entry -> new ServerReason(entry.getKey().toString(), entry.getValue()))
                    .toList();
        }
    }

    @ApiDoc("The outcome of an operation.")
    public record OutcomeDocument(
            String operation,
            @ApiDoc("Whether every step completed.") boolean isDone,

            @ApiDoc("Servers that now replicate from the intended source.")
            List<String> moved,

            @JsonProperty("left") @ApiDoc("Selected servers that were skipped.")
            List<ServerReason> skipped,

            @ApiDoc("The state of each server whose steps did not complete.")
            List<ServerReason> failed) {}
}
