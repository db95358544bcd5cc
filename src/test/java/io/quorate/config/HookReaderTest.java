package io.quorate.config;

import static io.quorate.config.ConfigEnvironmentFixtures.environmentWithoutDns;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.hooks.HookDefinition;
import io.quorate.config.hooks.HookPoint;
import io.quorate.config.hooks.OnFailure;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HookReaderTest {

    private final ConfigFiles files;

    HookReaderTest(@TempDir Path directory) {
        files = new ConfigFiles(directory).withVariables(Map.of("TOKEN", "t0k3n-value"));
    }

    @Test
    void readsStringsAndObjectsInOneList() {
        Configuration configuration = files.loadValid("""
                {"PreFailoverProcesses": ["echo {failureType}",
                  {"command": "may-fail-over ${X:-y}", "name": "guard", "timeoutSeconds": 2.5, "onFailure": "veto",
                   "attempts": 3, "retryAfterSeconds": 0.5, "input": "none"},
                  {"url": "https://events.example.com/a", "headers": {"Authorization": "Bearer ${TOKEN}"},
                   "onFailure": "ignore", "async": true}]}""");

        assertThat(configuration.hooks(HookPoint.PRE_FAILOVER))
                .hasSize(3)
                .first()
                .isEqualTo(HookDefinition.ofPlainString("echo {failureType}"));
        HookDefinition.Command command = (HookDefinition.Command)
                configuration.hooks(HookPoint.PRE_FAILOVER).get(1);
        assertThat(command.text()).isEqualTo("may-fail-over ${X:-y}");
        assertThat(command.receivesEvent()).isFalse();
        assertThat(command.options().name()).contains("guard");
        assertThat(command.options().timeout()).contains(Duration.ofMillis(2500));
        assertThat(command.options().attempts()).isEqualTo(3);
        assertThat(command.options().retryDelay()).isEqualTo(Duration.ofMillis(500));
        HookDefinition.Webhook webhook = (HookDefinition.Webhook)
                configuration.hooks(HookPoint.PRE_FAILOVER).get(2);
        assertThat(webhook.headers())
                .hasEntrySatisfying(
                        "authorization", value -> assertThat(value.reveal()).isEqualTo("Bearer t0k3n-value"));
        assertThat(webhook.options().onFailure()).contains(OnFailure.IGNORE);
        assertThat(webhook.options().isAsynchronous()).isTrue();
        assertThat(webhook.toString()).isEqualTo("POST https://events.example.com/…");
        assertThat(configuration.secretVariables()).contains("TOKEN");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            {}                                                | needs either "command" or "url"
            {"command": "x", "url": "https://h/"}             | needs either "command" or "url"
            {"comand": "x"}                                   | needs either "command" or "url"
            {"command": "x", "timeoutSecond": 1}              | did you mean "timeoutSeconds"?
            {"command": "x", "timeoutSeconds": 0}             | expected a number from 0.001 to 86400
            {"command": "x", "timeoutSeconds": "1"}           | expected a number
            {"command": "x", "onFailure": "stop"}             | expected one of "veto", "fail", "ignore"
            {"command": "x", "attempts": 11}                  | expected a number from 1 to 10
            {"command": "x", "attempts": 1.5}                 | expected a whole number
            {"command": "x", "async": 1}                      | expected true or false
            {"command": "x", "headers": {}}                   | unknown field "headers"
            {"command": ""}                                   | is empty or not a string
            {"url": "ftp://h/"}                               | not an http:// or https:// URL
            {"url": "https://h/", "headers": {"Host": "x"}}   | cannot be set
            {"url": "https://h/", "headers": {"A b": "x"}}    | cannot be set
            {"url": "https://h/", "headers": {"A": 1}}        | without a string value
            {"url": "https://h/", "headers": {"A": "x–1"}}    | that HTTP forbids
            {"url": "https://h/", "headers": {"A": "${NO}"}}  | NO is not set
            {"url": "https://h/", "caFile": "/nowhere/ca"}    | cannot be read
            17                                                | must be a string or an object
            """)
    void refusesAnInvalidHook(String hook, String expectedMessage) {
        assertThat(files.errors("{\"PostFailoverProcesses\": [\"true\", " + hook + "]}"))
                .singleElement()
                .asString()
                .contains("PostFailoverProcesses")
                .contains("hook 2")
                .contains(expectedMessage.strip());
    }

    @Test
    void reportsEachInvalidHookAtItsPositionInTheList() {
        assertThat(files.errors("{\"PostFailoverProcesses\": [17, \"true\", {}]}")
                        .toString())
                .contains("hook 1 must be a string or an object", "hook 3 needs either");
    }

    @Test
    void hooksSampleHasNoFindings() {
        LoadResult result = new ConfigurationLoader(environmentWithoutDns(
                        Path.of(""), Path.of("no-etc"), Map.of("EVENTS_TOKEN", "x", "QUORATE_TOPOLOGY_PASSWORD", "x")))
                .load(Path.of("conf", "quorate-hooks.conf.json"));

        assertThat(result.findings()).isEmpty();
        assertThat(result.configuration().orElseThrow().hooks(HookPoint.POST_FAILOVER))
                .hasSize(2);
    }

    @Test
    void reportsQuestionableOptionsAndUnknownPlaceholders() {
        assertThat(files.warnings("""
                        {"PostFailoverProcesses": [{"command": "true", "onFailure": "veto"}]}""")).singleElement().asString().contains("counts as \"fail\"");
        assertThat(files.warnings("""
                        {"PostFailoverProcesses": [{"url": "http://h/", "headers": {"A": "b"}}]}""")).singleElement().asString().contains("without encryption");
        assertThat(files.errors("""
                        {"PostFailoverProcesses": [{"command": "echo {failedHots}"}]}""")).singleElement().asString().contains("{failedHost}");
    }
}
