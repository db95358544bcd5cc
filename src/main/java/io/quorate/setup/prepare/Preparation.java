package io.quorate.setup.prepare;

import io.quorate.adapters.mysql.Accounts;
import io.quorate.adapters.mysql.MySqlSettings;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.adapters.mysql.sql.SqlErrors;
import io.quorate.model.InstanceKey;
import io.quorate.setup.ServerCertificates;
import io.quorate.setup.prepare.PreparationPlan.Lack;
import io.quorate.setup.prepare.PreparationPlan.Remedy;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** One run of {@code quorate prepare}: read, plan, ask, apply, and verify. */
public final class Preparation {

    /** The result of a run, with its exit code. */
    public enum Outcome {
        /** Every server lacks nothing, every replica replicates, and the primary is as writable as before. */
        READY(0),
        FAILED(1),
        /** An option file, a restart, a decision or an unapplied plan remains. */
        INCOMPLETE(3);

        public final int exitCode;

        Outcome(int exitCode) {
            this.exitCode = exitCode;
        }
    }

    /** Ends the run with these messages. */
    private static final class Failure extends Exception {
        private static final long serialVersionUID = 1;

        Failure(List<String> problems, String consequence) {
            super("quorate: " + String.join("\nquorate: ", problems) + "\n" + consequence);
        }

        Failure(Failure cause, List<String> furtherLines) {
            super((cause.getMessage() + "\n" + String.join("\n", furtherLines)).strip(), cause);
        }
    }

    private static final String UNCHANGED = "Nothing was changed.";
    private static final String REPEAT =
            "The earlier steps were applied. Remove the cause, and run the same command again.";

    private final Goal goal;
    private final OptionFiles optionFiles;
    private final ServerCertificates certificates;
    private final PrintWriter out;
    private final PrintWriter err;
    private boolean hasMariaDb;

    public Preparation(
            Goal goal, Path optionFolder, ServerCertificates certificates, PrintWriter out, PrintWriter err) {
        this.certificates = certificates;
        this.goal = goal;
        this.optionFiles = new OptionFiles(optionFolder, goal.servers());
        this.out = out;
        this.err = err;
    }

    /** @param consent asked once the plan is shown, if there is something to apply or to write */
    public Outcome run(MySqlSettings settings, Accounts.Account administrator, BooleanSupplier consent)
            throws InterruptedException {
        try (AdminSessions sessions = new AdminSessions(settings, administrator, goal.ssh())) {
            failIfAny(
                    goal.servers().stream()
                            .flatMap(key -> sessions.open(key).stream())
                            .toList(),
                    UNCHANGED);
            return run(sessions, consent);
        } catch (Failure failure) {
            out.flush();
            err.println(failure.getMessage());
            return Outcome.FAILED;
        } finally {
            out.flush();
            err.flush();
        }
    }

    /** Whether the run has found a MariaDB server. */
    public boolean hasMariaDb() {
        return hasMariaDb;
    }

    private Outcome run(AdminSessions sessions, BooleanSupplier consent) throws Failure, InterruptedException {
        Fleet fleet = read(sessions, UNCHANGED);
        hasMariaDb =
                fleet.servers().stream().anyMatch(server -> server.version().isMariaDb());
        PreparationPlan plan = PreparationPlan.of(goal, fleet);
        failIfAny(plan.refusals, UNCHANGED);
        StepRunner checks = new StepRunner(goal, sessions, fleet);
        runSteps(plan.preconditions, checks, UNCHANGED);
        if (plan.steps.isEmpty()) {
            runSteps(new HealthCheck(fleet).progressChecks(), checks, UNCHANGED);
        }
        printLacks(fleet, plan);
        printSteps(plan.steps);
        printOptions(plan);
        out.flush();
        if (plan.steps.isEmpty() && !plan.needs(Remedy.OPTION_FILE)) {
            return conclude(plan);
        }
        if (!consent.getAsBoolean()) {
            printNotes(plan);
            return Outcome.INCOMPLETE;
        }
        if (plan.steps.isEmpty()) {
            return conclude(plan);
        }
        // The question may have been open for long.
        Fleet before = read(sessions, UNCHANGED);
        PreparationPlan current = PreparationPlan.of(goal, before);
        failIfAny(current.refusals, UNCHANGED);
        if (!current.steps.equals(plan.steps)) {
            throw new Failure(
                    List.of("the servers have changed since the plan was shown; run the command again"), UNCHANGED);
        }
        return conclude(apply(sessions, before, current));
    }

