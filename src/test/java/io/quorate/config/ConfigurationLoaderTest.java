package io.quorate.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.keys.Catalogue;
import io.quorate.config.keys.ClassificationKeys;
import io.quorate.config.keys.DiscoveryKeys;
import io.quorate.config.keys.HttpSecurityKeys;
import io.quorate.config.keys.ProcessKeys;
import io.quorate.config.keys.TopologyKeys;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConfigurationLoaderTest {

    private final ConfigFiles files;

    ConfigurationLoaderTest(@TempDir Path directory) {
        files = new ConfigFiles(directory);
    }

    @Test
    void usesDefaultsWithoutAnyFile() {
        LoadResult result = files.loader().loadDefaultFiles();

        assertThat(result.files()).isEmpty();
        assertThat(result.findings()).isEmpty();
        assertThat(result.configuration().orElseThrow().get(ProcessKeys.LISTEN_ADDRESS))
                .isEqualTo("127.0.0.1:3000");
    }

    @Test
    void mergesTheDefaultFilesInOrder() {
        files.write("etc/orchestrator.conf.json", """
                        {"ListenAddress": ":1", "MySQLTopologyUser": "a", "InstancePollSeconds": 1}""")
                .write("conf/orchestrator.conf.json", """
                        {"ListenAddress": ":2", "MySQLTopologyUser": "b"}""")
                .write("quorate.conf.json", """
                        {"ListenAddress": ":3"}""");

        LoadResult result = files.loader().loadDefaultFiles();

        assertThat(result.files())
                .extracting(Path::getFileName)
                .extracting(Path::toString)
                .containsExactly("orchestrator.conf.json", "orchestrator.conf.json", "quorate.conf.json");
        Configuration configuration = result.configuration().orElseThrow();
        assertThat(configuration.get(ProcessKeys.LISTEN_ADDRESS)).isEqualTo(":3");
        assertThat(configuration.get(TopologyKeys.MYSQL_TOPOLOGY_USER)).isEqualTo("b");
        assertThat(configuration.duration(DiscoveryKeys.INSTANCE_POLL_SECONDS)).isEqualTo(Duration.ofSeconds(1));
    }

    @Test
    void anExplicitlyGivenFileIsReadInsteadOfTheDefaultFiles() {
        files.write("orchestrator.conf.json", "{\"MySQLTopologyUser\": \"other\"}")
                .write("mine.json", "{\"ListenAddress\": \":9\"}");

        Configuration configuration =
                files.loader().load(Path.of("mine.json")).configuration().orElseThrow();

        assertThat(configuration.get(ProcessKeys.LISTEN_ADDRESS)).isEqualTo(":9");
        assertThat(configuration.get(TopologyKeys.MYSQL_TOPOLOGY_USER)).isEmpty();
    }

    @Test
    void anExplicitlyGivenFileThatIsMissingIsAnError() {
        assertThat(files.load("missing.json").errors())
                .extracting(Finding::toString)
                .containsExactly("missing.json: error: the configuration file missing.json does not exist");
    }

    @Test
    void refusesADirectory() {
        files.write("folder/x.json", "{}");
        assertThat(files.load("folder").errors())
                .extracting(Finding::message)
                .first()
                .asString()
                .contains("is a directory");
    }

    @Test
    void laterFilesReplaceScalarsAndListsButMergeObjects() {
        files.write("1.json", """
                        {"Debug": true, "DiscoverySeeds": ["a:1", "b:2"], "ClusterNameToAlias": {"x": "1", "y": "2"}}""").write("2.json", """
                        {"Debug": false, "DiscoverySeeds": ["c:3"], "ClusterNameToAlias": {"y": "3", "z": "4"}}""");

        Configuration merged = files.load("1.json", "2.json").configuration().orElseThrow();

        assertThat(merged.get(ProcessKeys.DEBUG)).isFalse();
        assertThat(merged.get(DiscoveryKeys.DISCOVERY_SEEDS)).containsExactly("c:3");
        assertThat(merged.get(ClassificationKeys.CLUSTER_NAME_TO_ALIAS))
                .containsExactly(Map.entry("x", "1"), Map.entry("y", "3"), Map.entry("z", "4"));
    }

    @Test
    void nullLeavesAScalarUnchangedButEmptiesListsAndObjects() {
        files.write("1.json", """
                        {"Debug": true, "DiscoverySeeds": ["a:1"], "ClusterNameToAlias": {"x": "1"}, "PowerAuthUsers": ["me"]}""").write("2.json", """
                        {"Debug": null, "DiscoverySeeds": null, "ClusterNameToAlias": null, "PowerAuthUsers": null}""");

        Configuration merged = files.load("1.json", "2.json").configuration().orElseThrow();

        assertThat(merged.get(ProcessKeys.DEBUG)).isTrue();
        assertThat(merged.get(DiscoveryKeys.DISCOVERY_SEEDS)).isEmpty();
        assertThat(merged.get(HttpSecurityKeys.POWER_AUTH_USERS)).isEmpty();
        assertThat(merged.get(ClassificationKeys.CLUSTER_NAME_TO_ALIAS)).isEmpty();
    }

    @Test
    void keysAreCaseInsensitiveWithAWarning() {
        assertThat(files.loadValid("{\"mysqltopologyuser\": \"me\"}").get(TopologyKeys.MYSQL_TOPOLOGY_USER))
                .isEqualTo("me");
        assertThat(files.warnings("{\"mysqltopologyuser\": \"me\"}"))
                .containsExactly(
                        "a.json:1: warning: mysqltopologyuser is read as MySQLTopologyUser; use that spelling");
    }

    @Test
    void aKeyWithTwoValuesIsAnError() {
        String text = "{\n\"ListenAddress\": \":1\",\n\"listenaddress\": \":2\"\n}";
        assertThat(files.errors(text))
                .containsExactly(
                        "a.json:2: error: ListenAddress is given again at line 3 with another value; keep only one");
    }

    @Test
    void anUnknownKeyIsAnErrorOnlyIfItResemblesAKnownKey() {
        assertThat(files.errors("{\n  \"InstancePolSecond\": 5\n}"))
                .containsExactly(
                        "a.json:2: error: unknown key InstancePolSecond; did you mean InstancePollSeconds? Otherwise remove it");
        assertThat(files.warnings("{\"Zzzzzzzz\": 5}"))
                .containsExactly("a.json:1: warning: unknown key Zzzzzzzz; it has no effect");
    }

    @Test
    void ignoresCommentKeys() {
        assertThat(files.loadText("{\"_comment\": \"x\", \"//\": 1, \"#\": 1, \"#\": 2}")
                        .findings())
                .isEmpty();
    }

    @Test
    void obsoleteKeysAreReportedAsNotesRegardlessOfTheirValue() {
        LoadResult result = files.loadText("{\"AuditPageSize\": \"twenty\", \"StatusSimpleHealth\": true}");
        assertThat(result.configuration()).isPresent();
        assertThat(result.findings()).hasSize(2).allMatch(finding -> finding.severity() == Finding.Severity.NOTE);
    }

    @Test
    void commentsAndTrailingCommasAreAllowed() {
        Configuration configuration = files.loadValid("""
                // head
                {
                  /* a
                     block */
                  "DiscoverySeeds": ["a:1", "b:2",], // tail
                  "Debug": true,
                }
                """);
        assertThat(configuration.get(ProcessKeys.DEBUG)).isTrue();
        assertThat(configuration.get(DiscoveryKeys.DISCOVERY_SEEDS)).hasSize(2);
    }

    @Test
    void ignoresAByteOrderMark() {
        assertThat(files.loadValid("\uFEFF{\"Debug\": true}").get(ProcessKeys.DEBUG))
                .isTrue();
    }

    @Test
    void typeErrorNamesTheFileLineKeyValueAndExpectedType() {
        assertThat(files.errors("{\n\n  \"InstancePollSeconds\": \"five\"\n}"))
                .containsExactly(
                        "a.json:3: error: InstancePollSeconds is \"five\"; expected a whole number of 1 or more");
        assertThat(files.errors("{\"ReadOnly\": \"yes\"}"))
                .containsExactly("a.json:1: error: ReadOnly is \"yes\"; expected true or false");
        assertThat(files.errors("{\"InstancePollSeconds\": 1.5}"))
                .singleElement()
                .asString()
                .contains("1.5");
        assertThat(files.errors("{\"AuditPurgeDays\": -1}"))
                .singleElement()
                .asString()
                .contains("is -1");
        assertThat(files.errors("{\"DefaultInstancePort\": 70000}"))
                .singleElement()
                .asString()
                .contains("from 1 to 65535");
        assertThat(files.errors("{\"DiscoverySeeds\": \"a:1\"}"))
                .singleElement()
                .asString()
                .contains("list");
        assertThat(files.errors("{\"DiscoverySeeds\": [1]}"))
                .singleElement()
                .asString()
                .contains("[1]");
        assertThat(files.errors("{\"ClusterNameToAlias\": [\"a\"]}"))
                .singleElement()
                .asString()
                .contains("object");
    }

    @Test
    void reportsAllErrorsOfAllFiles() {
        files.write("1.json", "{\"Debug\": 1, \"ListenAddress\": false}")
                .write("2.json", "{\"RaftEnabled\": true, \"DataCenterPattern\": \"(\", \"Debug\": \"no\"}");

        assertThat(files.load("1.json", "2.json").errors())
                .extracting(finding -> finding.key().orElse("?"))
                .containsExactly("Debug", "ListenAddress", "DataCenterPattern", "Debug", "RaftDataDir");
    }

    @Test
    void warnsOfAnUnsupportedKeyUnlessItHasItsDefault() {
        LoadResult result = files.loadText("""
                {"TLSCacheTTLFactor": 7, "PostgreSQLTopologyUser": "u", "AgentPollMinutes": 60,
                 "ServeAgentsHttp": true, "ProxySQLAdminAddress": "proxy"}""");
        assertThat(result.warnings())
                .extracting(finding -> finding.key().orElse(""))
                .contains("PostgreSQLTopologyUser", "ServeAgentsHttp")
                .doesNotContain("TLSCacheTTLFactor", "AgentPollMinutes", "ProxySQLAdminAddress");
    }

    @Test
    void everyKeyOfTheCatalogueParses() {
        for (var key : Catalogue.keys()) {
            String value = switch (key.type()) {
                case FLAG -> "true";
                case INTEGER, NUMBER -> String.valueOf(Math.max(key.min(), Math.min(key.max(), 100)));
                case WORD -> '"' + key.allowedWords().get(key.allowedWords().size() - 1) + '"';
                case TEXT, SECRET, PATTERN -> "\"(x)\"";
                case TEXTS, COMMANDS, PATTERNS, HOST_PATTERNS, CLUSTER_FILTERS -> "[\"x\"]";
                case MAPPING -> "{\"x\": \"y\"}";
                case PROXIES -> "{\"x\": {\"type\": \"haproxy\", \"clusters\": [\"a\"], \"address\": \"/x\"}}";
                case ALERT_RECEIVERS -> "{\"x\": {\"type\": \"slack\", \"url\": \"http://127.0.0.1/\"}}";
                case HOOK_SETS -> "{\"x\": {\"PreFailoverProcesses\": [\"y\"]}}";
            };
            LoadResult result = files.loadText("{\"" + key.name() + "\": " + value + "}");
            List<Finding> typeErrors = result.errors().stream()
                    .filter(error -> error.message().contains("expected " + key.describeExpectedValue()))
                    .toList();
            assertThat(typeErrors).as(key.name()).isEmpty();
            if (key.isNeitherAliasNorObsolete() && result.configuration().isPresent()) {
                assertThat(result.configuration().get().isExplicitlySet(key))
                        .as(key.name())
                        .isTrue();
            }
        }
    }

    @Test
    void aHam4dbKeySelectsTheHam4dbDialectUnlessApiDialectIsSet() {
        assertThat(List.of(
                        "{}", "{\"AutoDiscover\": true}", "{\"AutoDiscover\": true, \"APIDialect\": \"orchestrator\"}"))
                .map(text -> files.loadValid(text).get(ProcessKeys.API_DIALECT))
                .containsExactly("orchestrator", "ham4db", "orchestrator");
    }
}
