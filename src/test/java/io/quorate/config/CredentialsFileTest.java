package io.quorate.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.keys.BackendKeys;
import io.quorate.config.keys.TopologyKeys;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CredentialsFileTest {

    private static final String CONFIG_JSON =
            "{\"MySQLTopologyCredentialsConfigFile\": \"my.cnf\", \"MySQLTopologyUser\": \"json\"}";

    private final ConfigFiles files;

    CredentialsFileTest(@TempDir Path directory) {
        files = new ConfigFiles(directory).withVariables(Map.of("P", "from env"));
    }

    private String passwordParsedFrom(String line) {
        files.write("my.cnf", "[client]\n" + line + "\n");
        return files.loadValid(CONFIG_JSON)
                .get(TopologyKeys.MYSQL_TOPOLOGY_PASSWORD)
                .reveal();
    }

    private String errorsForCredentialsFile(String content) {
        files.write("my.cnf", content);
        return String.join("\n", files.errors(CONFIG_JSON));
    }

    @Test
    void clientSectionOverridesTheConfiguredUserAndPassword() {
        files.write("my.cnf", """
                # comment
                [mysqld]
                user = mysql
                ; comment
                [Client]
                host = ignored
                User = "someone"
                password= p w  # comment
                skip-something
                [mysqldump]
                password = other
                """);
        Configuration configuration = files.loadValid(CONFIG_JSON);
        assertThat(configuration.get(TopologyKeys.MYSQL_TOPOLOGY_USER)).isEqualTo("someone");
        assertThat(configuration.get(TopologyKeys.MYSQL_TOPOLOGY_PASSWORD).reveal())
                .isEqualTo("p w");
    }

    @Test
    void backendHasASeparateCredentialsFile() {
        files.write("own.cnf", "[client]\nuser=o\npassword=q");
        Configuration configuration = files.loadValid("{\"MySQLOrchestratorCredentialsConfigFile\": \"own.cnf\"}");
        assertThat(configuration.get(BackendKeys.MYSQL_ORCHESTRATOR_USER)).isEqualTo("o");
        assertThat(configuration.get(BackendKeys.MYSQL_ORCHESTRATOR_PASSWORD).reveal())
                .isEqualTo("q");
        assertThat(configuration.get(TopologyKeys.MYSQL_TOPOLOGY_USER)).isEmpty();
    }

    @Test
    void quotedValuesMayContainSpecialCharacters() {
        assertThat(passwordParsedFrom("password = \"a#b;c\\\"d\\\\e\"")).isEqualTo("a#b;c\"d\\e");
        assertThat(passwordParsedFrom("password = 'a\"b'")).isEqualTo("a\"b");
        assertThat(passwordParsedFrom("password = \"\"")).isEmpty();
        assertThat(passwordParsedFrom("password = a=b")).isEqualTo("a=b");
    }

    @Test
    void passwordsMayComeFromTheEnvironment() {
        assertThat(passwordParsedFrom("password = ${P}")).isEqualTo("from env");
        assertThat(passwordParsedFrom("password = ${NOT_SET}")).isEmpty();
        assertThat(errorsForCredentialsFile("[client]\npassword = ${env:NOT_SET}"))
                .contains(
                        "MySQLTopologyPassword, from the credentials file: the environment variable NOT_SET is not set");
    }

    @Test
    void ambiguousValuesMustBeQuoted() {
        assertThat(errorsForCredentialsFile("[client]\npassword=a#b"))
                .contains("line 2: a password that contains #, ;, \" or \\ must be in");
        assertThat(errorsForCredentialsFile("[client]\npassword=a\\b")).contains("double quotes");
        assertThat(errorsForCredentialsFile("[client]\npassword=\"ab"))
                .contains("closing quote of password is missing");
        assertThat(errorsForCredentialsFile("[client]\npassword")).contains("has no value");
    }

    @Test
    void missingFileOrMissingCredentialsIsAnError() {
        assertThat(errorsForCredentialsFile("[mysqld]\nuser=x\n")).contains("no user or password in section [client]");
        assertThat(files.errors("{\"MySQLTopologyCredentialsConfigFile\": \"/no/such\"}"))
                .containsExactly(
                        "a.json:1: error: MySQLTopologyCredentialsConfigFile: the file /no/such cannot be used: it"
                                + " does not exist");
    }
}
