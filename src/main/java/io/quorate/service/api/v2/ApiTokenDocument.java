package io.quorate.service.api.v2;

import io.quorate.model.users.ApiToken;
import io.quorate.model.users.Role;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

@ApiDoc("An API token.")
public record ApiTokenDocument(
        @ApiDoc("Identifies the token; not a secret.") String id,
        @ApiDoc("The owner's label for the token.") String name,

        @ApiDoc("The user whom the audit log names for the token's requests.")
        String owner,

        @ApiDoc("The highest role; the owner's current roles limit it further.")
        Role role,

        @ApiDoc("Cluster aliases; null for all clusters.") Optional<List<String>> clusters,
        @ApiDoc("When the token was created.") Instant createdAt,
        @ApiDoc("When the token stops working.") Instant expiresAt,

        @ApiDoc("The secret to send as 'Authorization: Bearer'. Null except in the response that creates the token.")
        Optional<String> token) {

    @ApiDoc("API tokens, oldest first.")
    public record ApiTokenList(
            @ApiDoc("The tokens that have not expired.") List<ApiTokenDocument> items) {}

    @ApiDoc("A new API token, which the caller will own.")
    public record ApiTokenRequest(
            @ApiDoc("A label of 1 to 100 characters, such as the name of the script.")
            String name,

            @ApiDoc("At most the caller's role.") Role role,

            @ApiDoc("The aliases of the clusters that the token may change; omit for all clusters.")
            Optional<List<String>> clusters,

            @ApiDoc("The token's lifetime, up to APITokenMaxDays.")
            long expiresInSeconds) {}

    public static ApiTokenDocument of(ApiToken token, Optional<String> secret) {
        return new ApiTokenDocument(
                token.id(),
                token.name(),
                token.owner().name(),
                token.grant().role(),
                token.grant().clusters(),
                token.createdAt(),
                token.expiresAt(),
                secret);
    }
}
