package io.quorate.http.v1;

import akka.http.javadsl.model.HttpEntity;
import io.quorate.http.ApiResponse;
import io.quorate.service.api.v1.Envelope;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Adapts API v1 for ham4db's client, under {@code /ham4db/api/}. The paths and documents are the same, with two
 * exceptions. The response envelope has {@code Detail} instead of {@code Details}. Many of ham4db's paths also start
 * with the database type, {@code mysql}, which this class removes.
 */
public final class Ham4dbDialect {

    private static final String NAME = "ham4db";
    private static final String DATABASE_TYPE = "mysql";

    private Ham4dbDialect() {}

    /** @param path the decoded path elements after the URL prefix */
    public static boolean matches(List<String> path) {
        return path.size() > 1 && path.get(0).equals(NAME) && path.get(1).equals("api");
    }

    /** Returns the elements after {@code /ham4db/api/}, without the database type. */
    public static List<String> apiPath(List<String> path) {
        return withoutDatabaseType(path.subList(2, path.size()));
    }

    /** Drops the database type from the elements after {@code /api/}. */
    public static List<String> withoutDatabaseType(List<String> path) {
        return path.size() > 1 && path.get(0).equals(DATABASE_TYPE) ? path.subList(1, path.size()) : path;
    }

    public static ApiResponse forHam4dbClient(ApiResponse apiResponse) {
        return convert(apiResponse, false);
    }

    /**
     * Adds ham4db's fields to the envelope and also keeps {@code Details}. Used under {@code /api/}, where Quorate's
     * own clients read that field.
     */
    public static ApiResponse forHam4dbAndQuorateClients(ApiResponse apiResponse) {
        return convert(apiResponse, true);
    }

    private static ApiResponse convert(ApiResponse apiResponse, boolean keepsDetails) {
        if (!(apiResponse.response().entity() instanceof HttpEntity.Strict strictEntity)) {
            return apiResponse;
        }
        String body = strictEntity.getData().decodeString(StandardCharsets.UTF_8);
        return Envelope.toHam4db(body, apiResponse.response().status().intValue(), keepsDetails)
                .map(convertedBody -> apiResponse.withBody(convertedBody.getBytes(StandardCharsets.UTF_8)))
                .orElse(apiResponse);
    }
}
