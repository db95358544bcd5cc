package io.quorate.http.auth;

import io.quorate.control.observe.readmodel.ReadModel;
import io.quorate.http.Authentication;
import io.quorate.model.InstanceKey;
import io.quorate.model.Verdict;
import io.quorate.model.users.ApiToken;
import io.quorate.model.users.NamedUser;
import io.quorate.model.users.Permissions;
import io.quorate.model.users.Principal;
import io.quorate.model.users.RightsCheck;
import io.quorate.model.users.Role;
import io.quorate.service.Authorizer;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.Supplier;

/** Looks up the rights that a stored {@link Principal} has under the current configuration and the current tokens. */
public record CurrentRights(
        Supplier<Authentication> authentication, UnixGroups groups, ReadModel readModel, InstantSource clock)
        implements RightsCheck {

    @Override
    public Verdict mayOperateOnClusterOf(String principal, InstanceKey server) {
        Authentication current = authentication.get();
        if (principal.equals(Principal.QUORATE) || current.method() == Authentication.Method.NONE) {
            return Verdict.allowed();
        }
        return Principal.parse(principal)
                .map(caller -> check(current, caller, server))
                .orElseGet(() -> Verdict.unknown("the record of who ordered the work cannot be read"));
    }

    private Verdict check(Authentication current, Principal caller, InstanceKey server) {
        if (caller instanceof Principal.Token used) {
            ApiToken token =
                    readModel.state().registrations().userState().apiTokens().get(used.id());
            if (token == null || !token.isValidAt(clock.instant())) {
                return Verdict.refused("the API token " + used.id() + " was revoked or has expired");
            }
            return checkRole(
                    "the API token " + token.id() + " of " + token.owner().name(),
                    current.users().permissionsOf(token.owner()).limitedTo(token.grant()),
                    server);
        }
        if (caller instanceof Principal.User named && current.hasNamedUsers()) {
            return checkRole("the user " + named.user().name(), current.users().permissionsOf(named.user()), server);
        }
        String name = caller instanceof Principal.User named ? named.user().name() : ((Principal.Name) caller).name();
        return checkRole(
                name.isEmpty() ? "an anonymous caller" : "the user " + name, permissionsOf(current, name), server);
    }

    private Permissions permissionsOf(Authentication current, String name) {
        boolean isConfiguredAccount = !name.isEmpty() && name.equals(current.user());
        return switch (current.method()) {
            // An access token of the method "token" gives no lasting right that could be withdrawn from its owner.
            case NONE, TOKEN -> Permissions.ADMIN;
            case READ_ONLY -> Permissions.VIEWER;
            case BASIC, MULTI -> name.equals(current.user()) ? Permissions.ADMIN : Permissions.NONE;
            case PROXY ->
                Authenticator.mayWriteBehindProxy(current, groups, name) ? Permissions.ADMIN : Permissions.VIEWER;
            case USERS ->
                isConfiguredAccount ? Permissions.ADMIN : current.users().permissionsOf(NamedUser.local(name));
        };
    }

    private Verdict checkRole(String subject, Permissions permissions, InstanceKey server) {
        Optional<String> alias = Authorizer.aliasOf(readModel.view(), server);
        boolean isOperator = alias.map(name -> permissions.hasOnCluster(Role.OPERATOR, name))
                .orElseGet(() -> permissions.hasOnAllClusters(Role.OPERATOR));
        return isOperator
                ? Verdict.allowed()
                : Verdict.refused(subject + " no longer has the role operator on "
                        + alias.map(name -> "the cluster " + name).orElse("the cluster of " + server));
    }
}
