package io.quorate.control.act.recovery.run.failover;

import io.quorate.base.concurrent.Deadline;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.ServerSteps;
import io.quorate.control.act.operations.plan.Stage;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.operations.plan.server.CommitRelease;
import io.quorate.control.act.recovery.run.RecoveryContext;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Topology;
import io.quorate.model.Verdict;
import io.quorate.model.health.SemiSyncCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A candidate never acknowledges the commits that it has fetched from another replica. If its failover is rolled back, the
 * primary may wait for those acknowledgements for good. A managed durability releases such commits by itself.
 */
record SkippedAcknowledgements(RecoveryContext context, FailoverState state) {

    private static final Duration TIME_LIMIT = Duration.ofSeconds(6);
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration PROBE_INTERVAL = Duration.ofMillis(200);

    /** To be called once the replicas are back below the old primary. Objects if the release was interrupted. */
    Verdict releaseCommits() {
        InstanceKey key = state.failure.failed();
        Topology servers = state.failure.topology();
        List<InstanceKey> keys = new ArrayList<>(List.of(key));
        servers.replicasOf(key).stream().filter(Member::isLastCheckValid).forEach(replica -> keys.add(replica.key()));
        if (!mayHaveSkipped(servers) || !context.failedServerPing().isReachable()) {
            return Verdict.allowed();
        }
        Deadline deadline = context.tasks().deadline(TIME_LIMIT);
        Instance earlier = null;
        do {
            Topology probed = context.probes().refresh(servers, keys, PROBE_TIMEOUT);
            Instance primary = probed.reachableInstance(key).orElse(null);
            if (primary != null) {
                if (primary.isReadOnly()
                        || primary.semiSync().waitingCommits() == 0
                        || (earlier != null && !primary.hasNoCommitSince(earlier))) {
                    return Verdict.allowed();
                }
                Optional<Step> release = CommitRelease.plan(primary, probed.replicasOf(key));
                if (earlier != null && release.isPresent()) {
                    return run(release.get());
                }
                earlier = primary;
            }
        } while (!deadline.isExpired() && context.sleepUnlessPreempted(PROBE_INTERVAL));
        return Verdict.allowed();
    }

    private boolean mayHaveSkipped(Topology servers) {
        return !context.policy().durability().isManaged()
                && servers.member(state.failure.failed())
                        .filter(primary -> SemiSyncCluster.semiSync(primary).sourceEnabled())
                        .isPresent()
                && !context.intent()
                        .current()
                        .serversWhere(entry -> !entry.interimSources().isEmpty())
                        .isEmpty();
    }

    private Verdict run(Step release) {
        ServerSteps steps = ServerSteps.of(release.key(), ServerSteps.FailurePolicy.REPORT_ONLY, release);
        return context.run(Plan.of(Stage.of("Release waiting commits", steps))).mayContinue();
    }
}
