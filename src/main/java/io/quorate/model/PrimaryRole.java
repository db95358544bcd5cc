package io.quorate.model;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * The runtime settings that belong to the role of primary, and that a server can lose in a restart. They are stored
 * until they have been restored, so that every node knows them and an operator can discard them by
 * removing their tag.
 *
 * @param semiSync the source-side semi-sync settings; empty if semi-sync was off
 * @param runsEvents whether the event scheduler was executing events. The events need not be listed, because the status
 *     of each event survives a restart.
 */
public record PrimaryRole(Optional<SemiSyncSettings> semiSync, boolean runsEvents) implements RecordEntry {

    public static final String TAG = "role-before-restart";

    /**
     * Returns the role according to the server's last known state; empty if the server was not a primary, or used
     * neither semi-sync nor scheduled events.
     */
    public static Optional<PrimaryRole> recordedIn(LastKnownServer lastKnown) {
        LastKnownServer.Profile profile = lastKnown.profile();
        boolean usedSemiSync = profile.semiSync().sourceEnabled();
        boolean ranEvents = !profile.runningEvents().isEmpty();
        if (!profile.channels().isEmpty() || profile.group().isPresent() || !(usedSemiSync || ranEvents)) {
            return Optional.empty();
        }
        return Optional.of(new PrimaryRole(
                usedSemiSync
                        ? Optional.of(SemiSyncSettings.of(profile.semiSync().toSemiSync()))
                        : Optional.empty(),
                ranEvents));
    }

    /**
     * Returns the role from {@code lastKnown} if the primary has restarted since that state was stored, and is still
     * read-only or lacks one of the role's settings.
     */
    public static Optional<PrimaryRole> interruptedByRestart(LastKnownServer lastKnown, Observation observation) {
        return observation
                .instance()
                .filter(server -> !server.isReplica() && Restarts.mayHaveStartedAfter(observation, lastKnown.seenAt()))
                .flatMap(server -> recordedIn(lastKnown).filter(role -> !role.isRestoredOn(server)));
    }

    /** Returns the role in the member's record; empty if there is none, or the member is now a replica. */
    public static Optional<PrimaryRole> pendingRestore(Member member) {
        return member.record()
                .get(PrimaryRole.class)
                .filter(_ -> member.instance().filter(Instance::isReplica).isEmpty());
    }

    /** The member's last probe result, with any semi-sync settings that it lost in a restart filled back in. */
    public static Optional<Instance> withIntendedSemiSync(Member member) {
        return member.instance()
                .map(server -> pendingRestore(member)
                        .map(role -> role.appliedTo(server))
                        .orElse(server));
    }

    /** The events that the member executes, or executed before a restart. */
    public static List<ScheduledEvents.Name> intendedEvents(Member member) {
        return member.instance()
                .map(server -> pendingRestore(member)
                        .filter(PrimaryRole::runsEvents)
                        .map(role -> role.eventsToRunOn(server))
                        .orElseGet(() -> server.events().running()))
                .orElse(List.of());
    }

    private Instance appliedTo(Instance server) {
        SemiSync current = server.semiSync();
        return semiSyncToRestoreOn(server)
                .map(requiredSettings -> server.withSemiSync(new SemiSync(
                        current.isAvailable(),
                        true,
                        current.sourceActive(),
                        requiredSettings.timeout(),
                        requiredSettings.waitForReplicas(),
                        requiredSettings.waitsAlone(),
                        current.sourceClients(),
                        current.waitingCommits(),
                        current.replicaEnabled(),
                        current.replicaActive(),
                        current.priority(),
                        requiredSettings.isLossless())))
                .orElse(server);
    }

    /**
     * Returns the semi-sync settings that restore the guarantee from before the restart, keeping any current value that
     * is stricter; empty if no change is needed.
     */
    public Optional<SemiSyncSettings> semiSyncToRestoreOn(Instance server) {
        SemiSyncSettings current = SemiSyncSettings.of(server.semiSync());
        return semiSync.map(previousSettings -> new SemiSyncSettings(
                        Collections.max(List.of(previousSettings.timeout(), current.timeout())),
                        Math.max(previousSettings.waitForReplicas(), current.waitForReplicas()),
                        previousSettings.waitsAlone() || current.waitsAlone(),
                        previousSettings.isLossless() || current.isLossless()))
                .filter(requiredSettings -> !server.semiSync().sourceEnabled() || !requiredSettings.equals(current));
    }

    /** The events that the server should execute. */
    public List<ScheduledEvents.Name> eventsToRunOn(Instance server) {
        return runsEvents ? server.events().namesWithStatus(ScheduledEvents.Status.ENABLED) : List.of();
    }

    /** Describes each setting of the role that the server lacks, for use in a message. */
    public List<String> describeMissingSettings(Instance server) {
        List<String> missing = new ArrayList<>();
        if (semiSyncToRestoreOn(server).isPresent()) {
            missing.add(server.semiSync().sourceEnabled() ? "its semi-sync settings are weaker" : "semi-sync is off");
        }
        if (!eventsToRunOn(server).isEmpty() && server.events().running().isEmpty()) {
            missing.add("its event scheduler is off");
        }
        return missing;
    }

    /** Whether the server is writable and has all settings of the role. */
    public boolean isRestoredOn(Instance server) {
        return !server.isReadOnly() && describeMissingSettings(server).isEmpty();
    }
}
