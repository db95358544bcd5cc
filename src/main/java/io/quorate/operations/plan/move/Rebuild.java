package io.quorate.operations.plan.move;

import io.quorate.model.ClusterScope;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ReplicationChannel.Positioning;
import io.quorate.model.ServerVersion;
import io.quorate.model.Topology;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.OwnTransactions;
import io.quorate.operations.plan.Checked;
import io.quorate.operations.plan.Plan;
import io.quorate.operations.plan.Planned;
import io.quorate.operations.plan.Planned.Refusal;
import io.quorate.operations.plan.Prediction;
import io.quorate.operations.plan.RefusalCode;
import io.quorate.operations.plan.Replica;
import io.quorate.operations.plan.ServerAction;
import io.quorate.operations.plan.Situation;
import io.quorate.operations.plan.Stage;
import io.quorate.operations.plan.Step;
import io.quorate.operations.plan.Strand;
import io.quorate.operations.plan.Strand.IfItFails;
import io.quorate.operations.plan.move.Rejoin.Pair;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Rejoining for servers that cannot as they are: MySQL's clone plugin replaces all their data by those of the successor,
 * or better of one of its replicas, which has no clients that write. Everything that can be known beforehand is, since
 * after the first statement there is no way back.
 */
record Rebuild(Rejoin asked) {

    private static final String BY_OTHER_MEANS = "restore it from a backup";

    /** Who gives the data; empty when nobody can. */
    private Optional<Instance> donor(Topology known) {
        Optional<ServerVersion> version =
                known.member(asked.server()).flatMap(Member::instance).map(Instance::version);
        return Stream.concat(
                        known.replicasOf(asked.below()).stream().filter(Rebuild::isFaithful),
                        known.member(asked.below()).stream())
                .filter(Member::isLastCheckValid)
                .flatMap(member -> member.instance().stream())
                .filter(instance -> !instance.key().equals(asked.server()))
                .filter(instance -> version.filter(
                                own -> reasonAgainst(own, instance.version()).isEmpty())
                        .isPresent())
                .findFirst();
    }

    /** Whether it holds all that its source holds, or will in a moment, and nothing else. A clone copies all channels. */
    private static boolean isFaithful(Member replica) {
        return replica.instance()
                .filter(instance -> !instance.gtid().hasErrant() && !ClusterScope.isMultiSource(instance))
                .flatMap(Instance::channel)
                .filter(ReplicationChannel::isReplicating)
                .filter(channel ->
                        !channel.isFiltered() && channel.configuredDelay().isZero())
                .isPresent();
    }

    /** Until 8.0.36 both had to be of the very same version, since then of the same line. */
    static Optional<String> reasonAgainst(ServerVersion taker, ServerVersion donor) {
        if (!taker.isAtLeast(8, 0, 17)) {
            return Optional.of("cloning needs MySQL 8.0.17 or later, and this is " + taker);
        }
        boolean isSameLine = taker.line().equals(donor.line());
        boolean isSame = isSameLine && taker.patch() == donor.patch();
        boolean isFree = taker.isAtLeast(8, 0, 37) && donor.isAtLeast(8, 0, 37);
        return isSame || (isSameLine && isFree)
                ? Optional.empty()
                : Optional.of(taker + " cannot clone " + donor
                        + ": the versions must match up to 8.0.36, and the release series after that");
    }

    Planned plan(Checked<Pair> pair, Situation situation) {
        return pair.unless(Rebuild::toFlavor)
                .unless(this::toWriters)
                .unless(p -> toReplicas(situation))
                .unless(p -> toOtherClusters(p, situation))
                .unless(this::toSuccessor)
                .unless(p -> toDonors(p, situation))
                .unless(p -> toAccount(p, situation))
                .plan(p -> ready(p, situation));
    }

    private static Optional<Refusal> toFlavor(Pair pair) {
        return pair.positioning() == Positioning.ORACLE_GTID
                ? Optional.empty()
                : Optional.of(new Refusal(
                        RefusalCode.CANNOT_REPLICATE,
                        pair.returned().key() + " is " + pair.returned().version() + ", which has no clone plugin",
                        BY_OTHER_MEANS));
    }

    private Optional<Refusal> toWriters(Pair pair) {
        return pair.returned().isReadOnly()
                ? Optional.empty()
                : Optional.of(new Refusal(
                        RefusalCode.WRONG_STATE,
                        asked.server() + " is writable, and all its data would be deleted",
                        "check that it is the right server, then run set-read-only " + asked.server()));
    }

