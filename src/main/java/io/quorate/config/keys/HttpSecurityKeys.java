package io.quorate.config.keys;

import io.quorate.model.Secret;
import java.util.List;

/** Keys for authentication, authorization and TLS of the web UI and API. */
public final class HttpSecurityKeys {

    static final Area AREA = new Area("HTTP security");

    public static final Key<Boolean> READ_ONLY =
            AREA.flag("ReadOnly", false).doc("Refuse all changes through the API.");
    public static final Key<Boolean> HTTP_MUTATIONS_BY_GET = AREA.flag("HTTPMutationsByGet", true)
            .from(Origin.QUORATE)
            .requiresRestart()
            .doc("Accept GET requests that make changes, which orchestrator's clients rely on. If false,"
                    + " changes require POST.");
    public static final Key<List<String>> HTTP_ALLOWED_ORIGINS = AREA.textList("HTTPAllowedOrigins")
            .from(Origin.QUORATE)
            .doc("Other origins from which a browser may send requests that make changes, as"
                    + " `scheme://host[:port]`; `*` = any site.");
    public static final Key<String> AUTHENTICATION_METHOD = AREA.choice(
                    "AuthenticationMethod", "", "", "none", "basic", "multi", "proxy", "token", "users", "oauth")
            .requiresRestart()
            .doc(
                    "HTTP [authentication](security.md#authentication): `users` ([named users](users.md) with roles),"
                            + " `basic` (one account), `multi` (that"
                            + " account plus the read-only user `readonly`), `proxy` (a proxy passes the user name in a"
                            + " header) or `token`; empty = none. Must be stated unless `ListenAddress` is a loopback address.");
    public static final Key<String> HTTP_AUTH_USER = AREA.text("HTTPAuthUser")
            .requiresRestart()
            .doc("User name for `basic` and `multi` authentication. With `token` authentication, this is the"
                    + " user who creates access tokens. With `users`, it is the admin account that nodes use to join.");
    public static final Key<Secret> HTTP_AUTH_PASSWORD =
            AREA.secret("HTTPAuthPassword").requiresRestart().doc("Password of `HTTPAuthUser`.");
    public static final Key<String> AUTH_USER_HEADER = AREA.text("AuthUserHeader", "X-Forwarded-User")
            .doc("Header in which the proxy passes the user name; case-insensitive.");
    public static final Key<List<String>> POWER_AUTH_USERS = AREA.textList("PowerAuthUsers", "*")
            .doc("Users who have write access with `proxy` authentication; `*` = all.");
    public static final Key<List<String>> POWER_AUTH_GROUPS = AREA.textList("PowerAuthGroups")
            .doc("Local Unix groups whose members have write access with `proxy` authentication.");
    public static final Key<Integer> ACCESS_TOKEN_USE_EXPIRY_SECONDS = AREA.nonNegativeInteger(
                    "AccessTokenUseExpirySeconds", 60)
            .requiresRestart()
            .doc("A new access token must be redeemed within this time.");
    public static final Key<Integer> ACCESS_TOKEN_EXPIRY_MINUTES = AREA.nonNegativeInteger(
                    "AccessTokenExpiryMinutes", 1440)
            .requiresRestart()
            .doc("How long a token is valid.");
    public static final Key<Boolean> USE_SSL = AREA.flag("UseSSL", false)
            .requiresRestart()
            .doc("Serve HTTPS (TLS 1.2 or newer) on `ListenAddress`. After the certificate files are"
                    + " renewed, new connections use the new certificate. Must be stated if logins cross a network.");
    public static final Key<Boolean> USE_MUTUAL_TLS = AREA.flag("UseMutualTLS", false)
            .requiresRestart()
            .doc("Require client certificates and check their organizational unit.");
    public static final Key<String> SSL_PRIVATE_KEY_FILE = AREA.text("SSLPrivateKeyFile")
            .requiresRestart()
            .doc("HTTPS private key (PEM). If it is encrypted, the node prompts for the" + " passphrase.");
    public static final Key<String> SSL_CERT_FILE =
            AREA.text("SSLCertFile").requiresRestart().doc("HTTPS certificate (PEM).");
    public static final Key<String> SSL_CA_FILE =
            AREA.text("SSLCAFile").requiresRestart().doc("CA certificates that verify clients and other nodes (PEM).");
    public static final Key<Boolean> SSL_SKIP_VERIFY = AREA.flag("SSLSkipVerify", false)
            .requiresRestart()
            .doc("Do not verify the HTTPS certificates of other nodes.");
    public static final Key<List<String>> SSL_VALID_OUS = AREA.textList("SSLValidOUs")
            .requiresRestart()
            .doc("Organizational units that client certificates may carry.");
    public static final Key<Boolean> STATUS_OU_VERIFY =
            AREA.flag("StatusOUVerify", false).requiresRestart().doc("Apply `SSLValidOUs` to the status check too.");
    public static final Key<Integer> CERTIFICATE_WARNING_DAYS = AREA.nonNegativeInteger("CertificateWarningDays", 30)
            .between(0, 365)
            .from(Origin.QUORATE)
            .doc("How long before a certificate [expires](findings.md#expiring-certificates-and-tokens) a finding"
                    + " warns. With 0, only an expired certificate is reported.");
    public static final Key<String> OAUTH_CLIENT_ID = AREA.text("OAuthClientId")
            .noEffect("orchestrator never completed OAuth support.")
            .doc("Application id for OAuth.");
    public static final Key<Secret> OAUTH_CLIENT_SECRET =
            AREA.secret("OAuthClientSecret").noEffect("See `OAuthClientId`.").doc("Application secret for OAuth.");
    public static final Key<List<String>> OAUTH_SCOPES =
            AREA.textList("OAuthScopes").noEffect("See `OAuthClientId`.").doc("OAuth scopes to request.");

    private HttpSecurityKeys() {}
}
