package io.quorate.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.keys.ProxyKeys;
import io.quorate.model.Secret;
import io.quorate.model.proxies.ProxyDefinition;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProxiesReaderTest {

    private final ConfigFiles files;

    ProxiesReaderTest(@TempDir Path directory) {
        files = new ConfigFiles(directory).withVariables(Map.of("LB", "lb1.example.com"));
    }

    @Test
    void readsSeveralProxies() {
        Configuration configuration = files.loadValid("""
                {"Proxies": {
                  "lb1": {"type": "haproxy", "clusters": ["shop", "alias~=^eu-"], "address": "${LB}:9999",
                          "writerAddress": "${LB}:3306"},
                  "lb2": {"type": "HAProxy", "clusters": ["*"], "address": "/run/lb.sock", "readerBackend": ""}}}""");

        assertThat(configuration.get(ProxyKeys.PROXIES).values())
                .containsExactly(
                        new ProxyDefinition(
                                "lb1",
                                "haproxy",
                                List.of("alias=shop", "alias~=^eu-"),
                                "lb1.example.com:9999",
                                Optional.of("lb1.example.com:3306"),
                                Secret.NONE,
                                Map.of()),
                        new ProxyDefinition(
                                "lb2",
                                "haproxy",
                                List.of("*"),
                                "/run/lb.sock",
                                Optional.empty(),
                                Secret.NONE,
                                Map.of("readerBackend", "")));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            "s3cr3t"                                                                         | "type"
            {"type": "nginx"}                                                                | "haproxy"
            {"type": "haproxy", "clusters": ["a"]}                                           | "address"
            {"type": "haproxy", "clusters": ["a"], "address": "lb"}                          | "address"
            {"type": "haproxy", "clusters": ["a"], "address": "lb:99999"}                    | "address"
            {"type": "haproxy", "clusters": ["a"], "address": ["lb:1"]}                      | "address"
            {"type": "haproxy", "clusters": ["a"], "address": "lb:1", "certFile": "c"}       | caFile
            {"type": "haproxy", "clusters": ["a"], "address": "/s", "caFile": "c"}           | Unix socket
            {"type": "haproxy", "address": "/s"}                                             | "clusters"
            {"type": "haproxy", "clusters": ["shop-*"], "address": "/s"}                     | alias~=
            {"type": "haproxy", "clusters": ["alias~=("], "address": "/s"}                   | "clusters"
            {"type": "haproxy", "clusters": ["a"], "address": "/s", "writerAddress": "lb"}   | "writerAddress"
            {"type": "haproxy", "clusters": ["a"], "address": "/s", "writerBackend": "a; b"} | backend
            {"type": "haproxy", "clusters": ["a"], "address": "/s", "writerBackend": "a", "readerBackend": "a"} | "readerBackend"
            {"type": "haproxy", "clusters": ["a"], "address": "/s", "writerbackend": "a"}    | "writerBackend"
            {"type": "haproxy", "clusters": ["a"], "address": "/s", "password": "s3cr3t"}    | "password"
            """)
    void namesTheProxyAndTheFieldInAnError(String proxy, String expectedPart) {
        LoadResult result = files.loadText("{\"Proxies\": {\"lb1\": " + proxy + "}}");

        assertThat(result.errors())
                .singleElement()
                .extracting(Finding::message)
                .asString()
                .contains("\"lb1\"", expectedPart)
                .doesNotContain("s3cr3t");
    }

    @Test
    void refusesTwoProxiesThatControlTheSameSections() {
        LoadResult result = files.loadText("""
                {"Proxies": {"lb1": {"type": "haproxy", "clusters": ["a"], "address": "/s", "writerBackend": "w"},
                             "lb2": {"type": "haproxy", "clusters": ["b"], "address": "/s", "writerBackend": "w"}}}""");

        assertThat(result.errors()).extracting(Finding::key).containsExactly(Optional.of("Proxies"));
    }
}
