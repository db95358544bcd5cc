package io.quorate.consensus.raft.sim;

import io.quorate.consensus.raft.core.Input;
import io.quorate.consensus.raft.core.Output;
import io.quorate.consensus.raft.core.RaftCore;
import io.quorate.consensus.raft.core.RaftState;
import io.quorate.consensus.raft.core.RaftTransition;
import io.quorate.consensus.raft.core.Role;
import io.quorate.consensus.raft.core.log.DurableState;
import io.quorate.consensus.raft.core.log.SnapshotMeta;
import io.quorate.consensus.raft.core.membership.Configuration;
import io.quorate.consensus.raft.core.membership.Incarnation;
import io.quorate.consensus.raft.core.membership.NodeId;
import io.quorate.consensus.raft.core.message.LogReport;
import io.quorate.consensus.raft.core.message.Message;
import io.quorate.consensus.raft.core.message.SnapshotAck;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A simulated process: the core, and minimal I/O code that sends a message only after the writes that it depends on
 * are durable.
 */
final class RaftProcess {

    private static final long TICK = 20 * Schedule.MILLI;

    /** Output that waits until the writes with this sequence number ({@code Output.token()}) are synced to disk. */
    private record UnsyncedOutput(
            long writeSequence, List<Output.Outbound> messages, Optional<SnapshotMeta> snapshotToRestore) {}

    private final World world;
    private final SimulatedMachine machine;
    private RaftCore core;
    private final SimulatedApplier applier;
    private final SimulatedSnapshotManager snapshotManager;
    private final Deque<UnsyncedOutput> unsyncedOutputs = new ArrayDeque<>();
    private final Map<Long, Request> pendingProposals = new HashMap<>();
    private final Map<Long, Request> pendingReads = new HashMap<>();
    private final Map<Long, Operator> pendingChanges = new HashMap<>();
    private RaftState state;
    private long persistedWriteSequence;
    private long lastWriteSequence;
    private long lastRequestNumber;

    RaftProcess(World world, SimulatedMachine machine, DurableState durableState, long seed) {
        this.world = world;
        this.machine = machine;
        this.core = new RaftCore(world.plan().settings(), machine.id(), machine.incarnation());
        this.applier = new SimulatedApplier(world, machine);
        this.snapshotManager = new SimulatedSnapshotManager(world, machine, this);
        this.state = core.start(durableState, machine.clock().nanos(), seed);
        world.invariantChecker().onStart(machine, state);
        durableState.snapshot().ifPresent(applier::restore);
    }

    RaftState state() {
        return state;
    }

    SimulatedApplier applier() {
        return applier;
    }

    boolean isLeader() {
        return state.role() == Role.LEADER;
    }

    /** Whether this node would claim leadership now. */
    boolean holdsLease() {
        return world.bugInjector().claimsLeadership(this, machine.clock().nanos());
    }

    void scheduleNextTick() {
        machine.deliverLater(TICK, "tick", raftProcess -> {
            raftProcess.step(new Input.Tick());
            raftProcess.snapshotManager.sendAllDueChunks();
            raftProcess.scheduleNextTick();
        });
    }

    void rejoin() {
        step(new Input.Rejoining());
        sendLogReports();
    }

    private void sendLogReports() {
        world.machines().stream()
                .filter(other -> other != machine)
                .forEach(other -> sendLogReport(other, /* wantsAnswer= */ true));
        boolean hasRejoined = state.leader().isPresent() && !state.isRejoining();
        machine.deliverLater(
                (hasRejoined ? 5_000 : 250) * Schedule.MILLI, "sends log reports", RaftProcess::sendLogReports);
    }

    /** A connection ends when the receiving process exits, so a report never reaches a later process. */
    private void sendLogReport(SimulatedMachine to, boolean wantsAnswer) {
        LogReport report = state.logReport();
        Optional<RaftProcess> recipient = to.process();
        world.network()
                .send(
                        machine.id(),
                        to.id(),
                        report,
                        () -> to.deliver("receives a log report", report, raftProcess -> {
                            if (recipient.equals(Optional.of(raftProcess))) {
                                raftProcess.onReport(machine, report, wantsAnswer);
                            }
                        }));
    }

    private void onReport(SimulatedMachine from, LogReport report, boolean wantsAnswer) {
        if (state.isRolledBack(report)) {
            machine.takeNewIncarnation();
            core = new RaftCore(world.plan().settings(), machine.id(), machine.incarnation());
            step(new Input.IncarnationRenewed());
        }
        step(new Input.LogReportReceived(from.id(), report));
        if (wantsAnswer) {
            sendLogReport(from, /* wantsAnswer= */ false);
        }
    }

    void bootstrap(Configuration configuration) {
        if (state.log().lastIndex() == 0) {
            step(new Input.Bootstrap(configuration));
        }
    }

    void receive(NodeId from, Incarnation incarnation, Message message) {
        step(new Input.Received(from, incarnation, message));
        if (message instanceof SnapshotAck ack) {
            snapshotManager.onAck(from, ack);
        }
    }

    void onPersisted(long writeSequence) {
        persistedWriteSequence = Math.max(persistedWriteSequence, writeSequence);
        releaseSyncedOutputs();
        step(new Input.Persisted(writeSequence));
    }

