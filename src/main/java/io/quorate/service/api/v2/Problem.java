package io.quorate.service.api.v2;

import java.util.Optional;

/** Sent as {@code application/problem+json}. */
@ApiDoc("Why a request was not served (RFC 9457).")
public record Problem(
        @ApiDoc("urn:quorate:problem: followed by a stable code. Programs should match on this field.")
        String type,

        @ApiDoc("A short summary that is the same for every problem of this type.")
        String title,

        @ApiDoc("The HTTP status.") int status,

        @ApiDoc("The cause of this occurrence.") String detail,

        @ApiDoc("How to resolve the problem.") String remedy,

        @ApiDoc(
                "The ID of a modifying request; null for reads. A request that is retried with this ID takes effect only once.")
        Optional<String> requestId) {

    static final String URN = "urn:quorate:problem:";

    public static Problem of(ProblemCode code, String detail, Optional<String> requestId) {
        return of(code, detail, code.remedy(), requestId);
    }

    /** Creates a problem with the given remedy instead of the code's default remedy. */
    public static Problem of(ProblemCode code, String detail, String remedy, Optional<String> requestId) {
        return of(code, code.apiName(), detail, remedy, requestId);
    }

    /** Creates a problem whose type ends in {@code typeName}, for a cause that is more specific than the code. */
    public static Problem of(
            ProblemCode code, String typeName, String detail, String remedy, Optional<String> requestId) {
        return new Problem(URN + typeName, code.title(), code.status(), detail, remedy, requestId);
    }
}
