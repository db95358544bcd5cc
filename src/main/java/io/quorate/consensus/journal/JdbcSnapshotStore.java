package io.quorate.consensus.journal;

import akka.actor.ExtendedActorSystem;
import akka.persistence.SelectedSnapshot;
import akka.persistence.SnapshotMetadata;
import akka.persistence.SnapshotSelectionCriteria;
import akka.persistence.snapshot.japi.SnapshotStore;
import com.typesafe.config.Config;
import io.quorate.consensus.journal.store.Encoded;
import io.quorate.consensus.journal.store.SnapshotRange;
import io.quorate.consensus.journal.store.SnapshotRow;
import io.quorate.consensus.journal.store.StoreSettings;
import java.util.Optional;
import scala.concurrent.Future;
import scala.jdk.javaapi.OptionConverters;

/**
 * An Akka Persistence snapshot store over JDBC, on SQLite or MySQL. Akka creates it from a configuration section such
 * as {@code quorate.snapshot-store}. It shares the database of a journal that has the same settings.
 *
 * <p>A save completes only when the snapshot is on disk. Loading a damaged snapshot fails. There is no fallback to an
 * older snapshot, because the events after it may already be deleted.
 */
public final class JdbcSnapshotStore extends SnapshotStore {

    private final AsyncStore asyncStore;
    private final AsyncSnapshotStore snapshots;
    private final PayloadCodec codec;

    /** Called by Akka with the plugin's section. */
    public JdbcSnapshotStore(Config config) {
        ExtendedActorSystem system = (ExtendedActorSystem) context().system();
        this.asyncStore = OpenStores.of(system).get(StoreSettings.from(config.getConfig("store")));
        this.snapshots = new AsyncSnapshotStore(asyncStore);
        this.codec = new PayloadCodec(system);
    }

    @Override
    public Future<Optional<SelectedSnapshot>> doLoadAsync(String persistenceId, SnapshotSelectionCriteria criteria) {
        return ScalaFutures.of(snapshots
                .newest(persistenceId, SnapshotRange.of(criteria))
                .thenApply(snapshot -> snapshot.map(this::toSelectedSnapshot)));
    }

    private SelectedSnapshot toSelectedSnapshot(SnapshotRow.Loaded loadedSnapshot) {
        SnapshotRow row = loadedSnapshot.row();
        Optional<Object> metadata = row.metadata().map(bytes -> decode(row, bytes));
        return SelectedSnapshot.create(
                SnapshotMetadata.apply(
                        row.persistenceId(), row.sequenceNr(), row.createdAt(), OptionConverters.toScala(metadata)),
                decode(row, loadedSnapshot.state()));
    }

    private Object decode(SnapshotRow row, Encoded bytes) {
        return codec.decode(asyncStore.store().name(), row.persistenceId(), row.sequenceNr(), bytes);
    }

    @Override
    public Future<Void> doSaveAsync(SnapshotMetadata metadata, Object snapshot) {
        return ScalaFutures.of(snapshots.save(codec.rowOf(metadata, snapshot), codec.contentOf(snapshot)));
    }

    @Override
    public Future<Void> doDeleteAsync(SnapshotMetadata metadata) {
        return ScalaFutures.of(snapshots.delete(metadata.persistenceId(), SnapshotRange.of(metadata)));
    }

    @Override
    public Future<Void> doDeleteAsync(String persistenceId, SnapshotSelectionCriteria criteria) {
        return ScalaFutures.of(snapshots.delete(persistenceId, SnapshotRange.of(criteria)));
    }
}
