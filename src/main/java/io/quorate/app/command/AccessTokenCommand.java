package io.quorate.app.command;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.app.process.ErrorText;
import io.quorate.app.process.PeerHttpClient;
import io.quorate.app.settings.HttpSettingsMapper;
import io.quorate.config.Configuration;
import io.quorate.config.keys.HttpSecurityKeys;
import io.quorate.config.keys.ProcessKeys;
import io.quorate.config.keys.RaftKeys;
import io.quorate.model.Printable;
import java.io.IOException;
import java.net.URLEncoder;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * {@code quorate access-token}: asks a running node to create an access token, and prints the public part of the token.
 * The node's address comes from its configuration file.
 */
@Command(
        name = "access-token",
        mixinStandardHelpOptions = true,
        description = "Creates an access token on the running node (AuthenticationMethod \"token\"). Redeem it at "
                + "/web/access-token?publicToken=… within AccessTokenUseExpirySeconds.")
public final class AccessTokenCommand implements Callable<Integer> {

    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it before call()
    private CommandSpec spec;

    @Mixin
    private ConfigFiles configFiles = new ConfigFiles();

    @Option(
            names = {"-owner", "--owner"},
            required = true,
            paramLabel = "NAME",
            description = "The token's owner.")
    private String owner = "";

    @Option(names = "--reentrant", description = "Make the token reusable, with no expiry.")
    private boolean isReentrant;

    @Override
    public Integer call() throws IOException, InterruptedException {
        Optional<Configuration> configuration =
                configFiles.load(spec.commandLine().getErr());
        if (configuration.isEmpty()) {
            return 1;
        }
        HttpResponse<String> response = requestToken(configuration.get());
        JsonNode body = new ObjectMapper().readTree(response.body());
        if (response.statusCode() != 200) {
            spec.commandLine()
                    .getErr()
                    .println("quorate: "
                            + Printable.escapeLine(body.path("Message").asText(response.body())));
            return 1;
        }
        spec.commandLine().getOut().println(body.path("Details").asText());
        return 0;
    }

    private HttpResponse<String> requestToken(Configuration configuration) throws IOException, InterruptedException {
        String nodeUrl = baseUrl(configuration);
        String path = configuration.get(ProcessKeys.URL_PREFIX) + "/api/generate-access-token/"
                + URLEncoder.encode(owner, StandardCharsets.UTF_8).replace("+", "%20") + "?reentrant=" + isReentrant;
        try {
            return new PeerHttpClient(configuration, TIMEOUT).send("POST", nodeUrl, path, "");
        } catch (IOException e) {
            throw new IOException("the node at " + baseUrl(configuration) + " does not answer: " + ErrorText.of(e), e);
        }
    }

    private static String baseUrl(Configuration configuration) throws IOException {
        if (!configuration.get(RaftKeys.HTTP_ADVERTISE).isEmpty()) {
            return configuration.get(RaftKeys.HTTP_ADVERTISE);
        }
        if (!configuration.get(ProcessKeys.LISTEN_SOCKET).isEmpty()) {
            throw new IOException("the node listens on a Unix socket; run: curl -X POST --unix-socket "
                    + configuration.get(ProcessKeys.LISTEN_SOCKET)
                    + " http://localhost/api/generate-access-token/NAME");
        }
        String host = HttpSettingsMapper.settings(configuration).listenHost();
        boolean isWildcard = host.isEmpty() || host.equals("0.0.0.0") || host.equals("[::]");
        return (configuration.get(HttpSecurityKeys.USE_SSL) ? "https://" : "http://")
                + (isWildcard ? "127.0.0.1" : host) + ":" + HttpSettingsMapper.port(configuration);
    }
}
