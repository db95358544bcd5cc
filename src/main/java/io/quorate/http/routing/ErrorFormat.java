package io.quorate.http.routing;

import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.headers.RawHeader;
import io.quorate.api.Envelope;
import io.quorate.http.Answer;
import io.quorate.http.BadRequest;
import io.quorate.http.CrossSite;
import io.quorate.http.OrchestratorPhrases;
import io.quorate.http.RequestIds;
import io.quorate.log.ChangeRejected;
import io.quorate.log.LogUnavailable;
import io.quorate.log.OutcomeUnknown;
import io.quorate.service.Failures;
import io.quorate.service.Rejected;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** How an endpoint says that something went wrong. */
public interface ErrorFormat {

    /** The old systems' way: the envelope with {@code ERROR}. */
    ErrorFormat ENVELOPE = new Enveloped();

    /** Version 2: problem details. */
    ErrorFormat PROBLEM = new ProblemFormat();

    /** The caller may read only. */
    Answer unauthorized();

    /** A page on another site asked for a change. */
    Answer crossSite();

    /**
     * Anything else.
     *
     * @param id of the request that asks for a change; empty for a read
     */
    Answer of(EndpointTable.Endpoint endpoint, String id, Throwable failure);

    /** No endpoint takes this. */
    static Answer notFound(HttpRequest request, List<String> path, List<String> methods) {
        boolean isNew = !path.isEmpty() && path.get(0).equals("v2");
        return isNew ? ProblemFormat.notFound(request, path, methods) : ApiHandler.notFound();
    }

    /** Old clients know no other status than 500. */
    final class Enveloped implements ErrorFormat {

        private static final Logger LOG = LoggerFactory.getLogger(ErrorFormat.class);

        @Override
        public Answer unauthorized() {
            return Answer.error("Unauthorized");
        }

        @Override
        public Answer crossSite() {
            return Answer.withStatus(403, Envelope.error(CrossSite.REFUSAL));
        }

        @Override
        public Answer of(EndpointTable.Endpoint matched, String id, Throwable thrown) {
            Throwable failure = Failures.cause(thrown);
            if (failure instanceof BadRequest bad) {
                return Answer.error(bad.sentence(), bad.details());
            }
            if (failure instanceof Rejected rejected) {
                return Answer.error(OrchestratorPhrases.message(rejected.causes(), "", Failures.sentence(failure)));
            }
            if (failure instanceof ChangeRejected rejected) {
                return Answer.withStatus(Failures.code(rejected).status(), Envelope.error(Failures.sentence(rejected)));
            }
            if (failure instanceof LogUnavailable) {
                String what = matched.changes() ? "Nothing was changed: " : "";
                return Answer.unavailable(what + failure.getMessage());
            }
            if (failure instanceof OutcomeUnknown unknown) {
                return unknown(matched, id, unknown);
            }
            String endpoint = String.join("/", matched.pattern());
            LOG.error("endpoint failed [endpoint={}]", endpoint, failure);
            return Answer.error("Internal error in " + endpoint + "; the log of this node has the details");
        }

        private static Answer unknown(EndpointTable.Endpoint endpoint, String id, OutcomeUnknown failure) {
            String message = "It is not known whether this took effect: " + failure.getMessage();
            if (id.isEmpty() || failure.isForGood()) {
                return Answer.error(message);
            }
            return Answer.withStatus(
                            endpoint.isNew() ? 504 : 500,
                            Envelope.error(message + "; it is safe to repeat it with the header " + RequestIds.HEADER
                                    + ": " + id))
                    .withHeader(RawHeader.create(RequestIds.HEADER, id));
        }
    }
}
