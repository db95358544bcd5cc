package io.quorate.control.act.recovery.run;

import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.ClusterChange.RenameCluster;
import io.quorate.consensus.statemachine.ClusterRegistry;
import io.quorate.consensus.statemachine.Formats;
import io.quorate.consensus.statemachine.FormerAliasKeys;
import io.quorate.consensus.statemachine.LosslessEndChange;
import io.quorate.consensus.statemachine.LosslessEndChange.DropLosslessEnd;
import io.quorate.consensus.statemachine.LosslessEndChange.RecordLosslessEnd;
import io.quorate.consensus.statemachine.LosslessEndChange.RecordSuccessorsGtids;
import io.quorate.consensus.statemachine.MetadataChange.BeginDowntime;
import io.quorate.consensus.statemachine.MetadataChange.EndDowntime;
import io.quorate.consensus.statemachine.RecordChange;
import io.quorate.consensus.statemachine.RecoveryChange.PublishSuccessor;
import io.quorate.consensus.statemachine.RegistrationChange.PutHostAttribute;
import io.quorate.consensus.statemachine.Registrations;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.model.Acknowledgers;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.Downtime;
import io.quorate.model.FailureSummary;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.LosslessEnd;
import io.quorate.model.Member;
import io.quorate.model.RecordEntry.PendingSemiSync;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ServerRecord;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.health.ObservedDeath;
import io.quorate.model.health.SemiSyncCluster;
import io.quorate.model.health.SemiSyncVerdict;
import io.quorate.model.intent.RequiredGtids;
import io.quorate.model.intent.WritesToRestore;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The changes to the replicated state after a promotion: the cluster's new name, its key-value entries and domain, and
 * the downtimes of lost servers.
 */
public final class PromotionChanges {

    private final RecoveryRequest request;
    private final RecoveryPolicy policy;

    public PromotionChanges(RecoveryRequest request, RecoveryPolicy policy) {
        this.request = request;
        this.policy = policy;
    }

    /**
     * The changes for a failover, including a downtime for the failed primary. To be proposed as soon as the successor
     * is writable.
     */
    public List<Change> forFailover(InstanceKey successor, Optional<GtidSet> held, RecoveryServices services) {
        List<Change> changes = new ArrayList<>(forTakeover(successor, held, services));
        changes.addAll(downtimes(List.of(request.failure().key()), services.now()));
        losslessEndChange(services).ifPresent(changes::add);
        return changes;
    }

    /** For a failover that has shown the successor's transactions to include every commit that a replica has acknowledged. */
    public List<Change> forProvenFailover(GtidSet held, RecoveryServices services) {
        return losslessEndChange(services).filter(RecordLosslessEnd.class::isInstance).stream()
                .<Change>map(record -> new RecordSuccessorsGtids(record.server(), record.recoveryUid(), held))
                .toList();
    }

    /** Without the guarantee, the record of an earlier failure must not pass for this one. */
    private Optional<LosslessEndChange> losslessEndChange(RecoveryServices services) {
        InstanceKey failed = request.failure().key();
        if (!services.log().supports(Formats.V8)) {
            return Optional.empty();
        }
        return request.topology()
                .member(failed)
                .flatMap(member -> losslessFailure(member, services))
                .<LosslessEndChange>map(failure -> new RecordLosslessEnd(failed, request.uid(), failure))
                .or(() -> services.state()
                        .metadata()
                        .losslessEndOf(failed)
                        .map(outdated -> new DropLosslessEnd(failed, outdated.recoveryUid())));
    }

    private Optional<LosslessEnd.Failure> losslessFailure(Member failed, RecoveryServices services) {
        Instance server = failed.instance().orElse(null);
        Instant probedAt = failed.observation().lastSeen().orElse(null);
        if (server == null
                || probedAt == null
                || !policy.durability().isLossless()
                || Acknowledgers.of(failed).filter(Acknowledgers::isGuaranteed).isEmpty()
                || SemiSyncVerdict.of(server).guaranteedCount() == 0) {
            return Optional.empty();
        }
        Optional<BinlogCoordinates> replicatedUpTo = request.topology().replicasOf(failed.key()).stream()
                .flatMap(replica -> replica.channel().stream())
                .map(ReplicationChannel::executedCoordinates)
                .filter(coordinates -> !coordinates.isEmpty())
                .max(Comparator.naturalOrder());
        return lastBinlogFile(server)
                .map(file -> new LosslessEnd.Failure(file, probedAt, replicatedUpTo, observedDeath(services)));
    }

    /** See {@link ObservedDeath}. */
    public Optional<Instant> observedDeath(RecoveryServices services) {
        FailureSummary failure = request.failure();
        return ObservedDeath.of(
                request.topology(),
                failure.key(),
                services.policies().of(failure.clusterName()).analysis().failureWindowForUnseenServer());
    }

