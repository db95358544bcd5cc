package io.quorate.adapters.hooks;

import static io.quorate.config.ConfigEnvironmentFixtures.environmentWithoutDns;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.quorate.app.cluster.Certificates;
import io.quorate.app.cluster.Certificates.IssuedCertificate;
import io.quorate.app.settings.HookSettingsMapper;
import io.quorate.client.ClientTls;
import io.quorate.config.Configuration;
import io.quorate.config.ConfigurationLoader;
import io.quorate.config.hooks.HookPoint;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests an HTTPS webhook that is defined in a configuration file. */
class WebhookTlsTest {

    @Test
    void sendsTheTokenOnlyToAServerWithATrustedCertificate(@TempDir Path folder) throws Exception {
        Certificates certificates = new Certificates(folder);
        certificates.createAuthority("ours");
        certificates.createAuthority("theirs");
        IssuedCertificate issuedCertificate = certificates.issue("ours", "server", "IP:127.0.0.1");
        List<String> receivedTokens = Collections.synchronizedList(new ArrayList<>());
        HttpsServer server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(ClientTls.context(
                Optional.empty(),
                "",
                Optional.of(issuedCertificate.certificate()),
                Optional.of(issuedCertificate.key()))));
        server.createContext("/", exchange -> {
            receivedTokens.add(exchange.getRequestHeaders().getFirst("Authorization"));
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
        });
        server.start();
        try {
            String url = "https://127.0.0.1:" + server.getAddress().getPort() + "/events";

            HookResult trustedResult = run(folder, url, "ours.crt");
            HookResult untrustedResult = run(folder, url, "theirs.crt");

            assertThat(trustedResult).isInstanceOf(HookResult.Passed.class);
            assertThat(untrustedResult.vetoReason().orElseThrow()).contains("was not answered");
            assertThat(receivedTokens).containsExactly("Bearer t0k3n-value");
        } finally {
            server.stop(0);
        }
    }

    private static HookResult run(Path folder, String url, String caFile) throws Exception {
        Path file = folder.resolve("hooks.conf.json");
        Files.writeString(file, """
                {"BackendDB": "sqlite", "SQLite3DataFile": "q.db", "PreFailoverProcesses": [
                  {"url": "%s", "caFile": "%s", "headers": {"Authorization": "Bearer ${TOKEN}"}}]}""".formatted(url, folder.resolve(caFile)));
        Configuration configuration = new ConfigurationLoader(
                        environmentWithoutDns(folder, folder, Map.of("TOKEN", "t0k3n-value")))
                .load(file)
                .configuration()
                .orElseThrow();
        return HookRunner.of(HookSettingsMapper.settings(configuration))
                .run(HookPoint.PRE_FAILOVER, SampleHookContexts.deadPrimary(), event -> {});
    }
}
