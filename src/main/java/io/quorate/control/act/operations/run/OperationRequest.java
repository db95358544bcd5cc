package io.quorate.control.act.operations.run;

import io.quorate.control.act.operations.plan.Operation;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.model.InstanceKey;
import io.quorate.model.users.Principal;
import java.util.Optional;
import java.util.Set;

/**
 * A request to run or preview an operation.
 *
 * @param owner the user to record as the owner of the server locks; empty if unknown
 * @param planId the plan ID from an earlier preview; the operation is refused if its plan has changed since
 * @param requestId requests with the same ID run only once
 * @param principal who ordered the operation, as {@link Principal#toText} writes it, or {@link Principal#QUORATE}
 * @param leavingServers see {@link PlanContext#leavingServers}
 */
public record OperationRequest(
        Operation operation,
        String owner,
        boolean isDryRun,
        Optional<String> planId,
        Optional<String> requestId,
        String principal,
        Set<InstanceKey> leavingServers) {

    public OperationRequest {
        if (!isDryRun && !leavingServers.isEmpty()) {
            throw new IllegalArgumentException("only a dry run may assume that servers have left");
        }
    }

    public OperationRequest(
            Operation operation,
            String owner,
            boolean isDryRun,
            Optional<String> planId,
            Optional<String> requestId,
            String principal) {
        this(operation, owner, isDryRun, planId, requestId, principal, Set.of());
    }

    /** A request that Quorate makes itself. */
    public OperationRequest(
            Operation operation, String owner, boolean isDryRun, Optional<String> planId, Optional<String> requestId) {
        this(operation, owner, isDryRun, planId, requestId, Principal.QUORATE);
    }

    /** A request without an ID. */
    public OperationRequest(Operation operation, String owner, boolean isDryRun, Optional<String> planId) {
        this(operation, owner, isDryRun, planId, Optional.empty());
    }

    public static OperationRequest dryRunAfter(Set<InstanceKey> leavingServers, Operation operation) {
        return new OperationRequest(
                operation,
                "",
                /* isDryRun= */ true,
                Optional.empty(),
                Optional.empty(),
                Principal.QUORATE,
                leavingServers);
    }

    public static OperationRequest of(Operation operation, String owner) {
        return new OperationRequest(operation, owner, false, Optional.empty());
    }
}
