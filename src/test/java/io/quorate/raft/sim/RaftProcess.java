package io.quorate.raft.sim;

import io.quorate.raft.core.Input;
import io.quorate.raft.core.Output;
import io.quorate.raft.core.RaftCore;
import io.quorate.raft.core.RaftState;
import io.quorate.raft.core.Role;
import io.quorate.raft.core.Transition;
import io.quorate.raft.core.log.DurableState;
import io.quorate.raft.core.log.SnapshotMeta;
import io.quorate.raft.core.membership.Configuration;
import io.quorate.raft.core.membership.Incarnation;
import io.quorate.raft.core.membership.NodeId;
import io.quorate.raft.core.message.LogReport;
import io.quorate.raft.core.message.Message;
import io.quorate.raft.core.message.SnapshotAck;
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

    /** Output that waits for a disk sync. */
    private record UnsyncedOutput(long token, List<Output.Outbound> messages, Optional<SnapshotMeta> restore) {}

    private final World world;
    private final SimulatedMachine machine;
    private RaftCore core;
    private final Application application;
    private final SnapshotTraffic snapshotTransfers;
    private final Deque<UnsyncedOutput> unsyncedOutputs = new ArrayDeque<>();
    private final Map<Long, Request> pendingProposals = new HashMap<>();
    private final Map<Long, Request> pendingReads = new HashMap<>();
    private final Map<Long, Operator> pendingChanges = new HashMap<>();
    private RaftState state;
    private long persistedToken;
    private long lastToken;
    private long lastRequestNumber;

    RaftProcess(World world, SimulatedMachine machine, DurableState durable, long seed) {
        this.world = world;
        this.machine = machine;
        this.core = new RaftCore(world.plan().settings(), machine.id(), machine.incarnation());
        this.application = new Application(world, machine);
        this.snapshotTransfers = new SnapshotTraffic(world, machine, this);
        this.state = core.start(durable, machine.clock().nanos(), seed);
        world.rules().onStart(machine, state);
        durable.snapshot().ifPresent(application::restore);
    }

    RaftState state() {
        return state;
    }

    Application application() {
        return application;
    }

    boolean isLeader() {
        return state.role() == Role.LEADER;
    }

    /** Whether this node would claim leadership now. */
    boolean holdsLease() {
        return world.tampering().claimsLeadership(this, machine.clock().nanos());
    }

    void scheduleNextTick() {
        machine.deliverLater(TICK, "tick", running -> {
            running.step(new Input.Tick());
            running.snapshotTransfers.send();
            running.scheduleNextTick();
        });
    }

    void rejoin() {
        step(new Input.Rejoining());
        sendLogReports();
    }

    private void sendLogReports() {
        world.machines().stream().filter(other -> other != machine).forEach(other -> sendLogReport(other, true));
        boolean hasRejoined = state.leader().isPresent() && !state.isRejoining();
        machine.deliverLater(
                (hasRejoined ? 5_000 : 250) * Schedule.MILLI, "sends log reports", RaftProcess::sendLogReports);
    }

    /** A connection ends when the receiving process exits, so a report never reaches a later process. */
    private void sendLogReport(SimulatedMachine to, boolean wantsAnswer) {
        LogReport report = state.report();
        Optional<RaftProcess> recipient = to.process();
        world.network()
                .send(
                        machine.id(),
                        to.id(),
                        report,
                        () -> to.deliver("receives a log report", report, running -> {
                            if (recipient.equals(Optional.of(running))) {
                                running.onReport(machine, report, wantsAnswer);
                            }
                        }));
    }

    private void onReport(SimulatedMachine from, LogReport report, boolean wantsAnswer) {
        if (state.isRolledBack(report)) {
            machine.takeNewIncarnation();
            core = new RaftCore(world.plan().settings(), machine.id(), machine.incarnation());
            step(new Input.Renewed());
        }
        step(new Input.Reported(from.id(), report));
        if (wantsAnswer) {
            sendLogReport(from, false);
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
            snapshotTransfers.acknowledged(from, ack);
        }
    }

    void onPersisted(long token) {
        persistedToken = Math.max(persistedToken, token);
        releaseHeld();
        step(new Input.Persisted(token));
    }

    void request(Request request) {
        long number = ++lastRequestNumber;
        if (request.isRead() && !world.tampering().readsUseReadIndex()) {
            application.awaitRead(0, request);
        } else if (request.isRead()) {
            pendingReads.put(number, request);
            step(new Input.ReadIndex(number));
        } else {
            pendingProposals.put(number, request);
            Input.Proposal proposal =
                    new Input.Proposal(number, request.id(), request.command().encode());
            step(new Input.Propose(List.of(proposal), machine.clock().wallMillis()));
        }
    }

    void change(Operator operator, io.quorate.raft.core.membership.MembershipChange change) {
        long number = ++lastRequestNumber;
        pendingChanges.put(number, operator);
        step(new Input.ChangeMembership(number, change));
    }

    void transfer(Optional<NodeId> to) {
        step(new Input.Transfer(++lastRequestNumber, to));
    }

    void step(Input input) {
        RaftState before = state;
        Input tamperedInput = world.tampering().input(before, input);
        Transition transition;
        try {
            transition = core.step(before, machine.clock().nanos(), tamperedInput);
        } catch (RuntimeException | AssertionError e) {
            throw new SimulationFailure("core's own assertions", machine.id() + " at " + input + ": " + e, e);
        }
        state = transition.state();
        Output output = world.tampering().output(before, state, tamperedInput, transition.output());
        world.rules().onStep(machine, before, state, tamperedInput, output);
        execute(output);
    }

    private void execute(Output output) {
        if (output.token() > lastToken) {
            lastToken = output.token();
            machine.journal(output.token(), output.writes());
        }
        output.sendNow().forEach(this::send);
        if (!output.sendAfter().isEmpty() || output.restore().isPresent()) {
            unsyncedOutputs.add(new UnsyncedOutput(output.token(), output.sendAfter(), output.restore()));
            output.restore().ifPresent(application::expectRestore);
            releaseHeld();
        }
        output.chunk().ifPresent(snapshotTransfers::received);
        output.applyTo().ifPresent(index -> application.schedule(state.log(), index));
        snapshotTransfers.stop(output.stopSnapshot());
        snapshotTransfers.start(output.sendSnapshot());
        if (output.wantsSnapshot()) {
            snapshotTransfers.takeSnapshot();
        }
        output.proposed().forEach(this::onProposalAnswer);
        output.reads().forEach(this::readAnswered);
        output.changes().forEach(this::changeAnswered);
    }

    private void releaseHeld() {
        while (!unsyncedOutputs.isEmpty() && unsyncedOutputs.peek().token() <= persistedToken) {
            UnsyncedOutput next = unsyncedOutputs.remove();
            next.restore().ifPresent(meta -> {
                application.restore(meta);
                reportAppliedIndex();
            });
            next.messages().forEach(this::send);
        }
    }

    void send(Output.Outbound outbound) {
        world.rules().onSend(machine, outbound);
        Incarnation sender = machine.incarnation();
        world.network()
                .send(
                        machine.id(),
                        outbound.to(),
                        outbound.message(),
                        () -> world.machine(outbound.to()).receive(machine.id(), sender, outbound.message()));
    }

    /** Reports the applied index to the core, and answers the reads that waited for it. */
    void reportAppliedIndex() {
        machine.deliverLater(0, "applied", running -> {
            running.application.answerReads();
            running.step(new Input.Applied(running.application.index()));
        });
    }

    private void onProposalAnswer(Output.Proposed proposed) {
        Request request = pendingProposals.remove(proposed.number());
        if (request == null) {
            throw new SimulationFailure(
                    "responses match their requests", "an answer to an unknown proposal: " + proposed);
        }
        if (proposed instanceof Output.Proposed.Appended appended) {
            application.await(appended.index(), appended.term(), request);
        } else if (proposed instanceof Output.Proposed.Refused refused) {
            request.answer(new Request.Refused(refused.leader()));
        }
    }

    private void readAnswered(Output.ReadAnswer answer) {
        Request request = pendingReads.remove(answer.context());
        if (request == null) {
            throw new SimulationFailure("responses match their requests", "an answer to an unknown read: " + answer);
        }
        if (answer instanceof Output.ReadAnswer.Granted granted) {
            application.awaitRead(granted.index(), request);
        } else {
            request.answer(new Request.Refused(state.leader()));
        }
    }

    private void changeAnswered(Output.ChangeAnswer answer) {
        Operator operator = pendingChanges.remove(answer.number());
        if (operator != null) {
            operator.onChangeAnswer(answer);
        }
    }
}
