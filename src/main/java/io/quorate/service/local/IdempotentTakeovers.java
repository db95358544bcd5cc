package io.quorate.service.local;

import io.quorate.model.RecoveryRecord;
import io.quorate.operations.plan.Planned.Refusal;
import io.quorate.operations.plan.RefusalCode;
import io.quorate.operations.run.RequestBook;
import io.quorate.recovery.run.OnRequest;
import io.quorate.service.port.TakeoverCommands;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Takeovers asked for by one request: carried out once, however often it comes. */
record IdempotentTakeovers(TakeoverCommands commands, OnRequest onRequest, RequestBook.Request request)
        implements TakeoverCommands {

    @Override
    public CompletionStage<Told> takeOver(Asked asked) {
        return asked.isDryRun()
                ? commands.takeOver(asked)
                : onRequest.once(request, new Form(), () -> commands.takeOver(asked));
    }

    @Override
    public CompletionStage<Told> force(Forced forced) {
        return forced.isDryRun()
                ? commands.force(forced)
                : onRequest.once(request, new Form(), () -> commands.force(forced));
    }

    private static final class Form implements OnRequest.Form<Told> {
        @Override
        public Optional<String> uid(Told answer) {
            if (answer instanceof Ended ended) {
                return Optional.of(ended.uid());
            }
            return answer instanceof BrokenOff off ? Optional.of(off.uid()) : Optional.empty();
        }

        @Override
        public Told ended(String uid, RecoveryRecord.Result result) {
            return new Ended(uid, result);
        }

        @Override
        public Told refused(String reason) {
            return new Refused(List.of(Refusal.of(RefusalCode.BAD_ARGUMENT, reason)));
        }
    }
}
