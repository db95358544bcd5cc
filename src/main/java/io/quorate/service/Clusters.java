package io.quorate.service;

import io.quorate.consensus.statemachine.ClusterChange.SetPolicy;
import io.quorate.consensus.statemachine.KeyValues;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.consensus.statemachine.RegistrationChange.PutHostAttribute;
import io.quorate.consensus.statemachine.Registrations;
import io.quorate.consensus.statemachine.Registrations.HostAttribute;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.consensus.statemachine.TopologyChange.RecordTopologies;
import io.quorate.control.act.operations.plan.Cause;
import io.quorate.control.diagnose.policy.ConfiguredPolicy;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.control.observe.readmodel.TopologyRecorder;
import io.quorate.control.route.publishing.Primaries;
import io.quorate.control.route.publishing.PrimaryEntries;
import io.quorate.model.InstanceKey;
import io.quorate.service.api.v2.ProblemCode;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;

/** Aliases, policies, domains and topology snapshots of clusters. */
public record Clusters(FleetLookup fleet, Changes changes, String keyPrefix, ConfiguredPolicy configuredPolicy) {

    /** Sets the cluster's manual alias; an empty alias removes it. The cluster need not be known yet. */
    public CompletionStage<ReplicatedState> setAlias(Requester requester, String clusterName, String alias) {
        if (!alias.isEmpty()) {
            requireUsableAlias(clusterName, alias);
        }
        return changes.propose(requester, new MetadataChange.SetAliasOverride(clusterName, alias));
    }

    /** @throws Rejected if the alias is too long, cannot stand in a list, or names another cluster */
    public void requireUsableAlias(String clusterName, String alias) {
        requirePublishable(alias);
        if (alias.contains(",")) {
            throw new Rejected(
                    ProblemCode.INVALID_BODY,
                    "The alias '" + alias + "' contains a comma, which separates aliases in lists; choose another");
        }
        Optional<ClusterView> ofAddress = InstanceKey.parse(alias)
                .flatMap(fleet.view()::clusterOf)
                .filter(cluster -> !cluster.name().equals(clusterName));
        if (ofAddress.isPresent()) {
            throw new Rejected(
                    ProblemCode.REFUSED_BY_STATE,
                    alias + " is a server of the cluster " + ofAddress.get().alias() + "; choose another alias");
        }
        String aliasOwner =
                fleet.view().clusterByAlias(alias).map(ClusterView::name).orElse(clusterName);
        if (!aliasOwner.equals(clusterName)) {
            throw new Rejected(
                    ProblemCode.REFUSED_BY_STATE,
                    "The alias '" + alias + "' belongs to " + aliasOwner + "; change that cluster's alias first");
        }
    }

    /**
     * Rejects an alias that is too long. The alias becomes part of the keys under which the primary is published, and
     * keys have a maximum length.
     */
    private void requirePublishable(String alias) {
        int reservedBytes = PrimaryEntries.keysUnder(keyPrefix).stream()
                .mapToInt(Clusters::utf8Length)
                .max()
                .orElseThrow();
        int limit = KeyValues.MAX_KEY_BYTES - reservedBytes;
        if (utf8Length(alias) > limit) {
            throw new Rejected(
                    ProblemCode.INVALID_BODY,
                    "the alias has " + utf8Length(alias) + " bytes, which is too long for a key under the prefix "
                            + keyPrefix + "; use at most " + limit);
        }
    }

    private static int utf8Length(String text) {
        return text.getBytes(StandardCharsets.UTF_8).length;
    }

    /**
     * Sets the cluster's own policy settings. An empty value removes that setting. With {@code replace}, the settings
     * that {@code settings} does not name are removed too.
     */
    public CompletionStage<ReplicatedState> setPolicy(
            Requester requester, ClusterView cluster, boolean replace, Map<String, String> settings) {
        SortedMap<String, String> validatedSettings = new TreeMap<>();
        settings.forEach((name, text) -> {
            if (!text.isBlank()) {
                configuredPolicy.checkOverride(name, text.strip()).objection().ifPresent(reason -> {
                    throw new Rejected(ProblemCode.INVALID_BODY, reason);
                });
            }
            validatedSettings.put(name, text.strip());
        });
        return changes.propose(
                requester, new SetPolicy(FleetLookup.requireClusterId(cluster), replace, validatedSettings));
    }

    /** The server that the cluster's domain name points to, as last recorded. */
    public Optional<String> domainInstance(ClusterView cluster) {
        String domain = requireDomain(cluster);
        return Optional.ofNullable(
                        fleet.state().registrations().hostAttributes().get(Registrations.NO_HOST))
                .map(attributes -> attributes.get(domain))
                .map(HostAttribute::value);
    }

    /** Maps the cluster's domain name to its single writable primary, and returns that primary. */
    public CompletionStage<InstanceKey> setDomainInstance(Requester requester, ClusterView cluster) {
        String domain = requireDomain(cluster);
        List<InstanceKey> writablePrimaries = Primaries.writable(cluster);
        if (writablePrimaries.size() != 1) {
            throw new Rejected(
                            ProblemCode.REFUSED_BY_STATE,
                            "Cluster " + cluster.name() + " has " + writablePrimaries.size()
                                    + " writable masters, expected exactly one: " + writablePrimaries)
                    .because(Cause.AMBIGUOUS_DOMAIN_PRIMARY.of(writablePrimaries.size(), cluster.name()));
        }
        InstanceKey primary = writablePrimaries.get(0);
        return changes.propose(
                        requester, new PutHostAttribute(Registrations.NO_HOST, domain, primary.toString(), fleet.now()))
                .thenApply(state -> primary);
    }

    private static String requireDomain(ClusterView cluster) {
        if (cluster.domain().isEmpty()) {
            throw new Rejected(
                            ProblemCode.REFUSED,
                            "Cluster " + cluster.name() + " has no known domain; set DetectClusterDomainQuery",
                            "Set DetectClusterDomainQuery in the configuration.")
                    .because(Cause.NO_CLUSTER_DOMAIN.of(cluster.name()));
        }
        return cluster.domain();
    }

    /** Records all topologies and returns the number of servers in them. */
    public CompletionStage<Integer> recordSnapshot(Requester requester, Instant snapshotTime) {
        List<RecordTopologies> parts = TopologyRecorder.changes(fleet.view(), snapshotTime);
        int serverCount = parts.stream()
                .mapToInt(part -> part.snapshot().servers().size())
                .sum();
        return changes.proposeAll(requester, parts).thenApply(count -> serverCount);
    }
}
