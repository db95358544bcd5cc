package io.quorate.jmx;

import io.quorate.consensus.log.NodeClusterStatus;
import io.quorate.service.port.LocalMember;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the Raft status of this member. */
record RaftBean(LocalMember local, JmxOperations operations) implements RaftMXBean {

    private NodeClusterStatus status() {
        return local.nodeCluster().status();
    }

    @Override
    public String getId() {
        return status().self();
    }

    @Override
    public String getRole() {
        return status().role();
    }

    @Override
    public long getTerm() {
        return status().term();
    }

    @Override
    public @Nullable String getLeader() {
        return status().leader().orElse(null);
    }

    @Override
    public long getLastIndex() {
        return status().lastIndex();
    }

    @Override
    public long getCommitIndex() {
        return status().commitIndex();
    }

    @Override
    public long getAppliedIndex() {
        return status().appliedIndex();
    }

    @Override
    public long getSnapshotIndex() {
        return status().snapshotIndex();
    }

    @Override
    public List<MemberRow> getMembers() {
        return status().members().stream()
                .map(member -> new MemberRow(
                        member.id(),
                        member.address(),
                        member.voter(),
                        member.active(),
                        member.labels().get("dataCenter"),
                        member.matchIndex().orElse(null)))
                .toList();
    }

    @Override
    public String transferLeadership(String member) {
        return operations.transferLeadership(local, member);
    }
}
