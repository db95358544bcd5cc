package io.quorate.adapters.hooks;

import io.quorate.config.hooks.HookOptions;
import io.quorate.config.hooks.HookPoint;
import io.quorate.config.hooks.OnFailure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * One parsed hook.
 *
 * @param position the one-based position in its list
 */
public record Hook(HookPoint point, int position, Action action, HookOptions options) {

    /** A shell command or a webhook. */
    public sealed interface Action permits Program, WebhookTarget {}

    /**
     * A shell command.
     *
     * @param receivesEvent whether the event is passed as JSON on standard input
     */
    public record Program(HookCommand command, boolean receivesEvent) implements Action {}

    public boolean isAsynchronous() {
        boolean endsWithAmpersand =
                action instanceof Program program && program.command().isAsynchronous();
        return endsWithAmpersand || (options.isAsynchronous() && !point.isRoleSwap());
    }

    /** The effective failure mode. {@code VETO} becomes {@code FAIL} at a hook point that cannot veto. */
    public OnFailure onFailure() {
        OnFailure configuredMode = options.onFailure().orElse(OnFailure.defaultAt(point));
        return configuredMode == OnFailure.VETO && !point.canVeto() ? OnFailure.FAIL : configuredMode;
    }

    /** The timeout of one attempt. */
    Duration timeout(Duration defaultTimeout) {
        return options.timeout().orElse(defaultTimeout);
    }

    /** An ID that is the same for every delivery of one event, so that receivers can detect duplicates. */
    String id(HookValues values) {
        return values.uid() + "/" + point.key() + "/" + position;
    }

    /** A description for display, with the placeholders replaced by unquoted values. */
    public String describe(HookValues values) {
        String description =
                action instanceof Program program ? program.command().describe(values) : action.toString();
        return options.name().map(name -> name + ": " + description).orElse(description);
    }

    /** Warnings about likely configuration mistakes. */
    List<HookWarning> warnings() {
        List<HookWarning> warnings = new ArrayList<>();
        if (options.onFailure().equals(Optional.of(OnFailure.VETO)) && !point.canVeto()) {
            warnings.add(new HookWarning(
                    point,
                    position,
                    "\"onFailure\": \"veto\" counts as \"fail\", because hooks at this point cannot veto"));
        }
        if (isAsynchronous() && options.onFailure().isPresent()) {
            warnings.add(new HookWarning(point, position, "\"onFailure\" has no effect on an asynchronous hook"));
        }
        if (action instanceof Program program) {
            warnings.addAll(program.command().warnings());
        }
        return warnings;
    }
}