    /** Hung commits block the query for the primary's own position. */
    private Optional<String> lastBinlogFile(Instance primary) {
        Stream<BinlogCoordinates> received = request.topology().replicasOf(primary.key()).stream()
                .filter(replica -> SemiSyncCluster.semiSync(replica).mayAcknowledge())
                .flatMap(replica -> replica.channel().stream())
                .map(ReplicationChannel::readCoordinates);
        return Optional.of(primary.binaryLog().coordinates())
                .filter(own -> !own.isEmpty())
                .or(() -> received.max(Comparator.naturalOrder()))
                .map(BinlogCoordinates::file)
                .filter(file -> !file.isEmpty());
    }

    /**
     * The changes for a takeover, where the former primary becomes a replica and gets no downtime.
     *
     * @param held the successor's transactions, which become the required GTIDs; empty to keep those
     */
    public List<Change> forTakeover(InstanceKey successor, Optional<GtidSet> held, RecoveryServices services) {
        List<Change> changes = new ArrayList<>();
        changes.add(publication(services, successor, held));
        ClusterRegistry clusters = services.state().clusters();
        String name = request.failure().clusterName();
        String recordedName = name.equals(request.topology().name()) ? clusters.recordedName(request.topology()) : name;
        changes.add(new RenameCluster(recordedName, successor.toString(), aliasToStore(successor)));
        changes.add(new EndDowntime(successor));
        InstanceKey formerPrimary = request.failure().key();
        ReplicatedState state = services.state();
        ServerRecord former = state.recordOf(formerPrimary);
        former.get(PendingSemiSync.class)
                .ifPresent(pending -> changes.add(RecordChange.put(successor, state.recordOf(successor), pending)));
        Stream.of(PendingSemiSync.class, WritesToRestore.class)
                .flatMap(type -> RecordChange.remove(formerPrimary, former, type).stream())
                .forEach(changes::add);
        String domain = request.failure().clusterDomain();
        if (!domain.isEmpty()) {
            changes.add(new PutHostAttribute(Registrations.NO_HOST, domain, successor.toString(), services.now()));
        }
        return changes;
    }

    /** Downtimes for the failed primary or for lost replicas, so that these servers cause no further recoveries. */
    public List<Change> downtimes(Collection<InstanceKey> lostServers, Instant now) {
        if (policy.lostServers().downtime().isZero()) {
            return List.of();
        }
        Instant endsAt = now.plus(policy.lostServers().downtime());
        return lostServers.stream()
                .<Change>map(key -> new BeginDowntime(
                        Downtime.lostInRecovery(key, policy.lostServers().owner(), now, endsAt)))
                .toList();
    }

    /**
     * The alias to store explicitly for the renamed cluster. Empty if that is not needed, because the cluster has no
     * alias or the successor's own probe reports the same alias.
     */
    private String aliasToStore(InstanceKey successor) {
        FailureSummary failure = request.failure();
        String successorAlias = request.topology()
                .instance(successor)
                .map(Instance::clusterAlias)
                .orElse("");
        boolean isAliasImplicit = failure.clusterAlias().isEmpty()
                || failure.clusterAlias().equals(failure.clusterName())
                || failure.clusterAlias().equals(successorAlias);
        return isAliasImplicit ? "" : failure.clusterAlias();
    }

    /**
     * The key-value entries that name the new primary. As in orchestrator, they are stored under the cluster's alias,
     * or under its former name if it has no alias. They are also stored under the cluster's former aliases. The entries
     * for the IP addresses are deleted here, and the leader writes them again once it has resolved the new primary's
     * addresses.
     */
    private PublishSuccessor publication(RecoveryServices services, InstanceKey successor, Optional<GtidSet> held) {
        FailureSummary failure = request.failure();
        String alias = failure.clusterAlias().isEmpty() ? failure.clusterName() : failure.clusterAlias();
        String prefix = services.keyValuePrefix().replaceAll("/+$", "") + "/";
        List<String> baseKeys = new ArrayList<>(
                FormerAliasKeys.find(services.state(), prefix, failure.key().toString(), alias));
        baseKeys.add(prefix + alias);
        SortedMap<String, String> entries = new TreeMap<>();
        SortedSet<String> addressKeys = new TreeSet<>();
        for (String baseKey : baseKeys) {
            entries.put(baseKey, successor.toString());
            entries.put(baseKey + "/hostname", successor.host());
            entries.put(baseKey + "/port", Integer.toString(successor.port()));
            addressKeys.addAll(List.of(baseKey + "/ipv4", baseKey + "/ipv6"));
        }
        return new PublishSuccessor(
                request.uid(), entries, addressKeys, held.map(gtids -> RequiredGtids.of(gtids, request.uid())));
    }
}
