package io.quorate.service;

import io.quorate.consensus.statemachine.FleetChange;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.control.act.operations.plan.Cause;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.ProbeFailure;
import io.quorate.service.api.v2.ProblemCode;
import io.quorate.service.port.DiscoveryCommands;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Discovers, refreshes and forgets servers. */
public record Discovery(FleetLookup fleet, Changes changes, DiscoveryCommands prober, Duration forgetDuration) {

    private static final Logger LOG = LoggerFactory.getLogger(Discovery.class);

    /**
     * Probes the server, then monitors it under the name that it reports. A dry run does not probe, and completes with
     * an empty result.
     */
    public CompletionStage<Optional<Observation>> discover(Requester requester, InstanceKey key) {
        requireNotIgnored(key);
        if (requester.isDryRun()) {
            return monitor(requester, key).thenApply(state -> Optional.empty());
        }
        return probe(key)
                .thenCompose(observation ->
                        monitor(requester, observation.key()).thenApply(state -> Optional.of(observation)));
    }

    private CompletionStage<ReplicatedState> monitor(Requester requester, InstanceKey key) {
        return changes.propose(requester, new FleetChange.Discover(new TreeSet<>(List.of(requireNotIgnored(key)))));
    }

    public void discoverInBackground(Requester requester, InstanceKey key) {
        discover(requester, key).whenComplete((observation, failure) -> {
            if (failure != null) {
                LOG.info("Background discovery failed [instance={}] {}", key, Failures.messageOf(failure));
            }
        });
    }

    /** Fails with {@link Rejected} if the server is unreachable. */
    public CompletionStage<Observation> probe(InstanceKey key) {
        if (!key.isValid()) {
            throw new Rejected(
                            ProblemCode.INVALID_PARAMETER,
                            "Invalid instance: " + key + "; expected a host name and a port above 0")
                    .because(Cause.INVALID_KEY.of(key));
        }
        return prober.probe(key).handle((observation, failure) -> {
            Optional<String> error = failure == null
                    ? observation.failure().map(ProbeFailure::message)
                    : Optional.of(Failures.messageOf(failure));
            if (error.isPresent()) {
                throw new Rejected(ProblemCode.SERVER_UNREACHABLE, "Cannot read " + key + ": " + error.get())
                        .because(
                                failure == null
                                        ? Cause.ofNetworkFailure(
                                                key,
                                                observation
                                                        .failure()
                                                        .orElseThrow()
                                                        .kind())
                                        : Failures.networkCauses(key, failure));
            }
            return observation;
        });
    }

    public InstanceKey requireNotIgnored(InstanceKey key) {
        if (prober.isIgnored(key)) {
            throw new Rejected(
                    ProblemCode.IGNORED_BY_FILTER,
                    "Discovery of " + key + " is skipped: an ignore filter of the configuration matches it");
        }
        return key;
    }

    public CompletionStage<ReplicatedState> forget(Requester requester, InstanceKey key) {
        if (fleet.view().clusterOf(key).isEmpty()
                && !fleet.state().fleet().known().contains(key)) {
            throw new Rejected(ProblemCode.UNKNOWN_INSTANCE, "Cannot forget " + key + ": it is not known")
                    .because(Cause.NOTHING_TO_FORGET.of(key));
        }
        return changes.propose(
                requester, new FleetChange.Forget(List.of(key), fleet.now().plus(forgetDuration)));
    }

    public CompletionStage<ReplicatedState> forget(Requester requester, ClusterView cluster) {
        // A multi-source replica stays monitored for its other clusters.
        List<InstanceKey> keys = cluster.topology().members().stream()
                .filter(member -> member.depth() == 0
                        || member.observation().otherChannels().isEmpty())
                .map(Member::key)
                .toList();
        FleetChange.Forget forget = new FleetChange.Forget(keys, fleet.now().plus(forgetDuration));
        changes.authorizer().require(requester, forget);
        cluster.id().ifPresent(this::requireNoOpenJob);
        return changes.propose(requester, forget);
    }

    private void requireNoOpenJob(String clusterId) {
        fleet.state()
                .jobRegistry()
                .open()
                .filter(job ->
                        job.cluster(clusterId).filter(work -> !work.hasEnded()).isPresent())
                .findFirst()
                .ifPresent(job -> {
                    throw new Rejected(
                            ProblemCode.REFUSED_BY_STATE,
                            job.label() + " has work left on the cluster",
                            "Cancel the job, or wait until it has ended.");
                });
    }
}
