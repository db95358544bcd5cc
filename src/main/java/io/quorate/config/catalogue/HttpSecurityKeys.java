package io.quorate.config.catalogue;

import static io.quorate.config.catalogue.Draft.count;
import static io.quorate.config.catalogue.Draft.flag;
import static io.quorate.config.catalogue.Draft.secret;
import static io.quorate.config.catalogue.Draft.text;
import static io.quorate.config.catalogue.Draft.texts;
import static io.quorate.config.catalogue.Draft.word;

import java.util.List;

/** Who may read and change things through the page and the API, and encryption there. */
final class HttpSecurityKeys {

    static final List<Key> KEYS = List.of(
            flag("ReadOnly", false).says("Refuse all changes through the API."),
            flag("HTTPMutationsByGet", true)
                    .from(Origin.QUORATE)
                    .restart()
                    .says("Accept changes by GET, which orchestrator's clients use. Otherwise changes require"
                            + " POST."),
            texts("HTTPAllowedOrigins")
                    .from(Origin.QUORATE)
                    .says("Other sites whose pages may request changes, as `scheme://host[:port]`; `*` = any site."),
            word("AuthenticationMethod", "", "", "none", "basic", "multi", "proxy", "token", "oauth")
                    .restart()
                    .says("HTTP [authentication](../security.md): `basic` (one account), `multi` (also the user"
                            + " `readonly`), `proxy` (a header set by a proxy) or `token`; empty = none."),
            text("HTTPAuthUser")
                    .restart()
                    .says("Account for `basic` and `multi`. With `token`, the account that creates access"
                            + " tokens."),
            secret("HTTPAuthPassword").restart().says("Password of `HTTPAuthUser`."),
            text("AuthUserHeader", "X-Forwarded-User")
                    .says("Header in which the proxy passes the user name; case-insensitive."),
            texts("PowerAuthUsers", "*").says("Users with write access under `proxy`; `*` = all."),
            texts("PowerAuthGroups").says("Local Unix groups with write access under `proxy`."),
            count("AccessTokenUseExpirySeconds", 60)
                    .restart()
                    .says("A new access token must be redeemed within this time."),
            count("AccessTokenExpiryMinutes", 1440).restart().says("How long a token is valid."),
            flag("UseSSL", false)
                    .restart()
                    .says("HTTPS on `ListenAddress`, TLS 1.2 or newer. Renewed files are used for new connections."),
            flag("UseMutualTLS", false)
                    .restart()
                    .says("Require client certificates and check their organizational unit."),
            text("SSLPrivateKeyFile")
                    .restart()
                    .says("HTTPS private key (PEM, PKCS #8). If it is encrypted, the node prompts for the"
                            + " passphrase."),
            text("SSLCertFile").restart().says("HTTPS certificate (PEM)."),
            text("SSLCAFile").restart().says("CA certificates that verify clients and other nodes (PEM)."),
            flag("SSLSkipVerify", false).restart().says("Do not verify the HTTPS certificates of other nodes."),
            texts("SSLValidOUs").restart().says("Organizational units that client certificates may carry."),
            flag("StatusOUVerify", false).restart().says("Apply `SSLValidOUs` to the status check too."),
            text("OAuthClientId")
                    .noMeaning("Sign-on by OAuth was never finished in the old programs.")
                    .says("Application id for OAuth."),
            secret("OAuthClientSecret").noMeaning("See `OAuthClientId`.").says("Application secret for OAuth."),
            texts("OAuthScopes").noMeaning("See `OAuthClientId`.").says("OAuth scopes to request."));

    private HttpSecurityKeys() {}
}
