package io.quorate.control.act.operations.executor;

import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.PredictedTree;
import io.quorate.control.act.operations.plan.Prediction;
import io.quorate.control.act.operations.plan.Preview;
import io.quorate.control.act.operations.plan.ServerSteps;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.model.InstanceKey;
import io.quorate.model.Topology;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/** Shows a plan, statement by statement, in each server's own dialect. */
public final class PlanPreview {

    private static final int ID_LENGTH = 16;

    private PlanPreview() {}

    /**
     * Builds the preview. Its plan ID is a hash of the description and the plan, so the same request with the same
     * steps always gets the same ID.
     */
    public static Preview of(
            String description, Plan plan, Topology topology, Prediction prediction, List<String> risks) {
        return new Preview(
                id(description + '\n' + plan),
                description,
                lines(plan, topology),
                PredictedTree.draw(topology, prediction),
                prediction.skipped(),
                risks);
    }

    /** Returns one line for each step of the plan, with the step's SQL statements. */
    public static List<Preview.Line> lines(Plan plan, Topology topology) {
        List<Preview.Line> lines = new ArrayList<>();
        plan.stages()
                .forEach(stage -> stage.stepsPerServer()
                        .forEach(serverSteps -> addLines(serverSteps, stage.purpose(), topology, lines)));
        plan.finallySteps().forEach(serverSteps -> addLines(serverSteps, "In any case", topology, lines));
        return lines;
    }

    private static void addLines(ServerSteps serverSteps, String stage, Topology topology, List<Preview.Line> lines) {
        for (Step step : serverSteps.steps()) {
            List<String> sql = topology.instance(step.key())
                    .map(server -> new DryRun(server, source -> registeredName(source, topology)).statementsOf(step))
                    .orElse(List.of());
            lines.add(new Preview.Line(stage, step.key(), step.describe(), sql));
        }
    }

    /**
     * Returns the address that replicas use for the source: the hostname registered with
     * {@code register-hostname-unresolve} if there is one, otherwise the source's own key.
     */
    private static InstanceKey registeredName(InstanceKey source, Topology topology) {
        return topology.member(source)
                .map(member -> member.annotations().advertisedHost())
                .filter(name -> !name.isEmpty())
                .map(name -> new InstanceKey(name, source.port()))
                .orElse(source);
    }

    public static String id(String text) {
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
            return HexFormat.of().formatHex(hash).substring(0, ID_LENGTH);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-256 is unavailable, although every Java runtime must provide it", e);
        }
    }
}
