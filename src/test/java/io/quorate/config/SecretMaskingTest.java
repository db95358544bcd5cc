package io.quorate.config;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.adapters.hooks.HookRunner;
import io.quorate.adapters.hooks.RoleSwap;
import io.quorate.app.settings.HookSettingsMapper;
import io.quorate.config.hooks.HookDefinition;
import io.quorate.config.hooks.HookPoint;
import io.quorate.config.keys.Catalogue;
import io.quorate.config.keys.Key;
import io.quorate.config.keys.TopologyKeys;
import io.quorate.config.keys.UserKeys;
import io.quorate.model.InstanceKey;
import io.quorate.model.Secret;
import io.quorate.service.users.PasswordHashes;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs hooks that print the configuration's secrets, and checks what Quorate would record and log. */
class SecretMaskingTest {

    private static final String MARKER = "hidden";

    @TempDir
    private Path folder;

    private Configuration load(String json) {
        LoadResult result = new ConfigFiles(folder).loadText(json);
        assertThat(result.errors()).isEmpty();
        return result.configuration().orElseThrow();
    }

    @SuppressWarnings("unchecked") // A key of a hook point holds a list of hooks.
    private static String outputOf(Configuration configuration, String command) {
        Configuration withHook = configuration.with(
                (Key<List<HookDefinition>>) Catalogue.get(HookPoint.POST_TAKE_PRIMARY.key()),
                List.of(HookDefinition.ofPlainString(command)));
        return HookRunner.of(HookSettingsMapper.settings(withHook))
                .run(
                        HookPoint.POST_TAKE_PRIMARY,
                        new RoleSwap("u", new InstanceKey("db2", 3306), new InstanceKey("db1", 3306)),
                        event -> {})
                .outcomes()
                .get(0)
                .outputTail();
    }

    private String outputOfPrinting(Configuration configuration, String text) throws IOException {
        return outputOf(configuration, "cat " + Files.writeString(folder.resolve("output"), text));
    }

    private Configuration withPassword(String password) {
        return load("{}").with(TopologyKeys.MYSQL_TOPOLOGY_PASSWORD, Secret.of(password));
    }

    @Test
    void masksNestedSecrets() throws IOException {
        Path account = Files.writeString(folder.resolve("billing.cnf"), "[client]\nuser=u\npassword=hidden-account\n");
        String json = """
                {"CredentialSets": {"billing": "%s"},
                 "Proxies": {"p": {"type": "proxysql", "clusters": ["shop"], "address": "127.0.0.1:6032", "user": "u",
                                   "password": "hidden-proxy", "writerHostgroup": 10}},
                 "AlertReceivers": {
                   "a": {"type": "slack", "url": "https://chat.invalid/services/hidden-slack"},
                   "b": {"type": "pagerduty", "url": "https://pager.invalid/hidden-url", "routingKey": "hidden-key"},
                   "c": {"type": "alertmanager", "url": "https://am.invalid", "token": "hidden-token"},
                   "d": {"type": "alertmanager", "url": "https://am.invalid", "user": "u", "password": "hidden-login"}},
                 "HookSets": {"other": {"PostFailoverProcesses": [
                   {"url": "https://hook.invalid/hidden-path?hidden-query", "headers": {"X-Key": "hidden-header"}}]}}}
                """.formatted(account);
        String hash = PasswordHashes.hash("a password", 4);

        String output = outputOfPrinting(
                load(json).with(UserKeys.USERS, Map.of("eva", hash)),
                json + Files.readString(account) + hash + " POST /services/hidden-slack");

        assertThat(output).contains("writerHostgroup", "***").doesNotContain(MARKER, hash);
    }

    @Test
    @SuppressWarnings("unchecked") // The type of a secret key's value is Secret.
    void masksEverySecretKey() throws IOException {
        Configuration configuration = load("{}");
        List<String> secrets = new ArrayList<>();
        for (Key<?> key : Catalogue.keys()) {
            if (key.isSecret() && key.aliasTarget().isEmpty()) {
                secrets.add(MARKER + key.name());
                configuration = configuration.with((Key<Secret>) key, Secret.of(MARKER + key.name()));
            }
        }

        assertThat(outputOfPrinting(configuration, String.join(" ", secrets))
                        .strip()
                        .split(" "))
                .hasSameSizeAs(secrets)
                .containsOnly("***");
    }

    private record Inner(Optional<List<Secret>> secrets) {}

    private static final class Outer {
        @SuppressWarnings("UnusedVariable") // Read by reflection.
        private final Map<String, Inner> byName = Map.of("a", new Inner(Optional.of(List.of(Secret.of("hidden-new")))));
    }

    @Test
    @SuppressWarnings("unchecked") // Stands in for a new type of value.
    void masksASecretInAValueOfANewType() throws IOException {
        Key<Object> key = (Key<Object>) Catalogue.get("Proxies");

        assertThat(outputOfPrinting(load("{}").with(key, new Outer()), "hidden-new"))
                .isEqualToIgnoringNewLines("***");
    }

    /**
     * A secret that is created outside the values of the configuration is not found automatically. If this test fails,
     * add the new secret to {@link SecretSearch} and to {@link #masksNestedSecrets}.
     */
    @Test
    void onlyKnownClassesCreateSecretsFromTheConfiguration() throws IOException {
        Pattern creation = Pattern.compile("Secret(\\.|::)of\\b");
        List<String> creators = new ArrayList<>();
        try (Stream<Path> readers = Files.walk(Path.of("src/main/java/io/quorate/config"));
                Stream<Path> mappers = Files.walk(Path.of("src/main/java/io/quorate/app/settings"))) {
            for (Path file :
                    Stream.concat(readers, mappers).filter(Files::isRegularFile).toList()) {
                if (creation.matcher(Files.readString(file)).find()) {
                    creators.add(file.getFileName().toString().replace(".java", ""));
                }
            }
        }
        assertThat(creators)
                .containsExactlyInAnyOrder(
                        "AlertReceiversReader",
                        "CredentialsFile",
                        "CredentialsStep",
                        "HookReader",
                        "HttpSettingsMapper",
                        "ProxiesReader",
                        "ValueReader");
    }

    @ParameterizedTest
    @ValueSource(strings = {"hidden'quote", "hidden\"quote\\", "hidden&a=b/c"})
    void masksTheFormsInWhichShellsAndProgramsQuoteASecret(String password) throws IOException {
        Path file = Files.writeString(folder.resolve("password"), password);
        Configuration configuration = withPassword(password);

        assertThat(outputOf(configuration, "set -x; true \"$(cat " + file + ")\""))
                .contains("***")
                .doesNotContain(MARKER);
        assertThat(outputOfPrinting(
                        configuration,
                        new ObjectMapper().writeValueAsString(password)
                                + URLEncoder.encode(password, StandardCharsets.UTF_8)))
                .doesNotContain(MARKER);
    }

    @Test
    void masksAShortSecretOnlyAsAWholeWord() throws IOException {
        assertThat(outputOfPrinting(withPassword("pw1"), "password=pw1 -ppw1 upw12"))
                .isEqualToIgnoringNewLines("password=*** -p*** upw12");
    }

    @Test
    void masksTheRestOfASecretThatTheOutputLimitHasCut() throws IOException {
        String text = "start-of-hidden" + ".".repeat(16 * 1024 - MARKER.length());

        assertThat(outputOfPrinting(withPassword("start-of-hidden"), text)).startsWith("…***.");
    }
}
