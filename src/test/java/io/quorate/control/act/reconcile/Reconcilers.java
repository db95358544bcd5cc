package io.quorate.control.act.reconcile;

import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.run.OperationReport;
import io.quorate.control.act.operations.run.OperationRequest;
import io.quorate.control.act.reconcile.plan.ClusterLookup;
import io.quorate.control.act.recovery.run.RecoveryServices;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Builds reconcilers for tests. */
public final class Reconcilers {

    static final Duration ONE_DAY = Duration.ofHours(24);

    private Reconcilers() {}

    /** A reconciler whose operations are all refused. */
    public static Reconciler of(RecoveryServices services, ClusterLookup clusters) {
        return recordingRequests(services, clusters, new ArrayList<>());
    }

    /** A reconciler whose operations are added to the list and then refused. */
    static Reconciler recordingRequests(
            RecoveryServices services, ClusterLookup clusters, List<OperationRequest> requests) {
        return of(services, clusters, request -> {
            requests.add(request);
            return CompletableFuture.completedFuture(refusedReport(request));
        });
    }

    static Reconciler of(
            RecoveryServices services,
            ClusterLookup clusters,
            Function<OperationRequest, CompletionStage<OperationReport>> operationRunner) {
        return new Reconciler(
                services,
                new Reconciler.Settings(ONE_DAY, /* isObserveOnly= */ false, Integer.MAX_VALUE),
                clusters,
                operationRunner,
                recovery -> {},
                keys -> {},
                keys -> {});
    }

    static OperationReport refusedReport(OperationRequest request) {
        return new OperationReport.Refused(request.operation(), Refusal.of(RefusalCode.LOCKED, "locked"));
    }
}
