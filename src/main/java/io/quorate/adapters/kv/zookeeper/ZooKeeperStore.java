package io.quorate.adapters.kv.zookeeper;

import io.quorate.adapters.kv.CompareAndSet;
import io.quorate.adapters.kv.KeyValueStore;
import io.quorate.adapters.kv.Publication;
import io.quorate.adapters.kv.StoreException;
import io.quorate.adapters.kv.WriteOutcome;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.api.transaction.CuratorOp;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.data.Stat;

/**
 * Publishes to ZooKeeper through Apache Curator. Each publication is written in one transaction, together with a
 * stamp that records its revision. The transaction fails if the stamp's znode has changed since it was read.
 */
public final class ZooKeeperStore implements KeyValueStore {

    private static final Set<KeeperException.Code> CONNECTION_FAILURES = EnumSet.of(
            KeeperException.Code.CONNECTIONLOSS,
            KeeperException.Code.REQUESTTIMEOUT,
            KeeperException.Code.OPERATIONTIMEOUT,
            KeeperException.Code.SESSIONEXPIRED,
            KeeperException.Code.SESSIONMOVED);

    /**
     * The current content of a publication's keys.
     *
     * @param values the stored value of each key
     * @param stampVersion the version of the stamp's znode; empty if there is no stamp
     */
    private record StoredKeys(Map<String, String> values, Optional<Integer> stampVersion) {}

    private final ZooKeeperSession session;

    /** @param servers {@code ZkAddress}: {@code host[:port],…} */
    public ZooKeeperStore(String servers) {
        this.session = new ZooKeeperSession(servers);
    }

    @Override
    public String name() {
        return "ZooKeeper";
    }

    @Override
    public WriteOutcome write(Publication publication) throws StoreException {
        return CompareAndSet.retry(publication, () -> tryWrite(publication));
    }

    private Optional<WriteOutcome> tryWrite(Publication publication) throws StoreException {
        try {
            return writeWithReconnect(publication);
        } catch (KeeperException.BadVersionException
                | KeeperException.NodeExistsException
                | KeeperException.NoNodeException concurrentWrite) {
            return Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StoreException("interrupted while waiting for ZooKeeper", e);
        } catch (Exception e) { // Curator declares only Exception.
            throw new StoreException(
                    publication.baseKey() + " cannot be written: "
                            + (e.getMessage() == null ? e.getClass().getSimpleName() : e.getMessage()),
                    e);
        }
    }

    private Optional<WriteOutcome> writeWithReconnect(Publication publication) throws Exception {
        boolean isExistingSession = session.isStarted();
        try {
            CuratorFramework client = session.connectedClient();
            StoredKeys stored = read(client, publication);
            Optional<WriteOutcome> outcome = publication.outcomeWithoutWrite(stored.values());
            return outcome.isPresent() ? outcome : writeInTransaction(client, publication, stored);
        } catch (KeeperException e) {
            if (!CONNECTION_FAILURES.contains(e.code())) {
                throw e;
            }
            session.discardClient();
            if (isExistingSession) {
                return writeWithReconnect(publication);
            }
            throw e;
        }
    }

    private static StoredKeys read(CuratorFramework client, Publication publication) throws Exception {
        Map<String, String> values = new HashMap<>();
        Optional<Integer> stampVersion = Optional.empty();
        for (String key : publication.keys()) {
            Stat stat = new Stat();
            try {
                byte[] data = client.getData().storingStatIn(stat).forPath(path(key));
                values.put(key, data == null ? "" : new String(data, StandardCharsets.UTF_8));
                if (key.equals(publication.stampKey())) {
                    stampVersion = Optional.of(stat.getVersion());
                }
            } catch (KeeperException.NoNodeException missingKey) {
                // A missing key is left out of the values.
            }
        }
        return new StoredKeys(values, stampVersion);
    }

    private static Optional<WriteOutcome> writeInTransaction(
            CuratorFramework client, Publication publication, StoredKeys stored) throws Exception {
        String base = path(publication.baseKey());
        String parent = base.substring(0, base.lastIndexOf('/'));
        if (!parent.isEmpty() && client.checkExists().forPath(parent) == null) {
            client.create().creatingParentsIfNeeded().forPath(parent, new byte[0]);
        }
        List<CuratorOp> operations = new ArrayList<>();
        // The base key is the first of the pairs, and the parent of all others.
        for (Map.Entry<String, String> pair : publication.pairs().entrySet()) {
            operations.add(
                    stored.values().containsKey(pair.getKey())
                            ? setOperation(client, pair.getKey(), pair.getValue())
                            : createOperation(client, pair.getKey(), pair.getValue()));
        }
        operations.add(stampOperation(client, publication, stored));
        for (String key : publication.absentKeys()) {
            if (stored.values().containsKey(key)) {
                operations.add(client.transactionOp().delete().forPath(path(key)));
            }
        }
        client.transaction().forOperations(operations);
        return Optional.of(new WriteOutcome.Done());
    }

    private static CuratorOp stampOperation(CuratorFramework client, Publication publication, StoredKeys stored)
            throws Exception {
        String text = publication.stamp().toString();
        if (stored.stampVersion().isEmpty()) {
            return createOperation(client, publication.stampKey(), text);
        }
        return client.transactionOp()
                .setData()
                .withVersion(stored.stampVersion().get())
                .forPath(path(publication.stampKey()), bytes(text));
    }

    private static CuratorOp setOperation(CuratorFramework client, String key, String value) throws Exception {
        return client.transactionOp().setData().forPath(path(key), bytes(value));
    }

    private static CuratorOp createOperation(CuratorFramework client, String key, String value) throws Exception {
        return client.transactionOp().create().forPath(path(key), bytes(value));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /** ZooKeeper paths must start with a slash. */
    private static String path(String key) {
        return key.startsWith("/") ? key : "/" + key;
    }

    @Override
    public void close() {
        session.close();
    }
}
