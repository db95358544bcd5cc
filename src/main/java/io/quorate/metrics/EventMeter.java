package io.quorate.metrics;

/** The counters and histograms. Names that end in {@code .duration} are histograms. */
enum EventMeter {
    PROBE("probe.duration", "result", "Probes and failed pings of MySQL servers."),
    SLOW_PROBE("slow.probes", "", "Probes that took longer than the poll interval."),
    DETECTION("detections", "cluster code", "Failures that this node registered as leader."),
    RECOVERY_START("recoveries.started", "type", "Recoveries that this node started as leader."),
    RECOVERY_END("recoveries", "cluster code result", "Recoveries that ended while this node was leader."),
    RECOVERY("recovery.duration", "type result", "Recoveries, from registration to result."),
    PHASE("recovery.phase.duration", "phase", "Phases of primary failovers."),
    HOOK("hook.duration", "point result", "The last attempt of each hook."),
    LEADER_CHANGE("leader.changes", "", "New leaders that this node has seen."),
    REQUEST("http.request.duration", "api status", "HTTP requests, until the response headers.");

    private final String suffix;
    private final String labels;
    private final String help;

    EventMeter(String suffix, String labels, String help) {
        this.suffix = suffix;
        this.labels = labels;
        this.help = help;
    }

    String meterName() {
        return "quorate." + suffix;
    }

    String label(int index) {
        return labels.split(" ")[index];
    }

    String help() {
        return help;
    }

    boolean isHistogram() {
        return suffix.endsWith(".duration");
    }
}
