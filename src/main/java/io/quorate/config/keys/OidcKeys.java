package io.quorate.config.keys;

import io.quorate.model.Secret;
import java.util.List;

/** Keys for signing in through an OpenID Connect provider. */
public final class OidcKeys {

    static final Area AREA = new Area("Single sign-on");

    public static final Key<String> ISSUER = AREA.text("OIDCIssuer")
            .from(Origin.QUORATE)
            .doc("Issuer URL of the OpenID Connect provider for [single sign-on](single-sign-on.md); empty = off."
                    + " Needs `AuthenticationMethod` `users`.");
    public static final Key<String> CLIENT_ID = AREA.text("OIDCClientID")
            .from(Origin.QUORATE)
            .doc("Client ID under which Quorate is registered with the provider.");
    public static final Key<Secret> CLIENT_SECRET = AREA.secret("OIDCClientSecret")
            .from(Origin.QUORATE)
            .doc("Secret of `OIDCClientID`; empty for a public client.");
    public static final Key<String> REDIRECT_URL = AREA.text("OIDCRedirectURL")
            .from(Origin.QUORATE)
            .doc("Address of the web UI followed by `/auth/oidc/callback`, exactly as registered with the provider.");
    public static final Key<List<String>> SCOPES = AREA.textList("OIDCScopes", "openid", "profile", "email")
            .from(Origin.QUORATE)
            .doc("Scopes to request; `openid` is always added. Some providers send groups only with the scope"
                    + " `groups`.");
    public static final Key<String> NAME_CLAIM = AREA.text("OIDCNameClaim", "preferred_username")
            .from(Origin.QUORATE)
            .doc("Claim that holds the name shown in the web UI and the audit log.");
    public static final Key<String> GROUPS_CLAIM = AREA.text("OIDCGroupsClaim", "groups")
            .from(Origin.QUORATE)
            .doc("Claim that holds the user's groups. Dots select a nested claim, as in `realm_access.roles`.");
    public static final Key<String> CA_FILE = AREA.text("OIDCCAFile")
            .from(Origin.QUORATE)
            .doc("CA certificates that verify the provider (PEM); empty = the JDK's trust store.");
    public static final Key<Integer> TIMEOUT_SECONDS = AREA.nonNegativeInteger("OIDCTimeoutSeconds", 5)
            .between(1, 60)
            .from(Origin.QUORATE)
            .doc("Time limit for each request to the provider.");

    private OidcKeys() {}
}
