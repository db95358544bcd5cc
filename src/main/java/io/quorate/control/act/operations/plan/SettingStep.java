package io.quorate.control.act.operations.plan;

import io.quorate.base.text.Plurals;
import io.quorate.model.CommitSyncing;
import io.quorate.model.InstanceKey;
import io.quorate.model.ScheduledEvents;
import io.quorate.model.SemiSyncSettings;
import java.time.Duration;
import java.util.List;

/** A step that changes a server-wide setting, or restarts the server. */
public sealed interface SettingStep extends Step {

    /** Limits how long a semi-sync replica waits for a hung source when its I/O thread stops. */
    record PrepareSemiSync(InstanceKey key, boolean installsPlugins) implements SettingStep {
        @Override
        public String describe() {
            return installsPlugins ? "install the semi-sync plugins" : "prepare semi-sync";
        }
    }

    /** Sets the source-side semi-sync variables. */
    record ConfigureSemiSync(InstanceKey key, SemiSyncSettings settings) implements SettingStep {
        @Override
        public String describe() {
            long days = settings.timeout().toDays();
            return "set semi-sync to wait "
                    + (days > 0 ? Plurals.of(days, "day") : settings.timeout().toMillis() + " ms") + " for "
                    + Plurals.of(settings.waitForReplicas(), "replica");
        }
    }

    /** Enables scheduled events on a primary, or disables them on a server that gives up that role. */
    record SetEventsEnabled(InstanceKey key, List<ScheduledEvents.Name> events, boolean isEnabled)
            implements SettingStep {
        public SetEventsEnabled {
            events = List.copyOf(events);
        }

        @Override
        public String describe() {
            return (isEnabled ? "enable" : "disable") + " scheduled events " + events;
        }

        @Override
        public Duration timeout() {
            return STATEMENT_TIMEOUT.plusSeconds(events.size());
        }
    }

    /** Sets {@code super_read_only}, or MariaDB's equivalent, on a server that is read-only. */
    record RestoreSuperReadOnly(InstanceKey key) implements SettingStep {
        @Override
        public String describe() {
            return "set super_read_only again";
        }
    }

    /** Runs {@code RESTART}, unless the server's process no longer has this start time. */
    record Restart(InstanceKey key, long startTime) implements SettingStep {
        @Override
        public String describe() {
            return "restart it";
        }
    }

    /** Sets {@code offline_mode}, which disconnects and rejects all clients except administrators. */
    record SetOfflineMode(InstanceKey key, boolean isEnabled) implements SettingStep {
        @Override
        public String describe() {
            return isEnabled ? "enable offline_mode" : "disable offline_mode";
        }
    }

    /** Unless the new values are the relaxed ones, also makes all earlier commits durable. */
    record SetSyncing(InstanceKey key, CommitSyncing syncing) implements SettingStep {
        @Override
        public String describe() {
            return syncing.waitsForDisk() ? "sync its commits again" : "stop syncing each commit";
        }
    }
}
