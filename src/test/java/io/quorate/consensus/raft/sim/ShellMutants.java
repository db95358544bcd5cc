package io.quorate.consensus.raft.sim;

import io.quorate.consensus.raft.core.Input;
import io.quorate.consensus.raft.core.Output;
import io.quorate.consensus.raft.core.RaftState;
import io.quorate.consensus.raft.core.log.DurableState;
import io.quorate.consensus.raft.core.log.Write;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;

/**
 * Deliberate bugs in the shell, which is the I/O code around the Raft core. They affect disk writes, the timing of
 * messages, and how entries are applied.
 */
final class ShellMutants {

    static final List<Mutant.Shell> ALL = List.of(
            new Mutant.Shell("vote not persisted", new BugInjector() {
                @Override
                public List<Write> writes(List<Write> writes) {
                    return writes.stream()
                            .map(write -> write instanceof Write.HardState hardState
                                    ? new Write.HardState(hardState.term(), Optional.empty())
                                    : write)
                            .toList();
                }
            }),
            new Mutant.Shell("term not persisted", new BugInjector() {
                @Override
                public List<Write> writes(List<Write> writes) {
                    return writes.stream()
                            .filter(write -> !(write instanceof Write.HardState))
                            .toList();
                }
            }),
            new Mutant.Shell("vote forgotten by a restart", new BugInjector() {
                @Override
                public DurableState recoveredState(DurableState durable) {
                    return new DurableState(durable.term(), Optional.empty(), durable.snapshot(), durable.log());
                }
            }),
            new Mutant.Shell("all messages sent before their writes are durable", new BugInjector() {
                @Override
                public Output output(RaftState before, RaftState after, Input input, Output output) {
                    return withAllMessagesSentImmediately(output);
                }
            }),
            new Mutant.Shell("lease kept after stepping down", new StaleLeaseTampering()),
            new Mutant.Shell("repeated request takes effect twice", new BugInjector() {
                @Override
                public boolean deduplicatesRequests() {
                    return false;
                }
            }),
            new Mutant.Shell("entry applied twice", new BugInjector() {
                @Override
                public boolean appliesTwice(long index) {
                    return index % 20 == 0;
                }
            }),
            new Mutant.Shell("read does not wait until its index is applied", new BugInjector() {
                @Override
                public boolean readsWaitForApply() {
                    return false;
                }
            }),
            new Mutant.Shell("read answered from local state without a read index", new BugInjector() {
                @Override
                public boolean readsUseReadIndex() {
                    return false;
                }
            }),
            new Mutant.Shell("snapshot labelled with an earlier index than its content", new BugInjector() {
                @Override
                public boolean labelsSnapshotsWithPreviousIndex() {
                    return true;
                }
            }));

    private ShellMutants() {}

    private static Output withAllMessagesSentImmediately(Output output) {
        List<Output.Outbound> allMessages = new ArrayList<>(output.sendNow());
        allMessages.addAll(output.sendAfterPersist());
        return new Output(
                output.token(),
                output.writes(),
                allMessages,
                List.of(),
                output.applyUpToIndex(),
                output.snapshotToRestore(),
                output.receivedSnapshotChunk(),
                output.snapshotTransfersToStart(),
                output.snapshotTransfersToStop(),
                output.wantsSnapshot(),
                output.leadership(),
                output.proposalResults(),
                output.readAnswers(),
                output.membershipChangeAnswers(),
                output.leadershipTransferAnswers());
    }

    /** Trusts the last lease that it saw, even after the node has stepped down. */
    private static final class StaleLeaseTampering implements BugInjector {
        private final Map<RaftProcess, Long> leases = new WeakHashMap<>();

        @Override
        public boolean claimsLeadership(RaftProcess raftProcess, long nowNanos) {
            raftProcess.state().leaseUntilNanos().ifPresent(leaseExpiry -> leases.put(raftProcess, leaseExpiry));
            Long leaseExpiry = leases.get(raftProcess);
            return leaseExpiry != null && nowNanos < leaseExpiry;
        }
    }
}
