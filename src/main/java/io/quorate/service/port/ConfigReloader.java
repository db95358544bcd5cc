package io.quorate.service.port;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Has the node read its configuration files again. */
@FunctionalInterface
public interface ConfigReloader {

    /** Of a node that was not started with files. */
    ConfigReloader NONE =
            overlay -> CompletableFuture.completedFuture(new Outcome(false, "This node reads no configuration files"));

    /** @param message what holds from now on, and what needs a restart; or why nothing was taken over */
    record Outcome(boolean isAccepted, String message) {}

    /** Must not block. The overlay names a further file to apply over the regular ones. */
    CompletionStage<Outcome> reload(Optional<String> overlay);
}
