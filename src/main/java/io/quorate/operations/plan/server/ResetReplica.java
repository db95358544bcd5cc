package io.quorate.operations.plan.server;

import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.operations.plan.OnOneServer;
import io.quorate.operations.plan.Operation;
import io.quorate.operations.plan.Planned;
import io.quorate.operations.plan.Planned.Refusal;
import io.quorate.operations.plan.Prediction;
import io.quorate.operations.plan.RefusalCode;
import io.quorate.operations.plan.Replica;
import io.quorate.operations.plan.Situation;
import io.quorate.operations.plan.Step;
import java.util.List;
import java.util.Optional;

/** Makes a server forget its source, with credentials, TLS settings and relay logs; only the channel in question. */
public record ResetReplica(InstanceKey key) implements Operation {

    @Override
    public String name() {
        return "reset-slave";
    }

    @Override
    public String describe() {
        return "reset replication on " + key;
    }

    @Override
    public List<InstanceKey> named() {
        return List.of(key);
    }

    @Override
    public Planned plan(Situation situation) {
        return situation.live(key).unless(this::groupMember).plan(this::reset);
    }

    private Optional<Refusal> groupMember(Instance instance) {
        return instance.isGroupSecondary()
                ? Optional.of(Refusal.of(
                        RefusalCode.GROUP_MEMBER,
                        key + " is a secondary of a replication group and has no source of its own"))
                : Optional.empty();
    }

    /** A server without a source has nothing to forget. */
    private Planned reset(Instance instance) {
        return instance.channel()
                .<Planned>map(channel -> reset(new Replica(instance, channel)))
                .orElseGet(OnOneServer::nothing);
    }

    private Planned reset(Replica replica) {
        Planned.Ready ready = OnOneServer.ready(
                "Reset replication on " + key,
                key,
                List.of(
                        replica.stop(),
                        new Step.ResetReplication(key, replica.channel().name())),
                replica.restart());
        Prediction prediction = ready.prediction()
                .cutting(key)
                .risking(List.of("The account" + userOf(replica)
                        + " and the TLS settings with which " + key + " replicated from " + replica.source()
                        + " are lost on it"));
        return new Planned.Ready(ready.plan(), prediction);
    }

    private static String userOf(Replica replica) {
        String user = replica.channel().user();
        return user.isEmpty() ? "" : " '" + user + "'";
    }
}
