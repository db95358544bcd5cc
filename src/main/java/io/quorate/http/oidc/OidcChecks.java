package io.quorate.http.oidc;

import io.quorate.config.Checks;
import io.quorate.config.Configuration;
import io.quorate.config.keys.HttpSecurityKeys;
import io.quorate.config.keys.Key;
import io.quorate.config.keys.OidcKeys;
import io.quorate.config.keys.ProcessKeys;
import io.quorate.http.OidcSettings;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Optional;

/** Checks the settings of single sign-on. The provider is not contacted, so a node starts while the provider is down. */
public final class OidcChecks {

    private OidcChecks() {}

    public static void check(Configuration config, Checks checks) {
        if (config.get(OidcKeys.ISSUER).isEmpty()) {
            if (!config.get(OidcKeys.CLIENT_ID).isEmpty()) {
                checks.warn(OidcKeys.CLIENT_ID, "OIDCClientID has no effect; set OIDCIssuer to enable single sign-on");
            }
            return;
        }
        if (!config.get(HttpSecurityKeys.AUTHENTICATION_METHOD).equals("users")) {
            checks.error(
                    HttpSecurityKeys.AUTHENTICATION_METHOD,
                    "OIDCIssuer is set, but single sign-on needs AuthenticationMethod \"users\"",
                    OidcKeys.ISSUER);
        }
        for (Key<String> key : List.of(OidcKeys.CLIENT_ID, OidcKeys.NAME_CLAIM, OidcKeys.GROUPS_CLAIM)) {
            if (config.get(key).isBlank()) {
                checks.error(key, key + " is not set; OIDCIssuer needs it", OidcKeys.ISSUER);
            }
        }
        if (config.get(OidcKeys.SCOPES).stream().anyMatch(scope -> !scope.matches("[!-~]+"))) {
            checks.error(
                    OidcKeys.SCOPES, "OIDCScopes must list each scope separately, such as [\"openid\", \"profile\"]");
        }
        checkRedirectUrl(config, checks);
        checkIssuer(config.get(OidcKeys.ISSUER), checks);
    }

    private static void checkIssuer(String issuer, Checks checks) {
        if (webAddress(issuer).filter(OidcSettings::isSecure).isEmpty()) {
            checks.error(
                    OidcKeys.ISSUER,
                    "OIDCIssuer must be an https:// URL without a query, such as"
                            + " \"https://login.example.com/realms/staff\"; http:// is allowed only on loopback");
        } else if (issuer.contains("/.well-known/")) {
            checks.error(
                    OidcKeys.ISSUER, "OIDCIssuer must be the issuer itself; remove \"/.well-known/\" and what follows");
        }
    }

    private static void checkRedirectUrl(Configuration config, Checks checks) {
        String path = config.get(ProcessKeys.URL_PREFIX) + OidcSettings.CALLBACK_PATH;
        Optional<URI> url = webAddress(config.get(OidcKeys.REDIRECT_URL))
                .filter(address -> address.getRawPath().endsWith(path));
        if (url.isEmpty()) {
            checks.error(
                    OidcKeys.REDIRECT_URL,
                    "OIDCRedirectURL must be the callback's address as browsers see it, such as"
                            + " \"https://quorate.example.com" + path + "\"",
                    OidcKeys.ISSUER);
        } else if (!OidcSettings.isSecure(url.get())) {
            checks.warn(
                    OidcKeys.REDIRECT_URL,
                    "OIDCRedirectURL uses http://, so session cookies cross the network unencrypted; use https://");
        }
    }

    /** Empty unless the text is an HTTP or HTTPS URL without credentials, a query or a fragment. */
    private static Optional<URI> webAddress(String text) {
        try {
            return Optional.of(new URI(text))
                    .filter(url -> "https".equals(url.getScheme()) || "http".equals(url.getScheme()))
                    .filter(url -> url.getHost() != null && url.getRawUserInfo() == null)
                    .filter(url -> url.getRawQuery() == null && url.getRawFragment() == null);
        } catch (URISyntaxException e) {
            return Optional.empty();
        }
    }
}
