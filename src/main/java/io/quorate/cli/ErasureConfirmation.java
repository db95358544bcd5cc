package io.quorate.cli;

import io.quorate.cli.output.Style;
import io.quorate.cli.output.TerminalText;
import io.quorate.client.Answer;
import io.quorate.client.Call;
import io.quorate.client.QuorateClient;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/** Shows the plan of a command that erases data, and asks on a terminal whether to run the plan. */
record ErasureConfirmation(Terminal terminal, CommandArguments arguments, Style style) {

    /** Maps each command to the condition under which it erases. */
    private static final Map<String, Predicate<CommandArguments>> ERASING_COMMANDS = Map.of(
            "add-replica", arguments -> arguments.isSet(Option.ERASE),
            "rebuild", arguments -> true,
            "rejoin", arguments -> arguments.isSet(Option.CLONE) || arguments.isSet(Option.REWIND),
            "gtid-errant-reset-master", arguments -> true);

    static boolean appliesTo(Command command) {
        return ERASING_COMMANDS.containsKey(command.name());
    }

    boolean asks(Command command) {
        return lacksConsent(command) && terminal.canAskOnErrorStream();
    }

    /**
     * Refuses a command that erases if the user has not consented and cannot be asked.
     *
     * @param isLegacySyntax exempts the only such command that orchestrator has, because its scripts know no {@code --yes}
     */
    void requireYesWithoutTerminal(Command command, boolean isLegacySyntax) {
        boolean isOrchestratorCommand = isLegacySyntax && command.name().equals("gtid-errant-reset-master");
        // Without a plan ID, the node rewinds only with proof. Demanding --yes would make scripts confirm every rewind.
        boolean isRewind = arguments.isSet(Option.REWIND) && !arguments.isSet(Option.CLONE);
        if (lacksConsent(command) && !terminal.canAskOnErrorStream() && !isOrchestratorCommand && !isRewind) {
            throw new UsageError(command.name() + " erases data, and there is no terminal to ask for confirmation;"
                    + " nothing was done. Review the plan with --dry-run, then add --yes");
        }
    }

    private boolean lacksConsent(Command command) {
        return ERASING_COMMANDS.getOrDefault(command.name(), _ -> false).test(arguments)
                && !arguments.isSet(Option.YES)
                && !arguments.has(Option.DRY_RUN);
    }

    /**
     * Prints the dry run on the error stream, and asks if {@link #asks}. Returns the plan's ID, so that only the plan
     * that was shown can run.
     *
     * @throws CommandFailedException if the user declines, or {@code --plan} names another plan
     */
    String showPlan(Command command, QuorateClient client, String path) {
        Answer plan = QuorateClient.await(client.call(Call.operation(PathTemplate.withParameter(path, "dryRun=true"))));
        String planId = plan.value().path("PlanId").asText();
        if (!arguments.get(Option.PLAN).orElse(planId).equals(planId)) {
            throw new CommandFailedException("The plan has changed since the dry run; nothing was changed."
                    + " Repeat the command without --plan to see the current plan");
        }
        PlanText.body(new Answer(TerminalText.escapeJson(plan.document(), Set.of("Tree"))), style)
                .forEach(terminal.err()::println);
        terminal.err().println();
        if (asks(command)) {
            terminal.requireConsent();
        }
        return planId;
    }
}
