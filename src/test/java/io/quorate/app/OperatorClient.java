package io.quorate.app;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.quorate.model.InstanceKey;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** A client for a node's HTTP API, which makes the calls that an operator's scripts make. */
public final class OperatorClient {

    private static final HttpClient CLIENT =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final ObjectMapper JSON = new ObjectMapper();

    private final InetSocketAddress address;

    OperatorClient(InetSocketAddress address) {
        this.address = address;
    }

    /** The node's base URL. */
    public String uri() {
        return "http://" + address.getAddress().getHostAddress() + ":" + address.getPort();
    }

    /** An entry of {@code replication-analysis}. */
    public record Diagnosis(InstanceKey key, String code, String description) {}

    public List<Diagnosis> diagnoses() {
        List<Diagnosis> diagnoses = new ArrayList<>();
        for (JsonNode entry : command("replication-analysis").path("Details")) {
            JsonNode key = entry.path("AnalyzedInstanceKey");
            diagnoses.add(new Diagnosis(
                    new InstanceKey(
                            key.path("Hostname").asText(), key.path("Port").asInt()),
                    entry.path("Analysis").asText(),
                    entry.path("Description").asText()));
        }
        return diagnoses;
    }

    public void beginDowntime(InstanceKey key, String reason) {
        command("begin-downtime/" + hostAndPort(key) + "/tester/" + reason + "/1h");
    }

    /**
     * Registers a promotion rule: {@code must}, {@code prefer}, {@code neutral}, {@code prefer_not}, {@code must_not}.
     */
    public void setPromotionRule(InstanceKey key, String promotionRule) {
        command("register-candidate/" + hostAndPort(key) + "/" + promotionRule);
    }

    public void disableRecoveries() {
        command("disable-global-recoveries");
    }

    public void enableRecoveries() {
        command("enable-global-recoveries");
    }

    public void acknowledgeAllRecoveries() {
        command("ack-all-recoveries?comment=" + URLEncoder.encode("seen by a test", StandardCharsets.UTF_8));
    }

    private static String hostAndPort(InstanceKey key) {
        return key.host() + "/" + key.port();
    }

    /**
     * Returns the recovery forecast for this server, or a {@code MissingNode} if there is none.
     *
     * @param endpoint {@code readiness} while the server is running, {@code why} after it has failed
     */
    public JsonNode readForecast(String endpoint, InstanceKey server) {
        return read("v2/clusters/" + server + "/" + endpoint).findParents("checks").stream()
                .filter(readForecast -> readForecast.path("instance").asText().equals(server.toString()))
                .findFirst()
                .orElse(MissingNode.getInstance());
    }

    /** The remarks of the {@code why} endpoint for this server's cluster. */
    public List<String> remarks(InstanceKey server) {
        List<String> remarks = new ArrayList<>();
        read("v2/clusters/" + server + "/why").path("remarks").forEach(remark -> remarks.add(remark.asText()));
        return remarks;
    }

    /**
     * Sends a GET request and returns the response.
     *
     * @throws IllegalStateException if the response's {@code Code} is not {@code OK}
     */
    public JsonNode command(String path) {
        JsonNode response = read(path);
        if (!response.path("Code").asText().equals("OK")) {
            throw new IllegalStateException("GET /api/" + path + " returned " + response);
        }
        return response;
    }

    /** Sends a GET request and returns the response, whether or not it reports success. */
    public JsonNode read(String path) {
        URI uri = URI.create("http://127.0.0.1:" + address.getPort() + "/api/" + path);
        try {
            HttpResponse<String> response =
                    CLIENT.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
            return JSON.readTree(response.body());
        } catch (IOException e) {
            throw new UncheckedIOException("GET " + uri, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted during GET " + uri, e);
        }
    }
}
