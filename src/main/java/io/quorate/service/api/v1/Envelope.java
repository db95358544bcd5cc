package io.quorate.service.api.v1;

import io.quorate.service.api.Json;
import java.util.List;
import java.util.Optional;

/** The wrapper of most API v1 responses: {@code {"Code":"OK"|"ERROR","Message":text,"Details":any}}. */
public final class Envelope {

    private Envelope() {}

    public static Json.Body ok(String message, Json.Body details) {
        return ok(message, List.of(), details);
    }

    /**
     * Adds the field {@code Warnings}, which orchestrator does not have, unless the list is empty. A warning says that the
     * request did not have its whole effect, and makes the command-line client exit with an error.
     */
    public static Json.Body ok(String message, List<String> warnings, Json.Body details) {
        return envelope("OK", message, warnings, details);
    }

    public static Json.Body error(String message, Json.Body details) {
        return envelope("ERROR", message, List.of(), details);
    }

    public static Json.Body error(String message) {
        return error(message, Json.nullValue());
    }

    /**
     * Converts an envelope to ham4db's format. Returns empty if the text is not an envelope.
     *
     * @param keepsDetails whether to keep orchestrator's {@code Details} field beside ham4db's {@code Detail}
     */
    public static Optional<String> toHam4db(String envelopeJson, int status, boolean keepsDetails) {
        // This search cannot match inside the message text, because quotes are escaped there.
        int detailsIndex = envelopeJson.indexOf(",\"Details\":");
        if (!envelopeJson.startsWith("{\"Code\":\"") || detailsIndex < 0) {
            return Optional.empty();
        }
        String leadingFields = envelopeJson.substring(1, keepsDetails ? envelopeJson.lastIndexOf('}') : detailsIndex);
        return Optional.of("{\"HttpStatus\":" + status + "," + leadingFields + ",\"Detail\":"
                + envelopeJson.substring(detailsIndex + ",\"Details\":".length()));
    }

    private static Json.Body envelope(String code, String message, List<String> warnings, Json.Body details) {
        return json -> {
            json.writeStartObject();
            json.writeStringField("Code", code);
            json.writeStringField("Message", message);
            if (!warnings.isEmpty()) {
                json.writeFieldName("Warnings");
                Json.strings(warnings).writeTo(json);
            }
            json.writeFieldName("Details");
            details.writeTo(json);
            json.writeEndObject();
        };
    }
}
