package io.quorate.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.app.settings.OidcSettingsMapper;
import io.quorate.http.OidcSettings;
import io.quorate.model.Secret;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OidcChecksTest {

    private static final Map<String, String> VALID = Map.of(
            "AuthenticationMethod", "users",
            "SessionSecret", "0123456789abcdef0123456789abcdef",
            "OIDCIssuer", "https://login.test/realms/staff",
            "OIDCClientID", "quorate",
            "OIDCClientSecret", "s3cret",
            "OIDCRedirectURL", "https://quorate.test/auth/oidc/callback");

    private final ConfigFiles files;

    OidcChecksTest(@TempDir Path directory) {
        files = new ConfigFiles(directory);
    }

    @Test
    void singleSignOnIsOnOnlyWithAnIssuer() {
        assertThat(OidcSettingsMapper.settings(files.loadValid("{}"))).isEmpty();
        assertThat(OidcSettingsMapper.settings(files.loadValid(validFileWith("OIDCNameClaim", "email"))))
                .contains(new OidcSettings(
                        "https://login.test/realms/staff",
                        "quorate",
                        Secret.of("s3cret"),
                        URI.create("https://quorate.test/auth/oidc/callback"),
                        List.of("openid", "profile", "email"),
                        "email",
                        "groups",
                        Optional.empty(),
                        Duration.ofSeconds(5)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            AuthenticationMethod | proxy                                               | AuthenticationMethod
            OIDCIssuer           | login.test                                          | OIDCIssuer
            OIDCIssuer           | http://login.test                                   | OIDCIssuer
            OIDCIssuer           | http://127.0.0.1.login.test                         | OIDCIssuer
            OIDCIssuer           | https://login.test?realm=staff                      | OIDCIssuer
            OIDCIssuer           | https://login.test/.well-known/openid-configuration | OIDCIssuer
            OIDCClientID         | ''                                                  | OIDCClientID
            OIDCRedirectURL      | ''                                                  | OIDCRedirectURL
            OIDCRedirectURL      | not a URL                                           | OIDCRedirectURL
            OIDCRedirectURL      | https://quorate.test/                               | OIDCRedirectURL
            URLPrefix            | /db                                                 | OIDCRedirectURL
            """)
    void anUnusableValueIsAnError(String key, String value, String reportedKey) {
        assertThat(files.loadText(validFileWith(key, value)).errors())
                .extracting(Finding::key)
                .containsExactly(Optional.of(reportedKey));
    }

    @Test
    void anUnencryptedWebUiIsAWarning() {
        assertThat(files.warnings(validFileWith("OIDCRedirectURL", "http://quorate.test/auth/oidc/callback")))
                .anyMatch(warning -> warning.contains("OIDCRedirectURL"));
    }

    private static String validFileWith(String key, String value) {
        Map<String, String> settings = new HashMap<>(VALID);
        settings.put(key, value);
        return settings.entrySet().stream()
                .map(setting -> "\"" + setting.getKey() + "\": \"" + setting.getValue() + "\"")
                .collect(Collectors.joining(", ", "{\"GroupRoles\": {\"dba\": \"admin\"}, ", "}"));
    }
}
