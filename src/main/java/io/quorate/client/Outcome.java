package io.quorate.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import io.quorate.client.QuorateException.NoLeader;
import io.quorate.client.QuorateException.NotAllowed;
import io.quorate.client.QuorateException.OutcomeUnknown;
import io.quorate.client.QuorateException.Refused;
import io.quorate.client.QuorateException.TimedOut;
import io.quorate.client.QuorateException.Unexpected;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.util.Optional;

/**
 * The result of one attempt to send a request. Only the methods of this type decide whether a request may be retried.
 */
sealed interface Outcome {

    String UNKNOWN_PROBLEM = "urn:quorate:problem:outcome-unknown";

    /**
     * The start of an API v1 error message that reports an unknown outcome. The client matches on this text because API
     * v1 has no problem codes.
     */
    String NOT_KNOWN = "It is not known whether this took effect";

    record Done(Answer answer) implements Outcome {}

    /**
     * The request failed, or its outcome is unknown.
     *
     * @param why the failure
     * @param isRepeatable whether a retry is safe and may succeed
     */
    record Failed(QuorateException why, boolean isRepeatable) implements Outcome {}

    /** Classifies a response of any status. */
    static Outcome of(Call call, URI endpoint, Exchange.Reply reply) {
        Optional<NotAllowed> accessRefusal = AccessRefusal.of(displayAddress(endpoint), reply);
        if (accessRefusal.isPresent()) {
            return new Failed(accessRefusal.get(), false);
        }
        if (reply.status() == 204) {
            return new Done(new Answer(NullNode.getInstance()));
        }
        JsonNode document;
        try {
            document = JsonTree.parse(reply.body());
        } catch (IOException notJson) {
            return ofNonJsonReply(call, endpoint, reply);
        }
        boolean isSuccess =
                Answer.isEnvelope(document) ? document.path("Code").asText().equals("OK") : reply.status() < 400;
        return isSuccess ? new Done(new Answer(document)) : ofError(call, reply, document);
    }

    private static Outcome ofError(Call call, Exchange.Reply reply, JsonNode document) {
        String message = message(document);
        if (reply.status() == 503) {
            return new Failed(new NoLeader(message), true);
        }
        if (call.repeat() != Call.Repeat.READ && reply.requestId().isPresent()) {
            return unknownOutcome(call, message, Optional.empty());
        }
        if (document.has("type")
                ? document.path("type").asText().equals(UNKNOWN_PROBLEM)
                : message.startsWith(NOT_KNOWN)) {
            // The nodes cannot determine the outcome either, so a retry would not help.
            return new Failed(new OutcomeUnknown(message, call.id().orElse("")), false);
        }
        return message.equals("Unauthorized")
                ? new Failed(
                        new NotAllowed("Unauthorized: these credentials do not allow changes", reply.status()), false)
                : new Failed(new Refused(message, document), false);
    }

    /** Extracts the message from an envelope, from problem details (RFC 9457) or from a bare string. */
    private static String message(JsonNode document) {
        for (String name : new String[] {"Message", "detail", "title"}) {
            String text = document.path(name).asText();
            if (!text.isEmpty()) {
                return text;
            }
        }
        return document.isTextual() ? document.asText() : JsonTree.text(document);
    }

    /**
     * Classifies a non-JSON response, which comes from a proxy or another service. The only plain-text response
     * that a node itself sends is a 404.
     */
    private static Outcome ofNonJsonReply(Call call, URI endpoint, Exchange.Reply reply) {
        String description = displayAddress(endpoint) + " answers " + reply.status();
        return switch (reply.status()) {
            case 404 ->
                new Failed(new Unexpected(description + ": unknown API path " + call.path(), 404, false), false);
            case 503 -> new Failed(new NoLeader(description), true);
            case 502, 504 -> ofLostConnection(call, description, Optional.empty());
            default ->
                new Failed(
                        new Unexpected(
                                description + " with a body that is not JSON: " + firstLineExcerpt(reply.body()),
                                reply.status(),
                                mayHaveTakenEffect(call, reply.status())),
                        false);
        };
    }

    /** A proxy may send its own success or server error page after it has forwarded a change. */
    private static boolean mayHaveTakenEffect(Call call, int status) {
        boolean isSuccessOrServerError = (status >= 200 && status < 300) || status >= 500;
        return call.repeat() != Call.Repeat.READ && isSuccessOrServerError;
    }

    private static String firstLineExcerpt(String text) {
        String line = text.strip().lines().findFirst().orElse("(empty body)");
        return line.length() > 80 ? line.substring(0, 80) + " …" : line;
    }

    /** Classifies a failure to get a response. */
    static Outcome of(Call call, URI endpoint, Throwable failure) {
        if (failure instanceof Exchange.NotSent) {
            return new Failed(
                    new NoLeader(displayAddress(endpoint) + " cannot be reached: " + failure.getMessage()), true);
        }
        if (failure instanceof SocketTimeoutException && call.repeat() == Call.Repeat.READ) {
            return new Failed(
                    new TimedOut(displayAddress(endpoint) + " did not answer " + call.path() + " in time", failure),
                    true);
        }
        if (failure instanceof IOException) {
            return ofLostConnection(call, displayAddress(endpoint) + ": " + failure.getMessage(), Optional.of(failure));
        }
        throw new IllegalStateException("the request to " + displayAddress(endpoint) + " failed unexpectedly", failure);
    }

    private static Outcome ofLostConnection(Call call, String description, Optional<Throwable> cause) {
        return call.repeat() == Call.Repeat.READ
                ? new Failed(new NoLeader(description), true)
                : unknownOutcome(call, description, cause);
    }

    private static Outcome unknownOutcome(Call call, String description, Optional<Throwable> cause) {
        String id = call.id().orElse("");
        String message = description.startsWith(NOT_KNOWN) ? description : NOT_KNOWN + ": " + description;
        OutcomeUnknown error = cause.map(failure -> new OutcomeUnknown(message, id, failure))
                .orElseGet(() -> new OutcomeUnknown(message, id));
        return new Failed(error, call.repeat() == Call.Repeat.UNDER_ITS_ID);
    }

    private static String displayAddress(URI endpoint) {
        return Endpoints.withoutPassword(endpoint.toString());
    }
}
