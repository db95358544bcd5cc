package io.quorate.control.act.operations.run;

import java.util.Optional;

/** Test shorthands for {@link OperationRequest}. */
public final class OperationRequestFixtures {

    private OperationRequestFixtures() {}

    public static OperationRequest withRequestId(OperationRequest base, String id) {
        return new OperationRequest(base.operation(), base.owner(), base.isDryRun(), base.planId(), Optional.of(id));
    }
}
