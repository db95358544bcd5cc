package io.quorate.app.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.Credentials;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class NodeClientTest {

    private static NodeClient parse(String... options) {
        return CommandLine.populateCommand(new NodeClient(), options);
    }

    @Test
    void extractsCredentialsFromTheUrlAndRemovesThemFromTheBaseUrl() {
        NodeClient client = parse("--url", "https://ops:s%40cret@[::1]:3000/api/");
        assertThat(client.baseUrl()).isEqualTo("https://[::1]:3000");
        assertThat(client.credentials()).contains(Credentials.basic("ops", "s@cret"));
    }

    @Test
    void takesCredentialsFromTheUserOptionAndDefaultsToHttps() {
        NodeClient client = parse("--url", "node1:3000", "--user", "ann:a:b");
        assertThat(client.baseUrl()).isEqualTo("https://node1:3000");
        assertThat(client.credentials()).contains(Credentials.basic("ann", "a:b"));
    }
}
