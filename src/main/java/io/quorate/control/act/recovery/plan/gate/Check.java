package io.quorate.control.act.recovery.plan.gate;

import java.util.List;
import java.util.Optional;

/**
 * The result of checking one {@link Gate}, a precondition of a recovery.
 *
 * @param message one sentence with the values that decided the result
 * @param controllingSetting the configuration key or command that controls the gate; empty if there is none
 * @param remedy a command or an instruction that makes the check pass; empty if it passed, or if only waiting helps
 */
public record Check(Gate gate, Result result, String message, String controllingSetting, String remedy) {

    public enum Result {
        PASS,
        FAIL,
        /** The result is not known yet, because evidence is still being collected. */
        UNKNOWN,
        /** The gate was not evaluated, because an earlier gate has already decided the outcome. */
        NOT_REACHED
    }

    public static Check pass(Gate gate, String message, String controllingSetting) {
        return new Check(gate, Result.PASS, message, controllingSetting, "");
    }

    public static Check fail(Gate gate, String message, String controllingSetting, String remedy) {
        return new Check(gate, Result.FAIL, message, controllingSetting, remedy);
    }

    public static Check unknown(Gate gate, String message, String controllingSetting) {
        return new Check(gate, Result.UNKNOWN, message, controllingSetting, "");
    }

    public static Check notReached(Gate gate, String reason) {
        return new Check(gate, Result.NOT_REACHED, reason, "", "");
    }

    public boolean hasFailed() {
        return result == Result.FAIL;
    }

    /** The message for an operator whose request this check refuses. */
    public String describeWithRemedy() {
        return remedy.isEmpty() ? message : message + ". Remedy: " + remedy;
    }

    public static Optional<Check> firstFailed(List<Check> checks) {
        return checks.stream().filter(Check::hasFailed).findFirst();
    }
}
