package io.quorate.control.act.recovery.run;

import io.quorate.control.act.recovery.plan.SemiSyncRoles;
import io.quorate.model.Acknowledgers;
import io.quorate.model.Annotations;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Topology;
import io.quorate.model.Verdict;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Reads and writes a primary's {@link Acknowledgers} in the Raft log during a recovery. Not thread-safe. */
public final class AcknowledgerStore {

    private final RecoveryContext context;

    private record Write(InstanceKey primary, Acknowledgers record) {}

    private volatile Optional<Write> latestChange = Optional.empty();
    private CompletionStage<Verdict> latestCommit = CompletableFuture.completedFuture(Verdict.allowed());

    public AcknowledgerStore(RecoveryContext context) {
        this.context = context;
    }

    /** The server's committed record. */
    public Optional<Acknowledgers> read(InstanceKey server) {
        return context.records().of(server).get(Acknowledgers.class);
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
                                ? member.annotations().with(Acknowledgers.class, record)
                                : member.annotations())
                        .orElse(Annotations.NONE));
    }

    /** Proposes the new primary's record, unless there is none or it has just been proposed. Returns at once. */
    public void propose(Optional<SemiSyncRoles> roles) {
        Optional<Write> change =
                roles.flatMap(assigned -> assigned.record().map(record -> new Write(assigned.primary(), record)));
        if (change.isEmpty() || change.equals(latestChange)) {
            return;
        }
        latestChange = change;
        latestCommit =
                context.records().put(change.get().primary(), change.get().record(), _ -> latestChange.equals(change));
    }

    /** As {@link #propose}, but waits for the commit. */
    public Verdict commit(Optional<SemiSyncRoles> roles) {
        propose(roles);
        return context.tasks()
                .await(latestCommit)
                .withReason(reason -> "the acknowledging replicas are not stored: " + reason);
    }
}
