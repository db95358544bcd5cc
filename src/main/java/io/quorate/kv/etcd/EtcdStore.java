package io.quorate.kv.etcd;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.kv.CompareAndSet;
import io.quorate.kv.KeyValueStore;
import io.quorate.kv.Publication;
import io.quorate.kv.StoreException;
import io.quorate.kv.WriteOutcome;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Publishes to etcd v3. A publication is one transaction, which requires that the stamp has not changed since it was
 * read. Reads are linearizable.
 */
public final class EtcdStore implements KeyValueStore {

    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    /**
     * The current content of a publication's keys.
     *
     * @param values the stored value of each key
     * @param stampRevision the revision of the write that set the stamp; 0 if there is no stamp
     */
    private record Stored(Map<String, String> values, long stampRevision) {}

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
            Stored stored = read(publication);
            Optional<WriteOutcome> outcome = publication.outcomeWithoutWrite(stored.values());
            return outcome.isPresent() ? outcome : transact(publication, stored);
        });
    }

    private Stored read(Publication publication) throws StoreException {
        ObjectNode transaction = NODES.objectNode();
        ArrayNode reads = transaction.putArray("success");
        for (String key : publication.keys()) {
            reads.addObject().putObject("request_range").put("key", encoded(key));
        }
        Map<String, String> values = new HashMap<>();
        long stampRevision = 0;
        for (JsonNode response : gateway.call("/v3/kv/txn", transaction).path("responses")) {
            for (JsonNode entry : response.path("response_range").path("kvs")) {
                String key = decoded(entry.path("key"));
                values.put(key, decoded(entry.path("value")));
                if (key.equals(publication.stampKey())) {
                    stampRevision = entry.path("mod_revision").asLong();
                }
            }
        }
        return new Stored(values, stampRevision);
    }

    private Optional<WriteOutcome> transact(Publication publication, Stored stored) throws StoreException {
        ObjectNode transaction = NODES.objectNode();
        transaction
                .putArray("compare")
                .addObject()
                .put("target", "MOD")
                .put("result", "EQUAL")
                .put("key", encoded(publication.stampKey()))
                .put("mod_revision", String.valueOf(stored.stampRevision()));
        ArrayNode writes = transaction.putArray("success");
        put(writes, publication.stampKey(), publication.stamp().toString());
        publication.pairs().forEach((key, value) -> put(writes, key, value));
        publication.absentKeys().stream()
                .filter(stored.values()::containsKey)
                .forEach(key ->
                        writes.addObject().putObject("request_delete_range").put("key", encoded(key)));
        boolean isWritten =
                gateway.call("/v3/kv/txn", transaction).path("succeeded").asBoolean(false);
        return isWritten ? Optional.of(new WriteOutcome.Done()) : Optional.empty();
    }

    private static void put(ArrayNode writes, String key, String value) {
        writes.addObject().putObject("request_put").put("key", encoded(key)).put("value", encoded(value));
    }

    private static String encoded(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    /** etcd omits empty values from its responses. */
    private static String decoded(JsonNode text) {
        return new String(Base64.getDecoder().decode(text.asText("")), StandardCharsets.UTF_8);
    }

    @Override
    public void close() {
        // There is nothing to close: idle HTTP connections time out.
    }
}
