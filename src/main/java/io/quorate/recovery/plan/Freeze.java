package io.quorate.recovery.plan;

import io.quorate.model.InstanceKey;
import io.quorate.operations.plan.Plan;
import io.quorate.operations.plan.Stage;
import io.quorate.operations.plan.Step;
import io.quorate.operations.plan.Strand;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/**
 * Cuts the replicas off the dead primary, so that what they have received stands still, and reads it.
 *
 * @param plan to be carried out first; its readings make a {@link Measurement}
 * @param patient the same, and waits for each receiver to stop: a minute, if it is just connecting to a host that hangs
 * @param thaw puts them back as they were, should nobody be promoted
 */
public record Freeze(Plan plan, Plan patient, Plan thaw) implements Preparation {

    /** Nothing was cut off, and nothing is. */
    public static final Freeze NONE = new Freeze(Plan.NOTHING, Plan.NOTHING, Plan.NOTHING);

    /** The replicas that replicated, or tried to, until now. */
    public List<InstanceKey> cutOff() {
        return thaw.stages().stream()
                .flatMap(stage -> stage.strands().stream())
                .map(Strand::key)
                .toList();
    }

    /** The same for fewer servers, to measure again what has changed meanwhile. */
    public Plan planWithout(Set<InstanceKey> left) {
        return plan.only(key -> !left.contains(key));
    }

    /** The same without waiting for these replicas to apply their relay logs. */
    public Freeze withoutDraining(Set<InstanceKey> blocked) {
        List<Stage> stages = plan.stages().stream()
                .map(stage -> new Stage(
                        stage.purpose(),
                        stage.strands().stream()
                                .map(strand -> blocked.contains(strand.key()) ? withoutDraining(strand) : strand)
                                .toList()))
                .toList();
        return new Freeze(new Plan(stages), patient, thaw);
    }

    private static Strand withoutDraining(Strand strand) {
        List<Step> steps = strand.steps().stream()
                .filter(step -> !(step instanceof Step.AwaitRelayLogsApplied))
                .toList();
        return new Strand(strand.key(), strand.ifItFails(), steps, strand.otherwise());
    }

    /** Whether waiting longer for I/O threads is still an option. */
    public boolean isBrief() {
        return !plan.equals(patient);
    }

    /** The same, at leisure. */
    public Freeze patiently() {
        return new Freeze(patient, patient, thaw);
    }

    @Override
    public <T> T foldPreparation(Function<Freeze, T> freeze, Function<Refusal, T> refusal) {
        return freeze.apply(this);
    }
}
