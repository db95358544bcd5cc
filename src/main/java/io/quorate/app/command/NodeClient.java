package io.quorate.app.command;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.client.ClientTls;
import io.quorate.client.Credentials;
import io.quorate.client.Endpoints;
import io.quorate.client.TransportFailure;
import io.quorate.model.Printable;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import javax.net.ssl.SSLException;
import picocli.CommandLine.Option;

/** An HTTP client for one node, with the options that select the node and the credentials. */
final class NodeClient {

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(20);
    private static final Duration UPLOAD_TIMEOUT = Duration.ofMinutes(10);

    @Option(
            names = {"-u", "--url"},
            paramLabel = "URL",
            description = "The URL of any node, such as https://node1:3000. Default: the first URL in QUORATE_API or "
                    + "ORCHESTRATOR_API, else http://127.0.0.1:3000.")
    private Optional<String> url = Optional.empty();

    @Option(
            names = "--user",
            paramLabel = "NAME:PASSWORD",
            description = "Credentials for basic authentication. Default: the API token in QUORATE_TOKEN, or "
                    + "QUORATE_AUTH_USER and QUORATE_AUTH_PASSWORD, or "
                    + "ORCHESTRATOR_AUTH_USER and ORCHESTRATOR_AUTH_PASSWORD.")
    private Optional<String> user = Optional.empty();

    @Option(
            names = "--ca",
            paramLabel = "FILE",
            description =
                    "Trusted CA certificates, as PEM or a key store. Default: QUORATE_CA, or the JDK's trust store.")
    private Optional<String> caFile = Optional.empty();

    @Option(
            names = "--cert",
            paramLabel = "FILE",
            description = "Client certificate, as PEM or a key store. Default: QUORATE_CERT.")
    private Optional<String> certificate = Optional.empty();

    @Option(names = "--key", paramLabel = "FILE", description = "Client private key, as PEM. Default: QUORATE_KEY.")
    private Optional<String> key = Optional.empty();

    /** Sends a GET to a path below {@code /api/v2/raft}. */
    JsonNode getRaftResource(String path) throws IOException, InterruptedException {
        return send(HttpRequest.newBuilder(raftUri(path)).GET());
    }

    /** Sends a modifying request to a path below {@code /api/v2/raft}, and returns the response's message. */
    String sendRaftChange(String method, String path, Optional<Object> body) throws IOException, InterruptedException {
        HttpRequest.BodyPublisher content = body.isEmpty()
                ? HttpRequest.BodyPublishers.noBody()
                : HttpRequest.BodyPublishers.ofString(JSON.writeValueAsString(body.get()));
        JsonNode result = send(HttpRequest.newBuilder(raftUri(path))
                .header("Content-Type", "application/json")
                .method(method, content));
        return result.path("message").asText(result.toString());
    }

    /** Sends a GET to a path below {@code /api/v2}, and saves the response in the file. */
    void download(String path, Path file) throws IOException, InterruptedException {
        HttpResponse<String> response = exchange(
                HttpRequest.newBuilder(URI.create(baseUrl() + "/api/v2" + path)).timeout(RESPONSE_TIMEOUT),
                info -> info.statusCode() == 200
                        ? HttpResponse.BodySubscribers.mapping(
                                HttpResponse.BodySubscribers.ofFile(file), Path::toString)
                        : HttpResponse.BodySubscribers.ofString(StandardCharsets.UTF_8));
        if (response.statusCode() != 200) {
            throw toException(response);
        }
    }

    /** Posts the file to a path below {@code /api/v2}. */
    JsonNode upload(String path, Path file) throws IOException, InterruptedException {
        return post(path, "application/octet-stream", HttpRequest.BodyPublishers.ofFile(file));
    }

    JsonNode post(String path, byte[] json) throws IOException, InterruptedException {
        return post(path, "application/json", HttpRequest.BodyPublishers.ofByteArray(json));
    }

    private JsonNode post(String path, String contentType, HttpRequest.BodyPublisher body)
            throws IOException, InterruptedException {
        return requireOk(exchange(
                HttpRequest.newBuilder(URI.create(baseUrl() + "/api/v2" + path))
                        .version(HttpClient.Version.HTTP_1_1)
                        .timeout(UPLOAD_TIMEOUT)
                        .header("Content-Type", contentType)
                        .POST(body),
                HttpResponse.BodyHandlers.ofString()));
    }

    static String encodeSegment(String segment) {
        return URLEncoder.encode(segment, StandardCharsets.UTF_8).replace("+", "%20");
    }

    private JsonNode send(HttpRequest.Builder request) throws IOException, InterruptedException {
        return requireOk(exchange(request.timeout(RESPONSE_TIMEOUT), HttpResponse.BodyHandlers.ofString()));
    }

