package io.quorate.health.findings;

import io.quorate.control.observe.readmodel.LeftBehindServers;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.ReplicationGaps;
import io.quorate.model.ServerStatus;
import io.quorate.model.findings.FindingAction;
import io.quorate.model.findings.FindingAction.Kind;
import io.quorate.model.findings.FindingCode;
import io.quorate.model.health.CutBinaryLog;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The rules for a former primary or lost replica that has not rejoined its cluster. */
final class LeftBehindRules {

    private LeftBehindRules() {}

    static List<DraftFinding> evaluate(ClusterFacts facts, LeftBehindServers.Server server) {
        List<DraftFinding> unacknowledged = UnacknowledgedTransactions.findings(facts, server);
        List<DraftFinding> errant = unacknowledged.isEmpty() && !server.isReplaced()
                ? ErrantFindings.of(facts, server.member()).stream().toList()
                : unacknowledged;
        DraftFinding state = state(facts, server);
        // A server with errant transactions cannot rejoin, so the suggestion to rejoin is left out.
        boolean isStateRelevant = errant.isEmpty() || state.code() == FindingCode.FENCED_SERVER_WRITABLE;
        return Stream.concat(
                        isStateRelevant ? Stream.of(state.withSince(server.since())) : Stream.empty(), errant.stream())
                .map(finding -> finding.silencedIf(
                        facts.topology().downtimeAt(facts.now()).isPresent()))
                .toList();
    }

    /**
     * An interrupted failover can fence the primary while its successor is still a replica. No other rule reports that
     * outage, because a fenced server is meant to be read-only.
     */
    static List<DraftFinding> unfinishedPromotion(ClusterFacts facts) {
        return facts.leftBehind().stream()
                .flatMap(server -> server.status().stream())
                .filter(status -> status.isFenced()
                        && facts.topology()
                                .primary()
                                .filter(root -> root.key().equals(status.key()) && !root.isCoPrimary())
                                .isPresent())
                .flatMap(fence -> facts.cluster().member(fence.primary()).stream()
                        .filter(successor -> isSeenSince(successor, fence)
                                && successor
                                        .instance()
                                        .filter(Instance::isReadOnly)
                                        .isPresent())
                        .map(successor -> facts.finding(
                                FindingCode.PRIMARY_READ_ONLY,
                                successor,
                                fence.key() + " is fenced, but its successor " + successor.key()
                                        + " is still a read-only replica, so the cluster accepts no writes",
                                Actions.showServer("Check that the successor has all the data. Then run reset-replica"
                                        + " and set-writeable for it, and start its replicas."))))
                .toList();
    }

    /** A failover that loses its successor fences that too, in favour of a former primary that may be fenced already. */
    static Optional<DraftFinding> noUnfencedPrimary(ClusterFacts facts) {
        return facts.topology().primary().flatMap(root -> {
            Set<InstanceKey> fenced = new TreeSet<>();
            Optional<ServerStatus> fence = facts.statuses().fenceOf(root.key());
            while (fence.isPresent() && fenced.add(fence.get().key())) {
                fence = facts.statuses().fenceOf(fence.get().primary());
            }
            return fence.map(repeated -> facts.finding(
                    FindingCode.PRIMARY_READ_ONLY,
                    root,
                    "Every former and intended primary is fenced, so the cluster accepts no writes: "
                            + fenced.stream().map(InstanceKey::toString).collect(Collectors.joining(", ")),
                    Actions.showServer("Find the server that has all the data, and make sure that the others take no"
                            + " writes. Then run release-fence and set-writeable for it, and rejoin the others.")));
        });
    }

