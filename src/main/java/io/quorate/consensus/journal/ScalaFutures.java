package io.quorate.consensus.journal;

import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import scala.concurrent.Future;
import scala.concurrent.Promise;

/** Converts a Java stage to a Scala future for Akka, unwrapping any {@code CompletionException}. */
final class ScalaFutures {

    private ScalaFutures() {}

    static <T> Future<T> of(CompletionStage<? extends T> stage) {
        Promise<T> promise = Promise.apply();
        // The promise already receives the outcome, so the returned stage is not needed.
        var _ = stage.whenComplete((value, failure) -> {
            if (failure == null) {
                promise.success(value);
            } else {
                promise.failure(
                        failure instanceof CompletionException && failure.getCause() != null
                                ? failure.getCause()
                                : failure);
            }
        });
        return promise.future();
    }
}
