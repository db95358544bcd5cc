package io.quorate.app.node;

import io.quorate.config.SafetySettings;
import io.quorate.control.diagnose.supervision.health.HealthCheck;
import io.quorate.model.nodes.HealthProblem;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Compares this node's safety settings with those that the other nodes report. */
final class SettingsCheck implements HealthCheck {

    /** Leaves time to reload one node after the other. */
    static final int TOLERATED_TICKS = 30;

    private final Supplier<SafetySettings> own;
    private final Supplier<Map<String, Map<String, String>>> checksumsByNode;
    private int ticksWithDifference;

    SettingsCheck(Supplier<SafetySettings> own, Supplier<Map<String, Map<String, String>>> checksumsByNode) {
        this.own = own;
        this.checksumsByNode = checksumsByNode;
    }

    @Override
    public Optional<HealthProblem> tick() {
        List<String> differences = new ArrayList<>();
        new TreeMap<>(checksumsByNode.get()).forEach((node, checksums) -> {
            List<String> keys = own.get().keysDifferingFrom(new SafetySettings(checksums));
            if (!keys.isEmpty()) {
                differences.add("from " + node + " in " + String.join(", ", keys));
            }
        });
        ticksWithDifference = differences.isEmpty() ? 0 : ticksWithDifference + 1;
        return ticksWithDifference <= TOLERATED_TICKS
                ? Optional.empty()
                : Optional.of(new HealthProblem(
                        HealthProblem.Code.SETTINGS_DIFFER,
                        "the configuration differs " + String.join(", and ", differences)));
    }
}
