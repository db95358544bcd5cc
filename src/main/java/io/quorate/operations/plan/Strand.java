package io.quorate.operations.plan;

import io.quorate.model.InstanceKey;
import java.util.List;

/**
 * Steps on one server, one after another; a failed one ends the strand.
 *
 * @param key the server
 * @param ifItFails what that means for the rest of the plan
 * @param otherwise what is done when a step failed, so that the server is left working: back to where it was. Each of
 *     them is tried, whatever came of the one before; none when the server is no longer ours to change
 */
public record Strand(InstanceKey key, IfItFails ifItFails, List<Step> steps, List<Step> otherwise) {

    /** What the failure of a strand means. */
    public enum IfItFails {
        /** No further stage begins; strands that run beside it are let to their end. */
        ABORT,
        /** This server is lost, the rest goes on. */
        LOSE_IT,
        /** It is told, nothing else. */
        NOTE
    }

    public Strand {
        steps = List.copyOf(steps);
        otherwise = List.copyOf(otherwise);
        steps.forEach(step -> require(key, step));
        otherwise.forEach(step -> require(key, step));
    }

    /** A failed step leaves the server as it is then. */
    public Strand(InstanceKey key, IfItFails ifItFails, List<Step> steps) {
        this(key, ifItFails, steps, List.of());
    }

    private static void require(InstanceKey key, Step step) {
        if (!step.key().equals(key)) {
            throw new IllegalArgumentException("the steps for " + key + " include a step for " + step.key());
        }
    }

    public static Strand of(InstanceKey key, IfItFails ifItFails, Step... steps) {
        return new Strand(key, ifItFails, List.of(steps));
    }
}
