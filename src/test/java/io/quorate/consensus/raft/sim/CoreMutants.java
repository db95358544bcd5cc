package io.quorate.consensus.raft.sim;

import java.util.List;

/**
 * Deliberate bugs in the core, each made by one text replacement. {@link CoreMutantsTest} fails if the text to
 * replace no longer occurs in the core. In that case, find where the same bug can be introduced now.
 */
final class CoreMutants {

    static final List<Mutant.Core> ALL = List.of(
            // Elections
            new Mutant.Core(
                    "vote granted to a shorter log",
                    "Votes",
                    "request.lastIndex() >= ownLog.lastIndex()",
                    "request.lastIndex() >= 0"),
            new Mutant.Core(
                    "vote granted without comparing the last term",
                    "Votes",
                    "return request.lastTerm() > ownLog.lastTerm()",
                    "return request.lastTerm() != ownLog.lastTerm()"),
            new Mutant.Core(
                    "second vote in a term",
                    "Votes",
                    ".filter(votedFor -> !votedFor.equals(from))",
                    ".filter(votedFor -> false)"),
            new Mutant.Core(
                    "vote sent before it is durable",
                    "Votes",
                    "step.out.sendAfterPersist(from, new VoteResponse(state.term(), /* preVote= */ false, granted));",
                    "step.out.sendNow(from, new VoteResponse(state.term(), false, granted));"),
            new Mutant.Core(
                    "vote request sent before the candidate's own vote is durable",
                    "Elections",
                    "step.out.sendAfterPersist(voter.id(), request);",
                    "step.out.sendNow(voter.id(), request);"),
            new Mutant.Core(
                    "majority of votes off by one",
                    "membership/Configuration",
                    ".test(member)) >= majority();",
                    ".test(member)) >= majority() - 1;"),
            new Mutant.Core(
                    "votes and replies counted from an incarnation that is not a member",
                    "Step",
                    ".filter(member -> member.hasIdentity(node, nodeIncarnation))",
                    ""),
            new Mutant.Core(
                    "vote granted despite recent contact with a leader",
                    "LeaderStickiness",
                    "step.now - state.lastLeaderContactAt.getAsLong() < step.raftTimeouts.election()",
                    "step.now < state.lastLeaderContactAt.getAsLong()"),
            new Mutant.Core(
                    "vote granted immediately after a restart",
                    "LeaderStickiness",
                    "step.now - step.state.startedAt < step.raftTimeouts.election()",
                    "step.now < step.state.startedAt"),
            // Replication
            new Mutant.Core(
                    "conflicting entries not truncated",
                    "FollowerReplication",
                    "step.write(new Write.Splice(from, entries.subList(matchingCount, entries.size())));",
                    "if (from > log.lastIndex()) {"
                            + " step.write(new Write.Splice(from, entries.subList(matchingCount, entries.size()))); }"),
            new Mutant.Core(
                    "truncates entries that match",
                    "FollowerReplication",
                    "while (matchingCount < entries.size()",
                    "while (matchingCount < 0"),
            new Mutant.Core(
                    "term of the preceding entry not compared",
                    "FollowerReplication",
                    "if (!state.log().matches(trimmedRequest.prevIndex(), trimmedRequest.prevTerm())) {",
                    "if (trimmedRequest.prevIndex() > state.log().lastIndex()) {"),
            new Mutant.Core(
                    "entries acknowledged before they are durable",
                    "FollowerReplication",
                    "step.out.sendAfterPersist(from, new AppendResponse(state.term(), true, matchIndex, 0, request.round()));",
                    "step.out.sendNow(from, new AppendResponse(state.term(), true, matchIndex, 0, request.round()));"),
            new Mutant.Core(
                    "follower acknowledges entries that it has not compared",
                    "FollowerReplication",
                    "long matchIndex = Math.max(verifiedIndex, state.commitIndex);",
                    "long matchIndex = Math.max(verifiedIndex, state.log().lastIndex());"),
            new Mutant.Core(
                    "acknowledgements of an old incarnation counted for the new one",
                    "Progress",
                    "return incarnation.isPresent() && incarnation.equals(member.incarnation());",
                    "return incarnation.isPresent();"),
            new Mutant.Core(
                    "late disk acknowledgement marks overwritten entries as durable",
                    "Durability",
                    "if (inFlight.stream().anyMatch(pendingWrite -> pendingWrite.lastIndex > lastRetainedIndex)) {",
                    "if (inFlight.stream().anyMatch(pendingWrite -> pendingWrite.lastIndex < 0)) {"),
            // Commitment
            new Mutant.Core(
                    "entry of an earlier term committed by counting replicas",
                    "Commitment",
                    "majorityIndex > state.commitIndex && state.log().matches(majorityIndex, state.term())",
                    "majorityIndex > state.commitIndex"),
            new Mutant.Core(
                    "commit quorum off by one",
                    "Quorums",
                    "values[voterCount - configuration.majority()]",
                    "values[Math.min(voterCount - 1, voterCount - configuration.majority() + 1)]"),
            new Mutant.Core(
                    "leader counts itself before its disk has the entry",
                    "Commitment",
                    "return step.state.durability.index();",
                    "return step.state.log().lastIndex();"),
            new Mutant.Core(
                    "follower commits entries that it has not compared",
                    "FollowerReplication",
                    "Math.min(request.commit(), verifiedIndex)",
                    "Math.min(request.commit(), state.log().lastIndex())"),
            // Membership
            new Mutant.Core(
                    "membership change before an entry of the term is committed",
                    "MembershipChanges",
                    "state.commitIndex < step.leaderState().firstIndexOfTerm",
                    "state.commitIndex < 0"),
            new Mutant.Core(
                    "second change before the first is committed",
                    "MembershipChanges",
                    "if (state.configurationIndex() > state.commitIndex) {\n            return Optional.of(",
                    "if (state.configurationIndex() < 0) {\n            return Optional.of("),
            new Mutant.Core(
                    "configuration in force only once it is committed",
                    "MutableState",
                    "return configurations\n                .latest()\n                .map(Configurations.IndexedConfiguration::configuration)",
                    "return configurations.at(Math.max(1, commitIndex)).map(Configurations.IndexedConfiguration::configuration)"),
            new Mutant.Core(
                    "truncated configuration stays in force",
                    "Step",
                    "state.configurations = state.configurations.truncate(splice.from());",
                    ""),
            // Reads and leases
            new Mutant.Core(
                    "read answered without a heartbeat round",
                    "Reads",
                    "return step.settings.leaseReads() && until.isPresent() && step.now - until.getAsLong() < 0;",
                    "return step.state.commitIndex >= step.leaderState().firstIndexOfTerm;"),
            new Mutant.Core(
                    "read index taken before an entry of the term is committed",
                    "Reads",
                    "if (step.state.commitIndex >= leaderState.firstIndexOfTerm) {",
                    "if (step.state.commitIndex >= 0) {"),
            new Mutant.Core(
                    "lease lasts longer than the period in which followers refuse to vote",
                    "Heartbeats",
                    "leaseStart.getAsLong() + raftTimeouts.lease()",
                    "leaseStart.getAsLong() + 3 * raftTimeouts.lease()"),
            new Mutant.Core(
                    "votes at once when the leader's port seems closed",
                    "Elections",
                    "+ rank * step.raftTimeouts.heartbeat();",
                    "- step.raftTimeouts.election() + rank * step.raftTimeouts.heartbeat();"
                            + " state.lastLeaderContactAt = OptionalLong.empty();"),
            new Mutant.Core(
                    "leadership claimed without a lease",
                    "RaftState",
                    "return until.isPresent() && nowNanos - until.getAsLong() < 0;",
                    "return state.role == Role.LEADER;"),
            new Mutant.Core(
                    "lease kept during a leadership transfer",
                    "Heartbeats",
                    "heartbeatRounds.leaseStart();\n        if (leaseStart.isEmpty()\n                || Transfers.isTimeoutNowSent(state)",
                    "heartbeatRounds.confirmedRoundStartedAt();\n        if (leaseStart.isEmpty()"),
            // Snapshots
            new Mutant.Core(
                    "snapshot installed over a newer state",
                    "Snapshots",
                    "if (snapshot.index() > state.commitIndex) {",
                    "if (snapshot.index() > 0) {"),
            new Mutant.Core(
                    "no new snapshot sent after compaction during a transfer",
                    "Snapshots",
                    "if (progress.mode == Progress.Mode.SNAPSHOT) {",
                    "if (progress.mode == Progress.Mode.PROBE) {"));

    private CoreMutants() {}
}
