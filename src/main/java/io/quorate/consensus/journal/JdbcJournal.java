package io.quorate.consensus.journal;

import akka.actor.ExtendedActorSystem;
import akka.persistence.AtomicWrite;
import akka.persistence.PersistentRepr;
import akka.persistence.journal.japi.AsyncWriteJournal;
import com.typesafe.config.Config;
import io.quorate.consensus.journal.store.AtomicEvents;
import io.quorate.consensus.journal.store.Schema;
import io.quorate.consensus.journal.store.StoreSettings;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import scala.concurrent.Future;

/**
 * An Akka Persistence journal over JDBC, on SQLite or MySQL. Akka creates it from a configuration section such as
 * {@code quorate.journal}. An actor system may have several journals, each with its own section.
 *
 * <p>A write is acknowledged when it is on disk, and queued writes are committed together. Repeated or skipped sequence
 * numbers are refused, and all reads are verified. The outcome of a failed write is unknown, and the write is not
 * retried.
 */
public final class JdbcJournal extends AsyncWriteJournal {

    private final AsyncStore asyncStore;
    private final PayloadCodec codec;

    /** Called by Akka with the plugin's section. */
    public JdbcJournal(Config config) {
        ExtendedActorSystem system = (ExtendedActorSystem) context().system();
        this.asyncStore = OpenStores.of(system).get(StoreSettings.from(config.getConfig("store")));
        this.codec = new PayloadCodec(system);
    }

    @Override
    public Future<Iterable<Optional<Exception>>> doAsyncWriteMessages(Iterable<AtomicWrite> messages) {
        List<AtomicEvents> writes = new ArrayList<>();
        for (AtomicWrite message : messages) {
            checkIdLength(message.persistenceId());
            writes.add(codec.encode(message));
        }
        return ScalaFutures.of(asyncStore.append(writes).thenApply(results -> results));
    }

    private static void checkIdLength(String persistenceId) {
        int bytes = persistenceId.getBytes(StandardCharsets.UTF_8).length;
        if (bytes > Schema.MAX_ID_BYTES) {
            throw new IllegalArgumentException("The persistence id '" + persistenceId.substring(0, 50) + "…' has "
                    + bytes + " bytes; the journal accepts at most " + Schema.MAX_ID_BYTES + ".");
        }
    }

    @Override
    public Future<Void> doAsyncDeleteMessagesTo(String persistenceId, long toSequenceNr) {
        return ScalaFutures.of(asyncStore.deleteTo(persistenceId, toSequenceNr));
    }

    @Override
    public Future<Void> doAsyncReplayMessages(
            String persistenceId, long fromSequenceNr, long toSequenceNr, long max, Consumer<PersistentRepr> sink) {
        String name = asyncStore.store().name();
        return ScalaFutures.of(asyncStore.replay(
                persistenceId, fromSequenceNr, toSequenceNr, max, row -> sink.accept(codec.decode(name, row))));
    }

    @Override
    public Future<Long> doAsyncReadHighestSequenceNr(String persistenceId, long fromSequenceNr) {
        return ScalaFutures.of(asyncStore.highestNr(persistenceId));
    }
}
