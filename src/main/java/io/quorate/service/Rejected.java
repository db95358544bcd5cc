package io.quorate.service;

import io.quorate.control.act.operations.plan.Cause;
import io.quorate.control.act.operations.plan.Checked;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.service.api.v2.Problem;
import io.quorate.service.api.v2.ProblemCode;
import java.util.List;
import java.util.Optional;

/** A refused request. It has no stack trace, because it is not an internal error. */
public final class Rejected extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final ProblemCode code;
    private final String typeName;
    private final String remedy;
    private final transient List<Cause.Detail> causes;

    /** @param detail one sentence that states the problem and the offending values */
    public Rejected(ProblemCode code, String detail) {
        this(code, detail, code.remedy());
    }

    public Rejected(ProblemCode code, String detail, String remedy) {
        this(code, code.apiName(), detail, remedy);
    }

    /** @param typeName a more specific problem type than the code */
    public Rejected(ProblemCode code, String typeName, String detail, String remedy) {
        this(code, typeName, detail, remedy, List.of());
    }

    private Rejected(ProblemCode code, String typeName, String detail, String remedy, List<Cause.Detail> causes) {
        super(detail, null, false, false);
        this.causes = causes;
        this.code = code;
        this.typeName = typeName;
        this.remedy = remedy;
    }

    Rejected because(Cause.Detail cause) {
        return because(List.of(cause));
    }

    Rejected because(List<Cause.Detail> newCauses) {
        return new Rejected(code, typeName, String.valueOf(getMessage()), remedy, newCauses);
    }

    public ProblemCode code() {
        return code;
    }

    public List<Cause.Detail> causes() {
        return causes;
    }

    public Problem problem(Optional<String> requestId) {
        return Problem.of(code, typeName, String.valueOf(getMessage()), remedy, requestId);
    }

    public static Rejected invalidParameter(String name, String value, String expected) {
        return new Rejected(ProblemCode.INVALID_PARAMETER, "'" + name + "' is '" + value + "'; expected " + expected);
    }

    public static Rejected invalidField(String name, String problem) {
        return new Rejected(ProblemCode.INVALID_BODY, "'" + name + "' " + problem);
    }

    public static Rejected of(Refusal refusal) {
        ProblemCode code = switch (refusal.code()) {
            case UNKNOWN_SERVER -> ProblemCode.UNKNOWN_INSTANCE;
            case LOCKED, RECOVERY_RUNNING, TOPOLOGY_CHANGED -> ProblemCode.REFUSED_BY_STATE;
            case NOT_LEADER -> ProblemCode.NO_LEADER;
            case OUTCOME_UNKNOWN -> ProblemCode.OUTCOME_UNKNOWN;
            default -> ProblemCode.REFUSED;
        };
        String remedy = refusal.remedy().isEmpty() ? code.remedy() : refusal.remedy();
        return new Rejected(code, refusal.code().apiName(), refusal.reason(), remedy, refusal.causes());
    }

    /** Returns the value, or throws the refusal. */
    public static <T> T unwrap(Checked<T> checked) {
        return checked.value().orElseThrow(() -> of(checked.refusal().orElseThrow()));
    }
}
