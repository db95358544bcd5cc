package io.quorate.adapters.hooks;

import io.quorate.adapters.hooks.HookOutcome.Termination;
import java.io.IOException;
import java.net.ConnectException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** One attempt to deliver an event to a webhook. */
final class WebhookCall {

    private final Hook hook;
    private final WebhookTarget target;
    private final HookValues values;

    WebhookCall(Hook hook, WebhookTarget target, HookValues values) {
        this.hook = hook;
        this.target = target;
        this.values = values;
    }

    /** Blocks until the response has been read or the timeout expires. */
    HookOutcome run(Duration timeout) {
        long startNanos = System.nanoTime();
        CompletableFuture<HttpResponse<String>> pendingResponse =
                target.client().sendAsync(request(timeout), response -> new BoundedBody(OutputTail.MAX_BYTES));
        try {
            HttpResponse<String> response = pendingResponse.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
            return outcome(new HookOutcome.HttpStatus(response.statusCode()), startNanos, response.body());
        } catch (TimeoutException e) {
            pendingResponse.cancel(true);
            return outcome(
                    new HookOutcome.NoResponse("no response within " + timeout.toMillis() / 1000.0 + " s"),
                    startNanos,
                    "");
        } catch (InterruptedException e) {
            pendingResponse.cancel(true);
            Thread.currentThread().interrupt();
            return outcome(new HookOutcome.Interrupted(), startNanos, "");
        } catch (ExecutionException | CancellationException e) {
            return outcome(new HookOutcome.NoResponse(failureReason(e)), startNanos, "");
        }
    }

    private HttpRequest request(Duration timeout) {
        HttpRequest.Builder request = HttpRequest.newBuilder(target.uri())
                .timeout(timeout)
                .header("Content-Type", "application/json")
                .header("User-Agent", "quorate")
                .header("Idempotency-Key", hook.id(values).replaceAll("[^\\x21-\\x7e]", "_"));
        target.headers().forEach((name, value) -> request.setHeader(name, value.reveal()));
        return request.POST(HttpRequest.BodyPublishers.ofString(EventJson.of(hook, values), StandardCharsets.UTF_8))
                .build();
    }

    private static String failureReason(Exception failure) {
        Throwable cause = failure.getCause() == null ? failure : failure.getCause();
        while (cause.getMessage() == null && cause.getCause() != null && !(cause instanceof ConnectException)) {
            cause = cause.getCause();
        }
        if (cause instanceof ConnectException && cause.getMessage() == null) {
            // The JDK omits the operating system's error message.
            return "connection refused or host unreachable";
        }
        String exceptionTypePrefix =
                cause instanceof IOException ? "" : cause.getClass().getSimpleName() + ": ";
        return cause.getMessage() == null ? cause.getClass().getSimpleName() : exceptionTypePrefix + cause.getMessage();
    }

    private HookOutcome outcome(Termination termination, long startNanos, String responseBody) {
        return new HookOutcome(hook, termination, Duration.ofNanos(System.nanoTime() - startNanos), responseBody);
    }
}
