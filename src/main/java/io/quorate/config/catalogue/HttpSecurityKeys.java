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
            flag("ReadOnly", false).says("Nobody may change anything through the API."),
            flag("HTTPMutationsByGet", true)
                    .from(Origin.QUORATE)
                    .restart()
                    .says("Let GET requests change things, as old clients do. Without it they need POST."),
            texts("HTTPAllowedOrigins")
                    .from(Origin.QUORATE)
                    .says("Other sites whose pages may request changes, as `scheme://host[:port]`; `*` = any site."),
            word("AuthenticationMethod", "", "", "none", "basic", "multi", "proxy", "token", "oauth")
                    .restart()
                    .says("How users are told apart: not at all, `basic` (one account), `multi` (as well a user"
                            + " `readonly`), `proxy` (a header set by a proxy), `token`."),
            text("HTTPAuthUser")
                    .restart()
                    .says("The account of `basic` and `multi`; with `token` the one that may make access tokens."),
            secret("HTTPAuthPassword").restart().says("Its password."),
            text("AuthUserHeader", "X-Forwarded-User")
                    .says("Header in which the proxy names the user; upper and lower case do not matter."),
            texts("PowerAuthUsers", "*").says("Users that may change things behind a proxy; `*` = all."),
            texts("PowerAuthGroups")
                    .says("Unix groups of this machine whose members may change things behind a proxy."),
            count("AccessTokenUseExpirySeconds", 60).restart().says("A new token must be picked up within this time."),
            count("AccessTokenExpiryMinutes", 1440).restart().says("How long a token is valid."),
            flag("UseSSL", false)
                    .restart()
                    .says("HTTPS on `ListenAddress`, TLS 1.2 or newer. Renewed files are used for new connections."),
            flag("UseMutualTLS", false)
                    .restart()
                    .says("Ask clients for certificates and check their organizational unit."),
            text("SSLPrivateKeyFile")
                    .restart()
                    .says(
                            "PEM file (PKCS #8): key of the HTTPS certificate. For an encrypted one the terminal is asked."),
            text("SSLCertFile").restart().says("PEM file: the HTTPS certificate."),
            text("SSLCAFile").restart().says("PEM file: authorities of client certificates and of the other nodes."),
            flag("SSLSkipVerify", false).restart().says("Accept any certificate of the other nodes."),
            texts("SSLValidOUs").restart().says("Organizational units that client certificates may carry."),
            flag("StatusOUVerify", false).restart().says("Check the unit for the status check too."),
            text("OAuthClientId")
                    .noMeaning("Sign-on by OAuth was never finished in the old programs.")
                    .says("Application id for OAuth."),
            secret("OAuthClientSecret").noMeaning("See `OAuthClientId`.").says("Application secret for OAuth."),
            texts("OAuthScopes").noMeaning("See `OAuthClientId`.").says("Scopes asked for."));

    private HttpSecurityKeys() {}
}
