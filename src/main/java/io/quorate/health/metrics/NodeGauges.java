package io.quorate.health.metrics;

import io.quorate.consensus.log.Leadership;
import io.quorate.consensus.log.NodeClusterStatus;
import io.quorate.consensus.log.StoreQuota;
import io.quorate.consensus.log.StoreUsage;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.control.observe.readmodel.NodeFacts;
import io.quorate.control.observe.readmodel.PublishingStatus;
import io.quorate.model.WallTime;
import io.quorate.model.nodes.HealthProblem;
import io.quorate.model.nodes.ServiceHealth;
import io.quorate.service.port.LocalMember;
import io.quorate.service.port.Ports;

/** Sets the gauges of the node itself: health, size of the replicated state, publishing of primaries, and Raft. */
final class NodeGauges {

    private final Gauges gauges;
    private final Ports ports;
    private final StoreQuota quota;

    NodeGauges(Gauges gauges, Ports ports, StoreQuota quota) {
        this.gauges = gauges;
        this.ports = ports;
        this.quota = quota;
    }

    void update() {
        NodeFacts node = ports.readModel().node();
        Leadership leadership = ports.readModel().leadership();
        ReplicatedState state = ports.readModel().state();
        gauges.set("node.version", "Always 1; the label holds the node's version.", 1, "version", node.version());
        gauges.setBoolean("node.healthy", "Whether the node passes its health check.", node.isHealthy());
        setHealthGauges(node.health().get());
        gauges.setBoolean("node.leader", "Whether this node is the leader.", leadership.isLeader());
        gauges.setBoolean(
                "node.has.leader",
                "Whether a leader is known to this node.",
                leadership.leader().isPresent());
        gauges.setBoolean(
                "recoveries.enabled",
                "Whether recoveries are enabled globally.",
                !state.recoveries().areRecoveriesDisabled());
        for (StoreUsage usage : StoreUsage.of(state, quota)) {
            gauges.set("store.used.bytes", "Size of the replicated state.", usage.usedBytes(), "part", usage.part());
            gauges.set(
                    "store.quota.bytes", "Size at which writes are refused.", usage.quotaBytes(), "part", usage.part());
        }
        node.stores().forEach(this::setPublishingGauges);
        ports.localMember()
                .filter(LocalMember::isRaft)
                .ifPresent(
                        localMember -> setRaftGauges(localMember.nodeCluster().status(), leadership.isLeader()));
    }

    private void setHealthGauges(ServiceHealth health) {
        for (HealthProblem.Code code : HealthProblem.Code.values()) {
            gauges.setBoolean(
                    "node.problem",
                    "Whether the node fails this health check.",
                    health.problems().stream().anyMatch(problem -> problem.code() == code),
                    "code",
                    code.apiName());
        }
        gauges.set(
                "survivable.node.failures",
                "How many more nodes may fail before no failover is possible.",
                health.survivableFailures());
    }

    private void setPublishingGauges(PublishingStatus store) {
        String[] labels = {"store", store.store()};
        gauges.set("kv.pending.entries", "Entries not yet written to the store.", store.pendingEntries(), labels);
        gauges.setBoolean(
                "kv.failing",
                "Whether writes to the store fail.",
                store.failingSince().isPresent(),
                labels);
        store.lastWritten()
                .ifPresent(lastWrittenAt -> gauges.set(
                        "kv.last.success.timestamp.seconds",
                        "When the store was last up to date.",
                        WallTime.of(lastWrittenAt).getEpochSecond(),
                        labels));
    }

    private void setRaftGauges(NodeClusterStatus status, boolean isLeader) {
        gauges.set("raft.term", "The current term.", status.term());
        gauges.set("raft.last.index", "The last index in the log.", status.lastIndex());
        gauges.set("raft.commit.index", "The highest committed index.", status.commitIndex());
        gauges.set("raft.applied.index", "The highest applied index.", status.appliedIndex());
        gauges.set("raft.snapshot.index", "The index of the last snapshot.", status.snapshotIndex());
        gauges.set("raft.pending.proposals", "Proposals not yet applied.", status.pendingProposals());
        gauges.set(
                "raft.voters",
                "Voting members.",
                status.members().stream()
                        .filter(NodeClusterStatus.MemberStatus::voter)
                        .count());
        status.disk()
                .flatMap(NodeClusterStatus.AppendLatency::lastAppend)
                .ifPresent(duration -> gauges.set(
                        "raft.last.append.seconds", "Duration of the last log write.", duration.toNanos() / 1e9));
        if (isLeader) {
            for (NodeClusterStatus.MemberStatus member : status.members()) {
                gauges.setBoolean(
                        "raft.member.up",
                        "Whether the member answers the leader.",
                        member.active(),
                        "member",
                        member.id());
                member.matchIndex()
                        .ifPresent(matchIndex -> gauges.set(
                                "raft.member.lag.entries",
                                "Log entries that the member lacks.",
                                Math.max(0, status.lastIndex() - matchIndex),
                                "member",
                                member.id()));
            }
        }
    }
}
