package io.quorate.jmx;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** The MXBean {@code io.quorate:type=Raft}, which exists only on members of a Raft cluster. */
public interface RaftMXBean {

    /** One member of the Raft cluster. */
    record MemberRow(
            String id,
            String address,
            boolean voter,
            boolean active,
            @Nullable String dataCenter,
            @Nullable Long matchIndex) {}

    String getId();

    String getRole();

    long getTerm();

    @Nullable
    String getLeader();

    long getLastIndex();

    long getCommitIndex();

    long getAppliedIndex();

    long getSnapshotIndex();

    List<MemberRow> getMembers();

    /** Returns the new leader. An empty name selects the most up-to-date member. */
    String transferLeadership(String member);
}
