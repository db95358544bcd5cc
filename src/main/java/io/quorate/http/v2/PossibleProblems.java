package io.quorate.http.v2;

import io.quorate.service.api.v2.ProblemCode;
import java.util.Collection;
import java.util.EnumSet;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** Lists an endpoint's possible errors: those that it declares, and those that apply to all endpoints of its kind. */
final class PossibleProblems {

    private PossibleProblems() {}

    /** Grouped by HTTP status. */
    static SortedMap<Integer, Collection<ProblemCode>> of(Endpoint endpoint) {
        EnumSet<ProblemCode> codes =
                EnumSet.of(ProblemCode.INVALID_PARAMETER, ProblemCode.NOT_AUTHENTICATED, ProblemCode.INTERNAL_ERROR);
        codes.addAll(endpoint.problems());
        // These two errors apply to reads too, because a read may be forwarded to the leader.
        codes.addAll(EnumSet.of(ProblemCode.NO_LEADER, ProblemCode.OUTCOME_UNKNOWN));
        if (endpoint.isMutating()) {
            codes.add(ProblemCode.INVALID_REQUEST);
        }
        if (endpoint.isMutating()) {
            codes.add(ProblemCode.CROSS_SITE_REQUEST);
        }
        if (endpoint.requiresWriteAccess()) {
            codes.add(ProblemCode.NOT_PERMITTED);
        }
        if (endpoint.requestType().isPresent()) {
            codes.addAll(EnumSet.of(ProblemCode.INVALID_BODY, ProblemCode.BODY_TOO_LONG));
        }
        SortedMap<Integer, Collection<ProblemCode>> byStatus = new TreeMap<>();
        codes.forEach(code -> byStatus.computeIfAbsent(code.status(), status -> new TreeSet<>())
                .add(code));
        return byStatus;
    }
}
