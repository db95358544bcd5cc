package io.quorate.control.observe.readmodel;

import io.quorate.consensus.log.Leadership;
import io.quorate.model.DetectionRecord;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.RecoveryStep;

/** A change in the fleet. Subscribers are notified of each change immediately. */
public sealed interface FleetEvent {

    /** Calls the listener's method for this kind of event. */
    void dispatch(Listener listener);

    /** One method per kind of event, so that the compiler finds an unhandled kind. */
    interface Listener {
        void clusterChanged(ClusterView cluster);

        void clusterRemoved(String clusterName);

        void failureDetected(DetectionRecord detection);

        void recoveryStarted(RecoveryRecord recovery);

        void recoveryAdvanced(RecoveryRecord recovery, RecoveryStep step);

        void recoveryEnded(RecoveryRecord recovery);

        void recoveryCorrected(RecoveryRecord recovery);

        void metadataChanged();

        void leadershipChanged(Leadership leadership);
    }

    /** A cluster's view was published, for the first time or again. */
    record ClusterChanged(ClusterView cluster) implements FleetEvent {
        @Override
        public void dispatch(Listener listener) {
            listener.clusterChanged(cluster);
        }
    }

    /** A cluster no longer exists under this name. */
    record ClusterRemoved(String clusterName) implements FleetEvent {
        @Override
        public void dispatch(Listener listener) {
            listener.clusterRemoved(clusterName);
        }
    }

    /** A failure was recorded. */
    record FailureDetected(DetectionRecord detection) implements FleetEvent {
        @Override
        public void dispatch(Listener listener) {
            listener.failureDetected(detection);
        }
    }

    /** A recovery was registered and is starting. */
    record RecoveryStarted(RecoveryRecord recovery) implements FleetEvent {
        @Override
        public void dispatch(Listener listener) {
            listener.recoveryStarted(recovery);
        }
    }

    /** A recovery recorded a step. */
    record RecoveryAdvanced(RecoveryRecord recovery, RecoveryStep step) implements FleetEvent {
        @Override
        public void dispatch(Listener listener) {
            listener.recoveryAdvanced(recovery, step);
        }
    }

    /** A recovery ended, successfully or not. */
    record RecoveryEnded(RecoveryRecord recovery) implements FleetEvent {
        @Override
        public void dispatch(Listener listener) {
            listener.recoveryEnded(recovery);
        }
    }

    /** Later evidence has changed the cost or the success of an ended recovery. */
    record RecoveryCorrected(RecoveryRecord recovery) implements FleetEvent {
        @Override
        public void dispatch(Listener listener) {
            listener.recoveryCorrected(recovery);
        }
    }

    /** Downtimes, tags, aliases or other metadata changed. */
    record MetadataChanged() implements FleetEvent {
        @Override
        public void dispatch(Listener listener) {
            listener.metadataChanged();
        }
    }

    /** The leader changed. */
    record LeadershipChanged(Leadership leadership) implements FleetEvent {
        @Override
        public void dispatch(Listener listener) {
            listener.leadershipChanged(leadership);
        }
    }
}
