package io.quorate.setup;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.client.ClientTls;
import io.quorate.client.Credentials;
import io.quorate.client.TransportFailure;
import io.quorate.config.FileErrors;
import io.quorate.model.InstanceKey;
import io.quorate.model.Printable;
import io.quorate.model.Secret;
import io.quorate.service.api.v2.PasswordCheckDocument;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** The API of a set-up folder's nodes. Every failure is an {@link IOException} with a message for the operator. */
public final class RunningNodes {

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Pattern EXPORT = Pattern.compile("(?m)^export (\\w+)=(.*)$");
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(20);
    private static final Duration OPERATION_TIMEOUT = Duration.ofMinutes(5);

    private final List<String> urls;
    private final Credentials credentials;
    private final HttpClient http;
    private String lastAnswering;

    /** @param source empty if the server has none, or if the nodes do not know it */
    public record KnownServer(
            InstanceKey key, String cluster, boolean isPrimary, Optional<InstanceKey> source, boolean isUnreachable) {}

    /** @param environment its variables override those of {@code admin.env} */
    public RunningNodes(SetupFolder folder, Map<String, String> environment) throws IOException {
        Map<String, String> variables = new HashMap<>();
        if (Files.exists(folder.adminEnvironment())) {
            EXPORT.matcher(FileErrors.readText(folder.adminEnvironment()))
                    .results()
                    .forEach(match ->
                            variables.put(match.group(1), match.group(2).replaceFirst("^'(.*)'$", "$1")));
        }
        variables.putAll(environment);
        String api = variables.getOrDefault("QUORATE_API", "").strip();
        if (!api.matches("https?://[^\\s,@]+([\\s,]+https?://[^\\s,@]+)*")) {
            throw new IllegalArgumentException("QUORATE_API must list the URLs of all nodes, without passwords, as in "
                    + folder.adminEnvironment());
        }
        this.urls = Pattern.compile("[\\s,]+")
                .splitAsStream(api)
                .map(url -> url.replaceFirst("(/api)?/*$", ""))
                .toList();
        this.lastAnswering = urls.get(0);
        String token = variables.getOrDefault("QUORATE_TOKEN", "").strip();
        this.credentials = token.isEmpty()
                ? Credentials.basic(
                        variables.getOrDefault("QUORATE_AUTH_USER", ""),
                        variables.getOrDefault("QUORATE_AUTH_PASSWORD", ""))
                : Credentials.apiToken(token);
        // Only the folder's own authority is trusted, so that the variables cannot name another installation.
        this.http = HttpClient.newBuilder()
                .connectTimeout(CONNECT_TIMEOUT)
                .sslContext(ClientTls.trusting(folder.authorityCertificate(), ""))
                .build();
    }

    /** The servers of all clusters. */
    public List<KnownServer> servers() throws IOException, InterruptedException {
        List<KnownServer> servers = new ArrayList<>();
        for (JsonNode server : items("instances")) {
            servers.add(new KnownServer(
                    key(server.path("key")).orElseThrow(),
                    server.path("cluster").asText(),
                    server.path("isPrimary").asBoolean(),
                    key(server.path("source")),
                    !server.path("reach").path("isReachable").asBoolean(true)));
        }
        return servers;
    }

    private static Optional<InstanceKey> key(JsonNode text) {
        return text.isTextual() ? InstanceKey.parse(text.asText()) : Optional.empty();
    }

    /** May include servers that were forgotten. */
    public Set<InstanceKey> fencedServers() throws IOException, InterruptedException {
        Set<InstanceKey> fenced = new HashSet<>();
        items("fences").forEach(fence -> key(fence.path("instance")).ifPresent(fenced::add));
        return fenced;
    }

    /** Why servers may be changing their roles or their data; empty if none is. */
    public List<String> unsettled() throws IOException, InterruptedException {
        List<String> reasons = new ArrayList<>();
        JsonNode findings = read("findings?consistency=leader");
        if (!findings.path("isComplete").asBoolean()) {
            reasons.add("The leader is starting, is unhealthy or has no quorum; see quorate-client status");
        }
        for (JsonNode finding : findings.findParents("code")) {
            if (Set.of("failover_running", "recovery_running", "copy_running")
                    .contains(finding.path("code").asText())) {
                reasons.add(finding.path("message").asText());
            }
        }
        return reasons;
    }

