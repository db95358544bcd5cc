package io.quorate.http;

import io.quorate.model.Secret;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The settings for signing in through an OpenID Connect provider.
 *
 * @param issuer compared character by character with the issuer that the provider states
 * @param clientSecret empty for a public client
 * @param redirectUrl the callback's address as browsers see it; it ends with {@link #CALLBACK_PATH}
 * @param caFile empty for the JDK's trust store
 * @param timeout the limit for each request to the provider, from connecting to the last byte
 */
public record OidcSettings(
        String issuer,
        String clientId,
        Secret clientSecret,
        URI redirectUrl,
        List<String> scopes,
        String nameClaim,
        String groupsClaim,
        Optional<Path> caFile,
        Duration timeout) {

    /** Relative to {@code URLPrefix}. */
    public static final String LOGIN_PATH = "/auth/oidc/login";

    /** Relative to {@code URLPrefix}. */
    public static final String CALLBACK_PATH = "/auth/oidc/callback";

    private static final Pattern LOOPBACK_HOST = Pattern.compile("(?i)localhost|127(\\.\\d{1,3}){3}|\\[::1]");

    /** Whether browsers reach the web UI over HTTPS, which a proxy may terminate. */
    public boolean isHttps() {
        return "https".equals(redirectUrl.getScheme());
    }

    /** Whether secrets may be sent to this address: it uses HTTPS, or HTTP on the loopback interface. */
    public static boolean isSecure(URI address) {
        String host = address.getHost();
        return host != null
                && ("https".equals(address.getScheme())
                        || ("http".equals(address.getScheme())
                                && LOOPBACK_HOST.matcher(host).matches()));
    }
}
