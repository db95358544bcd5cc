package io.quorate.model.jobs;

import io.quorate.model.InstanceKey;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * One step of a job on one cluster.
 *
 * @param type selects the code that runs the step. Each kind of job names its own types; all kinds may use
 *     {@link #TAKEOVER}
 * @param server the server that the step works on; for a takeover, the new primary
 * @param description a phrase for operators, such as "restart db2:3306"
 */
public record JobStep(
        String type,
        InstanceKey server,
        Effect effect,
        SortedMap<String, String> arguments,
        String description,
        StepProgress progress) {

    public static final String TAKEOVER = "takeover";

    /** What the safety checks must know about a step. The names are stored in the replicated log. */
    public enum Effect {
        NONE,
        /**
         * The server is out of service from the start of this step. The step starts only if the cluster can spare the
         * server. Until the server returns, its findings are expected and the job does not pause.
         */
        TAKES_SERVER_OUT,
        /** The server is in service again once this step is done. */
        RETURNS_SERVER,
        /** The server is the cluster's primary once this step is done. */
        PROMOTES_SERVER
    }

    public JobStep {
        arguments = Collections.unmodifiableSortedMap(new TreeMap<>(arguments));
    }

    public static JobStep of(
            String type, InstanceKey server, Effect effect, Map<String, String> arguments, String description) {
        return new JobStep(type, server, effect, new TreeMap<>(arguments), description, StepProgress.PENDING);
    }

    /** A planned takeover, after which the old primary replicates from the new one. */
    public static JobStep takeover(InstanceKey from, InstanceKey to) {
        return of(TAKEOVER, to, Effect.PROMOTES_SERVER, Map.of(), to + " takes over from " + from);
    }

    public Optional<String> argument(String name) {
        return Optional.ofNullable(arguments.get(name));
    }

    public WorkState state() {
        return progress.state();
    }

    public JobStep withProgress(StepProgress newProgress) {
        return new JobStep(type, server, effect, arguments, description, newProgress);
    }
}
