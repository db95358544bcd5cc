package io.quorate.http.v2.live;

import io.quorate.http.v2.Call;
import io.quorate.http.v2.Endpoint;
import io.quorate.http.v2.LiveEndpoints;
import io.quorate.http.v2.Reply;
import io.quorate.model.WallTime;
import io.quorate.model.users.ApiToken;
import io.quorate.model.users.Grant;
import io.quorate.model.users.Identity;
import io.quorate.service.api.v2.ApiTokenDocument;
import io.quorate.service.users.ApiTokens;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Lists, creates and revokes API tokens. */
public record ApiTokenRoutes(ApiTokens tokens) {

    public List<Endpoint> endpoints() {
        return List.of(
                LiveEndpoints.TOKENS.handledBy(this::list),
                LiveEndpoints.CREATE_TOKEN.handledAsyncBy(this::create),
                LiveEndpoints.REVOKE_TOKEN.handledAsyncBy(this::revoke));
    }

    private Reply list(Call call) {
        return Reply.of(
                new ApiTokenDocument.ApiTokenList(call.caller().identity().map(tokens::list).orElse(List.of()).stream()
                        .map(token -> ApiTokenDocument.of(token, Optional.empty()))
                        .toList()));
    }

    private CompletionStage<Reply> create(Call call) {
        ApiTokenDocument.ApiTokenRequest request = call.body(ApiTokenDocument.ApiTokenRequest.class);
        Grant grant = new Grant(request.role(), request.clusters());
        return tokens.create(identity(call), request.name().strip(), grant, request.expiresInSeconds())
                .thenApply(created -> Reply.of(ApiTokenDocument.of(
                                created.token(), Optional.of(created.secret().reveal())))
                        .withStatus(201)
                        .withHeader("Cache-Control", "no-store")
                        .withAuditNote("Created " + describe(created.token()) + " with the role " + grant.describe()
                                + ", valid until "
                                + WallTime.text(created.token().expiresAt())));
    }

    private CompletionStage<Reply> revoke(Call call) {
        return tokens.revoke(identity(call), call.path("id"))
                .thenApply(token -> Reply.noContent()
                        .withAuditNote("Revoked " + describe(token) + " of "
                                + token.owner().name()));
    }

    private static String describe(ApiToken token) {
        return "the API token " + token.name() + " (" + token.id() + ")";
    }

    private static Identity identity(Call call) {
        return call.caller().identity().orElseThrow(SessionRoutes::noNamedUsers);
    }
}
