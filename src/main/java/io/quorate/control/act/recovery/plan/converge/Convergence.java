package io.quorate.control.act.recovery.plan.converge;

import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.recovery.plan.converge.NextAction.Adopt;
import io.quorate.control.act.recovery.plan.converge.NextAction.Run;
import io.quorate.control.act.recovery.plan.converge.NextAction.Wait;
import io.quorate.model.Blockage;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ServerIdentity;
import io.quorate.model.ThreadState;
import io.quorate.model.intent.ServerIntent;
import io.quorate.model.intent.ServerIntent.Role;
import java.util.List;
import java.util.Optional;

/**
 * Decides how one server gets from its current state to its {@link ServerIntent}. It does not matter which step of which
 * recovery has left the server in that state. Changes nothing itself, and never makes a server writable.
 */
public final class Convergence {

    private final ConvergenceInput input;
    private final Instance server;
    private final ServerIntent entry;

    private Convergence(ConvergenceInput input) {
        this.input = input;
        this.server = input.server();
        this.entry = input.entry();
    }

    public static NextAction next(ConvergenceInput input) {
        return new Convergence(input).decide();
    }

    private NextAction decide() {
        if (entry.previous()
                .filter(previous ->
                        !previous.serverId().equals(ServerIdentity.of(server).id()))
                .isPresent()) {
            return new Adopt("another server has its address");
        }
        if (input.blockage().equals(Optional.of(Blockage.STOP_PENDING))) {
            return new Wait(Blockage.STOP_PENDING.describe());
        }
        if (entry.role() == Role.PRIMARY && input.intent().primary().equals(input.key())) {
            return new NextAction.Done();
        }
        if (entry.wantedSource().isEmpty()) {
            return new SourceRemoval(input).next();
        }
        if (server.channel().isEmpty() || entry.role() == Role.PRIMARY) {
            return new Attachment(input).next();
        }
        ReplicationChannel channel = input.channel();
        if (channel.source().isDetached()) {
            return new Adopt("it was detached");
        }
        if (entry.kind().replacesPrimary() && !isOwnSource(channel)) {
            return new Adopt("it was moved below " + channel.source());
        }
        if (input.others().isFenced(input.wantedSource())) {
            return new Wait(input.wantedSource() + " is fenced");
        }
        if (entry.role() == Role.CANDIDATE) {
            if (!input.isInRecovery() && !server.isReadOnly() && !input.isWritable(input.wantedSource())) {
                return new Wait("it is writable, and may be the primary");
            }
            List<Step> settings = new CandidateSettings(input).restoreSteps();
            if (!settings.isEmpty()) {
                return Run.of(settings, /* isLast= */ false);
            }
        }
        if (isCandidatePromoted()) {
            return new Wait("a candidate of its failover is writable");
        }
        return keepsSource(channel) ? new ThreadStart(input).next() : new SourceMove(input).next();
    }

    private boolean isOwnSource(ReplicationChannel channel) {
        InstanceKey source = channel.source();
        if (entry.previousSource().equals(Optional.of(source))
                || source.equals(input.wantedSource())
                || (entry.interimSources().contains(source) && entry.previous().isPresent())) {
            return true;
        }
        // A derived entry lists every former sibling, and replicas are repointed before a promotion is committed.
        // The candidate's own entry is dropped once it has returned.
        boolean mayBeOwn = entry.interimSources().contains(source)
                || input.others().wasCandidate(source)
                || input.intent()
                        .server(source)
                        .filter(other -> other.role() == Role.CANDIDATE)
                        .isPresent();
        // An operator who moves a replica also starts it.
        return mayBeOwn && (input.isInRecovery() || channel.ioThread() == ThreadState.STOPPED);
    }

    /** A replica that went back would let the old primary commit beside the new one. */
    private boolean isCandidatePromoted() {
        return !input.isInRecovery()
                && entry.isOfFailover()
                && entry.isRollback()
                && input.intent().serversWhere(other -> other.role() == Role.CANDIDATE).stream()
                        .filter(candidate -> !input.others().isFenced(candidate))
                        .anyMatch(candidate -> input.others()
                                .probe(candidate)
                                .filter(other -> !other.isReadOnly() && !other.isReplica())
                                .isPresent());
    }

    /** Whether the replica has arrived, any source will do, or its failed source is back in service. */
    private boolean keepsSource(ReplicationChannel channel) {
        if (channel.source().equals(input.wantedSource())) {
            return true;
        }
        boolean hasPreviousSource = entry.previousSource().equals(Optional.of(channel.source()));
        if (!entry.kind().replacesPrimary()) {
            return !hasPreviousSource || channel.ioThread().isRunning();
        }
        return !input.isInRecovery()
                && hasPreviousSource
                && channel.ioThread().isRunning()
                && input.others()
                        .probe(input.wantedSource())
                        .filter(source -> source.isReplica() && source.isReadOnly())
                        .isPresent();
    }
}
