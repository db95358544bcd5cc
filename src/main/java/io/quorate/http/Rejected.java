package io.quorate.http;

import io.quorate.api.v2.Problem;
import io.quorate.api.v2.ProblemCode;
import java.util.Optional;

/** A request that is not served. Thrown where it is noticed; carries no stack trace, since nothing of ours is wrong. */
public final class Rejected extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final ProblemCode code;
    private final String word;
    private final String remedy;

    /** @param detail one sentence with the values seen */
    public Rejected(ProblemCode code, String detail) {
        this(code, detail, code.remedy());
    }

    public Rejected(ProblemCode code, String detail, String remedy) {
        this(code, code.word(), detail, remedy);
    }

    /** @param word a finer kind */
    public Rejected(ProblemCode code, String word, String detail, String remedy) {
        super(detail, null, false, false);
        this.code = code;
        this.word = word;
        this.remedy = remedy;
    }

    public Problem problem(Optional<String> requestId) {
        return Problem.of(code, word, String.valueOf(getMessage()), remedy, requestId);
    }
}
