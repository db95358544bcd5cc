package io.quorate.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.client.QuorateException.NotAllowed;
import java.io.IOException;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Explains the responses 401, 403 and 429. */
final class AccessRefusal {

    private AccessRefusal() {}

    /** Returns empty for a response with any other status. */
    static Optional<NotAllowed> of(String address, Exchange.Reply reply) {
        return switch (reply.status()) {
            case 401 -> refusal(address + " requires valid credentials", reply, "They are missing, wrong or expired.");
            case 403 -> refusal(address + " does not permit this request", reply, "Use an account with more rights.");
            case 429 -> refusal(address + " has received too many attempts", reply, "Wait before you try again.");
            default -> Optional.empty();
        };
    }

    private static Optional<NotAllowed> refusal(String summary, Exchange.Reply reply, String defaultExplanation) {
        String explanation = nodeExplanation(reply).map(text -> ": " + text).orElse(". " + defaultExplanation);
        return Optional.of(new NotAllowed(summary + " (" + reply.status() + ")" + explanation, reply.status()));
    }

    /** Reads the cause and the remedy from problem details, or the message from an envelope of API v1. */
    private static Optional<String> nodeExplanation(Exchange.Reply reply) {
        JsonNode document;
        try {
            document = JsonTree.parse(reply.body());
        } catch (IOException notJson) {
            return Optional.empty();
        }
        Optional<String> cause = Fields.text(document.path("detail")).or(() -> Fields.text(document.path("Message")));
        // The remedy of a 429 refers to the Retry-After header, which the caller cannot see.
        Optional<String> remedy = reply.status() == 429 ? Optional.empty() : Fields.text(document.path("remedy"));
        return cause.map(text -> Stream.concat(Stream.of(text), remedy.stream())
                .map(sentence -> sentence.endsWith(".") ? sentence : sentence + ".")
                .collect(Collectors.joining(" ")));
    }
}
