package io.quorate.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Optional;

/**
 * A cluster with its servers and diagnoses.
 *
 * @param health "healthy", "degraded" or "failing"
 * @param members in no guaranteed order; {@link Member#source} gives the tree structure
 */
public record ClusterTree(
        String name,
        String alias,
        String health,
        Optional<String> primary,
        List<Finding> findings,
        List<Member> members) {

    public ClusterTree {
        findings = List.copyOf(findings);
        members = List.copyOf(members);
    }

    /**
     * A diagnosis with its reasons.
     *
     * @param severity {@code critical}, {@code warning}, {@code info} or {@code none}
     * @param action the action that the evidence justifies
     * @param refusal why that action is not taken; empty if nothing prevents it
     * @param flaws warnings about the topology's structure, one sentence each
     */
    public record Finding(
            String code,
            String server,
            String severity,
            String description,
            String action,
            Optional<String> refusal,
            List<String> flaws) {

        public Finding {
            flaws = List.copyOf(flaws);
        }

        static Finding of(JsonNode json) {
            return new Finding(
                    json.path("code").asText(),
                    json.path("server").asText(),
                    json.path("severity").asText(),
                    json.path("description").asText(),
                    json.path("action").asText(),
                    Fields.text(json.path("refusal")),
                    Fields.list(json.path("warnings"), JsonNode::asText));
        }
    }

    /**
     * A server in the tree.
     *
     * @param source the server's source, which may be outside the tree
     * @param failure why the last probe failed
     * @param isReplicating empty if the server is not a replica, such as a Group Replication member
     * @param groupState the Group Replication state, such as {@code ONLINE}; empty if the server is in no group
     * @param error the replication error
     * @param downtime the owner and reason of the server's downtime, if any
     * @param maintenance the owner and reason of the server's maintenance, if any
     */
    public record Member(
            String key,
            String alias,
            Optional<String> source,
            boolean isCoPrimary,
            String dataCenter,
            boolean isReachable,
            Optional<String> failure,
            Optional<String> flavor,
            Optional<String> version,
            Optional<Boolean> isReadOnly,
            boolean hasErrantGtids,
            String promotionRule,
            Optional<Boolean> isReplicating,
            Optional<String> groupState,
            Optional<Long> lagSeconds,
            Optional<String> error,
            boolean isDetached,
            long delaySeconds,
            List<String> problems,
            Optional<String> downtime,
            Optional<String> maintenance) {

        public Member {
            problems = List.copyOf(problems);
        }

        static Member of(JsonNode json) {
            JsonNode channel = json.path("channel");
            return new Member(
                    json.path("key").asText(),
                    json.path("alias").asText(),
                    Fields.text(json.path("source")),
                    json.path("isCoPrimary").asBoolean(),
                    json.path("dataCenter").asText(),
                    json.path("isReachable").asBoolean(),
                    Fields.text(json.path("failure")),
                    Fields.text(json.path("flavor")),
                    Fields.text(json.path("version")),
                    Fields.flag(json.path("isReadOnly")),
                    json.path("hasErrantGtids").asBoolean(),
                    json.path("promotionRule").asText(),
                    Fields.flag(json.path("isReplicating")),
                    Fields.text(json.path("groupState")),
                    Fields.number(json.path("lagSeconds")),
                    Fields.text(channel.path("error")),
                    channel.path("isDetached").asBoolean(),
                    channel.path("delaySeconds").asLong(),
                    Fields.texts(json.path("problems")),
                    ownerAndReason(json.path("downtime")),
                    ownerAndReason(json.path("maintenance")));
        }

        private static Optional<String> ownerAndReason(JsonNode json) {
            return json.isObject()
                    ? Optional.of(json.path("owner").asText() + ": "
                            + json.path("reason").asText())
                    : Optional.empty();
        }
    }

    public static ClusterTree of(JsonNode json) {
        return new ClusterTree(
                json.path("name").asText(),
                json.path("alias").asText(),
                json.path("health").asText(),
                Fields.text(json.path("primary")),
                Fields.list(json.path("diagnoses"), Finding::of),
                Fields.list(json.path("members"), Member::of));
    }
}
