package io.quorate.http.v1.operations;

import io.quorate.api.KeyJson;
import io.quorate.http.Answer;
import io.quorate.operations.plan.move.Detach;
import io.quorate.operations.plan.move.MakeCoPrimary;
import io.quorate.operations.plan.move.MakeLocalSource;
import io.quorate.operations.plan.move.MakePrimary;
import io.quorate.operations.plan.move.Match;
import io.quorate.operations.plan.move.MatchReplicas;
import io.quorate.operations.plan.move.MatchReplicasUp;
import io.quorate.operations.plan.move.MatchUp;
import io.quorate.operations.plan.move.MoveBelow;
import io.quorate.operations.plan.move.MoveByGtid;
import io.quorate.operations.plan.move.MoveEquivalent;
import io.quorate.operations.plan.move.MoveReplicasByGtid;
import io.quorate.operations.plan.move.MoveReplicasUp;
import io.quorate.operations.plan.move.MoveUp;
import io.quorate.operations.plan.move.Reattach;
import io.quorate.operations.plan.move.Regroup;
import io.quorate.operations.plan.move.RegroupBinlogServers;
import io.quorate.operations.plan.move.RegroupByMatching;
import io.quorate.operations.plan.move.Rejoin;
import io.quorate.operations.plan.move.Relocate;
import io.quorate.operations.plan.move.RelocateReplicas;
import io.quorate.operations.plan.move.Rematch;
import io.quorate.operations.plan.move.Repoint;
import io.quorate.operations.plan.move.RepointReplicas;
import io.quorate.operations.plan.move.TakeSiblings;
import io.quorate.operations.plan.move.TakeSource;
import io.quorate.operations.run.OperationReport.Concluded;
import java.util.Optional;

/** Moving replicas about, under the names that the old systems gave it. */
public final class RelocationRoutes {

    private static final String BELOW = "/:host/:port/:belowHost/:belowPort";

    private final OperationEndpoints endpoints;

    public RelocationRoutes(OperationEndpoints endpoints) {
        this.endpoints = endpoints;
    }

    public void add() {
        addOne();
        addMany();
        addSwaps();
        addRegrouping();
        addMatching();
    }

    private void addOne() {
        endpoints.add(
                (r, k) -> new Relocate(k.own(), k.other()),
                endpoints.instance("Instance %s relocated below %s"),
                "relocate" + BELOW,
                "relocate-below" + BELOW);
        endpoints.add(
                (r, k) -> new MoveByGtid(k.own(), k.other()),
                endpoints.instance("Instance %s moved below %s by GTID"),
                "move-below-gtid" + BELOW,
                "move-gtid" + BELOW);
        endpoints.add(
                (r, k) -> new Rejoin(k.own(), k.other(), r.query("clone").equals("true")),
                endpoints.instance("Instance %s rejoined below %s"),
                "rejoin" + BELOW);
        endpoints.add(
                (r, k) -> new Rejoin(
                        k.own(), endpoints.heirOf(k.own()), r.query("clone").equals("true")),
                endpoints.instance("Instance %s rejoined"),
                "rejoin/:host/:port");
        endpoints.add(
                (r, k) -> new Repoint(k.own(), k.second()),
                endpoints.instance("Instance %s repointed at %s"),
                "repoint" + BELOW);
        endpoints.add(
                (r, k) -> new Repoint(k.own(), Optional.empty()),
                endpoints.instance("Instance %s repointed at its master"),
                "repoint/:host/:port");
        endpoints.add((r, k) -> new MoveUp(k.own()), endpoints.instance("Instance %s moved up"), "move-up/:host/:port");
        endpoints.add(
                (r, k) -> new MoveBelow(k.own(), k.other()),
                endpoints.instance("Instance %s moved below %s"),
                "move-below/:host/:port/:siblingHost/:siblingPort");
        endpoints.add(
                (r, k) -> new MoveEquivalent(k.own(), k.other()),
                endpoints.instance("Instance %s moved below %s by equivalent coordinates"),
                "move-equivalent" + BELOW);
        endpoints.add(
                (r, k) -> new Detach(k.own()),
                endpoints.instance("Instance %s detached from its master"),
                "detach-replica/:host/:port",
                "detach-slave/:host/:port",
                "detach-replica-master-host/:host/:port",
                "detach-slave-master-host/:host/:port");
        endpoints.add(
                (r, k) -> new Reattach(k.own()),
                endpoints.instance("Instance %s reattached to its master"),
                "reattach-replica/:host/:port",
                "reattach-slave/:host/:port",
                "reattach-replica-master-host/:host/:port",
                "reattach-slave-master-host/:host/:port");
    }

