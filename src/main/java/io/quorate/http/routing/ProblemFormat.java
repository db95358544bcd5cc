package io.quorate.http.routing;

import akka.http.javadsl.model.ContentType;
import akka.http.javadsl.model.ContentTypes;
import akka.http.javadsl.model.HttpEntities;
import akka.http.javadsl.model.HttpMethods;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.headers.RawHeader;
import io.quorate.api.Json;
import io.quorate.api.v2.Problem;
import io.quorate.api.v2.ProblemCode;
import io.quorate.api.v2.Wire;
import io.quorate.http.Answer;
import io.quorate.http.BadRequest;
import io.quorate.http.Bodies;
import io.quorate.http.CrossSite;
import io.quorate.http.RequestIds;
import io.quorate.log.ChangeRejected;
import io.quorate.log.LogUnavailable;
import io.quorate.log.OutcomeUnknown;
import io.quorate.service.Failures;
import io.quorate.service.Rejected;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Problem details of RFC 9457. */
public final class ProblemFormat implements ErrorFormat {

    private static final Logger LOG = LoggerFactory.getLogger(ProblemFormat.class);
    private static final ContentType TYPE = ContentTypes.parse("application/problem+json");

    static Answer answer(Problem problem) {
        return Answer.raw(HttpResponse.create()
                        .withStatus(problem.status())
                        .withEntity(HttpEntities.create(TYPE, Wire.bytes(problem))))
                .saying(problem.detail());
    }

    private static Answer answer(ProblemCode code, String detail, Optional<String> id) {
        Answer answer = answer(Problem.of(code, detail, id));
        return id.map(text -> answer.withHeader(RawHeader.create(RequestIds.HEADER, text)))
                .orElse(answer);
    }

    /**
     * What is no request, so that nobody knows for which version of the API it was meant: a problem with the fields of the
     * old envelope besides.
     */
    public static Answer unreadable(int status, String detail) {
        Problem kind = Problem.of(ProblemCode.INVALID_REQUEST, detail, Optional.empty());
        Json.Body both = json -> {
            json.writeStartObject();
            json.writeStringField("Code", "ERROR");
            json.writeStringField("Message", detail);
            json.writeNullField("Details");
            json.writeStringField("type", kind.type());
            json.writeStringField("title", kind.title());
            json.writeNumberField("status", status);
            json.writeStringField("detail", detail);
            json.writeStringField("remedy", kind.remedy());
            json.writeNullField("requestId");
            json.writeEndObject();
        };
        return Answer.raw(
                HttpResponse.create().withStatus(status).withEntity(HttpEntities.create(TYPE, Json.bytes(both))));
    }

    /** Nobody known asks: the gate's answer, with a sentence that programs understand. */
    public static HttpResponse denied(HttpResponse denied) {
        Problem problem =
                Problem.of(ProblemCode.NOT_AUTHENTICATED, "the credentials are missing or wrong", Optional.empty());
        return denied.withEntity(HttpEntities.create(TYPE, Wire.bytes(problem)));
    }

    static Answer notFound(HttpRequest request, List<String> path, List<String> methods) {
        String given = "/api/" + String.join("/", path);
        if (methods.isEmpty()) {
            return answer(ProblemCode.UNKNOWN_PATH, "there is nothing at " + given, Optional.empty());
        }
        String allowed = String.join(", ", methods) + (methods.contains(HttpMethods.GET.value()) ? ", HEAD" : "");
        return answer(
                        ProblemCode.METHOD_NOT_ALLOWED,
                        given + " does not take " + request.method().value() + "; it takes " + allowed,
                        Optional.empty())
                .withHeader(RawHeader.create("Allow", allowed));
    }

    @Override
    public Answer crossSite() {
        return answer(ProblemCode.CROSS_SITE_REQUEST, CrossSite.REFUSAL, Optional.empty());
    }

    @Override
    public Answer unauthorized() {
        return answer(ProblemCode.NOT_PERMITTED, "this account has read-only access", Optional.empty());
    }

    @Override
    public Answer of(EndpointTable.Endpoint endpoint, String id, Throwable thrown) {
        Optional<String> requestId = Optional.of(id).filter(text -> !text.isEmpty());
        Throwable failure = Failures.cause(thrown);
        if (failure instanceof Rejected rejected) {
            return answer(rejected.problem(requestId));
        }
        if (failure instanceof BadRequest bad) {
            return answer(ProblemCode.INVALID_REQUEST, bad.sentence(), requestId);
        }
        if (failure instanceof Bodies.TooLong) {
            return answer(ProblemCode.BODY_TOO_LONG, Failures.sentence(failure), requestId);
        }
        if (failure instanceof ChangeRejected rejected) {
            return answer(Failures.code(rejected), Failures.sentence(rejected), requestId);
        }
        if (failure instanceof LogUnavailable) {
            String what = endpoint.changes() ? "nothing was changed: " : "";
            return answer(ProblemCode.NO_LEADER, what + failure.getMessage(), requestId)
                    .withHeader(Answer.RETRY_SOON);
        }
        if (failure instanceof OutcomeUnknown) {
            return answer(ProblemCode.OUTCOME_UNKNOWN, Failures.sentence(failure), requestId);
        }
        String path = String.join("/", endpoint.pattern());
        LOG.error("endpoint failed [endpoint={}]", path, failure);
        return answer(
                ProblemCode.INTERNAL_ERROR,
                "internal error in " + path + "; the log of this node has the details",
                requestId);
    }
}
