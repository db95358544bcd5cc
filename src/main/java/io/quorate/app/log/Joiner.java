package io.quorate.app.log;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.app.process.ErrorText;
import io.quorate.app.process.NodeMode;
import io.quorate.app.process.PeerHttpClient;
import io.quorate.concurrent.PeriodicTask;
import io.quorate.config.Configuration;
import io.quorate.config.mapping.ToRaft;
import io.quorate.log.Group;
import io.quorate.raft.actor.RaftNodeSettings;
import io.quorate.settings.RaftKeys;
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
 * Asks members of a group, one after the other, to let this node in, until it belongs to them. On a thread of its own,
 * which ends then, or with the process.
 */
public final class Joiner implements Runnable {

    private static final Logger LOG = LoggerFactory.getLogger(Joiner.class);
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Duration PATIENCE = Duration.ofSeconds(12);
    private static final Duration AGAIN = Duration.ofSeconds(2);

    /** A member that has agreed would refuse a second time; that this node belongs to the group is told by its log. */
    private static final int ROUNDS_AFTER_AGREEMENT = 15;

    /** Of what somebody else said, in a sentence of ours. */
    private static final int LONGEST_ANSWER = 200;

    private final List<String> members;
    private final RaftNodeSettings self;
    private final Group group;
    private final NodeMode duties;
    private final PeerHttpClient client;

    private final ScheduledExecutorService rounds = PeriodicTask.onOwnThread("joiner");
    private final Map<String, String> answers = new ConcurrentHashMap<>();

    /** Of the thread that asks. */
    private int roundsToWait;

    private Joiner(Configuration c, Group group, NodeMode duties) {
        this.members = c.get(RaftKeys.RAFT_JOIN);
        this.self = ToRaft.settings(c);
        this.group = group;
        this.duties = duties;
        this.client = new PeerHttpClient(c, PATIENCE);
    }

    /** Starts asking, if there is anybody to ask. */
    public static Optional<Joiner> start(Configuration configuration, Group group, NodeMode duties) {
        if (configuration.get(RaftKeys.RAFT_JOIN).isEmpty()) {
            return Optional.empty();
        }
        Joiner joiner = new Joiner(configuration, group, duties);
        var unused = joiner.rounds.scheduleWithFixedDelay(joiner, 0, AGAIN.toMillis(), TimeUnit.MILLISECONDS);
        return Optional.of(joiner);
    }

    /** Whom it asks, each with the answer it got last; for people. Any thread may call. */
    List<String> answers() {
        return members.stream()
                .map(member -> member + " (" + answers.getOrDefault(member, "not asked yet") + ")")
                .toList();
    }

    /** Asks one after the other until somebody agrees; the last round finds that this node belongs to the group. */
    @Override
    public void run() {
        try {
            if (isMember()) {
                LOG.info("This node is a member of the Raft cluster");
                rounds.shutdown();
            } else if (roundsToWait > 0) {
                roundsToWait--;
            } else if (askAll()) {
                roundsToWait = ROUNDS_AFTER_AGREEMENT;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Until one agrees. */
    private boolean askAll() throws InterruptedException {
        for (String member : members) {
            if (ask(member)) {
                return true;
            }
        }
        return false;
    }

    private boolean isMember() {
        return group.status().members().stream()
                .anyMatch(member -> member.id().equals(self.node().text()) && member.admitted());
    }

    private boolean ask(String member) throws InterruptedException {
        boolean isPlain = duties == NodeMode.KEYS_ONLY;
        String path = isPlain ? "/hraftd/raft/join" : "/api/v2/raft/members";
        try {
            HttpResponse<String> answer = client.send("POST", member, path, JSON.writeValueAsString(body(isPlain)));
            boolean isTaken = answer.statusCode() == 200 && !answer.body().contains("\"ok\":false");
            String said = isTaken ? "agreed" : "refused: " + shortened(reason(answer.body()));
            answers.put(member, said);
            LOG.info("Join request sent to {}: {}", member, said);
            return isTaken;
        } catch (IOException | IllegalArgumentException e) {
            answers.put(member, "cannot be reached: " + ErrorText.of(e));
            LOG.info("Join request to {} failed: {}", member, ErrorText.of(e));
            return false;
        }
    }

    /** The sentence in an answer of any version of the API; the whole of it when it has none. */
    private static String reason(String body) {
        try {
            JsonNode answer = JSON.readTree(body);
            String sentence =
                    answer.path("detail").asText(answer.path("Message").asText());
            return sentence.isEmpty() ? body : sentence;
        } catch (JsonProcessingException text) {
            return body;
        }
    }

    private static String shortened(String body) {
        String line = body.strip().replaceAll("\\s+", " ");
        return line.length() <= LONGEST_ANSWER ? line : line.substring(0, LONGEST_ANSWER) + "…";
    }

    private Map<String, String> body(boolean isPlain) {
        Map<String, String> body = new LinkedHashMap<>();
        body.put("id", self.node().text());
        body.put(isPlain ? "addr" : "address", self.address());
        if (!isPlain) {
            self.httpUri().ifPresent(uri -> body.put("httpUri", uri));
            self.dataCenter().ifPresent(center -> body.put("dataCenter", center));
        }
        return body;
    }
}
