package io.quorate.health.findings;

import io.quorate.base.text.ShellWord;
import io.quorate.control.act.recovery.plan.failover.ReturnAdvice;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.findings.FindingAction;
import io.quorate.model.findings.FindingAction.Kind;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Builds the actions that several rules suggest. */
final class Actions {

    static final FindingAction SHOW_NODES =
            instruction(Kind.SHOW_NODES, "Check that the nodes are running and can reach each other.");

    static final FindingAction ENABLE_RECOVERIES =
            command(Kind.ENABLE_RECOVERIES, "Enable automatic recoveries.", "enable-global-recoveries");

    /** {@link RejoinAdvice} replaces it if a command can do that. */
    static final FindingAction BRING_REPLICA_BACK = instruction(
            Kind.SHOW_READINESS,
            "Bring a replica back or add one. If the replicas are running, check the leader's log.");

    private Actions() {}

    static FindingAction instruction(Kind kind, String description) {
        return new FindingAction(kind, description, Optional.empty(), Optional.empty());
    }

    /** @param words the command of {@code quorate-client} and its arguments, which are quoted for a shell */
    static FindingAction command(Kind kind, String description, Object... words) {
        String line = Stream.of(words)
                .map(word -> word instanceof Option option ? option.name() : ShellWord.of(word))
                .collect(Collectors.joining(" ", "quorate-client ", ""));
        return new FindingAction(kind, description, Optional.of(line), Optional.empty());
    }

    private record Option(String name) {}

    static FindingAction showServer(String description) {
        return instruction(Kind.SHOW_SERVER, description);
    }

    static FindingAction explain(ClusterView cluster) {
        FindingAction why =
                command(Kind.SHOW_READINESS, "Review the evidence and the recovery checks.", "why", argument(cluster));
        return new FindingAction(
                why.kind(), why.description(), why.command(), why.failover(), /* onlyExplains= */ true);
    }

    static FindingAction showReadiness(ClusterView cluster) {
        return command(Kind.SHOW_READINESS, "Review the failover checks.", "readiness", argument(cluster));
    }

    static FindingAction followRecovery(RecoveryRecord recovery) {
        return command(Kind.NONE, "Wait for the recovery to end.", "recovery-steps", recovery.id());
    }

    static FindingAction findBlocker(RecoveryRecord recovery, InstanceKey replica) {
        return command(
                Kind.SHOW_SERVER,
                "End the session that blocks " + replica + ". The recovery's steps name it.",
                "recovery-steps",
                recovery.id());
    }

    static FindingAction acknowledge(RecoveryRecord recovery) {
        return command(
                Kind.ACKNOWLEDGE,
                "Review recovery " + recovery.id() + ", then acknowledge it.",
                "ack-recovery",
                recovery.id(),
                new Option("--reason"),
                "reviewed");
    }

    static FindingAction endDowntime(ClusterView cluster, Member server, Instant now) {
        return server.annotations().clusterDowntimeAt(now).isPresent()
                ? command(Kind.END_DOWNTIME, "End the cluster's downtime.", "end-cluster-downtime", argument(cluster))
                : command(Kind.END_DOWNTIME, "End the downtime of " + server.key() + ".", "end-downtime", server.key());
    }

    static FindingAction setPolicy(ClusterView cluster, String description, String assignment) {
        return command(Kind.SHOW_READINESS, description, "policy", argument(cluster), "set", new Option(assignment));
    }

    static FindingAction exportTransactions(InstanceKey server) {
        return command(
                Kind.EXPORT_TRANSACTIONS,
                "Export the transactions and review them before you repair or rebuild the server.",
                "export-transactions",
                server);
    }

    /** @param erases whether the finding's server, or any server for a finding of the cluster, needs a rewind or a copy */
    static FindingAction rejoinAll(ClusterView cluster, boolean erases) {
        return command(
                Kind.REJOIN_ALL,
                erases
                        ? "Rejoin with a rewind or a copy. You first see what would be discarded, and errant transactions are exported."
                        : "Rejoin all servers, unless one was stopped on purpose. You first see the plan.",
                "rejoin-all",
                argument(cluster));
    }

    static FindingAction rejoinAll(ClusterView cluster, String description, String option) {
        return command(Kind.REJOIN_ALL, description, "rejoin-all", argument(cluster), new Option(option));
    }

    static FindingAction recoverAcceptingLoss(ReturnAdvice advice, InstanceKey successor) {
        return command(
                Kind.SHOW_READINESS,
                "Bring " + advice.describe() + ". Or name the successor, which can lose acknowledged commits.",
                "recover",
                advice.primary(),
                new Option("--to"),
                successor);
    }

    static FindingAction replacePrimaryThatLostData(ClusterView cluster) {
        return command(
                Kind.SHOW_READINESS,
                "Do not make the server writable. Fail over to keep the lost transactions, or rebuild the replicas that have them.",
                "force-master-failover",
                argument(cluster));
    }

    static FindingAction startReplica(InstanceKey replica) {
        return command(
                Kind.START_REPLICATION,
                "Start replication on " + replica + ", unless it was stopped on purpose.",
                "start-replica",
                replica);
    }

    /** For a finding about the replica's source, whose button in the web UI would act on the source. */
    static FindingAction startReplicaOfSubject(Member replica) {
        FindingAction start = startReplica(replica.key());
        return new FindingAction(Kind.NONE, start.description(), start.command(), Optional.empty());
    }

    static FindingAction setReadOnly(InstanceKey server) {
        return command(Kind.SET_READ_ONLY, "Make " + server + " read-only.", "set-read-only", server);
    }

    /** Returns a copy that also announces the failover that the action starts. */
    static FindingAction startingFailover(FindingAction action, FindingAction.Failover failover) {
        String description = action.description().replaceFirst("\\.$", ", which starts the failover.");
        return new FindingAction(action.kind(), description, action.command(), Optional.of(failover));
    }

    /** An alias can hold any text, so only a plain alias is used as an argument. */
    private static String argument(ClusterView cluster) {
        return ShellWord.isPlain(cluster.alias()) ? cluster.alias() : cluster.name();
    }
}
