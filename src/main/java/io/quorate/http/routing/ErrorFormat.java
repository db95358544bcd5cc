package io.quorate.http.routing;

import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.headers.RawHeader;
import io.quorate.consensus.log.ChangeRejected;
import io.quorate.consensus.log.LogUnavailable;
import io.quorate.consensus.log.OutcomeUnknown;
import io.quorate.http.ApiResponse;
import io.quorate.http.BadRequest;
import io.quorate.http.CrossSiteCheck;
import io.quorate.http.OrchestratorPhrases;
import io.quorate.http.RequestIds;
import io.quorate.service.Failures;
import io.quorate.service.Rejected;
import io.quorate.service.api.v1.Envelope;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Renders an endpoint's errors. */
public interface ErrorFormat {

    /** API v1: orchestrator's JSON envelope, with {@code Code} set to {@code ERROR}. */
    ErrorFormat ENVELOPE = new EnvelopeFormat();

    /** API v2: RFC 9457 problem details. */
    ErrorFormat PROBLEM = new ProblemFormat();

    /** The response to a caller that lacks write access. */
    ApiResponse unauthorized();

    /** The response to a cross-site request that would make a change. */
    ApiResponse crossSiteRefusal();

    /**
     * The response to any other failure.
     *
     * @param requestId the request ID of a change; empty for a read
     */
    ApiResponse of(EndpointTable.Endpoint endpoint, String requestId, Throwable failure);

    /** The response if no endpoint matches the path and method. */
    static ApiResponse notFound(HttpRequest request, List<String> path, List<String> allowedMethods) {
        boolean isV2 = !path.isEmpty() && path.get(0).equals("v2");
        return isV2 ? ProblemFormat.notFound(request, path, allowedMethods) : ApiHandler.notFound();
    }

    /**
     * The error format of API v1. Most errors have status 500, the only error status that orchestrator's clients know.
     */
    final class EnvelopeFormat implements ErrorFormat {

        private static final Logger LOG = LoggerFactory.getLogger(ErrorFormat.class);

        @Override
        public ApiResponse unauthorized() {
            return ApiResponse.error("Unauthorized");
        }

        @Override
        public ApiResponse crossSiteRefusal() {
            return ApiResponse.withStatus(403, Envelope.error(CrossSiteCheck.REFUSAL_MESSAGE));
        }

        @Override
        public ApiResponse of(EndpointTable.Endpoint matchedEndpoint, String requestId, Throwable thrown) {
            Throwable failure = Failures.cause(thrown);
            if (failure instanceof BadRequest badRequest) {
                return ApiResponse.error(badRequest.explanation(), badRequest.details());
            }
            if (Failures.isDenial(failure)) {
                String message = "Unauthorized: " + failure.getMessage();
                return ApiResponse.withStatus(403, Envelope.error(message)).withMessage(message);
            }
            if (failure instanceof Rejected rejection) {
                return ApiResponse.error(
                        OrchestratorPhrases.message(rejection.causes(), "", Failures.messageOf(failure)));
            }
            if (failure instanceof ChangeRejected rejected) {
                return ApiResponse.withStatus(
                        Failures.code(rejected).status(), Envelope.error(Failures.messageOf(rejected)));
            }
            if (failure instanceof LogUnavailable) {
                String prefix = matchedEndpoint.isChange() ? "Nothing was changed: " : "";
                return ApiResponse.unavailable(prefix + failure.getMessage());
            }
            if (failure instanceof OutcomeUnknown outcomeUnknown) {
                return outcomeUnknown(matchedEndpoint, requestId, outcomeUnknown);
            }
            String endpoint = String.join("/", matchedEndpoint.pattern());
            LOG.error("endpoint failed [endpoint={}]", endpoint, failure);
            return ApiResponse.error("Internal error in " + endpoint + "; the log of this node has the details");
        }

        private static ApiResponse outcomeUnknown(
                EndpointTable.Endpoint endpoint, String requestId, OutcomeUnknown failure) {
            String message = "It is not known whether this took effect: " + failure.getMessage();
            if (requestId.isEmpty() || failure.isPermanent()) {
                return ApiResponse.error(message);
            }
            return ApiResponse.withStatus(
                            endpoint.isV2() ? 504 : 500,
                            Envelope.error(message + "; it is safe to repeat the request with the header "
                                    + RequestIds.HEADER + ": " + requestId))
                    .withHeader(RawHeader.create(RequestIds.HEADER, requestId));
        }
    }
}
