package io.quorate.control.diagnose.analysis;

/** Creates copies of {@link AnalysisSettings} with one setting changed. */
public final class AnalysisSettingsFixtures {

    private AnalysisSettingsFixtures() {}

    public static AnalysisSettings withConfirmation(AnalysisSettings base, Confirmation newConfirmation) {
        return new AnalysisSettings(
                base.pollPeriod(),
                base.maxProbeDuration(),
                base.reasonableLag(),
                base.semiSyncLockThreshold(),
                base.enforcesExactSemiSync(),
                base.recoversReadOnlyPrimary(),
                base.replacesPrimaryThatCannotWrite(),
                base.refusalTimeout(),
                base.skipsHealthyLeafServers(),
                base.ignoredHosts(),
                newConfirmation,
                base.hungAfter(),
                base.stuckAfter(),
                base.reconnectTimeout());
    }

    public static AnalysisSettings withReplacePrimaryThatCannotWrite(AnalysisSettings base, boolean isEnabled) {
        return new AnalysisSettings(
                base.pollPeriod(),
                base.maxProbeDuration(),
                base.reasonableLag(),
                base.semiSyncLockThreshold(),
                base.enforcesExactSemiSync(),
                base.recoversReadOnlyPrimary(),
                isEnabled,
                base.refusalTimeout(),
                base.skipsHealthyLeafServers(),
                base.ignoredHosts(),
                base.confirmation(),
                base.hungAfter(),
                base.stuckAfter(),
                base.reconnectTimeout());
    }

    public static AnalysisSettings withRecoverReadOnlyPrimary(AnalysisSettings base, boolean isEnabled) {
        return new AnalysisSettings(
                base.pollPeriod(),
                base.maxProbeDuration(),
                base.reasonableLag(),
                base.semiSyncLockThreshold(),
                base.enforcesExactSemiSync(),
                isEnabled,
                base.replacesPrimaryThatCannotWrite(),
                base.refusalTimeout(),
                base.skipsHealthyLeafServers(),
                base.ignoredHosts(),
                base.confirmation(),
                base.hungAfter(),
                base.stuckAfter(),
                base.reconnectTimeout());
    }

    public static AnalysisSettings withExactSemiSync(AnalysisSettings base, boolean isEnabled) {
        return new AnalysisSettings(
                base.pollPeriod(),
                base.maxProbeDuration(),
                base.reasonableLag(),
                base.semiSyncLockThreshold(),
                isEnabled,
                base.recoversReadOnlyPrimary(),
                base.replacesPrimaryThatCannotWrite(),
                base.refusalTimeout(),
                base.skipsHealthyLeafServers(),
                base.ignoredHosts(),
                base.confirmation(),
                base.hungAfter(),
                base.stuckAfter(),
                base.reconnectTimeout());
    }
}
