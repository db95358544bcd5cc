package io.quorate.config;

import io.quorate.app.settings.Features;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Test shorthands for {@link ConfigEnvironment}. */
public final class ConfigEnvironmentFixtures {

    private ConfigEnvironmentFixtures() {}

    public static ConfigEnvironment environmentWithoutDns(
            Path workingDirectory, Path systemDirectory, Map<String, String> variables) {
        return new ConfigEnvironment(
                workingDirectory,
                systemDirectory,
                variables,
                host -> CompletableFuture.failedFuture(new UnknownHostException(host)),
                Features.RULES);
    }
}
