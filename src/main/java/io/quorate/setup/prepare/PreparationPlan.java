package io.quorate.setup.prepare;

import io.quorate.model.InstanceKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** What the servers lack, and the steps that supply it. The planners fill it in turn. */
final class PreparationPlan {

    /** How something that a server lacks is supplied. */
    enum Remedy {
        STEPS,
        OPTION_FILE,
        /** The operator has to decide. */
        OPERATOR,
        /** Steps that have to wait for an option file or for the operator. */
        LATER_RUN
    }

    record Lack(InstanceKey server, Remedy remedy, String text) {}

    final List<Lack> lacks = new ArrayList<>();
    final List<PreparationStep> steps = new ArrayList<>();

    /** Checks that need to wait for the servers. They change nothing, and must pass before the plan is shown. */
    final List<PreparationStep> preconditions = new ArrayList<>();

    /** The servers that {@code --replicate} makes replicas. */
    final Set<InstanceKey> joining = new HashSet<>();

    /** The servers that get a certificate with their option file. */
    final Set<InstanceKey> uncertified = new HashSet<>();

    /** Reasons to change nothing at all. */
    final List<String> refusals = new ArrayList<>();

    /** What could not be checked, or is left as it is. */
    final List<String> notes = new ArrayList<>();

    /** Each server's complete options, so that a later option file can replace an earlier one. */
    final Map<InstanceKey, Map<String, String>> options = new LinkedHashMap<>();

    /** For each server, the other option files that give variables a wrong value, with those variables. */
    final Map<InstanceKey, Map<String, List<String>>> overrides = new HashMap<>();

    /** The servers that have settings from option files, but none from a folder such as {@code conf.d}. */
    final Set<InstanceKey> withoutOptionFolder = new HashSet<>();

    private PreparationPlan() {}

    static PreparationPlan of(Goal goal, Fleet fleet) {
        PreparationPlan plan = new PreparationPlan();
        new IdentityCheck(goal, fleet, plan).check();
        new TlsPlanner(goal, fleet, plan).planAll();
        new AccountPlanner(goal, fleet, plan).plan();
        new SettingPlanner(goal, fleet, plan).plan();
        new GtidPlanner(goal, fleet, plan).plan();
        if (goal.replicates()) {
            new ReplicationPlanner(goal, fleet, plan).plan();
        }
        new HealthCheck(fleet).report(plan);
        return plan;
    }

    void lack(Server server, Remedy remedy, String text) {
        lacks.add(new Lack(server.key(), remedy, text));
    }

    /** Records that only an option file can correct the variable, and which other file has set it. */
    void lackOption(Server server, String variable, String text) {
        lack(server, Remedy.OPTION_FILE, text);
        String file = server.origins().get(variable);
        if (file != null && !OptionFiles.isInstalledCopy(file)) {
            overrides
                    .computeIfAbsent(server.key(), key -> new TreeMap<>())
                    .computeIfAbsent(file, name -> new ArrayList<>())
                    .add(server.nameOf(variable));
        }
        if (!server.origins().isEmpty() && server.origins().values().stream().noneMatch(path -> path.contains(".d/"))) {
            withoutOptionFolder.add(server.key());
        }
    }

    void run(Server server, String sql) {
        steps.add(new PreparationStep.Statement(server.key(), sql));
    }

    void option(Server server, String variable, String value) {
        options.computeIfAbsent(server.key(), key -> new LinkedHashMap<>()).put(server.nameOf(variable), value);
    }

    boolean needs(Remedy remedy) {
        return lacks.stream().anyMatch(lack -> lack.remedy() == remedy);
    }
}