    private Optional<Refusal> toReplicas(Situation situation) {
        List<InstanceKey> replicas =
                situation.replicasOf(asked.server()).stream().map(Member::key).toList();
        return replicas.isEmpty()
                ? Optional.empty()
                : Optional.of(new Refusal(
                        RefusalCode.WRONG_STATE,
                        replicas + " replicate from " + asked.server() + " and would lose their source",
                        "relocate them first"));
    }

    private Optional<Refusal> toOtherClusters(Pair pair, Situation situation) {
        boolean hasOthers = ClusterScope.isMultiSource(pair.returned())
                || situation
                        .member(asked.server())
                        .filter(member -> !member.observation().otherChannels().isEmpty())
                        .isPresent();
        return hasOthers
                ? Optional.of(new Refusal(
                        RefusalCode.WRONG_STATE,
                        asked.server()
                                + " replicates from several sources, and a clone would erase the data of the others",
                        "remove its other channels first, or " + BY_OTHER_MEANS))
                : Optional.empty();
    }

    /** The data of whoever is neither the primary nor follows it are not the ones to keep. */
    private Optional<Refusal> toSuccessor(Pair pair) {
        Instance successor = pair.successor();
        return !successor.isReadOnly() || successor.isReplicating()
                ? Optional.empty()
                : Optional.of(new Refusal(
                        RefusalCode.WRONG_STATE,
                        successor.key() + " is neither writable nor replicating: its data may be stale",
                        "name the primary"));
    }

    private Optional<Refusal> toDonors(Pair pair, Situation situation) {
        return donor(situation.topology()).isPresent()
                ? Optional.empty()
                : Optional.of(new Refusal(
                        RefusalCode.NOBODY,
                        "no clone donor is available for " + asked.server() + ": "
                                + reasonAgainst(
                                                pair.returned().version(),
                                                pair.successor().version())
                                        .orElse("no server with this data is reachable"),
                        BY_OTHER_MEANS));
    }

    /** What the server itself knows of accounts is deleted too. */
    private Optional<Refusal> toAccount(Pair pair, Situation situation) {
        return asked.lender(situation).isPresent() || pair.successor().replicationCredentialsAvailable()
                ? Optional.empty()
                : Optional.of(new Refusal(
                        RefusalCode.NOBODY,
                        asked.below() + " has no running replica whose replication account " + asked.server()
                                + " could use afterwards",
                        "set ReplicationCredentialsQuery"));
    }

    private Planned ready(Pair pair, Situation situation) {
        InstanceKey server = asked.server();
        Instance donor = donor(situation.topology()).orElseThrow();
        List<Step> steps = new ArrayList<>();
        steps.add(new Step.Perform(server, new ServerAction.AskForCopy(donor.key())));
        Replica.of(pair.returned()).value().map(Replica::stop).ifPresent(steps::add);
        steps.add(new Step.Perform(server, new ServerAction.TakeCopy(donor.key())));
        List<Stage> stages = new ArrayList<>();
        stages.add(Stage.of("Replace all data of " + server, new Strand(server, IfItFails.ABORT, steps)));
        // It has the donor's channel then, and knows of accounts what the successor knows.
        Optional<Replica> lender = asked.lender(situation);
        String channel = Replica.of(donor)
                .value()
                .or(() -> lender)
                .map(replica -> replica.channel().name())
                .orElse("");
        Pair copied = new Pair(pair.successor(), pair.successor(), pair.positioning());
        stages.addAll(asked.stages(copied, channel, lender, situation));
        return new Planned.Ready(
                new Plan(stages), Prediction.of(server, asked.below()).risking(risks(pair)));
    }

    private List<String> risks(Pair pair) {
        InstanceKey server = asked.server();
        List<String> risks = new ArrayList<>();
        risks.add("ALL DATA on " + server + " is permanently deleted");
        Optional<GtidSet> has = pair.returned().gtid().executed();
        Optional<GtidSet> had = pair.successor().gtid().executed();
        if (has.isPresent() && had.isPresent()) {
            GtidSet own = OwnTransactions.of(has.get(), had.get());
            risks.add(
                    own.isEmpty()
                            ? "it has no errant transactions; rejoin without --clone may be enough"
                            : "no other server has its transactions " + own.toLine() + "; export-transactions " + server
                                    + " saves them");
        }
        risks.add("if mysqld has no supervisor process, start " + server + " manually after the clone");
        risks.add("it restarts writable unless its configuration file sets read_only = ON, and is set read-only as"
                + " soon as it is reachable");
        return risks;
    }
}
