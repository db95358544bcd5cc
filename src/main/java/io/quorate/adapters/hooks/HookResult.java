package io.quorate.adapters.hooks;

import io.quorate.config.hooks.HookPoint;
import io.quorate.config.hooks.OnFailure;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/** The result of running a hook list. */
public sealed interface HookResult {

    HookPoint point();

    /** The last attempt of each hook that ran, in order. Hooks that were skipped after a veto are omitted. */
    List<HookOutcome> outcomes();

    <T> T fold(Function<Passed, T> passed, Function<Failed, T> failed);

    /** Returns the reason if a hook vetoed the pending action. */
    default Optional<String> vetoReason() {
        return outcomes().stream()
                .filter(outcome -> !outcome.isSuccess() && outcome.hook().onFailure() == OnFailure.VETO)
                .findFirst()
                .map(outcome -> point().key() + ": " + outcome.describe());
    }

    /** Calls the action if a hook failed. Use {@link #vetoReason()} to check whether the failure is a veto. */
    default HookResult onFailure(Consumer<Failed> action) {
        fold(passed -> Optional.<Failed>empty(), Optional::of).ifPresent(action);
        return this;
    }

    static HookResult of(HookPoint point, List<HookOutcome> outcomes) {
        List<HookOutcome> allOutcomes = List.copyOf(outcomes);
        return allOutcomes.stream()
                .filter(outcome -> !outcome.isSuccess() && outcome.hook().onFailure() != OnFailure.IGNORE)
                .findFirst()
                .<HookResult>map(firstFailure -> new Failed(point, allOutcomes, firstFailure))
                .orElseGet(() -> new Passed(point, allOutcomes));
    }

    /** No hook failed, apart from ignored failures. The list may have been empty. */
    record Passed(HookPoint point, List<HookOutcome> outcomes) implements HookResult {
        @Override
        public <T> T fold(Function<Passed, T> passed, Function<Failed, T> failed) {
            return passed.apply(this);
        }
    }

    /**
     * At least one hook failed.
     *
     * @param firstFailure the first failure that is not ignored
     */
    record Failed(HookPoint point, List<HookOutcome> outcomes, HookOutcome firstFailure) implements HookResult {

        /** One sentence for the audit log and the operator. */
        public String reason() {
            return point.key() + ": " + firstFailure.describe();
        }

        @Override
        public <T> T fold(Function<Passed, T> passed, Function<Failed, T> failed) {
            return failed.apply(this);
        }
    }
}
