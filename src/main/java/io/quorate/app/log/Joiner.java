package io.quorate.app.log;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.app.process.ErrorText;
import io.quorate.app.process.NodeMode;
import io.quorate.app.process.PeerHttpClient;
import io.quorate.app.settings.RaftSettingsMapper;
import io.quorate.base.concurrent.PeriodicTask;
import io.quorate.config.Configuration;
import io.quorate.config.keys.RaftKeys;
import io.quorate.consensus.log.NodeCluster;
import io.quorate.consensus.raft.actor.RaftNodeSettings;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends join requests to the nodes in {@code RaftJoin} until this node is a member. Runs on its own thread, which ends
 * after the join.
 */
public final class Joiner implements Runnable {

    private static final Logger LOG = LoggerFactory.getLogger(Joiner.class);
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(12);
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(2);

    /**
     * After a node has accepted the join request, the joiner waits this many rounds for the membership to appear in the
     * Raft log. It does not repeat the request meanwhile, because a repeated request would be refused.
     */
    private static final int ROUNDS_TO_WAIT_AFTER_ACCEPTANCE = 15;

    /** Limits how much of another node's response is quoted in a message. */
    private static final int MAX_RESPONSE_CHARS = 200;

    private final List<String> joinAddresses;
    private final RaftNodeSettings nodeSettings;
    private final NodeCluster nodeCluster;
    private final NodeMode mode;
    private final PeerHttpClient client;

    private final ScheduledExecutorService scheduler = PeriodicTask.newDaemonScheduler("joiner");
    private final Map<String, String> lastResponses = new ConcurrentHashMap<>();

    /** Accessed only by the scheduler's thread. */
    private int roundsToWait;

    private Joiner(Configuration c, NodeCluster nodeCluster, NodeMode mode) {
        this.joinAddresses = c.get(RaftKeys.RAFT_JOIN);
        this.nodeSettings = RaftSettingsMapper.settings(c);
        this.nodeCluster = nodeCluster;
        this.mode = mode;
        this.client = new PeerHttpClient(c, REQUEST_TIMEOUT);
    }

    /** Returns empty if {@code RaftJoin} is not set. */
    public static Optional<Joiner> start(Configuration configuration, NodeCluster nodeCluster, NodeMode mode) {
        if (configuration.get(RaftKeys.RAFT_JOIN).isEmpty()) {
            return Optional.empty();
        }
        Joiner joiner = new Joiner(configuration, nodeCluster, mode);
        var _ = joiner.scheduler.scheduleWithFixedDelay(joiner, 0, RETRY_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
        return Optional.of(joiner);
    }

    /** Each node in {@code RaftJoin} with its last response, for error messages. Thread-safe. */
    List<String> lastResponses() {
        return joinAddresses.stream()
                .map(member -> member + " (" + lastResponses.getOrDefault(member, "not contacted yet") + ")")
                .toList();
    }

    /** Runs one round. Shuts the scheduler down once this node is a member. */
    @Override
    public void run() {
        try {
            if (isMember()) {
                LOG.info("This node is a member of the Raft cluster");
                scheduler.shutdown();
            } else if (roundsToWait > 0) {
                roundsToWait--;
            } else if (requestJoinFromAny()) {
                roundsToWait = ROUNDS_TO_WAIT_AFTER_ACCEPTANCE;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Stops at the first node that accepts, and returns whether any did. */
    private boolean requestJoinFromAny() throws InterruptedException {
        for (String member : joinAddresses) {
            if (requestJoin(member)) {
                return true;
            }
        }
        return false;
    }

    private boolean isMember() {
        return nodeCluster.status().members().stream()
                .anyMatch(member -> member.id().equals(nodeSettings.node().text()) && member.admitted());
    }

    private boolean requestJoin(String member) throws InterruptedException {
        boolean usesHraftdApi = mode == NodeMode.KEY_VALUE_ONLY;
        String path = usesHraftdApi ? "/hraftd/raft/join" : "/api/v2/raft/members";
        try {
            HttpResponse<String> response =
                    client.send("POST", member, path, JSON.writeValueAsString(joinRequestBody(usesHraftdApi)));
            boolean isAccepted =
                    response.statusCode() == 200 && !response.body().contains("\"ok\":false");
            String result = isAccepted ? "accepted" : "refused: " + truncate(errorMessage(response.body()));
            lastResponses.put(member, result);
            LOG.info("Join request sent to {}: {}", member, result);
            return isAccepted;
        } catch (IOException | IllegalArgumentException e) {
            lastResponses.put(member, "cannot be reached: " + ErrorText.of(e));
            LOG.info("Join request to {} failed: {}", member, ErrorText.of(e));
            return false;
        }
    }

    /** Extracts the error message from an API v1 or v2 response. Falls back to the whole body. */
    private static String errorMessage(String body) {
        try {
            JsonNode response = JSON.readTree(body);
            String detail =
                    response.path("detail").asText(response.path("Message").asText());
            return detail.isEmpty() ? body : detail;
        } catch (JsonProcessingException notJson) {
            return body;
        }
    }

    private static String truncate(String body) {
        String line = body.strip().replaceAll("\\s+", " ");
        return line.length() <= MAX_RESPONSE_CHARS ? line : line.substring(0, MAX_RESPONSE_CHARS) + "…";
    }

    private Map<String, String> joinRequestBody(boolean usesHraftdApi) {
        Map<String, String> body = new LinkedHashMap<>();
        body.put("id", nodeSettings.node().text());
        body.put(usesHraftdApi ? "addr" : "address", nodeSettings.address());
        if (!usesHraftdApi) {
            nodeSettings.httpUri().ifPresent(uri -> body.put("httpUri", uri));
            nodeSettings.dataCenter().ifPresent(dataCenter -> body.put("dataCenter", dataCenter));
        }
        return body;
    }
}