    void handleRequest(Request request) {
        long requestNumber = ++lastRequestNumber;
        if (request.isRead() && !world.bugInjector().readsUseReadIndex()) {
            applier.awaitRead(0, request);
        } else if (request.isRead()) {
            pendingReads.put(requestNumber, request);
            step(new Input.ReadIndex(requestNumber));
        } else {
            pendingProposals.put(requestNumber, request);
            Input.Proposal proposal = new Input.Proposal(
                    requestNumber, request.id(), request.command().encode());
            step(new Input.Propose(List.of(proposal), machine.clock().wallMillis()));
        }
    }

    void requestMembershipChange(Operator operator, io.quorate.consensus.raft.core.membership.MembershipChange change) {
        long requestNumber = ++lastRequestNumber;
        pendingChanges.put(requestNumber, operator);
        step(new Input.ChangeMembership(requestNumber, change));
    }

    void transferLeadership(Optional<NodeId> to) {
        step(new Input.Transfer(++lastRequestNumber, to));
    }

    void step(Input input) {
        RaftState before = state;
        Input effectiveInput = world.bugInjector().input(before, input);
        RaftTransition transition;
        try {
            transition = core.step(before, machine.clock().nanos(), effectiveInput);
        } catch (RuntimeException | AssertionError e) {
            throw new SimulationFailure("no assertion in the core fails", machine.id() + " at " + input + ": " + e, e);
        }
        state = transition.state();
        Output output = world.bugInjector().output(before, state, effectiveInput, transition.output());
        world.invariantChecker().onStep(machine, before, state, effectiveInput, output);
        execute(output);
    }

    private void execute(Output output) {
        if (output.token() > lastWriteSequence) {
            lastWriteSequence = output.token();
            machine.writeToJournal(output.token(), output.writes());
        }
        output.sendNow().forEach(this::send);
        if (!output.sendAfterPersist().isEmpty() || output.snapshotToRestore().isPresent()) {
            unsyncedOutputs.add(
                    new UnsyncedOutput(output.token(), output.sendAfterPersist(), output.snapshotToRestore()));
            output.snapshotToRestore().ifPresent(applier::expectRestore);
            releaseSyncedOutputs();
        }
        output.receivedSnapshotChunk().ifPresent(snapshotManager::onChunk);
        output.applyUpToIndex().ifPresent(index -> applier.scheduleApply(state.log(), index));
        snapshotManager.stopTransfers(output.snapshotTransfersToStop());
        snapshotManager.startTransfers(output.snapshotTransfersToStart());
        if (output.wantsSnapshot()) {
            snapshotManager.takeSnapshot();
        }
        output.proposalResults().forEach(this::onProposalAnswer);
        output.readAnswers().forEach(this::onReadAnswer);
        output.membershipChangeAnswers().forEach(this::onChangeAnswer);
    }

    private void releaseSyncedOutputs() {
        while (!unsyncedOutputs.isEmpty() && unsyncedOutputs.peek().writeSequence() <= persistedWriteSequence) {
            UnsyncedOutput syncedOutput = unsyncedOutputs.remove();
            syncedOutput.snapshotToRestore().ifPresent(meta -> {
                applier.restore(meta);
                reportAppliedIndex();
            });
            syncedOutput.messages().forEach(this::send);
        }
    }

    void send(Output.Outbound outbound) {
        world.invariantChecker().onSend(machine, outbound);
        Incarnation senderIncarnation = machine.incarnation();
        world.network()
                .send(
                        machine.id(),
                        outbound.to(),
                        outbound.message(),
                        () -> world.machine(outbound.to())
                                .receive(machine.id(), senderIncarnation, outbound.message()));
    }

    /** Reports the applied index to the core, and answers the reads that waited for it. */
    void reportAppliedIndex() {
        machine.deliverLater(0, "applied", raftProcess -> {
            raftProcess.applier.answerReads();
            raftProcess.step(new Input.Applied(raftProcess.applier.appliedIndex()));
        });
    }

    private void onProposalAnswer(Output.ProposalResult proposalResult) {
        Request request = pendingProposals.remove(proposalResult.requestNumber());
        if (request == null) {
            throw new SimulationFailure(
                    "responses match their requests", "an answer to an unknown proposal: " + proposalResult);
        }
        if (proposalResult instanceof Output.ProposalResult.Appended appended) {
            applier.awaitProposal(appended.index(), appended.term(), request);
        } else if (proposalResult instanceof Output.ProposalResult.Refused refused) {
            request.answer(new Request.Refused(refused.leader()));
        }
    }

    private void onReadAnswer(Output.ReadAnswer answer) {
        Request request = pendingReads.remove(answer.readId());
        if (request == null) {
            throw new SimulationFailure("responses match their requests", "an answer to an unknown read: " + answer);
        }
        if (answer instanceof Output.ReadAnswer.Granted granted) {
            applier.awaitRead(granted.index(), request);
        } else {
            request.answer(new Request.Refused(state.leader()));
        }
    }

    private void onChangeAnswer(Output.ChangeAnswer answer) {
        Operator operator = pendingChanges.remove(answer.requestNumber());
        if (operator != null) {
            operator.onChangeAnswer(answer);
        }
    }
}
