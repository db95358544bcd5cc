package io.quorate.control.act.recovery.run;

import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.control.act.recovery.plan.SemiSyncRoles;
import io.quorate.model.Acknowledgers;
import io.quorate.model.Annotations;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Topology;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Reads and writes a primary's {@link Acknowledgers} in the Raft log during a recovery. Not thread-safe. */
public final class AcknowledgerStore {

    private final RecoveryContext context;
    private Optional<MetadataChange.PutTag> latestChange = Optional.empty();
    private CompletionStage<Optional<String>> latestCommit = CompletableFuture.completedFuture(Optional.empty());

    public AcknowledgerStore(RecoveryContext context) {
        this.context = context;
    }

    /** The server's committed record. */
    public Optional<Acknowledgers> read(InstanceKey server) {
        return Acknowledgers.inTags(
                context.services().log().state().metadata().tags().getOrDefault(server, new TreeMap<>()));
    }

    /**
     * The topology with the server's committed record, which may be weaker than the published one. The reconciler
     * changes no server once a recovery is registered, so the result stays true during the recovery.
     */
    public Topology withCommittedRecord(Topology topology, InstanceKey server) {
        Optional<Acknowledgers> record = read(server);
        if (topology.member(server).flatMap(Acknowledgers::of).equals(record)) {
            return topology;
        }
        return Topology.of(
                topology.name(),
                topology.members().stream().map(Member::observation).toList(),
                key -> topology.member(key)
                        .map(member -> key.equals(server)
                                ? member.annotations().withTag(Acknowledgers.TAG, record.map(Acknowledgers::toTag))
                                : member.annotations())
                        .orElse(Annotations.NONE));
    }

    /** Proposes the new primary's record, unless there is none or it has just been proposed. Returns at once. */
    public void propose(Optional<SemiSyncRoles> roles) {
        Optional<MetadataChange.PutTag> change = roles.flatMap(assigned -> assigned.record()
                .map(record -> new MetadataChange.PutTag(assigned.primary(), Acknowledgers.TAG, record.toTag())));
        if (change.isEmpty() || change.equals(latestChange)) {
            return;
        }
        latestChange = change;
        // A former leader's proposal would be forwarded, and could replace a newer record.
        latestCommit = context.mustStop()
                ? CompletableFuture.completedFuture(
                        Optional.of("this node may no longer store the acknowledging replicas"))
                : context.services()
                        .log()
                        .propose(change.get())
                        .handle((outcome, error) -> error == null
                                ? outcome.fold(id -> Optional.<String>empty(), Optional::of)
                                : Optional.of("failed to store the acknowledging replicas: " + error.getMessage()));
    }

    /** As {@link #propose}, but waits for the commit. Returns the reason if the commit fails. */
    public Optional<String> commit(Optional<SemiSyncRoles> roles) {
        propose(roles);
        return latestChange.isEmpty() ? Optional.empty() : context.tasks().await(latestCommit);
    }
}
