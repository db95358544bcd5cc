package io.quorate.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.hooks.HookDefinition;
import io.quorate.config.hooks.HookPoint;
import io.quorate.config.keys.ClassificationKeys;
import io.quorate.config.keys.DiscoveryKeys;
import io.quorate.config.keys.ProcessKeys;
import io.quorate.config.keys.TopologyKeys;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SubstitutionTest {

    private final ConfigFiles files;

    SubstitutionTest(@TempDir Path directory) {
        files = new ConfigFiles(directory)
                .withVariables(Map.of("NAME", "value", "PORT", "3307", "ON", "true", "TRICKY", "a$1\\${NAME}"));
    }

    private String substitute(String rawValue) {
        return files.loadValid("{\"WebMessage\": \"" + rawValue + "\"}").get(ProcessKeys.WEB_MESSAGE);
    }

    @Test
    void replacesVariablesInAllForms() {
        assertThat(substitute("${NAME}")).isEqualTo("value");
        assertThat(substitute("<${env:NAME}>")).isEqualTo("<value>");
        assertThat(substitute("${NAME}-${NAME}")).isEqualTo("value-value");
        assertThat(substitute("${env:MISSING:-else}")).isEqualTo("else");
        assertThat(substitute("${MISSING:-}")).isEmpty();
        assertThat(substitute("${env:NAME:-else}")).isEqualTo("value");
    }

    @Test
    void substitutionIsNotRecursive() {
        assertThat(substitute("${TRICKY}")).isEqualTo("a$1\\${NAME}");
    }

    @Test
    void doubledDollarEscapesSubstitution() {
        assertThat(substitute("$${NAME} $NAME $")).isEqualTo("${NAME} $NAME $");
    }

    @Test
    void substitutesFileContentWithoutTheTrailingNewline() {
        files.write("secret.txt", "s3cret\n");
        assertThat(substitute("${file:secret.txt}")).isEqualTo("s3cret");
        assertThat(files.errors("{\"WebMessage\": \"${file:/no/such}\"}"))
                .containsExactly("a.json:1: error: WebMessage: the file /no/such cannot be read: it does not exist");
    }

    @Test
    void aVariableThatIsNotSetIsAnErrorNamingKeyAndVariable() {
        assertThat(files.errors("{\n\"HTTPAuthPassword\": \"${env:NOPE}\"}"))
                .containsExactly(
                        "a.json:2: error: HTTPAuthPassword: the environment variable NOPE is not set; set it, or"
                                + " give a default: ${env:NOPE:-default}");
    }

    @Test
    void unsetVariableWithoutTheEnvPrefixGivesAnEmptyPasswordAndAWarning() {
        String text = "{\"MySQLTopologyPassword\": \"${NOPE}\"}";
        assertThat(files.loadValid(text)
                        .get(TopologyKeys.MYSQL_TOPOLOGY_PASSWORD)
                        .isEmpty())
                .isTrue();
        assertThat(files.warnings(text))
                .singleElement()
                .asString()
                .contains("NOPE is not set, so an empty string is used");
        assertThat(files.errors("{\"MySQLTopologyPassword\": \"${env:NOPE}\"}")).hasSize(1);
    }

    @Test
    void textAroundAVariableInAPasswordIsPreserved() {
        assertThat(files.loadValid("{\"MySQLTopologyPassword\": \"a${NAME}b\"}")
                        .get(TopologyKeys.MYSQL_TOPOLOGY_PASSWORD)
                        .reveal())
                .isEqualTo("avalueb");
    }

    @Test
    void replacesVariablesInsideListsAndObjects() {
        Configuration configuration = files.loadValid("""
                {"DiscoverySeeds": ["${NAME}:${PORT}"], "ClusterNameToAlias": {"x": "${NAME}"}}""");
        assertThat(configuration.get(DiscoveryKeys.DISCOVERY_SEEDS)).containsExactly("value:3307");
        assertThat(configuration.get(ClassificationKeys.CLUSTER_NAME_TO_ALIAS)).containsEntry("x", "value");
    }

    @Test
    void numbersAndFlagsMayComeFromVariables() {
        Configuration configuration = files.loadValid("""
                {"DefaultInstancePort": "${PORT}", "Debug": "${ON}", "InstancePollSeconds": "${env:X:-7}"}""");
        assertThat(configuration.get(TopologyKeys.DEFAULT_INSTANCE_PORT)).isEqualTo(3307);
        assertThat(configuration.get(ProcessKeys.DEBUG)).isTrue();
        assertThat(configuration.get(DiscoveryKeys.INSTANCE_POLL_SECONDS)).isEqualTo(7);
        assertThat(files.errors("{\"DefaultInstancePort\": \"${NAME}\"}")).hasSize(1);
    }

    @Test
    void shellVariablesInHooksAreNotSubstituted() {
        Configuration configuration = files.loadValid("""
                {"PostFailoverProcesses": ["echo ${ORC_FAILED_HOST} ${NAME} ${env:NAME} ${X:-y} $${z}"]}""");
        assertThat(configuration.hooks(HookPoint.POST_FAILOVER))
                .containsExactly(HookDefinition.ofPlainString("echo ${ORC_FAILED_HOST} ${NAME} value ${X:-y} $${z}"));
    }

    @Test
    void malformedPlaceholderIsAnError() {
        assertThat(files.errors("{\"WebMessage\": \"${a b}\"}"))
                .singleElement()
                .asString()
                .contains("write $${");
        assertThat(substitute("half ${open")).isEqualTo("half ${open");
    }

    @Test
    void recordsTheNamesOfVariablesThatHoldSecrets() {
        files.write("my.cnf", "[client]\npassword = ${PORT}\n");
        Configuration configuration = files.loadValid("""
                {"ConsulAclToken": "${env:NAME}", "WebMessage": "${ON}",
                 "MySQLTopologyCredentialsConfigFile": "my.cnf"}""");
        assertThat(configuration.secretVariables()).containsExactlyInAnyOrder("NAME", "PORT");
    }
}
