package io.quorate.control.act.gate;

import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Topology;
import io.quorate.model.gtid.GtidSet;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * What a piece of work has last seen of the servers. The {@link WriteGate} confirms that it still holds.
 *
 * @param executed a server's transactions; empty if they are unknown, or too old to be worth a query
 * @param isPrimaryDown whether the primary that is being replaced has just failed to answer. The gate then does not wait for it again
 */
public record Readings(
        Topology topology, Function<InstanceKey, Optional<GtidSet>> executed, BooleanSupplier isPrimaryDown) {

    public static Readings ofProbes(Topology probed) {
        return new Readings(probed, key -> probed.instance(key).flatMap(Instance::executedGtids), () -> false);
    }

    /** For a rollback without new probes. A primary that is too busy for a status query must still get its writes back. */
    public static Readings ofIdentities(Topology known) {
        return afterCatchUp(known, Optional.empty());
    }

    /** @param executed the candidate's transactions */
    public static Readings afterCatchUp(Topology known, Optional<GtidSet> executed) {
        return new Readings(known, _ -> executed, () -> false);
    }

    public Readings withPrimaryDown(BooleanSupplier isDown) {
        return new Readings(topology, executed, isDown);
    }
}
