package io.quorate.control.act.recovery.run.failover;

import io.quorate.config.keys.ClassificationKeys;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.control.act.recovery.run.RecoveryContext;
import io.quorate.model.Annotations;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.Topology;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Retries the configured queries that affect the choice of a successor, on each replica where such a query failed. */
final class QueryRetry {

    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);

    private QueryRetry() {}

    /**
     * Whether such a query has failed. The failover must then not be refused before {@link #run} has repeated the
     * query.
     */
    static boolean isNeeded(Topology topology, InstanceKey failedPrimary, RecoveryPolicy policy) {
        return !replicasWithFailedQueries(topology, failedPrimary, policy).isEmpty();
    }

    /** Returns the topology with the new query results. Returns it unchanged, without probing, if no query failed. */
    static Topology run(RecoveryContext context, Topology topology, InstanceKey failedPrimary) {
        List<InstanceKey> replicas = replicasWithFailedQueries(topology, failedPrimary, context.policy());
        if (replicas.isEmpty()) {
            return topology;
        }
        replicas.forEach(replica -> context.record("repeating the configured queries that failed on " + replica));
        return withQueryResults(topology, context.probes().probeAll(replicas, PROBE_TIMEOUT));
    }

    private static Topology withQueryResults(Topology topology, Map<InstanceKey, Instance> probes) {
        List<Observation> observations = new ArrayList<>();
        for (Member member : topology.members()) {
            Observation oldObservation = member.observation();
            observations.add(Optional.ofNullable(probes.get(member.key()))
                    .flatMap(probedInstance -> oldObservation
                            .instance()
                            .map(oldInstance ->
                                    oldObservation.withInstance(oldInstance.withQueryResultsOf(probedInstance))))
                    .orElse(oldObservation));
        }
        return Topology.of(
                topology.name(),
                observations,
                key -> topology.member(key).map(Member::annotations).orElse(Annotations.NONE));
    }

    private static List<InstanceKey> replicasWithFailedQueries(
            Topology topology, InstanceKey failedPrimary, RecoveryPolicy policy) {
        List<String> promotionQueryKeys = new ArrayList<>(List.of(
                ClassificationKeys.DETECT_PROMOTION_RULE_QUERY.name(),
                ClassificationKeys.DETECT_DATA_CENTER_QUERY.name(),
                ClassificationKeys.DETECT_REGION_QUERY.name()));
        if (policy.constraints().lagLimit().isPresent()) {
            promotionQueryKeys.add(ClassificationKeys.REPLICATION_LAG_QUERY.name());
        }
        return topology.members().stream()
                .filter(member -> member.isLastCheckValid() && !member.key().equals(failedPrimary))
                .filter(member -> member.instance()
                        .filter(replica -> promotionQueryKeys.stream()
                                .anyMatch(replica.impairments().queryErrors()::containsKey))
                        .isPresent())
                .map(Member::key)
                .toList();
    }
}
