package io.quorate.sim;

import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.consensus.statemachine.Transition;
import io.quorate.consensus.statemachine.tags.TestTags;
import io.quorate.model.copy.PendingCopy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** An operator who restores backups from before and during copies. */
final class Restores implements SimRaft.Listener {

    private final Simulation sim;
    private final Dice dice;
    private final List<byte[]> backups = new ArrayList<>();
    private final Set<String> seenPhases = new HashSet<>();

    Restores(Simulation sim, Dice dice) {
        this.sim = sim;
        this.dice = dice;
    }

    /** Takes a backup now, and one whenever a copy has been recorded or has changed its phase. */
    void takeBackups() {
        backups.add(SimBackups.take(sim));
        sim.raft().listen(this);
    }

    @Override
    public void committed(String node, Change change, Transition transition) {
        if (change.forOlderNodes() instanceof MetadataChange.PutTag tag
                && tag.name().equals(PendingCopy.TAG)
                && seenPhases.add(tag.key() + " "
                        + TestTags.parse(PendingCopy.class, tag.value()).map(PendingCopy::phase))) {
            backups.add(SimBackups.take(sim));
        }
    }

    void restoreAfter(Duration delay) {
        sim.sleep(delay);

        SimBackups.restore(sim, dice.pick(backups), dice.oneIn(2));
    }
}
