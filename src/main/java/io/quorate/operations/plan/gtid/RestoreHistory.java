package io.quorate.operations.plan.gtid;

import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.gtid.OracleGtidSet;
import io.quorate.operations.plan.OnOneServer;
import io.quorate.operations.plan.Operation;
import io.quorate.operations.plan.Planned;
import io.quorate.operations.plan.Planned.Refusal;
import io.quorate.operations.plan.RefusalCode;
import io.quorate.operations.plan.ServerAction;
import io.quorate.operations.plan.Situation;
import io.quorate.operations.plan.Step;
import io.quorate.operations.plan.Step.Threads;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Ends a {@link ForgetErrant} that was interrupted after the binary logs were deleted: the server counts nothing as
 * executed and is told what to count; then it replicates.
 *
 * @param kept as it was written down before anything was deleted
 */
public record RestoreHistory(InstanceKey key, OracleGtidSet kept) implements Operation {

    @Override
    public String name() {
        return "gtid-errant-reset-master";
    }

    @Override
    public String describe() {
        return "set gtid_purged on " + key + " to " + kept.toLine();
    }

    @Override
    public List<InstanceKey> named() {
        return List.of(key);
    }

    @Override
    public Planned plan(Situation situation) {
        return situation.live(key).unless(this::hasHistory).plan(this::restore);
    }

    private Optional<Refusal> hasHistory(Instance instance) {
        String executed = instance.gtid().executed().map(set -> set.toLine()).orElse("");
        if (!instance.gtid().supportsOracleGtid()) {
            return Optional.of(Refusal.of(RefusalCode.NO_GTID, key + " does not use MySQL GTIDs"));
        }
        return executed.isEmpty()
                ? Optional.empty()
                : Optional.of(Refusal.of(
                        RefusalCode.WRONG_STATE,
                        key + " already has a GTID history, which will not be replaced: it has executed " + executed));
    }

    private Planned restore(Instance instance) {
        List<Step> steps = new ArrayList<>();
        steps.add(new Step.Perform(key, new ServerAction.SetPurged(kept)));
        instance.channel()
                .ifPresent(channel -> steps.add(new Step.StartReplication(key, channel.name(), Threads.BOTH)));
        return OnOneServer.ready("Restore the GTID history of " + key, key, steps, List.of());
    }
}
