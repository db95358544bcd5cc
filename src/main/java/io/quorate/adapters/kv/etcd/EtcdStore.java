package io.quorate.adapters.kv.etcd;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.adapters.kv.CompareAndSet;
import io.quorate.adapters.kv.KeyValueStore;
import io.quorate.adapters.kv.Publication;
import io.quorate.adapters.kv.StoreException;
import io.quorate.adapters.kv.WriteOutcome;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Publishes to etcd v3. A publication (the keys that hold a primary's address) is written in one transaction, which
 * succeeds only if the stored version, the stamp, has not changed since it was read. Reads are linearizable.
 */
public final class EtcdStore implements KeyValueStore {

    private static final JsonNodeFactory JSON_NODES = JsonNodeFactory.instance;

    /**
     * The current content of a publication's keys.
     *
     * @param values the stored value of each key
     * @param stampRevision the revision of the write that set the stamp; 0 if there is no stamp
     */
    private record StoredKeys(Map<String, String> values, long stampRevision) {}

    private final EtcdGateway gateway;

    public EtcdStore(EtcdSettings settings) {
        this.gateway = new EtcdGateway(settings);
    }

    @Override
    public String name() {
        return "etcd";
    }

    @Override
    public WriteOutcome write(Publication publication) throws StoreException {
        return CompareAndSet.retry(publication, () -> {
            StoredKeys stored = read(publication);
            Optional<WriteOutcome> outcome = publication.outcomeWithoutWrite(stored.values());
            return outcome.isPresent() ? outcome : writeInTransaction(publication, stored);
        });
    }

    private StoredKeys read(Publication publication) throws StoreException {
        ObjectNode transaction = JSON_NODES.objectNode();
        ArrayNode reads = transaction.putArray("success");
        for (String key : publication.keys()) {
            reads.addObject().putObject("request_range").put("key", encodeBase64(key));
        }
        Map<String, String> values = new HashMap<>();
        long stampRevision = 0;
        for (JsonNode response : gateway.call("/v3/kv/txn", transaction).path("responses")) {
            for (JsonNode entry : response.path("response_range").path("kvs")) {
                String key = decodeBase64(entry.path("key"));
                values.put(key, decodeBase64(entry.path("value")));
                if (key.equals(publication.stampKey())) {
                    stampRevision = entry.path("mod_revision").asLong();
                }
            }
        }
        return new StoredKeys(values, stampRevision);
    }

    private Optional<WriteOutcome> writeInTransaction(Publication publication, StoredKeys stored)
            throws StoreException {
        ObjectNode transaction = JSON_NODES.objectNode();
        transaction
                .putArray("compare")
                .addObject()
                .put("target", "MOD")
                .put("result", "EQUAL")
                .put("key", encodeBase64(publication.stampKey()))
                .put("mod_revision", String.valueOf(stored.stampRevision()));
        ArrayNode writes = transaction.putArray("success");
        put(writes, publication.stampKey(), publication.stamp().toString());
        publication.pairs().forEach((key, value) -> put(writes, key, value));
        publication.absentKeys().stream()
                .filter(stored.values()::containsKey)
                .forEach(key ->
                        writes.addObject().putObject("request_delete_range").put("key", encodeBase64(key)));
        boolean isWritten =
                gateway.call("/v3/kv/txn", transaction).path("succeeded").asBoolean(false);
        return isWritten ? Optional.of(new WriteOutcome.Done()) : Optional.empty();
    }

    private static void put(ArrayNode writes, String key, String value) {
        writes.addObject()
                .putObject("request_put")
                .put("key", encodeBase64(key))
                .put("value", encodeBase64(value));
    }

    private static String encodeBase64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    /** etcd omits empty values from its responses. */
    private static String decodeBase64(JsonNode text) {
        return new String(Base64.getDecoder().decode(text.asText("")), StandardCharsets.UTF_8);
    }

    @Override
    public void close() {
        // There is nothing to close: idle HTTP connections time out.
    }
}
