package io.quorate.http.routing;

import akka.http.javadsl.model.HttpEntity;
import io.quorate.http.ApiResponse;
import io.quorate.service.api.Json;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Prepends the node's identity to the message of each envelope, as in {@code Orchestrator db-watch-1 says: }. Forwarded
 * responses are not changed, because they already carry the leader's prefix.
 */
final class NodePrefix {

    /** The text of an envelope before its message. */
    private static final List<String> ENVELOPE_STARTS =
            List.of("{\"Code\":\"OK\",\"Message\":\"", "{\"Code\":\"ERROR\",\"Message\":\"");

    private final byte[] prefix;

    NodePrefix(String identity) {
        String jsonString =
                new String(Json.bytes(json -> json.writeString(prefix(identity))), StandardCharsets.UTF_8).strip();
        this.prefix = jsonString.substring(1, jsonString.length() - 1).getBytes(StandardCharsets.UTF_8);
    }

    private static String prefix(String identity) {
        return "Orchestrator " + identity + " says: ";
    }

    ApiResponse prependTo(ApiResponse apiResponse) {
        if (apiResponse.message().isEmpty()
                || !(apiResponse.response().entity() instanceof HttpEntity.Strict strictEntity)) {
            return apiResponse;
        }
        byte[] body = strictEntity.getData().toArray();
        return ENVELOPE_STARTS.stream()
                .map(text -> text.getBytes(StandardCharsets.UTF_8).length)
                .filter(length -> body.length > length
                        && ENVELOPE_STARTS.contains(new String(body, 0, length, StandardCharsets.UTF_8)))
                .findFirst()
                .map(length -> apiResponse.withBody(insertPrefix(body, length)))
                .orElse(apiResponse);
    }

    private byte[] insertPrefix(byte[] body, int offset) {
        ByteArrayOutputStream prefixedBody = new ByteArrayOutputStream(body.length + prefix.length);
        prefixedBody.write(body, 0, offset);
        prefixedBody.write(prefix, 0, prefix.length);
        prefixedBody.write(body, offset, body.length - offset);
        return prefixedBody.toByteArray();
    }
}