    private HttpResponse<String> exchange(HttpRequest.Builder request, HttpResponse.BodyHandler<String> handler)
            throws IOException, InterruptedException {
        credentials().ifPresent(auth -> request.header(auth.header(), auth.value()));
        try {
            return newHttpClient().send(request.build(), handler);
        } catch (IOException e) {
            throw new IOException(
                    baseUrl() + " does not answer: " + TransportFailure.sentence(e, URI.create(baseUrl()))
                            + (e instanceof SSLException ? "" : "; select another node with --url"),
                    e);
        }
    }

    private JsonNode requireOk(HttpResponse<String> response) throws IOException {
        if (response.statusCode() != 200) {
            throw toException(response);
        }
        return parseJson(response);
    }

    private IOException toException(HttpResponse<String> response) throws IOException {
        return new IOException(baseUrl() + " answers " + response.statusCode() + ": "
                + Printable.escapeLine(parseJson(response).path("detail").asText(response.body())));
    }

    HttpClient newHttpClient() {
        HttpClient.Builder builder = HttpClient.newBuilder().connectTimeout(CONNECT_TIMEOUT);
        Optional<Path> trustedCertificates = pathFromOptionOrEnvironment(caFile, "QUORATE_CA");
        Optional<Path> clientCertificate = pathFromOptionOrEnvironment(certificate, "QUORATE_CERT");
        if (trustedCertificates.isPresent() || clientCertificate.isPresent()) {
            String password =
                    Optional.ofNullable(System.getenv("QUORATE_STORE_PASSWORD")).orElse("");
            builder.sslContext(ClientTls.context(
                    trustedCertificates, password, clientCertificate, pathFromOptionOrEnvironment(key, "QUORATE_KEY")));
        }
        return builder.build();
    }

    private static Optional<Path> pathFromOptionOrEnvironment(Optional<String> optionValue, String variable) {
        return optionValue
                .or(() -> Optional.ofNullable(System.getenv(variable)).filter(text -> !text.isEmpty()))
                .map(Path::of);
    }

    private JsonNode parseJson(HttpResponse<String> response) throws IOException {
        try {
            return JSON.readTree(response.body());
        } catch (JsonProcessingException e) {
            throw new IOException(
                    baseUrl() + " returned status " + response.statusCode()
                            + " without JSON; check that it is a Quorate node",
                    e);
        }
    }

    /** Taken from {@code --user}, then from the URL, then from the environment. */
    Optional<Credentials> credentials() {
        return user.map(NodeClient::parseBasicCredentials)
                .or(() -> Endpoints.credentials(configuredUrl()))
                .or(NodeClient::apiTokenFromEnvironment)
                .or(() -> credentialsFromEnvironment("QUORATE"))
                .or(() -> credentialsFromEnvironment("ORCHESTRATOR"));
    }

    /** A value with a colon is an access token of the method {@code token}, which these commands do not use. */
    private static Optional<Credentials> apiTokenFromEnvironment() {
        return Optional.ofNullable(System.getenv("QUORATE_TOKEN"))
                .map(String::strip)
                .filter(token -> !token.isEmpty() && !token.contains(":"))
                .map(Credentials::apiToken);
    }

    private static Credentials parseBasicCredentials(String userAndPassword) {
        int colon = userAndPassword.indexOf(':');
        return colon < 0
                ? Credentials.basic(userAndPassword, "")
                : Credentials.basic(userAndPassword.substring(0, colon), userAndPassword.substring(colon + 1));
    }

    static Optional<Credentials> credentialsFromEnvironment(String prefix) {
        return Optional.ofNullable(System.getenv(prefix + "_AUTH_USER"))
                .filter(name -> !name.isEmpty())
                .map(name -> Credentials.basic(
                        name,
                        Optional.ofNullable(System.getenv(prefix + "_AUTH_PASSWORD"))
                                .orElse("")));
    }

    private URI raftUri(String path) {
        return URI.create(baseUrl() + "/api/v2/raft" + path);
    }

    private String configuredUrl() {
        return url.or(() -> firstUrlInVariable("QUORATE_API"))
                .or(() -> firstUrlInVariable("ORCHESTRATOR_API"))
                .orElse("http://127.0.0.1:3000");
    }

    /** The node's URL without a password and without a trailing slash or {@code /api}. */
    String baseUrl() {
        String address = Endpoints.withoutPassword(configuredUrl());
        if (address.startsWith("unix:")) {
            throw new IllegalArgumentException(
                    address + " is a Unix socket, and this command needs a TCP address: --url http://HOST:PORT");
        }
        return Endpoints.withScheme(address).replaceAll("/+$", "").replaceAll("/api$", "");
    }

    private static Optional<String> firstUrlInVariable(String name) {
        return Optional.ofNullable(System.getenv(name))
                .map(list -> list.strip().split("[\\s,]+", -1)[0])
                .filter(first -> !first.isEmpty());
    }
}