    /** Returns what remains to do. */
    private PreparationPlan apply(AdminSessions sessions, Fleet before, PreparationPlan plan)
            throws Failure, InterruptedException {
        StepRunner runner = new StepRunner(goal, sessions, before);
        try {
            runSteps(plan.steps, runner, REPEAT);
            out.println("\nApplied the SQL.");
            runSteps(new HealthCheck(before).progressChecks(), runner, REPEAT);
            Fleet after = read(sessions, REPEAT);
            failIfAny(new HealthCheck(after).regressionsSince(before, plan), REPEAT);
            return remainder(after, plan);
        } catch (Failure failure) {
            throw new Failure(failure, runner.undo());
        }
    }

    private static void failIfAny(List<String> problems, String consequence) throws Failure {
        if (!problems.isEmpty()) {
            throw new Failure(problems, consequence);
        }
    }

    private Fleet read(AdminSessions sessions, String consequence) throws Failure {
        try {
            return ServerReader.readAll(goal, sessions);
        } catch (ServerException e) {
            throw new Failure(List.of(e.failure().message()), consequence);
        }
    }

    private static void runSteps(List<PreparationStep> steps, StepRunner runner, String consequence)
            throws Failure, InterruptedException {
        for (PreparationStep step : steps) {
            try {
                runner.run(step);
            } catch (SQLException | ServerException e) {
                String hint = "";
                if (e instanceof SQLException error && SqlErrors.isAccessDenied(error)) {
                    hint = ". The administrator needs ALL PRIVILEGES ON *.* WITH GRANT OPTION";
                } else if (!step.isComment() && SqlErrors.isNetworkError(e)) {
                    hint = ". The statement may have taken effect";
                }
                throw new Failure(
                        List.of(step.server() + " failed at: " + step.text() + "\n  " + e.getMessage() + hint),
                        consequence);
            }
        }
    }

    private PreparationPlan remainder(Fleet after, PreparationPlan applied) throws Failure {
        PreparationPlan result = PreparationPlan.of(goal, after);
        failIfAny(result.refusals, REPEAT);
        failIfAny(
                result.lacks.stream()
                        .filter(lack -> lack.remedy() == Remedy.STEPS)
                        .map(lack -> lack.server() + " still lacks " + lack.text())
                        .toList(),
                REPEAT);
        // SET GLOBAL hides from the second reading that the option file lacks a value.
        applied.lacks.stream()
                .filter(lack -> lack.remedy() == Remedy.OPTION_FILE && !result.lacks.contains(lack))
                .forEach(result.lacks::add);
        // The second reading cannot check what this run has just set.
        result.notes.clear();
        result.notes.addAll(applied.notes);
        return result;
    }

