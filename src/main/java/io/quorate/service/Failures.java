package io.quorate.service;

import io.quorate.consensus.log.ChangeRejected;
import io.quorate.consensus.log.LogUnavailable;
import io.quorate.consensus.log.OutcomeUnknown;
import io.quorate.control.act.operations.plan.Cause;
import io.quorate.model.InstanceKey;
import io.quorate.service.api.v2.ProblemCode;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;

/** Unwraps and classifies exceptions for error responses. */
public final class Failures {

    private Failures() {}

    public static Throwable cause(Throwable thrown) {
        return thrown instanceof CompletionException && thrown.getCause() != null ? thrown.getCause() : thrown;
    }

    /** Whether the requester lacks a role. */
    public static boolean isDenial(Throwable thrown) {
        return cause(thrown) instanceof Rejected rejection && rejection.code() == ProblemCode.NOT_PERMITTED;
    }

    /** Rethrows a denial or a failure of the replicated log, which all endpoints report in the same way. */
    public static void rethrowCommonFailure(Throwable thrown) {
        Throwable cause = cause(thrown);
        if (isDenial(cause)) {
            throw (Rejected) cause;
        }
        if (cause instanceof LogUnavailable unavailable) {
            throw unavailable;
        }
        if (cause instanceof ChangeRejected rejected) {
            throw rejected;
        }
        if (cause instanceof OutcomeUnknown unknown) {
            throw unknown;
        }
    }

    public static ProblemCode code(ChangeRejected rejected) {
        return switch (rejected.reason()) {
            case INVALID -> ProblemCode.INVALID_REQUEST;
            case TOO_LARGE -> ProblemCode.BODY_TOO_LONG;
            case STORE_FULL -> ProblemCode.STORE_FULL;
            case REQUEST_ID_REUSED -> ProblemCode.REQUEST_ID_REUSED;
        };
    }

    public static String messageOf(Throwable thrown) {
        String message = cause(thrown).getMessage();
        return message == null || message.isBlank() ? cause(thrown).getClass().getSimpleName() : message;
    }

    /** Classifies a failed attempt to reach a server. */
    public static List<Cause.Detail> networkCauses(InstanceKey key, Throwable thrown) {
        for (Throwable current = thrown; current != null; current = current.getCause()) {
            if (current instanceof TimeoutException || current instanceof SocketTimeoutException) {
                return List.of(Cause.TIMED_OUT.of(key));
            }
            if (current instanceof UnknownHostException) {
                return List.of(Cause.UNKNOWN_HOST.of(key));
            }
            if (current instanceof ConnectException) {
                return List.of(Cause.CONNECTION_REFUSED.of(key));
            }
        }
        return List.of();
    }
}
