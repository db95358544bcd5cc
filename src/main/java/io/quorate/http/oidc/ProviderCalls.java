package io.quorate.http.oidc;

import io.quorate.http.OidcSettings;
import io.quorate.http.oidc.SignInFailure.Reason;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/**
 * Runs calls to the provider on the blocking dispatcher. Only a few run at once, so that a provider that hangs cannot
 * occupy the threads that other requests need.
 */
final class ProviderCalls {

    static final int MAX_CONCURRENT_CALLS = 16;

    interface Call<T> {
        T run(OidcProvider provider) throws SignInFailure;
    }

    private final OidcSettings settings;
    private final Executor blockingExecutor;
    private final Semaphore permits = new Semaphore(MAX_CONCURRENT_CALLS);
    private @Nullable OidcProvider provider;

    ProviderCalls(OidcSettings settings, Executor blockingExecutor) {
        this.settings = settings;
        this.blockingExecutor = blockingExecutor;
    }

    <T> CompletionStage<T> call(Call<T> call) {
        if (!permits.tryAcquire()) {
            return CompletableFuture.failedFuture(new SignInFailure(
                    Reason.PROVIDER_UNAVAILABLE,
                    MAX_CONCURRENT_CALLS + " sign-ins are already waiting for " + settings.issuer()
                            + "; check that the provider is up"));
        }
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return call.run(provider());
                    } catch (SignInFailure failure) {
                        throw new CompletionException(failure);
                    } finally {
                        permits.release();
                    }
                },
                blockingExecutor);
    }

    /** Created on first use, so that the Nimbus classes are not loaded before the first sign-in. */
    private synchronized OidcProvider provider() {
        if (provider == null) {
            provider = new OidcProvider(settings);
        }
        return provider;
    }
}
