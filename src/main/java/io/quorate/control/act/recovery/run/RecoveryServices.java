package io.quorate.control.act.recovery.run;

import io.quorate.adapters.hooks.HookEvent;
import io.quorate.adapters.hooks.HookResult;
import io.quorate.adapters.hooks.HookValues;
import io.quorate.adapters.mysql.ServerGateways;
import io.quorate.adapters.mysql.WriteClaim;
import io.quorate.base.concurrent.Tasks;
import io.quorate.config.hooks.HookPoint;
import io.quorate.consensus.audit.Audit;
import io.quorate.consensus.log.ReplicatedLog;
import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.Outcome;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.control.act.operations.executor.ServerWriters;
import io.quorate.control.act.operations.executor.StepGuard;
import io.quorate.control.diagnose.policy.Policies;
import io.quorate.model.FailureSummary;
import io.quorate.model.Verdict;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The services that all recoveries of this node share.
 *
 * @param node this node's name
 * @param policies the policy of each cluster; a recovery keeps the policy that applied at its start
 * @param keyValuePrefix {@code KVClusterMasterPrefix}, under which a new primary is published
 * @param hookExecutor a bounded pool for hooks that no running recovery waits for
 * @param votes whether the votes of the Quorate nodes still confirm the failure
 * @param audit records background repairs; a recovery has its own record
 */
public record RecoveryServices(
        String node,
        ReplicatedLog log,
        ServerGateways gateways,
        Hooks hooks,
        Policies policies,
        String keyValuePrefix,
        Tasks tasks,
        Executor hookExecutor,
        RecoveryActivity activity,
        Function<FailureSummary, Verdict> votes,
        Audit audit) {

    /** Connections for changes under a new {@link WriteClaim}. The caller closes them. */
    public ServerWriters writers(WriteClaim.Kind kind, String holder, StepGuard lease, StepGuard precedence) {
        return new ServerWriters(gateways, tasks, new WriteClaim(kind, holder, lease, precedence));
    }

    public ReplicatedState state() {
        return log.state();
    }

    public Instant now() {
        return tasks.instant();
    }

    /** Blocks until the change is committed or refused. */
    public Outcome commit(Change change) {
        return tasks.await(log.propose(change));
    }

    public InstantSource clock() {
        return tasks;
    }

    /** Runs the hooks of one {@link HookPoint}, and blocks until they have ended. */
    @FunctionalInterface
    public interface Hooks {
        HookResult run(HookPoint point, HookValues values, Consumer<HookEvent> listener);

        /** The hooks of the named hook set. Returns this object if the name is empty or unknown. */
        default Hooks forHookSet(String name) {
            return this;
        }
    }
}
