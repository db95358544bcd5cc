package io.quorate.control.act.operations.executor;

import io.quorate.consensus.log.ReplicatedLog;
import io.quorate.consensus.statemachine.Claims;
import io.quorate.model.InstanceKey;
import io.quorate.model.Topology;
import io.quorate.model.Verdict;
import io.quorate.model.claims.Claim;
import io.quorate.model.claims.ClaimPriority;
import java.time.InstantSource;
import java.util.Collection;
import java.util.Optional;
import java.util.function.Supplier;

/** A guard that stops work as soon as a claim that the work must yield to covers its servers. */
public final class ClaimGuard implements StepGuard {

    private final Supplier<Optional<Claim>> obstacle;

    /** @param obstacle finds the claim that blocks the work now */
    public ClaimGuard(Supplier<Optional<Claim>> obstacle) {
        this.obstacle = obstacle;
    }

    /** For work that holds no lock on these servers. */
    public ClaimGuard(
            ReplicatedLog log,
            InstantSource clock,
            ClaimPriority priority,
            Topology cluster,
            Collection<InstanceKey> servers) {
        this(() -> Claims.obstacle(log.state(), priority, cluster, servers, clock.instant()));
    }

    /** For work that yields only to a recovery. */
    public static StepGuard unlessRecovering(ReplicatedLog log, InstanceKey server) {
        return () -> Verdict.refusedIf(Claims.recoveryOn(log.state(), server).isPresent(), "a recovery is running");
    }

    @Override
    public Verdict check() {
        return obstacle.get().map(claim -> Verdict.refused(claim.describe())).orElseGet(Verdict::allowed);
    }

    /** Setting a server read-only is a fence. A server that restarts writable is most dangerous during a recovery. */
    @Override
    public Verdict maySetReadOnly() {
        return Verdict.allowed();
    }
}