    private void addMany() {
        endpoints.add(
                (r, k) -> new RelocateReplicas(k.own(), k.other(), r.query("pattern")),
                endpoints.moved("Relocated %d replicas of %s below %s"),
                "relocate-replicas" + BELOW,
                "relocate-slaves" + BELOW);
        endpoints.add(
                (r, k) -> new MoveReplicasByGtid(k.own(), k.other(), r.query("pattern")),
                endpoints.movedBelow("Moved %d replicas of %s below %s by GTID"),
                "move-replicas-gtid" + BELOW,
                "move-slaves-gtid" + BELOW);
        endpoints.add(
                (r, k) -> new MoveReplicasUp(k.own(), r.query("pattern")),
                endpoints.moved("Moved up %d replicas of %s"),
                "move-up-replicas/:host/:port",
                "move-up-slaves/:host/:port");
        endpoints.add(
                (r, k) -> new RepointReplicas(k.own(), k.second().orElse(k.own()), r.query("pattern")),
                endpoints.moved("Repointed %d replicas of %s"),
                "repoint-replicas/:host/:port",
                "repoint-slaves/:host/:port",
                "repoint-replicas" + BELOW,
                "repoint-slaves" + BELOW);
    }

    private void addSwaps() {
        endpoints.add(
                (r, k) -> new TakeSiblings(k.own()),
                (ended, k) -> endpoints
                        .instance("Took " + ended.moved().size() + " siblings of %s")
                        .of(ended, k),
                "take-siblings/:host/:port",
                "enslave-siblings/:host/:port");
        endpoints.add(
                (r, k) -> new TakeSource(k.own()),
                endpoints.instance("Instance %s took its master"),
                "take-master/:host/:port",
                "enslave-master/:host/:port");
        endpoints.add(
                (r, k) -> new MakeCoPrimary(k.own()),
                endpoints.instance("Instance %s is co-master of its master now"),
                "make-co-master/:host/:port");
        endpoints.add(
                (r, k) -> new MakeLocalSource(k.own()),
                endpoints.instance("Instance %s is a local master now"),
                "make-local-master/:host/:port");
        endpoints.add(
                (r, k) -> new MakePrimary(k.own()),
                endpoints.instance("Instance %s is the master now"),
                "make-master/:host/:port");
    }

    private void addRegrouping() {
        endpoints.add(
                (r, k) -> new Regroup(k.own()),
                RelocationRoutes::regrouped,
                "regroup-replicas/:host/:port",
                "regroup-slaves/:host/:port",
                "regroup-replicas-gtid/:host/:port",
                "regroup-slaves-gtid/:host/:port");
        endpoints.add(
                (r, k) -> new RegroupBinlogServers(k.own()),
                RelocationRoutes::regrouped,
                "regroup-replicas-bls/:host/:port",
                "regroup-slaves-bls/:host/:port");
        endpoints.add(
                (r, k) -> new RegroupByMatching(k.own()),
                RelocationRoutes::regrouped,
                "regroup-replicas-pgtid/:host/:port",
                "regroup-slaves-pgtid/:host/:port");
    }

    private void addMatching() {
        endpoints.add(
                (r, k) -> new Match(k.own(), k.other()),
                endpoints.instance("Instance %s matched below %s"),
                "match" + BELOW,
                "match-below" + BELOW);
        endpoints.add(
                (r, k) -> new MatchUp(k.own()), endpoints.instance("Instance %s matched up"), "match-up/:host/:port");
        endpoints.add(
                (r, k) -> new Rematch(k.own()),
                endpoints.instance("Instance %s matched below its master anew"),
                "rematch/:host/:port");
        endpoints.add(
                (r, k) -> new MatchReplicas(k.own(), k.other(), r.query("pattern")),
                endpoints.movedBelow("Matched %d replicas of %s below %s"),
                "match-replicas" + BELOW,
                "match-slaves" + BELOW);
        endpoints.add(
                (r, k) -> new MatchReplicasUp(k.own(), r.query("pattern")),
                endpoints.movedBelow("Matched up %d replicas of %s"),
                "match-up-replicas/:host/:port",
                "match-up-slaves/:host/:port");
    }

    private static Answer regrouped(Concluded ended, OperationEndpoints.Keys keys) {
        boolean isInVain = ended.moved().isEmpty() && !ended.errors().isEmpty();
        return isInVain
                ? Answer.error(OperationEndpoints.failure(ended))
                : Answer.ok(
                        ended.chosen().map(chosen -> chosen + " ").orElse("")
                                + OperationEndpoints.count("promoted; moved %d replicas of %s below it", ended, keys),
                        KeyJson.of(ended.chosen().orElse(keys.own())));
    }
}
