package io.quorate.app.settings;

import io.quorate.config.Configuration;
import io.quorate.config.keys.HttpSecurityKeys;
import io.quorate.config.keys.OidcKeys;
import io.quorate.http.OidcSettings;
import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;

/** Maps the configuration to the settings of single sign-on. */
public final class OidcSettingsMapper {

    private OidcSettingsMapper() {}

    /** Empty unless named users are on and {@code OIDCIssuer} is set. */
    public static Optional<OidcSettings> settings(Configuration config) {
        if (!config.get(HttpSecurityKeys.AUTHENTICATION_METHOD).equals("users")) {
            return Optional.empty();
        }
        return config.optionalText(OidcKeys.ISSUER)
                .map(issuer -> new OidcSettings(
                        issuer,
                        config.get(OidcKeys.CLIENT_ID),
                        config.get(OidcKeys.CLIENT_SECRET),
                        URI.create(config.get(OidcKeys.REDIRECT_URL)),
                        config.get(OidcKeys.SCOPES),
                        config.get(OidcKeys.NAME_CLAIM),
                        config.get(OidcKeys.GROUPS_CLAIM),
                        config.optionalText(OidcKeys.CA_FILE).map(Path::of),
                        config.duration(OidcKeys.TIMEOUT_SECONDS)));
    }
}
