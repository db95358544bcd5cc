package io.quorate.control.route.proxy.proxysql;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.keys.Key;
import io.quorate.config.keys.Values;
import io.quorate.model.Secret;
import io.quorate.model.proxies.ProxyDefinition;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProxySqlKindTest {

    private final ProxySqlKind kind = new ProxySqlKind();

    @Test
    void readsTheKeysOfTheFork() {
        List<ProxyDefinition> definitions = kind.fromOwnKeys(values(Map.of(
                "ProxySQLAdminAddress",
                "proxy1",
                "ProxySQLAdminPassword",
                Secret.of("s3cret"),
                "ProxySQLWriterHostgroup",
                10,
                "ProxySQLReaderHostgroup",
                20)));

        assertThat(definitions).singleElement().satisfies(definition -> {
            assertThat(definition.address()).isEqualTo("proxy1:6032");
            assertThat(definition.options())
                    .isEqualTo(Map.of("user", "admin", "writerHostgroup", "10", "readerHostgroup", "20"));
            assertThat(definition.password().reveal()).isEqualTo("s3cret");
            assertThat(definition.toString()).doesNotContain("s3cret");
            assertThat(kind.check(definition)).isEmpty();
        });
    }

    @Test
    void theKeysOfTheForkNeedAnAddressAndAWriterHostgroup() {
        assertThat(kind.fromOwnKeys(values(Map.of("ProxySQLAdminAddress", "proxy1"))))
                .isEmpty();
        assertThat(kind.fromOwnKeys(values(Map.of("ProxySQLWriterHostgroup", 10))))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "/run/proxysql.sock, 0, tls, true, address",
        "proxy1:70000, 0, tls, true, address",
        "proxy1, -1, tls, true, writerHostgroup",
        "proxy1, 1 OR 1, tls, true, writerHostgroup",
        "proxy1, 10, readerHostgroup, 10, readerHostgroup",
        "proxy1, 10, tls, yes, tls",
    })
    void namesTheWrongField(String address, String writer, String option, String value, String wrongField) {
        ProxyDefinition definition = new ProxyDefinition(
                "p",
                "proxysql",
                List.of("shop"),
                address,
                Optional.empty(),
                Secret.NONE,
                Map.of("writerHostgroup", writer, option, value));

        assertThat(kind.check(definition)).singleElement().asString().startsWith(wrongField);
    }

    private static Values values(Map<String, Object> given) {
        return new Values() {
            @Override
            @SuppressWarnings("unchecked")
            public <T> T get(Key<T> key) {
                return (T) given.getOrDefault(key.name(), key.defaultValue());
            }
        };
    }
}
