package io.quorate.consensus.journal;

import akka.actor.AbstractExtensionId;
import akka.actor.ExtendedActorSystem;
import akka.actor.Extension;
import io.quorate.consensus.journal.mysql.MysqlStore;
import io.quorate.consensus.journal.sqlite.MemoryStore;
import io.quorate.consensus.journal.sqlite.SqliteStore;
import io.quorate.consensus.journal.store.JournalStore;
import io.quorate.consensus.journal.store.StoreSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The open databases of one actor system's plugins. A journal and a snapshot store with equal settings share one
 * {@link AsyncStore}, because a database allows only one writer. All stores are closed when the actor system
 * terminates.
 */
final class OpenStores implements Extension {

    /** The maximum time to wait for the last writes when the actor system terminates. */
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

    private static final Logger LOG = LoggerFactory.getLogger(OpenStores.class);
    private static final Id ID = new Id();

    private static final class Id extends AbstractExtensionId<OpenStores> {
        @Override
        public OpenStores createExtension(ExtendedActorSystem system) {
            return new OpenStores(system);
        }
    }

    private final ExtendedActorSystem system;

    /** Guarded by this. */
    private final Map<StoreSettings, AsyncStore> stores = new HashMap<>();

    private OpenStores(ExtendedActorSystem system) {
        this.system = system;
        system.registerOnTermination(this::closeAll);
    }

    static OpenStores of(akka.actor.ActorSystem system) {
        return ID.get(system);
    }

    synchronized AsyncStore get(StoreSettings settings) {
        return stores.computeIfAbsent(settings, this::create);
    }

    private AsyncStore create(StoreSettings settings) {
        Executor writeExecutor = system.dispatchers().lookup(settings.writerDispatcher());
        Executor readExecutor = system.dispatchers().lookup(settings.dispatcher());
        JournalStore store = switch (settings.kind()) {
            case SQLITE -> new SqliteStore(settings);
            case MEMORY -> new MemoryStore();
            case MYSQL -> new MysqlStore(settings);
        };
        AsyncStore asyncStore = new AsyncStore(store, settings, writeExecutor, readExecutor);
        store.keepAliveInterval()
                .ifPresent(interval -> system.scheduler()
                        .scheduleWithFixedDelay(interval, interval, asyncStore::keepAlive, system.dispatcher()));
        return asyncStore;
    }

    private void closeAll() {
        List<CompletableFuture<Void>> closeFutures = new ArrayList<>();
        synchronized (this) {
            stores.values().forEach(store -> closeFutures.add(store.close().toCompletableFuture()));
        }
        CompletableFuture.allOf(closeFutures.toArray(CompletableFuture[]::new))
                .orTimeout(CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(e -> {
                    LOG.warn("A journal was not closed cleanly; it will be checked at the next start", e);
                    return null;
                })
                .join();
    }
}
