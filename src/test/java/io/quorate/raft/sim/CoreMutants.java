package io.quorate.raft.sim;

import java.util.List;

/**
 * Deliberate bugs in the core, each made by one text replacement. {@link CoreMutantsTest} fails if a rewrite of the core
 * removes a text. In that case, find where the same bug can be introduced now.
 */
final class CoreMutants {

    static final List<Mutant.Core> ALL = List.of(
            // Elections
            new Mutant.Core(
                    "vote granted to a shorter log",
                    "Votes",
                    "request.lastIndex() >= own.lastIndex()",
                    "request.lastIndex() >= 0"),
            new Mutant.Core(
                    "vote granted without comparing the last term",
                    "Votes",
                    "return request.lastTerm() > own.lastTerm()",
                    "return request.lastTerm() != own.lastTerm()"),
            new Mutant.Core(
                    "second vote in a term",
                    "Votes",
                    ".filter(voted -> !voted.equals(from)).isEmpty()",
                    ".filter(voted -> false).isEmpty()"),
            new Mutant.Core(
                    "vote sent before it is durable",
                    "Votes",
                    "step.out.sendAfter(from, new VoteResponse(state.term(), false, granted));",
                    "step.out.sendNow(from, new VoteResponse(state.term(), false, granted));"),
            new Mutant.Core(
                    "campaign sent before the own vote is durable",
                    "Elections",
                    "step.out.sendAfter(voter.id(), request);",
                    "step.out.sendNow(voter.id(), request);"),
            new Mutant.Core(
                    "majority of votes off by one",
                    "membership/Configuration",
                    ".test(member)) >= majority();",
                    ".test(member)) >= majority() - 1;"),
            new Mutant.Core(
                    "votes and answers of an incarnation that was not admitted are counted",
                    "Step",
                    ".filter(member -> member.is(node, nodeIncarnation))",
                    ""),
            new Mutant.Core(
                    "vote granted despite recent contact with a leader",
                    "LeaderStickiness",
                    "step.now - state.leaderHeardAt.getAsLong() < step.raftTimeouts.election()",
                    "step.now < state.leaderHeardAt.getAsLong()"),
            new Mutant.Core(
                    "vote granted immediately after a restart",
                    "LeaderStickiness",
                    "step.now - step.state.startedAt < step.raftTimeouts.election()",
                    "step.now < step.state.startedAt"),
            // Replication
            new Mutant.Core(
                    "truncation forgotten",
                    "FollowerReplication",
                    "step.write(new Write.Splice(from, entries.subList(same, entries.size())));",
                    "if (from > log.lastIndex()) {"
                            + " step.write(new Write.Splice(from, entries.subList(same, entries.size()))); }"),
            new Mutant.Core(
                    "truncates entries that match",
                    "FollowerReplication",
                    "while (same < entries.size()",
                    "while (same < 0"),
            new Mutant.Core(
                    "previous entry not compared",
                    "FollowerReplication",
                    "if (!state.log().matches(known.prevIndex(), known.prevTerm())) {",
                    "if (known.prevIndex() > state.log().lastIndex()) {"),
            new Mutant.Core(
                    "entries acknowledged before they are durable",
                    "FollowerReplication",
                    "step.out.sendAfter(from, new AppendResponse(state.term(), true, agreed, 0, request.round()));",
                    "step.out.sendNow(from, new AppendResponse(state.term(), true, agreed, 0, request.round()));"),
            new Mutant.Core(
                    "follower acknowledges entries that it has not compared",
                    "FollowerReplication",
                    "long agreed = Math.max(verified, state.commitIndex);",
                    "long agreed = Math.max(verified, state.log().lastIndex());"),
            new Mutant.Core(
                    "acknowledgements of an old incarnation counted for the new one",
                    "Progress",
                    "return incarnation.isPresent() && incarnation.equals(member.incarnation());",
                    "return incarnation.isPresent();"),
            new Mutant.Core(
                    "late disk acknowledgement marks overwritten entries as durable",
                    "Durability",
                    "if (inFlight.stream().anyMatch(written -> written.upTo > last)) {",
                    "if (inFlight.stream().anyMatch(written -> written.upTo < 0)) {"),
            // Commitment
            new Mutant.Core(
                    "commit of an old term's entry counted",
                    "Commitment",
                    "agreed > state.commitIndex && state.log().matches(agreed, state.term())",
                    "agreed > state.commitIndex"),
            new Mutant.Core(
                    "commit quorum off by one",
                    "Quorums",
                    "numbers[voters - configuration.majority()]",
                    "numbers[Math.min(voters - 1, voters - configuration.majority() + 1)]"),
            new Mutant.Core(
                    "leader counts itself before its disk has the entry",
                    "Commitment",
                    "return step.state.durability.index();",
                    "return step.state.log().lastIndex();"),
            new Mutant.Core(
                    "follower commits entries that it has not compared",
                    "FollowerReplication",
                    "Math.min(request.commit(), verified)",
                    "Math.min(request.commit(), state.log().lastIndex())"),
            // Membership
            new Mutant.Core(
                    "membership change before an entry of the term is committed",
                    "MembershipChanges",
                    "state.commitIndex < step.leaderState().firstIndex",
                    "state.commitIndex < 0"),
            new Mutant.Core(
                    "second change before the first is committed",
                    "MembershipChanges",
                    "if (state.configurationIndex() > state.commitIndex) {\n            return Optional.of(",
                    "if (state.configurationIndex() < 0) {\n            return Optional.of("),
            new Mutant.Core(
                    "configuration in force only once it is committed",
                    "MutableState",
                    "return configurations\n                .latest()\n                .map(Configurations.Indexed::configuration)",
                    "return configurations.at(Math.max(1, commitIndex)).map(Configurations.Indexed::configuration)"),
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
                    "return step.state.commitIndex >= step.leaderState().firstIndex;"),
            new Mutant.Core(
                    "read index taken before an entry of the term is committed",
                    "Reads",
                    "if (step.state.commitIndex >= leaderState.firstIndex) {",
                    "if (step.state.commitIndex >= 0) {"),
            new Mutant.Core(
                    "lease outlasts leader stickiness",
                    "Heartbeats",
                    "from.getAsLong() + raftTimeouts.lease()",
                    "from.getAsLong() + 3 * raftTimeouts.lease()"),
            new Mutant.Core(
                    "leadership claimed without a lease",
                    "RaftState",
                    "return until.isPresent() && nowNanos - until.getAsLong() < 0;",
                    "return state.role == Role.LEADER;"),
            new Mutant.Core(
                    "lease kept while leadership is handed over",
                    "Heartbeats",
                    "rounds.leaseFrom();\n        if (from.isEmpty() || Transfers.isTimeoutNowSent(state) || ",
                    "rounds.confirmedAt();\n        if (from.isEmpty() || "),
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
