package io.quorate.app.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.demo.sandbox.FreePort;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Runs Keycloak on loopback with its default settings, and makes the requests that its admin console would make. */
final class Keycloak implements AutoCloseable {

    static final String PASSWORD = "keycloak-password";

    private static final String VERSION = "26.7.3";
    private static final String REALM = "realms/staff";
    private static final ObjectMapper JSON = new ObjectMapper();

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final int port = FreePort.allocate();
    private final String address = "http://127.0.0.1:" + port + "/";
    private final Path log;
    private final Process process;

    /** Starts Keycloak without waiting for it. Maven downloads it on first use, because few tests need its 170 MB. */
    Keycloak(Path folder) throws IOException {
        Commands.run(
                "mvn",
                "--batch-mode",
                "--quiet",
                Distribution.mavenPlugin("maven-dependency-plugin") + ":copy",
                "-Dartifact=org.keycloak:keycloak-quarkus-dist:" + VERSION + ":zip",
                "-Dmdep.stripVersion",
                "-DoutputDirectory=" + folder);
        Commands.run("unzip", "-q", folder + "/keycloak-quarkus-dist.zip", "-d", folder.toString());
        log = folder.resolve("keycloak.log");
        ProcessBuilder builder = new ProcessBuilder(
                folder + "/keycloak-" + VERSION + "/bin/kc.sh",
                "start-dev",
                "--http-host=127.0.0.1",
                "--http-port=" + port);
        builder.environment()
                .putAll(Map.of(
                        "JAVA_HOME",
                        System.getProperty("java.home"),
                        "JAVA_OPTS_APPEND",
                        "-XX:TieredStopAtLevel=1",
                        "KC_BOOTSTRAP_ADMIN_USERNAME",
                        "admin",
                        "KC_BOOTSTRAP_ADMIN_PASSWORD",
                        PASSWORD));
        process = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    }

    String issuer() {
        return address + REALM;
    }

    /** Waits until Keycloak has started, and creates the realm of {@link #issuer}. */
    void createRealm() throws IOException, InterruptedException {
        await().atMost(Duration.ofMinutes(5))
                .ignoreExceptions()
                .until(() -> !process.isAlive() || !adminToken().isEmpty());
        assertThat(process.isAlive()).as(Files.readString(log)).isTrue();
        post("realms", Map.of("realm", "staff", "enabled", true));
    }

    /** Returns the ID of the new object. The path is below the realm. */
    String create(String path, Object body) throws IOException, InterruptedException {
        return post(REALM + "/" + path, body);
    }

    JsonNode read(String path) throws IOException, InterruptedException {
        return get(REALM + "/" + path);
    }

    String createUser(String name, String... groups) throws IOException, InterruptedException {
        return create(
                "users",
                Map.of(
                        "username",
                        name,
                        "enabled",
                        true,
                        "email",
                        name + "@example.com",
                        "firstName",
                        name,
                        "lastName",
                        "Test",
                        "groups",
                        List.of(groups),
                        "credentials",
                        List.of(Map.of("type", "password", "value", PASSWORD))));
    }

    /** Adds a mapper to the client's dedicated scope, with the values that the admin console's form suggests. */
    void addMapper(String clientId, String typeName, String claim) throws IOException, InterruptedException {
        for (JsonNode type : get("serverinfo").at("/protocolMapperTypes/openid-connect")) {
            if (type.path("name").asText().equals(typeName)) {
                Map<String, String> config = new HashMap<>();
                for (JsonNode property : type.path("properties")) {
                    if (property.hasNonNull("defaultValue")) {
                        config.put(
                                property.path("name").asText(),
                                property.path("defaultValue").asText());
                    }
                }
                config.put("claim.name", claim);
                create(
                        "clients/" + clientId + "/protocol-mappers/models",
                        Map.of(
                                "name",
                                typeName,
                                "protocol",
                                "openid-connect",
                                "protocolMapper",
                                type.path("id").asText(),
                                "config",
                                config));
                return;
            }
        }
        throw new AssertionError("Keycloak has no mapper named " + typeName);
    }

    private JsonNode get(String path) throws IOException, InterruptedException {
        return JSON.readTree(send(adminRequest(path)).body());
    }

    private String post(String path, Object body) throws IOException, InterruptedException {
        return send(adminRequest(path)
                        .header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofString(JSON.writeValueAsString(body))))
                .headers()
                .firstValue("Location")
                .orElse("")
                .replaceFirst(".*/", "");
    }

    private HttpRequest.Builder adminRequest(String path) throws IOException, InterruptedException {
        return HttpRequest.newBuilder(URI.create(address + "admin/" + path))
                .header("Authorization", "Bearer " + adminToken());
    }

    private String adminToken() throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(
                        URI.create(address + "realms/master/protocol/openid-connect/token"))
                .header("Content-Type", "application/x-www-form-urlencoded")
                .POST(HttpRequest.BodyPublishers.ofString(
                        "grant_type=password&client_id=admin-cli&username=admin&password=" + PASSWORD));
        return JSON.readTree(send(request).body()).path("access_token").asText();
    }

    private HttpResponse<String> send(HttpRequest.Builder request) throws IOException, InterruptedException {
        HttpResponse<String> response =
                http.send(request.timeout(Duration.ofMinutes(1)).build(), HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() >= 300) {
            throw new IOException(response + ": " + response.body());
        }
        return response;
    }

    @Override
    public void close() {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly().onExit().join();
    }
}
