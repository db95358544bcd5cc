package io.quorate.service.api.v2;

import io.quorate.model.users.Role;
import java.util.List;
import java.util.Optional;

@ApiDoc("The caller's permissions and the node's display settings.")
public record SessionDocument(
        @ApiDoc("Empty if the authentication method has no user names.")
        String user,

        @ApiDoc("Whether the caller may request changes.") boolean mayWrite,

        @ApiDoc("Whether this node serves /api/v2/raft.") boolean hasRaft,

        @ApiDoc("The value of the WebMessage setting; empty if not set.")
        String message,

        @ApiDoc("The value of the RemoveTextFromHostnameDisplay setting; empty if not set.")
        String hiddenHostText,

        @ApiDoc("How a person signs in.") SignInMethods signIn,

        @ApiDoc("The caller's roles; empty before signing in.")
        List<RoleGrant> grants) {

    @ApiDoc("The ways to sign in. All fields are false unless AuthenticationMethod is \"users\".")
    public record SignInMethods(
            @ApiDoc("Whether the node has named users.") boolean isRequired,
            @ApiDoc("Whether there are local users.") boolean password,

            @ApiDoc("Whether an OpenID Connect provider is configured.")
            boolean oidc) {}

    @ApiDoc("A role, and the clusters that it applies to.")
    public record RoleGrant(
            @ApiDoc("Each role includes the roles before it.")
            Role role,

            @ApiDoc("Cluster aliases; null for all clusters.")
            Optional<List<String>> clusters) {}
}
