package io.quorate.model.intent;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.SemiSync;
import io.quorate.model.SemiSyncSettings;
import io.quorate.model.ServerIdentity;
import io.quorate.model.ThreadState;
import io.quorate.model.gtid.GtidSet;
import java.util.Collection;
import java.util.Collections;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * What a server's replication was before a recovery, and what it should be. A state that is neither of these, nor a step
 * between them, is an operator's. The component names are stored.
 *
 * @param wantedSource the previous source until the recovery has a successor; empty for a primary
 * @param interimSources the other sources that Quorate may have given the server
 * @param threads the threads that should run
 * @param channel how to create the channel if the server has none; empty if that is unknown
 * @param previous empty if the recovery has not read the server
 */
public record ServerIntent(
        String recoveryUid,
        RecoveryKind kind,
        Role role,
        Optional<InstanceKey> previousSource,
        Optional<InstanceKey> wantedSource,
        SortedSet<InstanceKey> interimSources,
        Threads threads,
        Optional<Channel> channel,
        Optional<Previous> previous) {

    public enum Role {
        REPLICA,
        /** Quorate may have reset its replication, changed its semi-sync settings and made it writable. */
        CANDIDATE,
        /** The old primary of a takeover. */
        PRIMARY
    }

    public record Threads(boolean io, boolean sql) {
        public static final Threads NONE = new Threads(/* io= */ false, /* sql= */ false);
        public static final Threads ONLY_IO = new Threads(/* io= */ true, /* sql= */ false);
        public static final Threads BOTH = new Threads(/* io= */ true, /* sql= */ true);

        public static Threads startedIn(ReplicationChannel channel) {
            return new Threads(channel.ioThread() != ThreadState.STOPPED, channel.sqlThread() != ThreadState.STOPPED);
        }

        public Threads union(Threads other) {
            return new Threads(io || other.io, sql || other.sql);
        }
    }

    public record Channel(String name, ReplicationChannel.Positioning positioning) {
        public static Channel of(ReplicationChannel channel) {
            return new Channel(channel.name(), channel.gtidMode());
        }
    }

    /**
     * @param serverId as in {@link ServerIdentity#id}
     * @param errantGtids in the server's own notation; empty if it had none, or if that was unknown
     */
    public record Previous(
            String serverId,
            boolean isSemiSyncSource,
            Optional<SemiSyncSettings> semiSync,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<String> errantGtids) {}

    public ServerIntent {
        interimSources = Collections.unmodifiableSortedSet(new TreeSet<>(interimSources));
    }

    /** The intent that the server stays as it is, with these threads running. */
    public static ServerIntent of(String recoveryUid, RecoveryKind kind, Instance server, Threads threads) {
        Optional<InstanceKey> source = server.channel().map(ReplicationChannel::source);
        Previous previous = new Previous(
                ServerIdentity.of(server).id(),
                server.semiSync().sourceEnabled(),
                Optional.of(server.semiSync()).filter(SemiSync::isAvailable).map(SemiSyncSettings::of),
                server.gtid().errant().filter(errant -> !errant.isEmpty()).map(GtidSet::toLine));
        return new ServerIntent(
                recoveryUid,
                kind,
                Role.REPLICA,
                source,
                source,
                new TreeSet<>(),
                threads,
                server.channel().map(Channel::of),
                Optional.of(previous));
    }

    /** As {@link #of}, for a server of which only the source is known. */
    public static ServerIntent derived(
            String recoveryUid, RecoveryKind kind, Optional<InstanceKey> source, Threads threads) {
        return new ServerIntent(
                recoveryUid,
                kind,
                Role.REPLICA,
                source,
                source,
                new TreeSet<>(),
                threads,
                Optional.empty(),
                Optional.empty());
    }

    /** For a replica of the recovery's failed server whose entry is missing. It is started only if the recovery has stopped it. */
    public static ServerIntent ofReplica(RecoveryRecord recovery, InstanceKey key) {
        boolean wasRunning = recovery.intent()
                .filter(intent -> intent.stoppedReplicas().contains(key))
                .isPresent();
        return derived(
                recovery.uid(),
                recovery.kind(),
                Optional.of(recovery.failure().key()),
                wasRunning ? Threads.BOTH : Threads.NONE);
    }

    public static ServerIntent ofCandidate(RecoveryRecord recovery, InstanceKey key) {
        return ofReplica(recovery, key).withRole(Role.CANDIDATE).withThreads(Threads.BOTH);
    }

    /** Whether the server should return to the source that it had. */
    public boolean isRollback() {
        return wantedSource.equals(previousSource);
    }

    /** Whether this is a candidate that has not been promoted, and so belongs below another server. */
    public boolean isCandidateToReturn() {
        return role == Role.CANDIDATE && wantedSource.isPresent();
    }

    /** Whether this is the promoted target of a takeover, which may still replicate from the old primary. */
    public boolean mayKeepReplacedSource() {
        return kind == RecoveryKind.TAKEOVER && wantedSource.isEmpty() && role == Role.CANDIDATE;
    }

    public boolean isOfFailover() {
        return kind.replacesPrimary() && kind != RecoveryKind.TAKEOVER;
    }

    /** Quorate never starts the I/O thread of such a server, so only an operator can have done so. */
    public boolean isStoppedReplica() {
        return role == Role.REPLICA && !threads.io();
    }

    /** A takeover, unlike a recovery from a failure, never starts an SQL thread that it found stopped. */
    public boolean keepsSqlThreadStopped() {
        return kind == RecoveryKind.TAKEOVER && role == Role.REPLICA && threads.equals(Threads.ONLY_IO);
    }

    /** A promotion or a failover's repointing may have stopped the SQL thread again. The I/O thread alone then shows the start. */
    public boolean isStartedByHand(Instance server) {
        Threads started = server.channel().map(Threads::startedIn).orElse(Threads.NONE);
        if (keepsSqlThreadStopped()) {
            return started.sql();
        }
        boolean mayHaveStoppedSql = role == Role.CANDIDATE || (isOfFailover() && !isRollback());
        return isNeverStartedOn(server) && started.io() && (started.sql() || mayHaveStoppedSql);
    }

    /** As {@link #isStoppedReplica}. Quorate starts a stopped candidate too, but only below a donor. */
    public boolean isNeverStartedOn(Instance server) {
        return isStoppedReplica()
                || (role == Role.CANDIDATE
                        && !threads.io()
                        && server.channel()
                                .filter(current -> current.ioThread() != ThreadState.STOPPED
                                        && previousSource.equals(Optional.of(current.source())))
                                .isPresent());
    }

    /** Every source that Quorate has found on the server, or may have given it. */
    public NavigableSet<InstanceKey> knownSources() {
        NavigableSet<InstanceKey> sources = new TreeSet<>(interimSources);
        previousSource.ifPresent(sources::add);
        wantedSource.ifPresent(sources::add);
        return sources;
    }

    /** Adds what an earlier recovery has left unfinished on the same server. */
    public ServerIntent continuing(ServerIntent earlier) {
        if (previousSource.filter(earlier.knownSources()::contains).isEmpty()) {
            return this;
        }
        // A relocation accepts any source but the failed one, so that must stay the previous source.
        boolean leavesInterimSource = !kind.replacesPrimary()
                && earlier.role == Role.REPLICA
                && !previousSource.equals(earlier.previousSource);
        ServerIntent base = earlier.isRollback() && !leavesInterimSource
                ? earlier.ownedBy(recoveryUid, kind)
                : withWantedSource(earlier.wantedSource.or(() -> wantedSource));
        return base.withThreads(threads.union(earlier.threads)).withInterimSources(earlier.knownSources());
    }

    public ServerIntent ownedBy(String uid, RecoveryKind newKind) {
        return new ServerIntent(
                uid, newKind, role, previousSource, wantedSource, interimSources, threads, channel, previous);
    }

    public ServerIntent withRole(Role newRole) {
        return new ServerIntent(
                recoveryUid, kind, newRole, previousSource, wantedSource, interimSources, threads, channel, previous);
    }

    /** The source that was wanted so far becomes an interim source. */
    public ServerIntent withWantedSource(Optional<InstanceKey> source) {
        return source.equals(wantedSource)
                ? this
                : new ServerIntent(
                        recoveryUid, kind, role, previousSource, source, knownSources(), threads, channel, previous);
    }

    public ServerIntent withInterimSources(Collection<InstanceKey> added) {
        SortedSet<InstanceKey> sources = new TreeSet<>(interimSources);
        sources.addAll(added);
        return new ServerIntent(
                recoveryUid, kind, role, previousSource, wantedSource, sources, threads, channel, previous);
    }

    public ServerIntent withThreads(Threads newThreads) {
        return new ServerIntent(
                recoveryUid, kind, role, previousSource, wantedSource, interimSources, newThreads, channel, previous);
    }

    public ServerIntent withChannel(Optional<Channel> newChannel) {
        return new ServerIntent(
                recoveryUid, kind, role, previousSource, wantedSource, interimSources, threads, newChannel, previous);
    }
}