    private Outcome conclude(PreparationPlan plan) throws Failure {
        printNotes(plan);
        if (plan.lacks.isEmpty()) {
            out.println("\nEvery server is prepared.");
            return Outcome.READY;
        }
        out.println("\nStill to do:");
        for (InstanceKey key : serversWithOptionFile(plan)) {
            try {
                optionFiles.write(key, plan.options.getOrDefault(key, Map.of()));
            } catch (IOException e) {
                throw new Failure(
                        List.of("cannot write " + optionFiles.pathOf(key) + ": " + e + "; check --option-files"),
                        REPEAT);
            }
            if (plan.uncertified.contains(key)) {
                writeCertificate(key);
            }
            out.println("  " + key + ": copy " + optionFiles.pathOf(key) + " to the server's conf.d folder as "
                    + OptionFiles.INSTALLED_NAME + ", and restart it");
            plan.overrides
                    .getOrDefault(key, Map.of())
                    .forEach((file, variables) -> out.println("    " + OptionFiles.adviceOn(file, variables)));
            if (plan.withoutOptionFolder.contains(key)) {
                out.println(
                        "    If its my.cnf has no !includedir line, add \"!includedir /etc/my.cnf.d\" to the end, and use that folder.");
            }
        }
        if (goal.needsDurability() && plan.needs(Remedy.OPTION_FILE)) {
            writeStopGuard();
        }
        plan.lacks.stream()
                .filter(lack -> lack.remedy() == Remedy.OPERATOR)
                .forEach(lack -> out.println("  " + lack.server() + ": " + lack.text()));
        out.println("Then run the same command again.");
        if (plan.needs(Remedy.OPTION_FILE) && !goal.replicates()) {
            out.println("A restarted server is read-only. In a running cluster, restart the replicas first, and the"
                    + " primary after a takeover.");
        }
        return Outcome.INCOMPLETE;
    }

    private void writeCertificate(InstanceKey key) throws Failure {
        Path file = optionFiles.certificateOf(key);
        try {
            certificates.write(
                    file, List.of(key.host(), goal.addresses().getOrDefault(key, key.host())), Instant.now());
        } catch (IOException | GeneralSecurityException e) {
            throw new Failure(List.of("cannot write " + file + ": " + e.getMessage()), REPEAT);
        }
        out.println("  " + key + ": copy " + file + " to " + TlsPlanner.INSTALLED_FILE
                + ", readable only by the user mysql");
    }

    private void writeStopGuard() throws Failure {
        try {
            optionFiles.writeStopGuard();
        } catch (IOException e) {
            throw new Failure(
                    List.of("cannot write " + optionFiles.stopGuard() + ": " + e + "; check --option-files"), REPEAT);
        }
        out.println("  Each server: copy " + optionFiles.stopGuard()
                + " to /etc/systemd/system/SERVICE.service.d/, and run systemctl daemon-reload");
        out.println(
                "    Without it, stopping a primary that is cut off from its replicas loses the commits that wait.");
    }

    private static List<InstanceKey> serversWithOptionFile(PreparationPlan plan) {
        return plan.lacks.stream()
                .filter(lack -> lack.remedy() == Remedy.OPTION_FILE)
                .map(Lack::server)
                .distinct()
                .toList();
    }

    private void printLacks(Fleet fleet, PreparationPlan plan) {
        for (Server server : fleet.servers()) {
            List<Lack> lacks = plan.lacks.stream()
                    .filter(lack -> lack.server().equals(server.key()))
                    .toList();
            out.println(server.key() + " (" + server.version() + ") lacks" + (lacks.isEmpty() ? " nothing" : ":"));
            lacks.forEach(lack -> out.println("  " + lack.text()
                    + switch (lack.remedy()) {
                        case OPTION_FILE -> " [option file and restart]";
                        case LATER_RUN -> " [in a later run]";
                        case STEPS, OPERATOR -> "";
                    }));
        }
    }

    private void printSteps(List<PreparationStep> steps) {
        Optional<InstanceKey> server = Optional.empty();
        for (PreparationStep step : steps) {
            if (!server.equals(Optional.of(step.server()))) {
                server = Optional.of(step.server());
                out.println("\n-- on " + step.server());
            }
            out.println(step.text() + (step.isComment() ? "" : ";"));
        }
    }

    private void printOptions(PreparationPlan plan) {
        serversWithOptionFile(plan)
                .forEach(key -> out.print("\n# " + optionFiles.pathOf(key) + "\n"
                        + OptionFiles.text(plan.options.getOrDefault(key, Map.of()))));
    }

    private void printNotes(PreparationPlan plan) {
        if (!plan.notes.isEmpty()) {
            out.println();
            plan.notes.forEach(note -> out.println("Note: " + note));
        }
    }
}
