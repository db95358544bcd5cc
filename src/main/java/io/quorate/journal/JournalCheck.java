package io.quorate.journal;

import akka.actor.ActorSystem;
import com.typesafe.config.Config;
import io.quorate.journal.store.StoreSettings;
import java.util.concurrent.CompletionStage;

/** Whether a journal could be written now, for a node that has nothing to write and would not notice otherwise. */
public final class JournalCheck {

    private JournalCheck() {}

    /**
     * Commits a small write that changes nothing, in turn with the other writes and on the threads of the journal. Fails
     * with {@link io.quorate.journal.store.JournalException} when that cannot be done; completes late, or never, when the disk or the server
     * hangs. One at a time is enough.
     *
     * @param plugin configuration path of the journal, such as {@code quorate.journal}
     */
    public static CompletionStage<Void> run(ActorSystem system, String plugin) {
        Config config = system.settings().config().getConfig(plugin);
        return OpenStores.of(system)
                .get(StoreSettings.from(config.getConfig("store")))
                .check();
    }
}