    /** A sentence about each member that has not confirmed that it uses the password. */
    public List<String> nodesWithout(MySqlAccount account, Secret password) throws IOException, InterruptedException {
        Set<String> silentMembers = new TreeSet<>();
        read("nodes?consistency=leader")
                .path("nodes")
                .forEach(node -> silentMembers.add(node.path("id").asText()));
        Set<String> answeringNodes = new HashSet<>();
        List<String> problems = new ArrayList<>();
        List<String> errors = new ArrayList<>();
        for (String url : urls) {
            try {
                JsonNode check = send(request(
                        url,
                        "password-check?digest="
                                + PasswordCheckDocument.digestOf(password).reveal()));
                answeringNodes.add(check.path("node").asText());
                if (check.path("keys")
                        .valueStream()
                        .noneMatch(
                                key -> key.asText().equals(account.passwordKey().name()))) {
                    problems.add(url + " has not switched yet");
                }
            } catch (IOException e) {
                errors.add(String.valueOf(e.getMessage()));
            }
        }
        silentMembers.removeAll(answeringNodes);
        // The URL of a node that has been removed may still be listed.
        if (!silentMembers.isEmpty() || answeringNodes.isEmpty()) {
            silentMembers.forEach(id -> problems.add(
                    "Node " + id + " has not answered at any URL of QUORATE_API; start it, list it or remove it"));
            problems.addAll(errors);
        }
        return problems;
    }

    /** Has the leader store its configured replication password in the replica's channel. */
    public void setReplicationPassword(InstanceKey replica, InstanceKey source, boolean allowsPause)
            throws IOException, InterruptedException {
        String body = JSON.writeValueAsString(Map.of(
                "operation",
                "set-replication-password",
                "instance",
                replica.toString(),
                "target",
                source.toString(),
                "options",
                Map.of("isForced", Boolean.toString(allowsPause))));
        JsonNode outcome = send(request(lastAnswering, "operations")
                .timeout(OPERATION_TIMEOUT)
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(body)));
        if (!outcome.path("isDone").asBoolean()) {
            throw new IOException(Printable.escapeLine(
                    String.join("; ", outcome.path("failed").findValuesAsText("reason"))));
        }
    }

    private List<JsonNode> items(String resource) throws IOException, InterruptedException {
        List<JsonNode> items = new ArrayList<>();
        String path = resource + "?consistency=leader&limit=1000";
        for (JsonNode page = read(path);
                ;
                page = read(
                        resource + "?" + URI.create(page.path("next").asText()).getRawQuery())) {
            page.path("items").forEach(items::add);
            if (!page.path("next").isTextual()) {
                return items;
            }
        }
    }

    private JsonNode read(String path) throws IOException, InterruptedException {
        try {
            return send(request(lastAnswering, path));
        } catch (IOException first) {
            for (String url :
                    urls.stream().filter(other -> !other.equals(lastAnswering)).toList()) {
                try {
                    JsonNode document = send(request(url, path));
                    lastAnswering = url;
                    return document;
                } catch (IOException e) {
                    first.addSuppressed(e);
                }
            }
            throw first;
        }
    }

    private HttpRequest.Builder request(String url, String path) {
        return HttpRequest.newBuilder(URI.create(url + "/api/v2/" + path))
                .timeout(READ_TIMEOUT)
                .header(credentials.header(), credentials.value());
    }

    private JsonNode send(HttpRequest.Builder builder) throws IOException, InterruptedException {
        HttpRequest request = builder.build();
        String node = request.uri().getScheme() + "://" + request.uri().getAuthority();
        HttpResponse<String> response;
        JsonNode document;
        try {
            response = http.send(request, HttpResponse.BodyHandlers.ofString());
            document = JSON.readTree(response.body());
        } catch (JsonProcessingException e) {
            throw new IOException(node + " does not answer with JSON; check that it is a Quorate node", e);
        } catch (IOException e) {
            throw new IOException(node + " does not answer: " + TransportFailure.sentence(e, request.uri()), e);
        }
        if (response.statusCode() != 200) {
            String remedy = response.statusCode() == 401
                    ? "Set QUORATE_TOKEN, or QUORATE_AUTH_USER and QUORATE_AUTH_PASSWORD"
                    : document.path("remedy").asText("");
            throw new IOException(Printable.escapeLine(node + " answers " + response.statusCode() + ": "
                            + document.path("detail").asText() + ". " + remedy)
                    .strip());
        }
        return document;
    }
}
