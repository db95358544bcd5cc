package io.quorate.http.routing;

import akka.http.javadsl.model.ContentType;
import akka.http.javadsl.model.ContentTypes;
import akka.http.javadsl.model.HttpEntities;
import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpMethods;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.headers.RawHeader;
import io.quorate.consensus.log.ChangeRejected;
import io.quorate.consensus.log.LogUnavailable;
import io.quorate.consensus.log.OutcomeUnknown;
import io.quorate.http.ApiResponse;
import io.quorate.http.BadRequest;
import io.quorate.http.CrossSiteCheck;
import io.quorate.http.RequestBodies;
import io.quorate.http.RequestIds;
import io.quorate.service.Failures;
import io.quorate.service.Rejected;
import io.quorate.service.api.Json;
import io.quorate.service.api.v2.DocumentCodec;
import io.quorate.service.api.v2.Problem;
import io.quorate.service.api.v2.ProblemCode;
import io.quorate.service.users.TooManySignIns;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Renders the errors of API v2 as RFC 9457 problem details. */
public final class ProblemFormat implements ErrorFormat {

    private static final Logger LOG = LoggerFactory.getLogger(ProblemFormat.class);
    private static final ContentType PROBLEM_JSON = ContentTypes.parse("application/problem+json");

    /** A Basic challenge would make browsers show their own password dialog instead of the sign-in page. */
    private static final HttpHeader BEARER_CHALLENGE = RawHeader.create("WWW-Authenticate", "Bearer realm=\"Quorate\"");

    static ApiResponse problemResponse(Problem problem) {
        return ApiResponse.raw(HttpResponse.create()
                        .withStatus(problem.status())
                        .withEntity(HttpEntities.create(PROBLEM_JSON, DocumentCodec.toBytes(problem))))
                .withMessage(problem.detail());
    }

    private static ApiResponse problemResponse(ProblemCode code, String detail, Optional<String> id) {
        ApiResponse apiResponse = problemResponse(Problem.of(code, detail, id));
        return id.map(text -> apiResponse.withHeader(RawHeader.create(RequestIds.HEADER, text)))
                .orElse(apiResponse);
    }

    /**
     * The response to a request that cannot be parsed. Its API version is unknown, so the body has both the problem
     * details of API v2 and the envelope fields of API v1.
     */
    public static ApiResponse malformedRequest(int status, String detail) {
        return forBothApiVersions(status, Problem.of(ProblemCode.INVALID_REQUEST, detail, Optional.empty()));
    }

    /** The response of a node with named users to a request without valid credentials. */
    public static ApiResponse notSignedIn(boolean isV2) {
        ProblemCode code = ProblemCode.NOT_AUTHENTICATED;
        Problem problem = Problem.of(
                code,
                code.apiName(),
                "the credentials are missing, wrong, expired or revoked",
                "Sign in, or send a valid API token or a local user's password.",
                Optional.empty());
        return (isV2 ? problemResponse(problem) : forBothApiVersions(code.status(), problem))
                .withHeader(BEARER_CHALLENGE);
    }

    public static ApiResponse tooManySignIns(TooManySignIns failure, boolean isV2) {
        Problem problem = Problem.of(ProblemCode.TOO_MANY_SIGN_INS, Failures.messageOf(failure), Optional.empty());
        return (isV2 ? problemResponse(problem) : forBothApiVersions(problem.status(), problem))
                .withHeader(RawHeader.create("Retry-After", Long.toString(failure.waitSeconds())));
    }

    private static ApiResponse forBothApiVersions(int status, Problem problem) {
        String detail = problem.detail();
        Json.Body body = json -> {
            json.writeStartObject();
            json.writeStringField("Code", "ERROR");
            json.writeStringField("Message", detail);
            json.writeNullField("Details");
            json.writeStringField("type", problem.type());
            json.writeStringField("title", problem.title());
            json.writeNumberField("status", status);
            json.writeStringField("detail", detail);
            json.writeStringField("remedy", problem.remedy());
            json.writeNullField("requestId");
            json.writeEndObject();
        };
        return ApiResponse.raw(HttpResponse.create()
                .withStatus(status)
                .withEntity(HttpEntities.create(PROBLEM_JSON, Json.bytes(body))));
    }

    /** Replaces the body of the authenticator's 401 response with problem details. */
    public static HttpResponse withProblemBody(HttpResponse unauthorizedResponse) {
        Problem problem =
                Problem.of(ProblemCode.NOT_AUTHENTICATED, "the credentials are missing or wrong", Optional.empty());
        return unauthorizedResponse.withEntity(HttpEntities.create(PROBLEM_JSON, DocumentCodec.toBytes(problem)));
    }

    static ApiResponse notFound(HttpRequest request, List<String> path, List<String> methods) {
        String requestPath = "/api/" + String.join("/", path);
        if (methods.isEmpty()) {
            return problemResponse(ProblemCode.UNKNOWN_PATH, "no endpoint exists at " + requestPath, Optional.empty());
        }
        String allowedMethods =
                String.join(", ", methods) + (methods.contains(HttpMethods.GET.value()) ? ", HEAD" : "");
        return problemResponse(
                        ProblemCode.METHOD_NOT_ALLOWED,
                        requestPath + " does not support " + request.method().value() + "; the allowed methods are "
                                + allowedMethods,
                        Optional.empty())
                .withHeader(RawHeader.create("Allow", allowedMethods));
    }

    @Override
    public ApiResponse crossSiteRefusal() {
        return problemResponse(ProblemCode.CROSS_SITE_REQUEST, CrossSiteCheck.REFUSAL_MESSAGE, Optional.empty());
    }

    @Override
    public ApiResponse unauthorized() {
        return problemResponse(ProblemCode.NOT_PERMITTED, "this account has read-only access", Optional.empty());
    }

    @Override
    public ApiResponse of(EndpointTable.Endpoint endpoint, String id, Throwable thrown) {
        Optional<String> requestId = Optional.of(id).filter(text -> !text.isEmpty());
        Throwable failure = Failures.cause(thrown);
        if (failure instanceof Rejected rejection) {
            ApiResponse response = problemResponse(rejection.problem(requestId));
            return rejection.code() == ProblemCode.NOT_AUTHENTICATED ? response.withHeader(BEARER_CHALLENGE) : response;
        }
        if (failure instanceof TooManySignIns tooMany) {
            return tooManySignIns(tooMany, /* isV2= */ true);
        }
        if (failure instanceof BadRequest badRequest) {
            return problemResponse(ProblemCode.INVALID_REQUEST, badRequest.explanation(), requestId);
        }
        if (failure instanceof RequestBodies.TooLong) {
            return problemResponse(ProblemCode.BODY_TOO_LONG, Failures.messageOf(failure), requestId);
        }
        if (failure instanceof ChangeRejected rejected) {
            return problemResponse(Failures.code(rejected), Failures.messageOf(rejected), requestId);
        }
        if (failure instanceof LogUnavailable) {
            String prefix = endpoint.isChange() ? "nothing was changed: " : "";
            return problemResponse(ProblemCode.NO_LEADER, prefix + failure.getMessage(), requestId)
                    .withHeader(ApiResponse.RETRY_SOON);
        }
        if (failure instanceof OutcomeUnknown) {
            return problemResponse(ProblemCode.OUTCOME_UNKNOWN, Failures.messageOf(failure), requestId);
        }
        String path = String.join("/", endpoint.pattern());
        LOG.error("endpoint failed [endpoint={}]", path, failure);
        return problemResponse(
                ProblemCode.INTERNAL_ERROR,
                "internal error in " + path + "; the log of this node has the details",
                requestId);
    }
}
