package io.quorate.http.v1.admin;

import io.quorate.consensus.statemachine.RegistrationChange.GenerateAccessToken;
import io.quorate.http.ApiRequest;
import io.quorate.http.ApiResponse;
import io.quorate.http.auth.AccessTokens;
import io.quorate.http.routing.EndpointTable;
import io.quorate.service.Changes;
import io.quorate.service.api.Json;
import java.util.concurrent.CompletionStage;

/** Creates access tokens. In orchestrator, tokens can be created only from the command line. */
public record TokenRoutes(AccessTokens tokens, Changes changes) {

    public void addTo(EndpointTable table) {
        table.change("generate-access-token/:owner", this::generate);
    }

    /** With {@code ?reentrant=true}, the token can be used repeatedly and its cookies never expire. */
    private CompletionStage<ApiResponse> generate(ApiRequest request) {
        String owner = request.path("owner").strip();
        GenerateAccessToken token =
                tokens.newToken(owner, request.query("reentrant").equals("true"));
        return changes.proposeWithoutRequestId(request, token)
                .thenApply(id -> ApiResponse.ok("Access token for " + owner, Json.string(token.publicToken())));
    }
}
