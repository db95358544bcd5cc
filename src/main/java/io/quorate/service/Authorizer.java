package io.quorate.service;

import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.ClusterChange;
import io.quorate.consensus.statemachine.FleetChange;
import io.quorate.consensus.statemachine.JobChange;
import io.quorate.consensus.statemachine.KeyValueChange;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.consensus.statemachine.RecoveryChange;
import io.quorate.consensus.statemachine.RecoveryHistory;
import io.quorate.consensus.statemachine.RegistrationChange;
import io.quorate.consensus.statemachine.TopologyChange;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.control.observe.readmodel.FleetView;
import io.quorate.control.observe.readmodel.LeftBehindServers;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.jobs.Job;
import io.quorate.model.users.Role;
import io.quorate.service.api.v2.ProblemCode;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Decides whether a requester's roles permit an action. Every interface uses this class, so the same rules apply to
 * HTTP and JMX. Each method throws {@link Rejected} with {@link ProblemCode#NOT_PERMITTED} to deny the action.
 */
public record Authorizer(FleetLookup fleet) {

    private static final Set<Class<? extends Change>> FLEET_OPERATOR_CHANGES = Set.of(
            FleetChange.Discover.class,
            // The advertised name can point at a server of any cluster.
            MetadataChange.SetHostnameOverride.class,
            RecoveryChange.SetRecoveriesDisabled.class,
            RegistrationChange.SubmitPool.class,
            RegistrationChange.PutHostAttribute.class,
            TopologyChange.RecordTopologies.class,
            KeyValueChange.WriteKeyValues.class);

    public static void requireOnAnyCluster(Requester requester, Role role) {
        if (!requester.permissions().hasOnAnyCluster(role)) {
            throw denial(requester, "the role " + role.apiName());
        }
    }

    public static void requireOnAllClusters(Requester requester, Role role) {
        if (!requester.permissions().hasOnAllClusters(role)) {
            throw denial(requester, "the role " + role.apiName() + " on all clusters");
        }
    }

    private static void requireOnAlias(Requester requester, Role role, String alias) {
        if (!requester.permissions().hasOnCluster(role, alias)) {
            throw denial(requester, "the role " + role.apiName() + " on the cluster " + alias);
        }
    }

    public void requireOperator(Requester requester, ClusterView cluster) {
        requireOnAlias(requester, Role.OPERATOR, owningAlias(cluster));
    }

    /** A server that belongs to no cluster, or to several, needs the role on all clusters. */
    public void requireOperator(Requester requester, InstanceKey server) {
        if (requester.permissions().hasOnAllClusters(Role.OPERATOR)) {
            return;
        }
        String alias = aliasOf(server)
                .orElseThrow(() -> denial(
                        requester,
                        "the role operator on all clusters, because " + server
                                + " does not belong to exactly one known cluster"));
        requireOnAlias(requester, Role.OPERATOR, alias);
    }

    /** A kind of change that has no rule here needs the role admin on all clusters. */
    public void require(Requester requester, Change change) {
        if (requester.permissions().hasOnAllClusters(Role.ADMIN)) {
            return;
        }
        Optional<InstanceKey> server = changedServer(change);
        if (server.isPresent()) {
            requireOperator(requester, server.get());
        } else if (change instanceof FleetChange.Forget forget) {
            forget.keys().forEach(key -> requireOperator(requester, key));
        } else if (change instanceof MetadataChange.EndMaintenance end) {
            requireOperatorOfLock(requester, end.id());
        } else if (change instanceof RecoveryChange.Acknowledge acknowledge) {
            requireOperatorOfRecoveries(requester, acknowledge);
        } else if (change instanceof ClusterChange.SetDowntime downtime) {
            requireOnClusterId(requester, Role.OPERATOR, downtime.id());
        } else if (change instanceof JobChange.CreateJob create) {
            requireOperator(requester, create.job());
        } else if (change instanceof JobChange.OperatorCommand command) {
            fleet.state()
                    .jobRegistry()
                    .find(command.id())
                    .ifPresentOrElse(
                            job -> requireOperator(requester, job),
                            () -> requireOnAllClusters(requester, Role.OPERATOR));
        } else if (change instanceof ClusterChange.ApplyDeclaration declaration) {
            // The rules for the parts do not depend on the cluster's name.
            declaration.clusters().forEach(edit -> edit.parts("").forEach(part -> require(requester, part)));
        } else if (change instanceof ClusterChange.SetPolicy policy) {
            requireOnClusterId(requester, Role.ADMIN, policy.id());
            if (selectsOtherHooksOrAccount(policy)) {
                throw denial(requester, "the role admin on all clusters, because it changes hookSet or credentialSet");
            }
        } else {
            requireOnAllClusters(
                    requester, FLEET_OPERATOR_CHANGES.contains(change.getClass()) ? Role.OPERATOR : Role.ADMIN);
        }
    }

    /** The server that the change affects, if it affects nothing else. */
    private static Optional<InstanceKey> changedServer(Change change) {
        return switch (change) {
            case MetadataChange.BeginDowntime begin ->
                Optional.of(begin.downtime().key());
            case MetadataChange.EndDowntime end -> Optional.of(end.key());
            case MetadataChange.BeginMaintenance begin -> Optional.of(begin.key());
            case MetadataChange.RegisterCandidate register -> Optional.of(register.key());
            case MetadataChange.WithdrawCandidate withdraw -> Optional.of(withdraw.key());
            case MetadataChange.SetPermanentRule set -> Optional.of(set.key());
            case MetadataChange.PutTag put -> Optional.of(put.key());
            case MetadataChange.DeleteTag delete -> Optional.of(delete.key());
            case RecoveryChange.SetServerStatus status -> Optional.of(status.key());
            default -> Optional.empty();
        };
    }

    private void requireOperator(Requester requester, Job job) {
        job.clusters().forEach(work -> requireOnClusterId(requester, Role.OPERATOR, work.clusterId()));
    }

    void requireOnClusterId(Requester requester, Role role, String id) {
        fleet.view()
                .clusterById(id)
                .ifPresentOrElse(
                        cluster -> requireOnAlias(requester, role, cluster.alias()),
                        () -> requireOnAllClusters(requester, role));
    }

    /** Another cluster's hooks could, for example, move that cluster's virtual IP address. */
    private boolean selectsOtherHooksOrAccount(ClusterChange.SetPolicy policy) {
        Map<String, String> currentSettings = fleet.view()
                .clusterById(policy.id())
                .<Map<String, String>>map(ClusterView::settings)
                .orElse(Map.of());
        return Stream.of("hookSet", "credentialSet").anyMatch(name -> {
            String current = currentSettings.getOrDefault(name, "");
            return !policy.settings()
                    .getOrDefault(name, policy.replacesAll() ? "" : current)
                    .equals(current);
        });
    }

    /** An unknown ID needs the role on all clusters, because another cluster's next lock may get that ID. */
    private void requireOperatorOfLock(Requester requester, long id) {
        fleet.state().metadata().maintenances().values().stream()
                .filter(lock -> lock.id() == id)
                .findFirst()
                .ifPresentOrElse(
                        lock -> requireOperator(requester, lock.key()),
                        () -> requireOnAllClusters(requester, Role.OPERATOR));
    }

    private void requireOperatorOfRecoveries(Requester requester, RecoveryChange.Acknowledge acknowledge) {
        if (requester.permissions().hasOnAllClusters(Role.OPERATOR)) {
            return;
        }
        String text = acknowledge.scope().text();
        Optional<String> alias = switch (acknowledge.scope().kind()) {
            case ID, UID -> fleet.state().recoveries().byUidOrNumber(text).map(this::aliasOf);
            case INSTANCE -> InstanceKey.parse(text).flatMap(this::aliasOf);
            case CLUSTER -> fleet.findCluster(text).map(this::owningAlias);
            case ALL -> Optional.empty();
        };
        alias.ifPresentOrElse(
                name -> requireOnAlias(requester, Role.OPERATOR, name),
                () -> requireOnAllClusters(requester, Role.OPERATOR));

        // A name also selects the recoveries of another cluster that had this name or alias earlier.
        RecoveryHistory before = fleet.state().recoveries();
        RecoveryHistory after = acknowledge.applyTo(fleet.state()).state().recoveries();
        before.recoveries().stream()
                .filter(recovery -> recovery.acknowledgement().isEmpty())
                .filter(recovery -> after.recovery(recovery.uid())
                        .flatMap(RecoveryRecord::acknowledgement)
                        .isPresent())
                .forEach(recovery -> requireOnAlias(requester, Role.OPERATOR, aliasOf(recovery)));
    }

    /** The current alias of the recovered cluster, or the recorded alias if the cluster's servers are gone. */
    private String aliasOf(RecoveryRecord recovery) {
        return recovery.successor()
                .flatMap(this::aliasOf)
                .or(() -> aliasOf(recovery.failure().key()))
                .orElse(recovery.failure().clusterAlias());
    }

    private Optional<String> aliasOf(InstanceKey server) {
        return aliasOf(fleet.view(), server);
    }

    /** The alias whose roles apply to the server; empty if the server belongs to no cluster, or to several. */
    public static Optional<String> aliasOf(FleetView view, InstanceKey server) {
        boolean hasSeveralSources = view.member(server)
                .filter(member -> !member.observation().otherChannels().isEmpty())
                .isPresent();
        return hasSeveralSources ? Optional.empty() : view.clusterOf(server).map(cluster -> owningAlias(view, cluster));
    }

    /** A former primary or lost replica still belongs to the cluster that it was part of. */
    private String owningAlias(ClusterView cluster) {
        return owningAlias(fleet.view(), cluster);
    }

    private static String owningAlias(FleetView view, ClusterView cluster) {
        return LeftBehindServers.owningCluster(view, cluster).orElse(cluster).alias();
    }

    /** @param missingRight such as "the role admin" */
    private static Rejected denial(Requester requester, String missingRight) {
        return new Rejected(
                ProblemCode.NOT_PERMITTED,
                "this request needs " + missingRight + "; the roles of " + requester.user() + " are: "
                        + requester.permissions().describe(),
                "Ask an administrator for the role. An API token also needs the role itself.");
    }
}
