package io.quorate.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.app.settings.AlertSettingsMapper;
import io.quorate.model.Secret;
import io.quorate.model.alerts.AlertSettings;
import io.quorate.model.alerts.Receiver;
import io.quorate.model.findings.FindingSeverity;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AlertReceiversReaderTest {

    private final ConfigFiles files;

    AlertReceiversReaderTest(@TempDir Path directory) {
        files = new ConfigFiles(directory).withVariables(Map.of("PAGER", "s3cr3t-key"));
    }

    @Test
    void readsEachTypeWithItsDefaults() {
        Configuration configuration = files.loadValid("""
                {"AlertWebURL": "https://quorate.example.com/", "AlertReceivers": {
                  "chat": {"type": "slack", "url": "http://127.0.0.1/s3cr3t", "clusters": ["alias=shop"],
                           "minSeverity": "info", "service": false},
                  "pager": {"type": "pagerduty", "url": "http://127.0.0.1/v2/enqueue", "routingKey": "${PAGER}"},
                  "am": {"type": "alertmanager", "url": "http://127.0.0.1:9093", "token": "s3cr3t"},
                  "mail": {"type": "email", "host": "127.0.0.1", "user": "u", "password": "s3cr3t",
                           "from": "q@example.com", "to": ["dba@example.com"]}}}""");

        AlertSettings settings = AlertSettingsMapper.settings(configuration);
        assertThat(settings.webUrl()).contains("https://quorate.example.com");
        assertThat(settings.receivers())
                .extracting(Receiver::route)
                .containsExactly(
                        new Receiver.Route(FindingSeverity.INFO, List.of("alias=shop"), false, true),
                        new Receiver.Route(FindingSeverity.CRITICAL, List.of("*"), true, true),
                        new Receiver.Route(FindingSeverity.WARNING, List.of("*"), true, true),
                        new Receiver.Route(FindingSeverity.WARNING, List.of("*"), true, true));
        assertThat(settings.receivers())
                .extracting(Receiver::target)
                .contains(
                        new Receiver.PagerDuty(Secret.of("http://127.0.0.1/v2/enqueue"), Secret.of("s3cr3t-key")),
                        new Receiver.Email(
                                "127.0.0.1",
                                587,
                                Receiver.MailTls.STARTTLS,
                                Optional.of(new Receiver.Login("u", Secret.of("s3cr3t"))),
                                "q@example.com",
                                List.of("dba@example.com")));
        assertThat(settings.toString()).doesNotContain("s3cr3t");
        assertThat(configuration.secretVariables()).contains("PAGER");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            "http://127.0.0.1/s3cr3t"                                                   | must be an object
            {"url": "http://127.0.0.1/s3cr3t"}                                          | needs "type"
            {"type": "teams"}                                                           | "slack", "pagerduty"
            {"type": "slack"}                                                           | needs "url"
            {"type": "slack", "url": "127.0.0.1/s3cr3t"}                                | invalid "url"
            {"type": "slack", "url": "http://u:s3cr3t@127.0.0.1/"}                      | invalid "url"
            {"type": "slack", "url": "http://127.0.0.1/${s3cr3t!}"}                     | invalid "url"
            {"type": "slack", "url": "${UNSET}"}                                        | UNSET is not set
            {"type": "slack", "url": "http://127.0.0.1/", "minSeverty": "info"}         | did you mean "minSeverity"
            {"type": "slack", "url": "http://127.0.0.1/", "minSeverity": "ok"}          | invalid "minSeverity"
            {"type": "slack", "url": "http://127.0.0.1/", "clusters": ["("]}            | invalid "clusters"
            {"type": "slack", "url": "http://127.0.0.1/", "clusters": "shop"}           | invalid "clusters"
            {"type": "slack", "url": "http://127.0.0.1/", "timeoutSeconds": 0}          | from 1 to 60
            {"type": "slack", "url": "http://127.0.0.1/", "caFile": "missing.pem"}      | "caFile"
            {"type": "slack", "url": "http://127.0.0.1/", "password": "s3cr3t"}         | "password"
            {"type": "pagerduty", "routingKey": "s3cr3t"}                               | needs "url"
            {"type": "pagerduty", "url": "http://127.0.0.1/", "routingKey": "s3cr3t x"} | invalid "routingKey"
            {"type": "alertmanager", "url": "http://127.0.0.1/", "password": "s3cr3t"}  | "user" and "password"
            {"type": "email", "host": "h", "from": "a@b", "to": []}                     | needs "to"
            {"type": "email", "host": "h", "from": "a@b", "to": ["a@b, c@d"]}           | invalid "to"
            """)
    void anErrorNamesTheReceiverAndTheFieldButNoValue(String receiver, String expected) {
        assertThat(files.errors("{\"AlertReceivers\": {\"chat\": " + receiver + "}}"))
                .singleElement()
                .asString()
                .contains("\"chat\"", expected)
                .doesNotContain("s3cr3t");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"AlertReceivers\": [{\"url\": \"http://127.0.0.1/s3cr3t\"}]}",
                "{\"AlertReceivers\": {\"http://127.0.0.1/s3cr3t\": {}}}",
                "{\"AlertReceivers\": {\"chat\": {\"url\": \"http://127.0.0.1/s3cr3t\" \"type\": \"slack\"}}}",
                "{\"AlertReceivers\": {\"pager\": {\"routingKey\": s3cr3t}}}",
                "{\"AlertWebURL\": \"https://u:s3cr3t@quorate.example.com\"}",
                "{\"AlertSource\": \"two words\"}"
            })
    void aMalformedSettingIsRefusedWithoutQuotingASecret(String text) {
        assertThat(files.errors(text)).singleElement().asString().doesNotContain("s3cr3t");
    }

    @Test
    void warnsOfAMailPasswordWithoutTls() {
        assertThat(files.warnings("""
                        {"AlertReceivers": {"mail": {"type": "email", "host": "h", "tls": "none", "user": "u",
                          "password": "p", "from": "a@b", "to": ["c@d"]}}}""")).anyMatch(warning -> warning.contains("starttls"));
    }
}
