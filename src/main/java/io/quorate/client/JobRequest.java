package io.quorate.client;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.function.Consumer;

/**
 * Describes a job for {@link Jobs}, for example {@code JobRequest.rollingUpgrade("8.4").on("shop-*")}. Immutable: each
 * method returns a new request.
 */
public final class JobRequest {

    private final ObjectNode body;

    private JobRequest(ObjectNode body) {
        this.body = body;
    }

    private static JobRequest of(String kind) {
        return new JobRequest(JsonNodeFactory.instance.objectNode().put("kind", kind));
    }

    public static JobRequest takeover() {
        return of("takeover");
    }

    /** Restarts each replica, runs a takeover, and restarts the old primary. */
    public static JobRequest rollingRestart() {
        return of("rolling-restart");
    }

    /** A rolling restart after which every server must report this version, such as {@code 8.4}. */
    public static JobRequest rollingUpgrade(String version) {
        return rollingRestart().with("version", version);
    }

    /** Moves every primary off the host. */
    public static JobRequest evacuateHost(String host) {
        return of("evacuate").with("host", host);
    }

    /** Moves every primary out of the data center. */
    public static JobRequest evacuateDataCenter(String dataCenter) {
        return of("evacuate").with("dataCenter", dataCenter);
    }

    /** Moves back the primaries that an earlier evacuation moved. */
    public static JobRequest evacuateBack(long jobId) {
        return of("evacuate").with("back", Long.toString(jobId));
    }

    /** A takeover and a takeover back, under a canary writer. */
    public static JobRequest drill() {
        return of("drill");
    }

    /**
     * Attaches, rewinds or copies every server that has dropped out of its cluster. If the {@link JobPlan#erases plan discards
     * data}, the job starts only {@link #withPlanId with that plan's ID}.
     */
    public static JobRequest rejoinAll() {
        return of("rejoin-all");
    }

    /** @param clusters each is an alias, a name, a server, a pattern such as {@code shop-*}, or {@code alias~=REGEX} */
    public JobRequest on(String... clusters) {
        return changed(copy -> List.of(clusters).forEach(copy.putArray("clusters")::add));
    }

    /** Selects the clusters in which a server has these tags, such as {@code env=staging,~frozen}. */
    public JobRequest tagged(String tags) {
        return changed(copy -> copy.put("tag", tags));
    }

    /** Names the new primary of a job on one cluster. */
    public JobRequest to(ServerKey target) {
        return with("target", target.toString());
    }

    /** Sets a parameter of the kind of job, such as {@code warmUpSeconds}. */
    public JobRequest with(String parameter, String value) {
        return changed(copy -> copy.withObjectProperty("parameters").put(parameter, value));
    }

    public JobRequest at(ZonedDateTime time) {
        // Only the offset tells the two hours apart that have the same time when the clocks go back.
        boolean isAmbiguous = !time.withEarlierOffsetAtOverlap().equals(time.withLaterOffsetAtOverlap());
        return at(time.toLocalDateTime() + " " + (isAmbiguous ? time.getOffset() : time.getZone()).getId());
    }

    /** @param timeWithZone such as {@code 2030-03-01 03:00 Europe/Berlin} */
    public JobRequest at(String timeWithZone) {
        return changed(copy -> copy.put("at", timeWithZone));
    }

    /** How long after its start time the job may still start. */
    public JobRequest within(Duration window) {
        return changed(copy -> copy.put("windowSeconds", window.toSeconds()));
    }

    /** The number of clusters on which the job works at a time. */
    public JobRequest withConcurrency(int clusters) {
        return changed(copy -> copy.put("concurrency", clusters));
    }

    /** Leaves out the clusters that have obstacles. Otherwise one such cluster refuses the whole job. */
    public JobRequest skippingBlockedClusters() {
        return changed(copy -> copy.put("skipBlocked", true));
    }

    public JobRequest withReason(String reason) {
        return changed(copy -> copy.put("reason", reason));
    }

    /** The job starts only if its plan still has this {@link JobPlan#planId}. */
    public JobRequest withPlanId(String planId) {
        return changed(copy -> copy.put("planId", planId));
    }

    private JobRequest changed(Consumer<ObjectNode> change) {
        ObjectNode copy = body.deepCopy();
        change.accept(copy);
        return new JobRequest(copy);
    }

    /** The JSON body of the request. */
    @Override
    public String toString() {
        return JsonTree.text(body);
    }
}
