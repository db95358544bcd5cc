package io.quorate.control.observe.readmodel;

import io.quorate.control.diagnose.analysis.AnalysisChangelog;
import io.quorate.control.diagnose.analysis.Diagnosis;
import io.quorate.model.Annotations;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.ServerStatus;
import io.quorate.model.Topology;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Function;

/**
 * This node's view of one replication cluster. Immutable.
 *
 * <p>The members' annotations come from the replicated state at the time the view was built, not from the published
 * topology.
 */
public final class ClusterView {

    private final Topology topology;
    private final Analysis analysis;
    private final ClusterIdentity identity;
    private final String domain;
    private final RenderCache renderCache = new RenderCache();

    /** The diagnoses that were published with the topology, and the reasons why recoveries were refused. */
    record Analysis(List<Diagnosis> diagnoses, AnalysisChangelog changelog, Map<InstanceKey, String> refusals) {
        Analysis {
            diagnoses = List.copyOf(diagnoses);
            refusals = Map.copyOf(refusals);
        }
    }

    /**
     * The cluster's identity and settings.
     *
     * @param id empty until the cluster is recorded in the replicated state
     * @param conflict present if another cluster has the alias that this cluster claims
     * @param settings the settings with which this cluster overrides the global configuration
     * @param rootStatus the status, such as "fenced", that a recovery gave to the server at the top of the topology
     */
    record ClusterIdentity(
            Optional<String> id,
            String alias,
            Optional<AliasConflict> conflict,
            SortedMap<String, String> settings,
            Optional<ServerStatus> rootStatus) {
        static ClusterIdentity ofAlias(String alias) {
            return new ClusterIdentity(
                    Optional.empty(), alias, Optional.empty(), Collections.emptySortedMap(), Optional.empty());
        }
    }

    ClusterView(Topology topology, Analysis analysis, ClusterIdentity identity, String domain) {
        this.topology = topology;
        this.analysis = analysis;
        this.identity = identity;
        this.domain = domain;
    }

    /** The primary's {@code host:port}, as in orchestrator. */
    public String name() {
        return topology.name();
    }

    /** The cluster's alias, or its name if it has no alias. */
    public String alias() {
        return identity.alias();
    }

    /** An ID that survives a change of primary; empty until the topology is confirmed as a separate cluster. */
    public Optional<String> id() {
        return identity.id();
    }

    /** The error message for a request that needs the cluster's ID while it has none. */
    public String describeMissingId() {
        return name() + " is not yet confirmed as a separate cluster: its servers were only recently"
                + " discovered or split from another cluster";
    }

    /** Present if another cluster has the alias that this one claims. */
    public Optional<AliasConflict> aliasConflict() {
        return identity.conflict();
    }

    /** The settings with which this cluster overrides the global configuration, as text by setting name. */
    public SortedMap<String, String> settings() {
        return identity.settings();
    }

    /**
     * The status of the topology's top server, if that server is a former primary or a lost replica that a recovery
     * did not repoint. The topology then still counts as part of the cluster whose primary is
     * {@link ServerStatus#primary()}. Empty once the
     * topology has a cluster ID of its own.
     */
    public Optional<ServerStatus> leftBehindStatus() {
        return identity.rootStatus()
                .filter(status -> status.isLeftBehind()
                        && id().isEmpty()
                        && member(status.primary()).isEmpty());
    }

    ClusterIdentity identity() {
        return identity;
    }

    /** The name under which applications reach the primary, from {@code DetectClusterDomainQuery}; empty if unknown. */
    public String domain() {
        return domain;
    }

    public Topology topology() {
        return topology;
    }

    /** The cluster's current diagnoses, including those of ignored and downtimed servers. */
    public List<Diagnosis> diagnoses() {
        return analysis.diagnoses();
    }

    /**
     * Why no recovery starts for the failed server although its diagnosis allows one. The cause may be a disabled
     * setting, a cluster filter or an earlier recovery. Empty if nothing blocks the recovery or this node is not the
     * leader.
     */
    public Optional<String> recoveryRefusalReason(InstanceKey failedServer) {
        return Optional.ofNullable(analysis.refusals().get(failedServer));
    }

    public AnalysisChangelog changelog() {
        return analysis.changelog();
    }

    public Optional<Member> member(InstanceKey key) {
        return topology.member(key);
    }

    public int size() {
        return topology.members().size();
    }

    /** Caches output rendered from this view. */
    public RenderCache renderCache() {
        return renderCache;
    }

    ClusterView withIdentity(ClusterIdentity newIdentity) {
        return newIdentity.equals(identity) ? this : new ClusterView(topology, analysis, newIdentity, domain);
    }

    /** Returns the same observations with the given annotations, or this view if they are unchanged. */
    ClusterView withAnnotations(Function<InstanceKey, Annotations> annotations) {
        boolean isUnchanged =
                topology.members().stream().allMatch(m -> m.annotations().equals(annotations.apply(m.key())));
        return isUnchanged
                ? this
                : new ClusterView(Topologies.withAnnotations(topology, annotations), analysis, identity, domain);
    }
}