    private static DraftFinding state(ClusterFacts facts, LeftBehindServers.Server server) {
        Member member = server.member();
        String name = (server.wasPrimary() ? "Former primary " : "Server ") + member.key();
        boolean isReachable = member.isLastCheckValid();
        Optional<ServerStatus> fence = server.status().filter(ServerStatus::isFenced);
        if (fence.isPresent() && isSeenWritable(member, fence.get())) {
            return facts.finding(
                    FindingCode.FENCED_SERVER_WRITABLE,
                    member,
                    name + " accepts writes, although " + fence.get().primary() + " has replaced it",
                    Actions.setReadOnly(member.key()));
        }
        if (server.isReplaced()) {
            return facts.finding(
                    FindingCode.SERVER_REPLACED,
                    member,
                    "The server at " + member.key() + " is not the one that the recovery left behind",
                    Actions.showServer("Find out which server this is. If it belongs elsewhere, run release-fence and"
                            + " forget. If it is meant for this cluster, rebuild it."));
        }
        if (fence.filter(status -> status.state() == ServerStatus.State.FENCE_PENDING)
                .isPresent()) {
            return facts.finding(
                    FindingCode.FENCE_UNCONFIRMED,
                    member,
                    name + " has not been confirmed read-only, so it may still accept writes",
                    Actions.showServer("Make sure that the server is stopped or that no client can reach it."
                            + describeReturn(facts, server)));
        }
        return facts.finding(
                FindingCode.SERVER_LEFT_BEHIND,
                member,
                name + (isReachable ? "" : " is unreachable and") + " has not rejoined the cluster",
                isReachable
                        ? newServerId(facts, member).orElseGet(() -> rejoin(server))
                        : Actions.showServer("Start the server and rejoin it, or forget it if it is retired."
                                + describeReturn(facts, server)));
    }

    /** Present if a rejoin would be refused, as after a restore from an older backup. */
    private static Optional<FindingAction> newServerId(ClusterFacts facts, Member member) {
        return facts.topology()
                .primary()
                .flatMap(Member::instance)
                .flatMap(Instance::executedGtids)
                .filter(held -> CutBinaryLog.transactionsToFetch(member, held).isEmpty())
                .flatMap(held -> member.instance().flatMap(server -> ReplicationGaps.ofOwnServerId(server, held)))
                .map(
                        gap -> Actions.showServer(
                                "The server has lost transactions of its own, and would not fetch them again."
                                        + " Give it an unused server_id, with SET GLOBAL and in its option file. Then rejoin it."));
    }

    /** How the server becomes a member of its cluster again. */
    private static String describeReturn(ClusterFacts facts, LeftBehindServers.Server server) {
        Member member = server.member();
        if (member.instance().flatMap(Instance::group).isPresent()) {
            return " It rejoins its replication group with START GROUP_REPLICATION.";
        }
        // The co-primary that took over keeps its channel to this server, so both are in one topology.
        if (member.isCoPrimary()
                && !member.isLastCheckValid()
                && facts.cluster().member(member.key()).isPresent()) {
            return " Once started, it rejoins automatically as a read-only replica.";
        }
        return server.status()
                .flatMap(status -> rejoin(server)
                        .command()
                        .map(command -> " Later, make it a replica of " + status.primary() + ": " + command))
                .orElse("");
    }

    private static boolean isSeenWritable(Member server, ServerStatus fence) {
        return isSeenSince(server, fence)
                && server.instance().filter(instance -> !instance.isReadOnly()).isPresent();
    }

    /** A probe from before the last change of status says nothing about the server's state now. */
    private static boolean isSeenSince(Member server, ServerStatus fence) {
        return server.isLastCheckValid()
                && server.observation()
                        .lastSeen()
                        .filter(fence.since()::isBefore)
                        .isPresent();
    }

    private static FindingAction rejoin(LeftBehindServers.Server server) {
        InstanceKey key = server.member().key();
        if (server.status().isEmpty()) {
            return Actions.showServer("Rejoin the server's source, or move the server below the current primary.");
        }
        InstanceKey primary = server.status().get().primary();
        // A former co-primary still has a source, so it needs relocate.
        return server.member().isCoPrimary()
                ? Actions.command(Kind.SHOW_SERVER, "Move the server below " + primary + ".", "relocate", key, primary)
                : Actions.command(Kind.REJOIN, "Make the server a replica of " + primary + ".", "rejoin", key);
    }
}
