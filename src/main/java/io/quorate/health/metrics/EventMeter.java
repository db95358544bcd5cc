package io.quorate.health.metrics;

/** The counters and histograms. Names that end in {@code .duration} are histograms. */
enum EventMeter {
    PROBE("probe.duration", "result", "Duration of probes and failed pings of MySQL servers."),
    SLOW_PROBE("slow.probes", "", "Probes that took longer than the poll interval."),
    DETECTION("detections", "cluster code", "Failures that this node registered as leader."),
    RECOVERY_START("recoveries.started", "type", "Recoveries that this node started as leader."),
    RECOVERY_END("recoveries", "cluster code result", "Recoveries that ended while this node was leader."),
    RECOVERY("recovery.duration", "type result", "Duration of recoveries, from registration to result."),
    PHASE("recovery.phase.duration", "phase", "Duration of each phase of a primary failover."),
    HOOK("hook.duration", "point result", "Duration of the last attempt of each hook."),
    LEADER_CHANGE("leader.changes", "", "New leaders that this node has seen."),
    REQUEST("http.request.duration", "api status", "Time until the HTTP response headers are sent.");

    private final String suffix;
    private final String labelNames;
    private final String help;

    EventMeter(String suffix, String labelNames, String help) {
        this.suffix = suffix;
        this.labelNames = labelNames;
        this.help = help;
    }

    String meterName() {
        return "quorate." + suffix;
    }

    String labelName(int index) {
        return labelNames.split(" ")[index];
    }

    String help() {
        return help;
    }

    boolean isHistogram() {
        return suffix.endsWith(".duration");
    }
}
