package io.quorate.readiness;

import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.readmodel.ClusterView;
import io.quorate.readmodel.FleetView;
import io.quorate.readmodel.QuarantinedServer;
import io.quorate.readmodel.SuccessorChain;
import io.quorate.recovery.plan.readiness.ReadinessForecast;
import io.quorate.text.ShellWord;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Builds the remarks of the {@code why} command, which describe cluster conditions that trigger no recovery. */
final class Remarks {

    private final ClusterView cluster;
    private final FleetView fleet;
    private final Instant now;

    private Remarks(ClusterView cluster, FleetView fleet, Instant now) {
        this.cluster = cluster;
        this.fleet = fleet;
        this.now = now;
    }

    /**
     * One sentence per condition, with a remedy where there is one.
     *
     * @param failures the current failures; if there are any, the result contains only remarks about replaced primaries
     */
    static List<String> of(ClusterView cluster, List<ReadinessForecast> failures, FleetView fleet, Instant now) {
        Remarks remarks = new Remarks(cluster, fleet, now);
        List<String> replacedPrimaryRemarks = new ArrayList<>();
        for (Member primary : cluster.topology().roots()) {
            remarks.currentPrimary(primary.key())
                    .map(currentPrimary -> remarks.describeReplacedPrimary(primary, currentPrimary))
                    .or(() -> remarks.describeFormerCoPrimary(primary))
                    .ifPresent(replacedPrimaryRemarks::add);
        }
        return replacedPrimaryRemarks.isEmpty() && failures.isEmpty() ? remarks.otherRemarks() : replacedPrimaryRemarks;
    }

    private List<String> otherRemarks() {
        return Stream.concat(
                        describeReadOnly().stream(),
                        cluster.topology().members().stream().flatMap(member -> describeUnreachable(member).stream()))
                .toList();
    }

    /**
     * The remark for an unreachable server that is not diagnosed as a failure: a server without replicas needs no
     * recovery, and a replication group handles its own members.
     */
    private Optional<String> describeUnreachable(Member member) {
        if (member.isDowntimedAt(now) || member.annotations().isInMaintenanceAt(now)) {
            return Optional.empty();
        }
        String advice = member.instance()
                .flatMap(Instance::group)
                .map(group -> group.isPrimary()
                        ? "Group Replication elects a new primary if a majority of members remains"
                        : "its replication group continues if a majority of members remains")
                .orElse("no recovery is needed");
        return member.observation()
                .failure()
                .map(failure -> member.key()
                        + (failure.isUnreachable()
                                ? " is unreachable; "
                                : " cannot be read: " + failure.message() + "; ")
                        + advice);
    }

    /** The server that replaced this primary, if that server is now in a different topology. */
    private Optional<InstanceKey> currentPrimary(InstanceKey primary) {
        return SuccessorChain.currentSuccessorOf(
                        primary, fleet.state().recoveries().recoveries())
                .filter(currentPrimary -> cluster.member(currentPrimary).isEmpty());
    }

    /**
     * The remark for an unreachable co-primary that was replaced. It is still in the same topology, because the
     * co-primary that took over keeps its channel to that server.
     */
    private Optional<String> describeFormerCoPrimary(Member primary) {
        return SuccessorChain.currentSuccessorOf(
                        primary.key(), fleet.state().recoveries().recoveries())
                .filter(currentPrimary -> primary.isCoPrimary() && !primary.isLastCheckValid())
                .map(currentPrimary -> primary.key() + " was replaced by " + currentPrimary
                        + "; once started, it rejoins automatically as a read-only replica");
    }

    private String describeReplacedPrimary(Member primary, InstanceKey currentPrimary) {
        InstanceKey key = primary.key();
        String advice = QuarantinedServer.of(fleet).stream()
                .filter(quarantinedServer -> quarantinedServer.key().equals(key))
                .findFirst()
                .map(quarantinedServer -> "it has transactions that " + currentPrimary + " never had ("
                        + quarantinedServer.errantGtids().toLine() + "); save them: quorate-client export-transactions "
                        + ShellWord.of(key)
                        + ", then rebuild it: quorate-client rejoin " + ShellWord.of(key) + " --clone")
                .orElse((primary.isLastCheckValid() ? "" : "once it is reachable again, ")
                        + "make it a replica: quorate-client " + rejoinCommand(primary, currentPrimary));
        return key + " was replaced by " + currentPrimary + "; " + advice;
    }

    /**
     * The command that makes the replaced primary a replica. A former co-primary needs {@code relocate} rather than
     * {@code rejoin}, because it still has a source: the other former co-primary.
     */
    private static String rejoinCommand(Member primary, InstanceKey currentPrimary) {
        return primary.isCoPrimary()
                ? "relocate " + ShellWord.of(primary.key()) + " " + ShellWord.of(currentPrimary)
                : "rejoin " + ShellWord.of(primary.key());
    }

    /**
     * The remark for a read-only primary. It is needed because a read-only primary is diagnosed as a failure only with
     * {@code RecoverNonWriteableMaster}, and never during maintenance.
     */
    private Optional<String> describeReadOnly() {
        List<Member> primaries = cluster.topology().roots();
        boolean isReadOnly = cluster.size() > 1
                && !primaries.isEmpty()
                && primaries.stream().allMatch(Remarks::isReachableAndReadOnly);
        return isReadOnly
                ? Optional.of("writes are unavailable: the primary "
                        + primaries.get(0).key() + " is read-only; run: quorate-client set-writeable "
                        + ShellWord.of(primaries.get(0).key()))
                : Optional.empty();
    }

    private static boolean isReachableAndReadOnly(Member primary) {
        return primary.isLastCheckValid()
                && primary.instance().filter(Instance::isReadOnly).isPresent();
    }
}
