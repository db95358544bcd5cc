package io.quorate.consensus.journal;

import akka.actor.ActorSystem;
import com.typesafe.config.Config;
import io.quorate.consensus.journal.store.StoreSettings;
import java.util.concurrent.CompletionStage;

/** Checks that a journal is writable, so that an idle node notices a storage failure. */
public final class JournalCheck {

    private JournalCheck() {}

    /**
     * Commits a small write that changes nothing, through the journal's write queue. Fails with
     * {@link io.quorate.consensus.journal.store.JournalException} if the write fails. Completes late or never if the
     * disk or server hangs, so run only one check at a time.
     *
     * @param plugin the configuration path of the journal, such as {@code quorate.journal}
     */
    public static CompletionStage<Void> run(ActorSystem system, String plugin) {
        Config config = system.settings().config().getConfig(plugin);
        return OpenStores.of(system)
                .get(StoreSettings.from(config.getConfig("store")))
                .checkWritable();
    }
}
