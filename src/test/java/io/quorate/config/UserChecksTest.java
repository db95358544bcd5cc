package io.quorate.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.app.settings.HttpSettingsMapper;
import io.quorate.model.users.Grant;
import io.quorate.model.users.NamedUser;
import io.quorate.model.users.Role;
import io.quorate.model.users.UserDirectory;
import io.quorate.service.users.PasswordHashes;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UserChecksTest {

    private static final String HASH = PasswordHashes.hash("password", 4);

    private final ConfigFiles files;

    UserChecksTest(@TempDir Path directory) {
        files = new ConfigFiles(directory).write("base.json", """
                {"AuthenticationMethod": "users", "SessionSecret": "%s",
                 "Users": {"eva": "%s"}, "UserRoles": {"eva": "operator; admin: shop, billing"}}
                """.formatted("s".repeat(32), HASH));
    }

    private LoadResult load(String overrides) {
        return files.write("a.json", "{" + overrides.replace("$HASH", HASH) + "}")
                .load("base.json", "a.json");
    }

    @Test
    void mapsUsersAndRoles() {
        LoadResult result = load("");

        assertThat(result.warnings()).isEmpty();
        assertThat(HttpSettingsMapper.users(result.configuration().orElseThrow())
                        .permissionsOf(NamedUser.local("eva"))
                        .grants())
                .containsExactly(
                        Grant.onAllClusters(Role.OPERATOR),
                        new Grant(Role.ADMIN, Optional.of(List.of("shop", "billing"))));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            SessionSecret    | "SessionSecret": "short"
            Users            | "Users": null
            Users            | "Users": {"eva": "plain-text"}
            Users            | "Users": {"a:b": "$HASH"}
            UserRoles        | "Users": {"bob": "$HASH"}
            UserRoles        | "UserRoles": {"eva": "root"}
            UserRoles        | "UserRoles": {"eva": ""}
            UserRoles        | "UserRoles": {"eva": "operator:"}
            UserRoles        | "UserRoles": {"eva": "operator:*"}
            UserRoles        | "UserRoles": {"eva": "viewer:shop"}
            GroupRoles       | "GroupRoles": {"dba": "operator,admin"}
            GroupRoles       | "OIDCIssuer": "https://sso.example.com", "OIDCClientID": "q", "OIDCRedirectURL": "https://q.example.com/auth/oidc/callback"
            HTTPAuthPassword | "HTTPAuthUser": "nodes"
            HTTPAuthUser     | "HTTPAuthUser": "eva", "HTTPAuthPassword": "p"
            HTTPAuthUser     | "RaftEnabled": true, "RaftDataDir": "d", "RaftBind": "127.0.0.1", "RaftJoin": ["127.0.0.1:3001"]
            """)
    void refusesWhatCanNeverWork(String key, String overrides) {
        List<Finding> errors = load(overrides).errors();

        assertThat(errors).extracting(Finding::key).contains(Optional.of(key));
        assertThat(errors.toString()).doesNotContain("plain-text", "short");
    }

    @Test
    void usersHaveNoEffectWithAnotherMethod() {
        LoadResult result = load("\"AuthenticationMethod\": \"token\"");

        assertThat(result.warnings()).extracting(Finding::key).contains(Optional.of("Users"));
        assertThat(HttpSettingsMapper.users(result.configuration().orElseThrow()))
                .isEqualTo(UserDirectory.NONE);
    }
}
