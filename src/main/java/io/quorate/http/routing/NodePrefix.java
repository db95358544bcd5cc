package io.quorate.http.routing;

import akka.http.javadsl.model.HttpEntity;
import io.quorate.api.Json;
import io.quorate.http.Answer;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Has a node say who it is before each message: {@code Orchestrator db-watch-1 says: }, as one of the old systems did.
 * Only messages in envelopes; answers that another node gave have that one's name already.
 */
final class NodePrefix {

    /** How envelopes begin, up to the message itself. */
    private static final List<String> BEGINNINGS =
            List.of("{\"Code\":\"OK\",\"Message\":\"", "{\"Code\":\"ERROR\",\"Message\":\"");

    private final byte[] words;

    NodePrefix(String identity) {
        String quoted =
                new String(Json.bytes(json -> json.writeString(words(identity))), StandardCharsets.UTF_8).strip();
        this.words = quoted.substring(1, quoted.length() - 1).getBytes(StandardCharsets.UTF_8);
    }

    private static String words(String identity) {
        return "Orchestrator " + identity + " says: ";
    }

    Answer before(Answer answer) {
        if (answer.message().isEmpty() || !(answer.response().entity() instanceof HttpEntity.Strict strict)) {
            return answer;
        }
        byte[] body = strict.getData().toArray();
        return BEGINNINGS.stream()
                .map(text -> text.getBytes(StandardCharsets.UTF_8).length)
                .filter(length -> body.length > length
                        && BEGINNINGS.contains(new String(body, 0, length, StandardCharsets.UTF_8)))
                .findFirst()
                .map(length -> answer.withBody(inserted(body, length)))
                .orElse(answer);
    }

    private byte[] inserted(byte[] body, int at) {
        ByteArrayOutputStream all = new ByteArrayOutputStream(body.length + words.length);
        all.write(body, 0, at);
        all.write(words, 0, words.length);
        all.write(body, at, body.length - at);
        return all.toByteArray();
    }
}
