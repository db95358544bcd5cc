package io.quorate.model.users;

import io.quorate.model.Secret;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The configured users and their roles. Roles are looked up here for every request, so a configuration reload also
 * applies to existing sessions and API tokens.
 *
 * @param passwordHashes by the name of the local user
 * @param userRoles by the name of a local user, or by {@link #PROVIDER_PREFIX} and the subject at the provider
 * @param groupRoles by the name of a group at the provider
 * @param issuer the OpenID Connect issuer, if one is configured
 */
public record UserDirectory(
        Map<String, Secret> passwordHashes,
        Map<String, List<Grant>> userRoles,
        Map<String, List<Grant>> groupRoles,
        Optional<String> issuer,
        Secret sessionSecret,
        Duration sessionLifetime,
        Duration maxTokenLifetime) {

    public static final String PROVIDER_PREFIX = "oidc:";

    /** For the authentication methods without named users. Gives no user a role. */
    public static final UserDirectory NONE = new UserDirectory(
            Map.of(), Map.of(), Map.of(), Optional.empty(), Secret.NONE, Duration.ZERO, Duration.ZERO);

    public UserDirectory {
        passwordHashes = Map.copyOf(passwordHashes);
        userRoles = Map.copyOf(userRoles);
        groupRoles = Map.copyOf(groupRoles);
    }

    /** Empty for a local user who was removed, and for a user of a provider that is no longer configured. */
    public Permissions permissionsOf(NamedUser user) {
        if (user.isLocal()) {
            return passwordHashes.containsKey(user.subject())
                    ? new Permissions(userRoles.getOrDefault(user.subject(), List.of()))
                    : Permissions.NONE;
        }
        if (issuer.filter(user.issuer()::equals).isEmpty()) {
            return Permissions.NONE;
        }
        List<Grant> grants = new ArrayList<>(userRoles.getOrDefault(PROVIDER_PREFIX + user.subject(), List.of()));
        user.groups().forEach(group -> grants.addAll(groupRoles.getOrDefault(group, List.of())));
        return new Permissions(grants);
    }

    /** Empty if the user has no role. */
    public Optional<Identity> identityOf(NamedUser user) {
        return Optional.of(permissionsOf(user))
                .filter(permissions -> !permissions.isEmpty())
                .map(permissions -> Identity.of(user, permissions));
    }

    /** Drops the groups that have no role, because hundreds of groups would not fit into a cookie. */
    public NamedUser withoutUnusedGroups(NamedUser user) {
        List<String> groups = user.groups().stream()
                .filter(groupRoles::containsKey)
                .distinct()
                .sorted()
                .toList();
        return new NamedUser(user.issuer(), user.subject(), user.name(), groups);
    }
}
