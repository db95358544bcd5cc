package io.quorate.operations.plan.move;

import io.quorate.model.Acknowledgers;
import io.quorate.model.ClusterScope;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ServerVersion;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.UnreplicatedTransactions;
import io.quorate.operations.plan.Checked;
import io.quorate.operations.plan.PlanContext;
import io.quorate.operations.plan.PlanningResult.Refusal;
import io.quorate.operations.plan.RefusalCode;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Chooses the server whose data is copied. A replica of the recipient's future source is preferred to that source,
 * because a replica serves no writes.
 *
 * @param versionMismatch returns why the recipient cannot use a copy of a server with this version
 */
record DonorChoice(
        Instance recipient,
        Instance source,
        PlanContext planContext,
        Function<ServerVersion, Optional<String>> versionMismatch) {

    /** @param requested the operator's choice, which must pass the same checks but need not be in service */
    Checked<Instance> choose(Optional<InstanceKey> requested) {
        return requested.map(this::check).orElseGet(this::best);
    }

    private Checked<Instance> check(InstanceKey requested) {
        Optional<Member> donor = Stream.concat(replicas(), sourceMember())
                .filter(member -> member.key().equals(requested))
                .findFirst();
        Optional<String> objection = donor.isPresent()
                ? objection(donor.get())
                : Optional.of("it must be " + source.key() + " or another of that server's replicas");
        return objection.isPresent()
                ? Checked.refused(new Refusal(
                        RefusalCode.NO_SUITABLE_SERVER,
                        requested + " cannot be the donor: " + objection.get(),
                        "name another donor, or let Quorate choose"))
                : Checked.of(donor.flatMap(Member::instance).orElseThrow());
    }

    private Checked<Instance> best() {
        return Stream.concat(replicas().filter(this::isInService).sorted(preference()), sourceMember())
                .filter(member -> objection(member).isEmpty())
                .flatMap(member -> member.instance().stream())
                .findFirst()
                .map(Checked::of)
                .orElseGet(() -> Checked.refused(new Refusal(
                        RefusalCode.NO_SUITABLE_SERVER,
                        "no clone donor is available for " + recipient.key() + ": "
                                + sourceMember()
                                        .findFirst()
                                        .flatMap(this::objection)
                                        .orElse("no server with this data is reachable"),
                        "restore it from a backup")));
    }

    private Stream<Member> replicas() {
        return planContext.replicasOf(source.key()).stream()
                .filter(member -> !member.key().equals(recipient.key()));
    }

    private Stream<Member> sourceMember() {
        return planContext.member(source.key()).stream();
    }

    private boolean isInService(Member replica) {
        return !replica.hasOwnDowntimeAt(planContext.now())
                && !replica.annotations().isInMaintenanceAt(planContext.now());
    }

    /** A copy slows the donor down, and commits may wait for an acknowledging replica. */
    private Comparator<Member> preference() {
        Acknowledgers acknowledgers =
                sourceMember().findFirst().flatMap(Acknowledgers::of).orElse(Acknowledgers.NONE);
        String dataCenter = planContext
                .member(recipient.key())
                .map(member -> member.location().dataCenter())
                .orElse("");
        return Comparator.<Member, Boolean>comparing(replica ->
                        !replica.isLagWithin(planContext.policy().thresholds().reasonableLag()))
                .thenComparing(replica -> !replica.location().dataCenter().equals(dataCenter))
                .thenComparing(replica -> acknowledgers.servers().contains(replica.key()));
    }

    private Optional<String> objection(Member donor) {
        Instance instance = donor.instance().orElse(null);
        if (instance == null || !donor.isLastCheckValid()) {
            return Optional.of(donor.key() + " is unreachable");
        }
        if (donor.annotations().tags().containsKey(PendingCopy.TAG)) {
            return Optional.of("the copy to " + donor.key() + " is unfinished");
        }
        return versionMismatch
                .apply(instance.version())
                .or(() -> donor.key().equals(source.key()) ? Optional.empty() : objectionToReplica(instance));
    }

    private Optional<String> objectionToReplica(Instance replica) {
        Optional<ReplicationChannel> channel = replica.channel().filter(ReplicationChannel::isReplicating);
        if (channel.isEmpty()) {
            return Optional.of("it is not replicating");
        }
        if (channel.get().isFiltered() || !channel.get().configuredDelay().isZero()) {
            return Optional.of("it has a replication filter or delay");
        }
        if (ClusterScope.isMultiSource(replica)) {
            return Optional.of("it has several sources, and a copy would include their data");
        }
        if (replica.gtid().hasErrant()) {
            return Optional.of("it has errant transactions");
        }
        return isBehindRecipient(replica)
                ? Optional.of("it has not yet applied some transactions that " + recipient.key() + " has")
                : Optional.empty();
    }

    /** A former primary would skip the missing transactions, because they carry its own {@code server_id}. */
    private boolean isBehindRecipient(Instance replica) {
        Optional<GtidSet> unapplied = source.gtid()
                .executed()
                .flatMap(all -> replica.gtid().executed().map(all::subtract));
        return unapplied
                .flatMap(gtids -> recipient
                        .gtid()
                        .executed()
                        .map(executed ->
                                !UnreplicatedTransactions.of(gtids, executed).equals(gtids)))
                .orElse(false);
    }
}
