package io.quorate.hooks;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * One hook of a list, ready to be run.
 *
 * @param position its place in the list, from 1
 * @param work what it does
 */
public record Hook(HookPoint point, int position, Work work, HookTerms terms) {

    /** What a hook does. */
    public sealed interface Work permits Program, WebhookTarget {}

    /**
     * Has the shell run a script.
     *
     * @param isTold whether the event is on its standard input
     */
    public record Program(HookCommand command, boolean isTold) implements Work {}

    /** Whether nobody waits for it. */
    public boolean isAsynchronous() {
        boolean isLeft = work instanceof Program program && program.command().isAsynchronous();
        return isLeft || (terms.isAsynchronous() && !point.isRoleSwap());
    }

    /** What its failure means, here: nothing can be vetoed that has happened. */
    public OnFailure onFailure() {
        OnFailure wanted = terms.onFailure().orElse(OnFailure.usual(point));
        return wanted == OnFailure.VETO && !point.vetoes() ? OnFailure.FAIL : wanted;
    }

    /** How long one attempt may take, when it is waited for. */
    Duration limit(Duration usual) {
        return terms.limit().orElse(usual);
    }

    /** The same in every run for one event, so that who is told twice can know. */
    String id(HookValues values) {
        return values.value(Placeholder.RECOVERY_UID).orElse("") + "/" + point.key() + "/" + position;
    }

    /** With plain values in place, for people to read. */
    public String describe(HookValues values) {
        String what = work instanceof Program program ? program.command().describe(values) : work.toString();
        return terms.name().map(name -> name + ": " + what).orElse(what);
    }

    /** What is probably not meant in it. */
    List<HookFinding> findings() {
        List<HookFinding> findings = new ArrayList<>();
        if (terms.onFailure().equals(Optional.of(OnFailure.VETO)) && !point.vetoes()) {
            findings.add(new HookFinding(
                    point,
                    position,
                    "\"onFailure\": \"veto\" counts as \"fail\": there is nothing to veto at this point"));
        }
        if (isAsynchronous() && terms.onFailure().isPresent()) {
            findings.add(new HookFinding(point, position, "\"onFailure\" has no effect on an asynchronous hook"));
        }
        if (work instanceof Program program) {
            findings.addAll(program.command().findings());
        }
        return findings;
    }
}
