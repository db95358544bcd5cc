package io.quorate.control.diagnose.supervision.health;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import io.quorate.consensus.log.NodeClusterStatus.MemberStatus;
import io.quorate.consensus.log.peer.PeerChannel;
import io.quorate.model.nodes.HealthProblem;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Exchanges health reports between Raft nodes: each node asks the others. A reply proves that messages travel in both
 * directions.
 */
public final class PeerReports implements MemberReports {

    static final String TOPIC = "health";

    /**
     * The time between requests to a node. It must be below five seconds, because after five seconds without a reply
     * the channel treats a node as unresponsive and limits the requests to it.
     */
    private static final int INTERVAL_TICKS = 4;

    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private static final ObjectMapper CBOR = new CBORMapper();

    private final PeerChannel channel;
    private final Supplier<Map<String, String>> ownSettings;
    private final Map<String, Map<String, String>> latestSettings = new ConcurrentHashMap<>();
    private final Map<String, Report> latestReports = new ConcurrentHashMap<>();
    private final Set<String> nodesAwaitingReply = ConcurrentHashMap.newKeySet();
    private volatile List<HealthProblem> ownProblems = List.of();
    private long ticks;

    private PeerReports(PeerChannel channel, Supplier<Map<String, String>> ownSettings) {
        this.ownSettings = ownSettings;
        this.channel = channel;
    }

    /**
     * Starts answering the other nodes.
     *
     * @param ownSettings checksums of this node's settings, which the other nodes compare with theirs
     */
    public static PeerReports serve(PeerChannel channel, Supplier<Map<String, String>> ownSettings) {
        PeerReports reports = new PeerReports(channel, ownSettings);
        channel.registerHandler(TOPIC, request -> CompletableFuture.completedFuture(reports.encode()));
        return reports;
    }

    @Override
    public void exchange(List<HealthProblem> problems, List<MemberStatus> otherMembers, boolean isUrgent) {
        ownProblems = problems;
        List<String> ids = otherMembers.stream().map(MemberStatus::id).toList();
        latestReports.keySet().retainAll(ids);
        latestSettings.keySet().retainAll(ids);
        boolean isDue = ticks++ % INTERVAL_TICKS == 0 || isUrgent;
        for (MemberStatus other : otherMembers) {
            if (isDue || (other.active() && wasUnreachableOrUnavailable(of(other)))) {
                request(other.id());
            }
        }
    }

    @Override
    public Report of(MemberStatus other) {
        return latestReports.getOrDefault(other.id(), Report.NONE);
    }

    /** The checksums in each node's latest reply. A node that does not reply has none. */
    public Map<String, Map<String, String>> settingsOfOthers() {
        return Map.copyOf(latestSettings);
    }

    private static boolean wasUnreachableOrUnavailable(Report report) {
        return !report.isReachable()
                || report.problems().orElse(List.of()).stream().anyMatch(HealthProblem::preventsRequests);
    }

    private void request(String node) {
        if (!nodesAwaitingReply.add(node)) {
            return;
        }
        channel.ask(node, TOPIC, new byte[0], TIMEOUT)
                // One lost message must not make the node count as unreachable.
                .exceptionallyCompose(_ -> channel.ask(node, TOPIC, new byte[0], TIMEOUT))
                .thenApply(reply -> decode(node, reply))
                .whenComplete((report, failure) -> {
                    latestReports.put(node, failure == null ? report : Report.NONE);
                    if (failure != null) {
                        latestSettings.remove(node);
                    }
                    nodesAwaitingReply.remove(node);
                });
    }

    private byte[] encode() {
        ObjectNode reply = CBOR.createObjectNode();
        ObjectNode problems = reply.putObject("problems");
        ownProblems.forEach(problem -> problems.put(problem.code().apiName(), problem.message()));
        ownSettings.get().forEach(reply.putObject("settings")::put);
        try {
            return CBOR.writeValueAsBytes(reply);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Report decode(String node, byte[] bytes) {
        JsonNode reply;
        try {
            reply = CBOR.readTree(bytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        latestSettings.put(
                node,
                reply.path("settings").properties().stream()
                        .collect(Collectors.toMap(
                                Map.Entry::getKey, setting -> setting.getValue().asText())));
        List<HealthProblem> problems = new ArrayList<>();
        for (Map.Entry<String, JsonNode> problem : reply.path("problems").properties()) {
            HealthProblem.Code.fromApiName(problem.getKey())
                    .ifPresent(code -> problems.add(
                            new HealthProblem(code, problem.getValue().asText())));
        }
        return new Report(true, Optional.of(List.copyOf(problems)));
    }
}
